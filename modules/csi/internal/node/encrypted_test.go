package node_test

import (
	"strings"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/api/errortext"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem/filesystemtest"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
)

const passphrase = "canary-passphrase"

// plainOf is the medium that a mapping of this one shows.
func plainOf(medium string) string { return medium + " decrypted" }

// useCrypt makes a header show to blkid, and what is behind it read as noise.
func (h *host) useCrypt() {
	h.crypt.Fault = h.effect
	h.crypt.Medium = h.mediumOf
	h.crypt.Written = func(medium string) {
		h.fs.Change(medium, func(m *filesystemtest.Medium) { m.Type = "crypto_LUKS" })
		h.fs.Change(plainOf(medium), func(m *filesystemtest.Medium) { m.Data = map[int64]byte{0: 0x5a} })
	}
}

func encrypted(secrets ...string) func(*csi.NodeStageVolumeRequest) {
	return func(r *csi.NodeStageVolumeRequest) {
		r.PublishContext["encrypted"], r.Secrets = "true", map[string]string{}
		for i, text := range secrets {
			r.Secrets[[]string{"passphrase", "previous-passphrase"}[i]] = text
		}
	}
}

func rawWriter() *csi.VolumeCapability {
	c := blockCapability()
	c.AccessMode.Mode = csi.VolumeCapability_AccessMode_SINGLE_NODE_WRITER
	return c
}

func stageRawEncrypted(h *host) error {
	return h.stage(encrypted(passphrase), func(r *csi.NodeStageVolumeRequest) { r.VolumeCapability = rawWriter() })
}

func (h *host) publishRawEncrypted() error {
	return h.publish(func(r *csi.NodePublishVolumeRequest) {
		r.VolumeCapability, r.PublishContext["encrypted"] = rawWriter(), "true"
	})
}

// mapping is the only one.
func (h *host) mapping() luks.Mapping {
	h.t.Helper()
	all, err := h.crypt.List("")
	if err != nil || len(all) != 1 {
		h.t.Fatalf("mappings %+v, %v; want one", all, err)
	}
	return all[0]
}

func (h *host) expandEncrypted(path string, size int64) error {
	v := exported(uid)
	v.Size = size + luks.HeaderSize
	h.must(h.kernel.Export(v))
	got, err := h.server().NodeExpandVolume(h.t.Context(), &csi.NodeExpandVolumeRequest{
		VolumeId: volumeID(uid), VolumePath: path, CapacityRange: &csi.CapacityRange{RequiredBytes: size, LimitBytes: size},
	})
	if err == nil && (got.GetCapacityBytes() != size || h.mapping().Size != size) {
		h.t.Errorf("expanded to %d bytes, mapping %+v; want %d", got.GetCapacityBytes(), h.mapping(), size)
	}
	return err
}

func TestAnEncryptedFilesystemLivesInsideTheMapping(t *testing.T) {
	eachKill(t, nothing, func(h *host) error { return h.stage(encrypted(passphrase)) }, func(t *testing.T, h *host) {
		h.must(h.stage(encrypted(passphrase)))
		h.wantStaged()
		if outer, header := h.fs.Medium(nqnOf(uid)), h.crypt.Header(nqnOf(uid)); outer.Formats != 0 || header.Formats != 1 || h.fs.Mounts()[0].Number != h.mapping().Number {
			t.Errorf("the device has %+v and header %+v; mounted is %v", outer, header, h.fs.Mounts())
		}
		h.must(h.publish())
		wantCode(t, h.unstage(), codes.FailedPrecondition)
		h.must(h.expandEncrypted(h.target(), 128<<20))
		if size := h.fs.Medium(plainOf(nqnOf(uid))).Size; size != 128<<20 {
			t.Errorf("the filesystem has %d bytes", size)
		}
		health, err := h.server().NodeGetVolumeHealth(t.Context(), &csi.NodeGetVolumeHealthRequest{VolumeId: volumeID(uid), VolumePublishPath: h.target()})
		if err != nil || len(health.GetVolumeHealth().GetHealthStatuses()) > 0 {
			t.Errorf("health %v, %v", health, err)
		}
		h.must(h.unpublish())
		h.must(h.unstage())
		h.wantNothing()
	})
}

func TestNoKillOfAnUnstageLeavesAMapping(t *testing.T) {
	eachKill(t, func(h *host) error { return h.stage(encrypted(passphrase)) }, (*host).unstage, func(_ *testing.T, h *host) {
		h.must(h.unstage())
		h.wantNothing()
	})
}

func TestAPodNeverSeesMoreOfARawVolumeThanIsZeroed(t *testing.T) {
	check := func(t *testing.T, h *host) {
		t.Helper()
		all, _ := h.crypt.List("")
		for _, m := range all {
			if zeroed := h.crypt.Header(nqnOf(uid)).Zeroed; m.Usable() && m.Size > zeroed {
				t.Errorf("the mapping has %d bytes, zeroed are %d", m.Size, zeroed)
			}
		}
	}
	eachKill(t, nothing, stageRawEncrypted, func(t *testing.T, h *host) {
		if h.publishRawEncrypted() == nil {
			check(t, h)
		}
		h.must(stageRawEncrypted(h))
		h.must(h.publishRawEncrypted())
		check(t, h)
		if shown := h.fs.Mounts()[0].DeviceNode(); shown != h.mapping().Name() {
			t.Errorf("the pod has %s", shown)
		}
	})
	grow := func(h *host) error { return h.expandEncrypted(h.staging(), 128<<20) }
	eachKill(t, stageRawEncrypted, grow, func(t *testing.T, h *host) {
		check(t, h)
		h.must(grow(h))
		check(t, h)
	})
}

func TestAWrongOrMissingPassphraseIsNamedAndFormatsNothing(t *testing.T) {
	h := newHost(t)
	h.must(h.stage(encrypted(passphrase)))
	h.must(h.unstage())
	before := h.crypt.Header(nqnOf(uid))
	for _, secrets := range [][]string{nil, {""}, {"canary-wrong"}, {"canary-wrong", "canary-other"}} {
		err := h.stage(encrypted(secrets...))
		if wantCode(t, err, codes.FailedPrecondition); err == nil || !strings.Contains(err.Error(), errortext.PassphraseRefused) || strings.Contains(err.Error(), "canary") {
			t.Errorf("%q: %v", secrets, err)
		}
		h.wantNothing()
	}
	if after := h.crypt.Header(nqnOf(uid)); after != before || h.fs.Medium(plainOf(nqnOf(uid))).Formats != 1 {
		t.Errorf("the header is %+v, was %+v", after, before)
	}
}

func TestNoKillOfAChangeOfThePassphraseLocksTheVolume(t *testing.T) {
	change := func(h *host) error { return h.stage(encrypted("new", passphrase)) }
	eachKill(t, func(h *host) error { h.must(h.stage(encrypted(passphrase))); return h.unstage() }, change, func(t *testing.T, h *host) {
		h.must(change(h))
		if header := h.crypt.Header(nqnOf(uid)); header.Passphrase != "new" || header.Formats != 1 {
			t.Errorf("the header is %+v", header)
		}
	})
}

func TestOnlyADeviceThatNeverHeldAnythingIsEncryptedOrFormatted(t *testing.T) {
	for name, prepare := range map[string]func(*host){
		"a filesystem in plain text": func(h *host) { h.fs.Change(nqnOf(uid), func(m *filesystemtest.Medium) { m.Type = "ext4" }) },
		"unknown data": func(h *host) {
			h.fs.Change(nqnOf(uid), func(m *filesystemtest.Medium) { m.Data = map[int64]byte{7: 1} })
		},
		"a lost header": func(h *host) {
			h.must(h.recorder.Save(t.Context(), attachment, formatonce.Record{Type: filesystem.Ext4, UUID: identity.FilesystemUUID(uid), FormattedAt: noon}))
		},
		"encrypted data without a record": func(h *host) {
			h.must(stageRawEncrypted(h))
			h.must(h.unstage())
			h.fs.Change(nqnOf(uid), func(m *filesystemtest.Medium) { m.Data = map[int64]byte{luks.HeaderSize: 1} })
		},
	} {
		h := newHost(t)
		prepare(h)
		before := h.crypt.Header(nqnOf(uid))
		err := h.stage(encrypted(passphrase))
		if wantCode(t, err, codes.FailedPrecondition); h.crypt.Header(nqnOf(uid)) != before || h.fs.Medium(plainOf(nqnOf(uid))).Formats > 0 {
			t.Errorf("%s: the device was written: %v", name, err)
		}
		h.wantNothing()
	}
}

// The number of a mapping that is closed goes to the next volume.
func TestTheMappingOfALostDeviceStaysWhileAPodHasIt(t *testing.T) {
	h := newHost(t)
	h.must(stageRawEncrypted(h))
	h.must(h.publishRawEncrypted())
	dead := h.mapping()
	h.must(h.kernel.SetPath(nqnOf(uid), portal, ""))
	h.api.Ended = true
	h.repair()
	h.must(h.unstage())
	if h.mapping() != dead {
		t.Errorf("the mapping is %+v", h.mapping())
	}
	h.must(h.unpublish())
	h.wantNothing()
}

func TestAPublishForALaterAttachmentUnlocksAgain(t *testing.T) {
	h := newHost(t)
	stage, publish := h.stageRequest(), h.publishRequest()
	encrypted(passphrase)(stage)
	_, err := h.server().NodeStageVolume(t.Context(), stage)
	h.must(err)
	old := h.mapping()
	publish.PublishContext = with(stage.PublishContext, "attachment-id", "eeeeeeee-0000-4000-8000-00000000000e")
	_, err = h.server().NodePublishVolume(t.Context(), publish) // without the Secret, and after a restart
	h.must(err)
	all, _ := h.crypt.List("")
	if now := all[len(all)-1]; len(all) != 1 || now.Backing == old.Backing || h.fs.Mounts()[0].Number != now.Number {
		t.Errorf("mappings %+v, mounts %v", all, h.fs.Mounts())
	}
}
