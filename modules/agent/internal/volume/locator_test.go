package volume_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/instant"
	"github.com/distort-io/distort/modules/agent/internal/volume"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestADeletionCastsNoDoubtOnTheOtherSlicesOfTheDrive(t *testing.T) {
	node := instant.New(1, 1<<30)
	l, drive := volume.NewLocator(node, node), node.Scan(t.Context()).Drives[0]
	carved := func(uid types.UID) *v1alpha1.NVMePartition {
		p := &v1alpha1.NVMePartition{
			ObjectMeta: metav1.ObjectMeta{UID: uid}, Spec: v1alpha1.NVMePartitionSpec{Size: capacity.Unit, ParentDeviceSerialNumber: drive.Serial},
		}
		if _, err := l.Make(t.Context(), p, drive); err != nil {
			t.Fatal(err)
		}
		return p
	}
	goes, stays := carved("goes"), carved("stays")
	if err := l.Delete(t.Context(), goes, drive); err != nil {
		t.Fatal(err)
	}
	carved("in its place")
	device := l.Survey(t.Context())
	if _, err := device(stays); err != nil {
		t.Error(err)
	}
	if path, err := device(goes); err == nil {
		t.Errorf("the deleted slice is found at %s", path)
	}
}
