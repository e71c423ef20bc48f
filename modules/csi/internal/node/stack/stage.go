package stack

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/metrics"
)

// Stage brings all layers up, after it has removed a stack that has failed or is of an earlier attachment.
func (s *Stack) Stage(ctx context.Context, r layer.Request) error {
	again := s.staged()
	if err := s.begin(ctx, r); err != nil {
		return err
	}
	if _, err := s.clear(ctx); err != nil {
		return err
	}
	if err := s.checkSameUse(ctx); err != nil {
		return err
	}
	err := s.up(ctx)
	if err == nil && !again && !r.Publish.AttachedAt.IsZero() {
		metrics.Mounted(time.Since(r.Publish.AttachedAt))
	}
	return err
}

func (s *Stack) staged() bool { return s.record.State == staging.Staged }

func (s *Stack) begin(ctx context.Context, r layer.Request) error {
	s.request = r
	if !s.found {
		s.path, s.block, s.dataset = r.StagingPath, r.Block, r.Publish.IsNFS()
	}
	return s.followMirror(ctx)
}

// wanted is the record of the request.
func (s *Stack) wanted() staging.Record {
	r, p := s.request, s.request.Publish
	return s.underMirror(staging.Record{
		VolumeHandle: s.ID, AttachmentID: p.AttachmentID, HostNQN: p.HostNQN, Identity: p.Namespace, StagingPath: r.StagingPath, Block: r.Block,
		State: staging.Staging, Portals: p.Portals, Params: r.Context.Connection, TargetKey: p.TargetKey, TLS: p.TLS, Mirrored: p.Attachment.Mirror,
	})
}

// clear removes a stack that the request cannot build on, and returns what is there then. The new stack
// gets new devices, so pods that still have the old ones neither hold it up nor write to the volume.
func (s *Stack) clear(ctx context.Context) (*layer.State, error) {
	st, err := s.Observe()
	if err != nil {
		return nil, err
	}
	if s.outdated(st) {
		err = s.checkRequestIsCurrent(ctx, st)
	} else if st, err = s.examine(ctx, true); err == nil && st.Failure == "" {
		return st, nil
	}
	if err != nil {
		return nil, err
	}
	if st.Failure != "" {
		s.Log.Info("replacing a stage that has failed; pods that still use it get I/O errors", "volume", s.ID, "reason", st.Failure)
	}
	if _, err := s.mounts().OwnAt(s.path); err != nil {
		return nil, err
	}
	err = s.down(ctx, true, func() error {
		record := s.wanted()
		record.Supersedes = true
		return s.save(record)
	})
	if err != nil {
		return nil, err
	}
	return s.Observe()
}

// outdated reports whether an earlier attachment has left something here. This node was then fenced
// without being asked.
func (s *Stack) outdated(st *layer.State) bool {
	p := s.request.Publish
	ofOtherHost := func(path initiator.Path) bool { return path.HostNQN != p.HostNQN && identity.IsHostNQN(path.HostNQN) }
	return s.found && s.record.AttachmentID != p.AttachmentID ||
		st.Queue.Name != "" && !strings.HasPrefix(st.Queue.Name, link.PrefixOf(s.UID, p.AttachmentID)) ||
		!s.isRelayed() && slices.ContainsFunc(st.Paths, ofOtherHost)
}

// checkRequestIsCurrent covers the case that it is the request that is out of date, while what is staged is in use.
func (s *Stack) checkRequestIsCurrent(ctx context.Context, st *layer.State) error {
	if !st.Exists() {
		return nil
	}
	ref := s.request.Publish.Attachment
	if _, err := s.Recorder.Load(ctx, ref); err != nil {
		return fmt.Errorf("%w: volume %s is staged for another attachment, and %s/%s with ID %s is not known to be the current one: %w",
			formatonce.ErrRecord, s.ID, ref.Namespace, ref.Name, s.request.Publish.AttachmentID, err)
	}
	return nil
}

// checkSameUse refuses to stage a volume in another way or place while it is in use.
func (s *Stack) checkSameUse(ctx context.Context) error {
	if !s.found || s.record.SameStage(s.wanted()) {
		return nil
	}
	if err := s.jobs.Stop(ctx, s.job()); err != nil {
		return err
	}
	st, err := s.Observe()
	if err != nil {
		return err
	}
	inUse, err := s.mounts().Users(st, "")
	if st.AtPath {
		inUse = append(inUse, st.Mount)
	}
	if old, r := s.record, s.request; len(inUse) > 0 {
		return layer.Errorf(layer.ErrConflict, "volume %s is staged at %s (block %t) for attachment %s and in use by %s; asked for %s (block %t) and attachment %s: unstage it first",
			s.ID, old.StagingPath, old.Block, old.AttachmentID, inUse[0], r.StagingPath, r.Block, r.Publish.AttachmentID)
	}
	return err
}

// up records the request and brings the layers up.
func (s *Stack) up(ctx context.Context) error {
	var st *layer.State
	err := s.withLink(ctx, func() (err error) {
		if want := s.wanted(); !s.found || !s.record.SameStage(want) {
			want.Supersedes = s.unreadable
			err = s.save(want)
		} else {
			// The recorded key may be newer than that of the publish context.
			s.record.HostNQN, s.record.Portals, s.record.Params = want.HostNQN, want.Portals, want.Params
		}
		if err == nil {
			st, err = s.upLink(ctx)
		}
		return err
	})
	if err != nil {
		return err
	}
	// mkfs, a check or the zeroing of an encrypted volume may take longer than any call. The job has
	// its own copy of the stack, which this call goes on using when its time is over.
	own := *s
	err = s.jobs.Join(ctx, s.job(), func(job context.Context) error {
		err := own.upUpper(job, st)
		if err != nil && ctx.Err() != nil {
			own.Log.Error(err, "a stage failed after its call had ended", "volume", own.ID)
		}
		return err
	})
	if err == nil {
		s.record.State, s.record.Supersedes = staging.Staged, false
	}
	return err
}

// upLink is called with the lock of the link.
func (s *Stack) upLink(ctx context.Context) (*layer.State, error) {
	if err := (secondNode{s}).choose(ctx); err != nil {
		return nil, err
	}
	st, err := s.Observe()
	switch {
	case err != nil, s.dataset:
		return st, err
	case s.isRelayed():
		return st, s.relayed().Up(ctx, st)
	case s.replicated:
		if err = s.mirrored().Up(ctx, st); err == nil {
			s.stabilize(st)
		}
		return st, err
	}
	direct := s.direct()
	defer s.keep(direct)
	return st, direct.Up(ctx, st)
}

// stabilize keeps a page that a pod changes during its write from reaching the replicas with different contents. LUKS writes a copy anyway.
func (s *Stack) stabilize(st *layer.State) {
	if s.StableWrites == nil || s.block || s.request.Publish.Encrypted {
		return
	}
	if err := s.StableWrites(st.Device.Number); err != nil {
		s.Log.Error(err, "pages may change while they are written, which a verification can take for a difference", "volume", s.ID)
	}
}

// limitReadAhead follows each step that may have given the uppermost device a new table.
func (s *Stack) limitReadAhead(st *layer.State) {
	if s.Tuner == nil || st.Device.Name == "" {
		return
	}
	if err := s.Tuner.LimitReadAhead(st.Device.Number); err != nil {
		s.Log.Error(err, "a small read may cause a large one", "volume", s.ID)
	}
}

func (s *Stack) upUpper(ctx context.Context, st *layer.State) error {
	up := func() error {
		for _, l := range s.upper() {
			if err := l.Up(ctx, st); err != nil {
				return err
			}
		}
		s.limitReadAhead(st)
		record := s.record
		record.State, record.Supersedes = staging.Staged, false
		return s.save(record)
	}
	defer s.MarkMounts()
	if s.dataset {
		return up()
	}
	if err := s.link().Holding(ctx, st.Namespace, up); err != nil {
		return err
	}
	return s.release(ctx, true)
}

// Undo takes back a stage that was refused for good, after which kubelet may forget the volume. It leaves
// one that had succeeded before or that pods use, and what it cannot undo the record keeps for an unstage.
func (s *Stack) Undo(ctx context.Context) {
	st, err := s.Observe()
	if err == nil {
		err = s.checkUnused(st)
	}
	if err == nil && st.AtPath && (s.staged() || !s.ServedAt(st.Mount) && !st.Has(st.Mount.Number)) {
		err = fmt.Errorf("%s was there before", st.Mount)
	}
	if err == nil {
		err = s.Unstage(ctx, s.path)
	}
	if err != nil {
		s.Log.Info("left a refused stage as it is", "volume", s.ID, "reason", err.Error())
	}
}
