package backend_test

import (
	"testing"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestEveryBackendIsFoundByItsClassAndByItsVolumes(t *testing.T) {
	for _, want := range backend.All() {
		v := v1alpha1.NewSlice(want.Kind)
		if p, ok := v.(*v1alpha1.NVMePartition); ok {
			p.Spec.TargetBackend, p.Spec.VolumeManager = want.Target, want.VolumeManager
		}
		if got := backend.Of(v); got != want {
			t.Errorf("a volume of %s has backend %q", want.Name, got.Name)
		}
		if got := backend.ForClass(want.Class, want.VolumeManager); got != want {
			t.Errorf("a class of %s has backend %q", want.Name, got.Name)
		}
	}
}

func TestDefaultsAndUnknownBackends(t *testing.T) {
	for name, c := range map[string]struct {
		got  backend.Backend
		want backend.Name
	}{
		"kernel without a manager": {backend.ForClass("kernel", ""), backend.GPT},
		"SPDK without a manager":   {backend.For(v1alpha1.KindNVMePartition, v1alpha1.BackendSPDK, ""), backend.Lvol},
		"a dataset":                {backend.Of(&v1alpha1.Volume{Spec: v1alpha1.VolumeSpec{Type: v1alpha1.VolumeFilesystem}}), backend.ZFS},
		"an unknown manager":       {backend.For(v1alpha1.KindNVMePartition, v1alpha1.BackendKernel, "raid"), ""},
		"an unknown class":         {backend.ForClass("iscsi", ""), ""},
	} {
		if c.got.Name != c.want {
			t.Errorf("%s: backend %q, want %q", name, c.got.Name, c.want)
		}
	}
}
