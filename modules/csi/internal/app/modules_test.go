package app_test

import (
	"context"
	"testing"

	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/app"
)

func TestANodeAnnouncesTheModulesThatItHas(t *testing.T) {
	const name = "without-rdma"
	server.Consumer(t, name, 0)
	o, h := options(t, app.ModeNode, name), newHost(t)
	o.NetworkDomain = "default"
	h.HasModule = func(_ context.Context, module string) bool { return module != "nvme-rdma" }
	conn, _ := start(t, o, h)
	if _, err := csi.NewNodeClient(conn).NodeGetInfo(t.Context(), &csi.NodeGetInfoRequest{}); err != nil {
		t.Fatal(err)
	}
	node := &storagev1.CSINode{}
	eventually(t, func() bool {
		return server.Client().Get(t.Context(), client.ObjectKey{Name: name}, node) == nil && node.Annotations[v1alpha1.NodeFeaturesAnnotation] != ""
	})
	if got, want := node.Annotations[v1alpha1.NodeFeaturesAnnotation], "unique-nqns,modules,nvme-tcp,nfsv4"; got != want {
		t.Errorf("features %q, want %q", got, want)
	}
}
