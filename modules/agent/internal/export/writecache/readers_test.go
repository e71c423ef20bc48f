package writecache

import (
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestOnlyReadersGoOnAfterALostCache(t *testing.T) {
	epoch, err := OpenEpoch("", "second")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		mode   v1alpha1.AccessMode
		access v1alpha1.AccessType
		goesOn bool
	}{
		{v1alpha1.ReadOnlyMany, v1alpha1.AccessBlock, true},
		{v1alpha1.ReadOnlyMany, v1alpha1.AccessMount, false}, // its journal is not replayed yet
		{v1alpha1.ReadWriteOnce, v1alpha1.AccessBlock, false},
	} {
		v := &v1alpha1.NVMePartition{Spec: v1alpha1.NVMePartitionSpec{TargetBackend: v1alpha1.BackendKernel, AccessMode: c.mode, AccessType: c.access}}
		if got := (&Caches{Epoch: epoch}).Prepare(t.Context(), v, "").Continues("first/first/1."); got != c.goesOn {
			t.Errorf("%s, %s: the host goes on: %t", c.mode, c.access, got)
		}
	}
}
