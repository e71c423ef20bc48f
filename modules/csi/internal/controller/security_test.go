package controller_test

import (
	"maps"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
	"github.com/distort-io/distort/modules/csi/internal/features"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

func withParameters(p map[string]string) func(*csi.CreateVolumeRequest) {
	return func(r *csi.CreateVolumeRequest) { maps.Copy(r.Parameters, p) }
}

func publicKey(t *testing.T) v1alpha1.PublicKey {
	key, err := nodekey.Generate()
	if err != nil {
		t.Fatal(err)
	}
	return v1alpha1.PublicKey(key.Public())
}

func TestWhoIsPublishedWithKeys(t *testing.T) {
	const required, off = v1alpha1.AuthenticationRequired, v1alpha1.AuthenticationOff
	for name, c := range map[string]struct {
		chart             v1alpha1.Authentication
		class             map[string]string
		oldNode, oldAgent bool
		keys              bool
		refusal           string
	}{
		"default":            {keys: true},
		"old-node":           {oldNode: true},
		"old-agent":          {oldAgent: true},
		"off-by-chart":       {chart: off},
		"off-by-class":       {chart: required, class: map[string]string{"authentication": "off"}},
		"required-by-class":  {chart: off, class: map[string]string{"authentication": "required"}, keys: true},
		"tls":                {chart: off, class: map[string]string{"tls": "true"}, keys: true},
		"required-old-node":  {chart: required, oldNode: true, refusal: "has published no key"},
		"required-old-agent": {chart: required, oldAgent: true, refusal: "upgrade the agent"},
	} {
		t.Run(name, func(t *testing.T) {
			node, agent := "keys-"+name, controlplanetest.Behaviour{}
			if !c.oldAgent {
				agent.TargetKey = publicKey(t)
			}
			h := newHarness(t, agent, func(o *controller.Options) { o.Authentication = c.chart })
			server.Consumer(t, node, 0)
			if !c.oldNode {
				announcer := features.NewAnnouncer(server.Client(), node, string(publicKey(t)))
				go announcer.Run(t.Context())
				announcer.Announce()
			}
			shows(h, types.NamespacedName{Name: node}, func(n *storagev1.CSINode) bool { return c.oldNode || features.PublicKey(n) != "" })
			published, err := h.publish(h.within(enough), h.created("pvc-1", withParameters(c.class)), node, mountCapability())
			if c.refusal != "" {
				wantError(t, err, codes.FailedPrecondition, "authentication is required", c.refusal)
				attachments := &v1alpha1.NVMeVolumeAttachmentList{}
				h.must(server.Client().List(t.Context(), attachments, client.InNamespace(h.namespace)))
				for _, a := range attachments.Items {
					if !v1alpha1.Deleting(&a) {
						t.Errorf("node %s stays admitted without a key", a.Spec.NodeID)
					}
				}
				return
			}
			h.must(err)
			got, err := publishcontext.Decode(published)
			h.must(err)
			if (got.TargetKey != "") != c.keys || c.keys && got.TargetKey != string(agent.TargetKey) || got.TLS != (name == "tls") {
				t.Errorf("published with the key %q and TLS %t", got.TargetKey, got.TLS)
			}
		})
	}
}

func TestTheHeaderOfAnEncryptedVolumeIsNoPartOfItsCapacity(t *testing.T) {
	const size = 64 << 20
	h := newPoolHarness(t, controlplanetest.Behaviour{})
	encrypted := withParameters(map[string]string{"volume-manager": "lvm-thin", "encrypted": "true"})
	created, err := h.CreateVolume(h.within(enough), createRequest("source", encrypted))
	h.must(err)
	id := created.GetVolume().GetVolumeId()
	h.wantSize(size+v1alpha1.LUKSHeaderSize, size+v1alpha1.LUKSHeaderSize)
	s, err := h.snapshot("snap-1", id)
	h.must(err)
	h.wantExpanded(id, 2*size, 2*size)
	h.wantSize(2*size+v1alpha1.LUKSHeaderSize, 2*size+v1alpha1.LUKSHeaderSize)
	restored, err := h.CreateVolume(h.within(enough), createRequest("restored", encrypted, fromSnapshot(s.GetSnapshotId())))
	h.must(err)
	if got := [...]int64{created.GetVolume().GetCapacityBytes(), s.GetSizeBytes(), restored.GetVolume().GetCapacityBytes()}; got != [...]int64{size, size, size} {
		t.Errorf("volume, snapshot and restored volume have %d bytes, want %d", got, size)
	}

	_, err = h.CreateVolume(h.within(enough), createRequest("plain", withManager("lvm-thin"), fromSnapshot(s.GetSnapshotId())))
	wantError(t, err, codes.InvalidArgument, `encrypted "false": a copy is like its source`)
	_, err = h.CreateVolume(h.within(enough), createRequest("small", encrypted, fromVolume(id)))
	wantError(t, err, codes.OutOfRange, "the source has 134217728 bytes, asked for are 67108864")
}

func TestSecurityThatCannotBeHadIsRefused(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{})
	for says, p := range map[string]map[string]string{
		`needs transport "tcp"`:           {"tls": "true", "transport": "rdma"},
		`needs authentication "required"`: {"tls": "true", "authentication": "off"},
		`"kernel"`:                        {"tls": "true", "target-backend": "spdk"},
		"cannot authenticate":             {"authentication": "required", "transport": "nfs"},
		"needs a block volume":            {"encrypted": "true", "transport": "nfs"},
	} {
		_, err := h.CreateVolume(h.within(enough), createRequest("pvc-1", func(r *csi.CreateVolumeRequest) { r.Parameters = p }))
		wantError(t, err, codes.InvalidArgument, says)
	}
	_, err := h.CreateVolume(h.within(enough), createRequest("pvc-1", sharedBlock, withParameters(map[string]string{"encrypted": "true"})))
	wantError(t, err, codes.InvalidArgument, "only one node may write the header")
}
