package node_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/api/errortext"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
)

// fabric is the attachment and its agent.
type fabric struct {
	*host
	targetKey *nodekey.Key
	// published is the target's key in the publish context, hostKey the node's in the attachment, and
	// installed the one that the target has.
	published, hostKey, installed string
	// down is what the API server answers.
	down      error
	preferred bool
}

func (h *host) newKey() *nodekey.Key {
	key, err := nodekey.Generate()
	h.must(err)
	return key
}

func authenticating(h *host) *fabric {
	f := &fabric{host: h, targetKey: h.newKey()}
	h.keys = link.Keys{Own: h.newKey(), Exchange: f, Keyring: &nodekey.MemoryKeyring{}}
	f.published, f.hostKey = f.targetKey.Public(), h.keys.Own.Public()
	f.reconcile()
	return f
}

func (f *fabric) Exchange(_ context.Context, _ formatonce.AttachmentRef, own string) (string, bool, error) {
	if f.down != nil {
		return "", false, f.down
	}
	if own == "" && !f.preferred {
		return "", false, errors.New("it requires authentication")
	} else if f.hostKey = own; f.installed == "" {
		return "", false, nil
	}
	return f.targetKey.Public(), f.installed == own, nil
}

func (f *fabric) reconcile() {
	f.installed = f.hostKey
	v := exported(uid)
	var err error
	v.Secrets, err = f.targetKey.AsTarget(f.hostKey, contextOf(uid).AttachmentID)
	f.must(err)
	f.must(f.kernel.Export(v))
}

func (f *fabric) stageWithKeys() error {
	return f.stage(func(r *csi.NodeStageVolumeRequest) {
		r.PublishContext["target-public-key"], r.PublishContext["tls"] = f.published, "true"
	})
}

func (f *fabric) psks() []string {
	all, err := f.keys.Keyring.Identities()
	f.must(err)
	return all
}

func TestAStageAuthenticatesAndLeavesNoSecretReadable(t *testing.T) {
	var f *fabric
	eachKill(t, func(h *host) error { f = authenticating(h); return nil }, func(*host) error { return f.stageWithKeys() }, func(t *testing.T, h *host) {
		h.must(f.stageWithKeys())
		h.wantStaged()
		if readable := h.kernel.Readable(); len(readable) > 0 || len(f.psks()) != 1 || !strings.HasSuffix(h.kernel.Written()[0], ",tls") {
			t.Errorf("readable %v, keys for TLS %v", readable, f.psks())
		}
		records, err := filepath.Glob(filepath.Join(h.dir, "staged", "*.json"))
		h.must(err)
		if text, err := os.ReadFile(records[0]); err != nil || strings.Contains(string(text), "DHHC") {
			t.Errorf("the staging record is %s, %v", text, err)
		}
		h.must(h.unstage())
		if left := f.psks(); len(left) > 0 {
			t.Errorf("keys are left: %v", left)
		}
	})
}

func TestAStageFollowsAStorageNodeThatHasANewKey(t *testing.T) {
	f := authenticating(newHost(t))
	f.targetKey = f.newKey()
	f.reconcile()
	f.must(f.stageWithKeys())
	working := f.psks()
	f.down = errors.New("no answer")
	f.must(f.stageWithKeys())
	if len(f.kernel.Written()) != 1 || len(working) != 1 || f.psks()[0] != working[0] {
		t.Errorf("%d connects; keys for TLS %v, then %v", len(f.kernel.Written()), working, f.psks())
	}
}

func TestANodeThatHasLostItsKeyPublishesTheNewOne(t *testing.T) {
	f := authenticating(newHost(t))
	f.keys.Own = f.newKey()
	err := f.stageWithKeys()
	if wantCode(t, err, codes.Unavailable); err == nil || !strings.Contains(err.Error(), errortext.KeyRejected) || len(f.kernel.Written()) > 0 {
		t.Errorf("before the agent knows the key: %v, after %d connects", err, len(f.kernel.Written()))
	}
	f.reconcile()
	f.must(f.stageWithKeys())
}

func TestAStageAuthenticatesWithoutTheAPIServer(t *testing.T) {
	f := authenticating(newHost(t))
	f.down = errors.New("no answer")
	f.must(f.stageWithKeys())
	f.wantStaged()
}

func TestANodeWithoutAKeyNeverConnectsWithoutOne(t *testing.T) {
	f := authenticating(newHost(t))
	f.must(f.kernel.Export(exported(uid)))
	f.keys.Own = nil
	wantCode(t, f.stageWithKeys(), codes.FailedPrecondition)
	f.wantNothing()
}

func TestANodeThatCannotAuthenticateAnyMoreGetsAPreferredAttachment(t *testing.T) {
	f := authenticating(newHost(t))
	f.keys.Own, f.preferred = nil, true
	stage := func() error {
		return f.stage(func(r *csi.NodeStageVolumeRequest) { r.PublishContext["target-public-key"] = f.published })
	}
	if wantCode(t, stage(), codes.Unavailable); f.hostKey != "" {
		t.Fatal("the node has not withdrawn its key")
	}
	f.installed = ""
	f.must(f.kernel.Export(exported(uid)))
	f.must(stage())
	f.wantStaged()
}
