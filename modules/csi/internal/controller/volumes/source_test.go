package volumes

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

func TestASnapshotWithoutItsReplicaIsReadWithItsOwnKey(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	oldKey := &v1alpha1.Encryption{SecretName: "old"}
	for name, c := range map[string]struct {
		ofVolume, ofSnapshot *v1alpha1.Encryption
		migrated             bool
		want                 []string
	}{
		"the snapshot names it":          {ofVolume: oldKey, ofSnapshot: oldKey, want: []string{"old"}},
		"the migrated volume names it":   {ofVolume: oldKey, migrated: true, want: []string{"old"}},
		"the migrated volume has no key": {migrated: true, want: []string{"none"}},
		"nothing is known of the volume": {want: []string{"new", "none"}},
	} {
		volume := &v1alpha1.Volume{ObjectMeta: metav1.ObjectMeta{Name: "pvc-1", UID: "00000000-0000-4000-8000-000000000001"}}
		volume.Spec.Encryption = c.ofVolume
		api := fake.NewClientBuilder().WithScheme(scheme)
		if c.migrated {
			m := v1alpha1.NewMirrorOver(volume)
			m.Status.Size = 1 << 20
			api.WithObjects(m)
		}
		snapshot := &v1alpha1.Snapshot{Spec: v1alpha1.SnapshotSpec{Source: volume.GetReference(), Encryption: c.ofSnapshot}}
		key, known, err := sources{store: &store.Store{Client: api.Build()}}.keyOfOutlivingSnapshot(t.Context(), snapshot)
		if err != nil {
			t.Fatal(err)
		}

		var want request.CreateVolume
		want.OnPool.Encryption = &v1alpha1.Encryption{SecretName: "new"}
		var got []string
		for _, seed := range (content{key: key, keyKnown: known}).seeds(want) {
			if seed.Encryption == nil {
				got = append(got, "none")
			} else {
				got = append(got, seed.Encryption.SecretName)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the keys %v are tried, want %v", name, got, c.want)
		}
	}
}
