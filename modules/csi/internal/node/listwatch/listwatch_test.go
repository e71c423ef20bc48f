package listwatch_test

import (
	"os"
	"reflect"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
	"github.com/distort-io/distort/modules/csi/internal/node/listwatch"
)

var server *controlplanetest.Server

func TestMain(m *testing.M) {
	os.Exit(controlplanetest.Main(m, func(s *controlplanetest.Server) { server = s }))
}

func TestANodeGetsItsOwnObjectsAndTheServersErrors(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	namespace := server.Namespace(t)
	for _, node := range []string{"other", "own"} {
		must(server.Client().Create(t.Context(), &v1alpha1.NVMeVolumeAttachment{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: node, Annotations: map[string]string{"note": strings.Repeat("a line\n", 2000)}},
			Spec: v1alpha1.NVMeVolumeAttachmentSpec{
				VolumeRef:  v1alpha1.VolumeReference{Kind: v1alpha1.KindNVMePartition, Namespace: "x", Name: "pvc-1", UID: "1"},
				TargetNode: "storage", NodeID: node, HostNQN: identity.HostNQN(node), AttachmentID: "22222222-2222-4222-8222-222222222222",
			},
		}))
	}
	source, err := listwatch.Attachments(server.Config(), server.Scheme(), namespace, "own")
	must(err)
	first := func(version string) watch.Event {
		w, err := source.WatchWithContext(t.Context(), metav1.ListOptions{ResourceVersion: version, TimeoutSeconds: new(int64(60))})
		must(err)
		defer w.Stop()
		return <-w.ResultChan()
	}
	list, err := source.ListWithContext(t.Context(), metav1.ListOptions{})
	must(err)
	listed := list.(*v1alpha1.NVMeVolumeAttachmentList).Items
	if e := first(""); len(listed) != 1 || e.Type != watch.Added || !reflect.DeepEqual(e.Object, &listed[0]) {
		t.Errorf("listed %d, and watched %s", len(listed), e.Type)
	}
	if len(listed[0].ManagedFields) > 0 {
		t.Errorf("the managed fields were decoded: %v", listed[0].ManagedFields)
	}
	if e := first("1"); e.Type != watch.Error || !apierrors.IsResourceExpired(apierrors.FromObject(e.Object)) {
		t.Errorf("from a version that is too old: %+v", e)
	}
}
