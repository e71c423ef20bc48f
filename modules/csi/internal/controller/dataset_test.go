package controller_test

import (
	"context"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

func sharedMount() *csi.VolumeCapability {
	c := mountCapability()
	c.AccessMode.Mode = csi.VolumeCapability_AccessMode_MULTI_NODE_MULTI_WRITER
	return c
}

func dataset(r *csi.CreateVolumeRequest) {
	r.Parameters = map[string]string{"target-backend": "zfs", "transport": "nfs", "nfs-export-cidrs": "fd00::/64"}
	r.VolumeCapabilities = []*csi.VolumeCapability{sharedMount()}
}

func TestDatasetIsPublishedToTheAddressesThatNodesHaveInItsNetworks(t *testing.T) {
	h := newPoolHarness(t, controlplanetest.Behaviour{})
	id := h.created("pvc-1", dataset)
	server.Addressed(t, nodeA, "", "10.0.0.1", "fd00::a")
	encoded, err := h.publish(h.within(enough), id, nodeA, sharedMount())
	h.must(err)
	if c, err := publishcontext.Decode(encoded); err != nil || c.NFSServer.String() != "fd00::1" {
		t.Errorf("published %v: %v", encoded, err)
	}
	for annotation, says := range map[string]string{"": "0 of the node's addresses [10.0.0.2]", "node-b": `"node-b", which is no address`} {
		server.Addressed(t, nodeB, annotation, "10.0.0.2")
		_, err = h.publish(h.within(enough), id, nodeB, sharedMount())
		wantError(t, err, codes.FailedPrecondition, says, v1alpha1.NFSAddressesAnnotation)
	}
	server.Addressed(t, nodeB, "fd00::b, fd00::c", "10.0.0.2")
	h.published(id, nodeB, sharedMount())

	var all v1alpha1.NVMeVolumeAttachmentList
	h.must(server.Client().List(t.Context(), &all, client.InNamespace(h.namespace)))
	got := map[string]string{}
	for _, a := range all.Items {
		got[a.Spec.NodeID] = strings.Join(a.Spec.ClientAddresses, " ")
	}
	if want := map[string]string{nodeA: "fd00::a", nodeB: "fd00::b fd00::c"}; !maps.Equal(got, want) {
		t.Errorf("addresses %v, want %v", got, want)
	}
}

func TestCopyOfAPoolHasTypeAndKeyOfItsSource(t *testing.T) {
	h := newPoolHarness(t, controlplanetest.Behaviour{})
	source := fromVolume(h.created("source", dataset))
	for says, r := range map[string]*csi.CreateVolumeRequest{
		"only one of the two is a dataset": createRequest("copy", pool, source),
		"the source has no key":            createRequest("copy", dataset, source, func(r *csi.CreateVolumeRequest) { r.Parameters["encryption-secret"] = "key" }),
	} {
		_, err := h.CreateVolume(h.within(enough), r)
		wantError(t, err, codes.InvalidArgument, says)
	}
}

func TestImportedVolumeIsPublishedAndNeverChanged(t *testing.T) {
	h := newPoolHarness(t, controlplanetest.Behaviour{})
	v := &v1alpha1.Volume{ObjectMeta: metav1.ObjectMeta{Name: "imported"}, Spec: v1alpha1.VolumeSpec{
		Type: v1alpha1.VolumeBlock, Transport: v1alpha1.ProtocolNVMeTCP, FSType: v1alpha1.Ext4, Provenance: v1alpha1.ProvenanceImported,
		DeletionPolicy: v1alpha1.DeletionRetain, Adopts: &v1alpha1.Adoption{Dataset: "disk", ImportName: "legacy"},
	}}
	h.must(server.Client().Create(t.Context(), v))
	id := handle.Handle{Kind: handle.Volume, Name: v.Name, UID: string(v.UID)}.String()
	var encoded map[string]string
	h.must(wait.PollUntilContextCancel(h.within(enough), 20*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		encoded, _ = h.publish(ctx, id, nodeA, mountCapability()) // refused until it is exported
		return encoded != nil, nil
	}))
	if c, err := publishcontext.Decode(encoded); err != nil || !c.Imported || c.Zeroed {
		t.Errorf("published %v: %v", encoded, err)
	}
	_, snapshot := h.snapshot("snap", id)
	_, clone := h.CreateVolume(h.within(enough), createRequest("copy", pool, fromVolume(id)))
	_, expand := h.ControllerExpandVolume(h.within(enough), &csi.ControllerExpandVolumeRequest{VolumeId: id, CapacityRange: &csi.CapacityRange{RequiredBytes: 1 << 30}})
	for _, err := range []error{snapshot, clone, expand, h.modify(h.within(enough), id, map[string]string{"compression": "lz4"})} {
		wantError(t, err, codes.FailedPrecondition, "was imported")
	}
}
