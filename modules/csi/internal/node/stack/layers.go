package stack

import (
	"context"

	"github.com/distort-io/distort/modules/csi/internal/node/stack/crypt"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/files"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/guard"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/mirrored"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/mounts"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/raw"
)

// Each layer is built for one use, from what the stack knows at that moment.

// layers are all of them, from the bottom up.
func (s *Stack) layers() []layer.Layer {
	if s.dataset {
		return s.upper()
	}
	return append([]layer.Layer{s.link()}, s.upper()...)
}

// link reaches the storage of a volume that is no dataset.
func (s *Stack) link() layer.Link {
	switch {
	case s.isRelayed():
		return s.relayed()
	case s.replicated:
		return s.mirrored()
	}
	return s.direct()
}

// upper are the layers above the link.
func (s *Stack) upper() []layer.Layer {
	if s.dataset {
		return []layer.Layer{s.top()}
	}
	return []layer.Layer{s.crypt(), s.guard(), s.top()}
}

func (s *Stack) top() layer.Top {
	switch {
	case s.dataset:
		return s.nfs()
	case s.block:
		return s.raw()
	}
	return files.Local{Mounted: s.mounted(), Link: s.link(), Formatter: s.formatter, Recorder: s.Recorder, Now: s.Now}
}

func (s *Stack) nfs() files.NFS {
	return files.NFS{Mounted: s.mounted(), NodeID: s.NodeID, Keys: s.Keys, Settings: s.NFSMounts}
}

func (s *Stack) direct() *link.Direct {
	r := s.record
	return s.links.Direct(s.Volume, link.Connection{
		AttachmentID: r.AttachmentID, Attachment: s.request.Publish.Attachment, HostNQN: r.HostNQN, Namespace: r.Identity,
		Portals: r.Portals, TargetKey: r.TargetKey, Params: r.Params, TLS: r.TLS,
	}, s.wantsQueue)
}

// wantsQueue is false where the namespace itself is in use. It stays so until the volume is unstaged.
func (s *Stack) wantsQueue() (bool, error) {
	if !s.Queue {
		return false, nil
	}
	st, err := s.Observe()
	if err != nil {
		return false, err
	}
	users, err := s.mounts().Users(st, "")
	return len(users) == 0 && !st.Encrypted, err
}

func (s *Stack) mirrored() mirrored.Layer {
	return mirrored.Layer{Volume: s.Volume, Mirrors: s.mirrors, Front: s.links.Front(s.Volume), Holder: s.record.AttachmentID, Params: s.record.Params, Log: s.Log}
}

func (s *Stack) crypt() crypt.Layer {
	return crypt.Layer{
		Volume: s.Volume, Request: s.request, LUKS: s.luks, Prober: s.Filesystems, Recorder: s.Recorder, Link: s.link(), Log: s.Log, Job: s.joinJob,
	}
}

func (s *Stack) guard() guard.Layer {
	return guard.Layer{Host: s.guards(), Volume: s.Volume, Wanted: s.wantsGuard, Job: s.joinJob}
}

func (h *Host) guards() guard.Host { return guard.Host{Mapper: h.Mapper, Arrays: h.Arrays} }

func (s *Stack) joinJob(ctx context.Context, work func(context.Context) error) error {
	return s.jobs.Join(ctx, s.job(), work)
}

func (s *Stack) raw() raw.Layer { return raw.Layer{Node: s.raws, Volume: s.Volume, Link: s.link()} }

func (s *Stack) mounted() files.Mounted {
	return files.Mounted{
		Volume: s.Volume, Filesystems: s.Filesystems, Mounts: s.mounts(), Path: s.path, Stage: s.record.State, Request: s.request, Patience: s.Patience, Log: s.Log,
	}
}

func (s *Stack) mounts() mounts.Finder {
	return mounts.Finder{Volume: s.Volume, Table: s.table, Devices: mounts.Devices{Initiator: s.Initiator, Mapper: s.Mapper, Crypt: s.Crypt, Loops: s.Loops}}
}
