package objects_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/objects"
)

func TestAMirrorInheritsWhatItsOriginGotBeforeTheTakeover(t *testing.T) {
	rates := v1alpha1.RateLimits{WriteMiBps: 20}
	for name, c := range map[string]struct {
		backend    *v1alpha1.MirrorBackend
		limits     v1alpha1.IOLimits
		attributes v1alpha1.Attributes
	}{
		"it keeps its backend": {nil, v1alpha1.IOLimits{WriteIOPS: 50}, v1alpha1.Attributes{RateLimits: rates}},
		"it leaves SPDK":       {&v1alpha1.MirrorBackend{Name: "lvm"}, v1alpha1.IOLimits{WriteIOPS: 50, WriteMiBps: 20}, v1alpha1.Attributes{}},
	} {
		t.Run(name, func(t *testing.T) {
			origin := &v1alpha1.NVMePartition{
				ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "pvc-1", UID: "11111111-1111-4111-8111-111111111111"},
				Spec:       v1alpha1.NVMePartitionSpec{TargetBackend: v1alpha1.BackendSPDK, IOLimits: v1alpha1.IOLimits{ReadIOPS: 10}},
			}
			m := v1alpha1.NewMirrorOver(origin)
			m.Spec.Backend = c.backend
			if _, outdated := objects.InheritSettings(m, origin); outdated {
				t.Error("a new mirror is changed")
			}

			origin.Spec.IOLimits = v1alpha1.IOLimits{WriteIOPS: 50}
			origin.Spec.RateLimits = rates
			updated, outdated := objects.InheritSettings(m, origin)
			if !outdated {
				t.Fatal("the mirror keeps the former limits")
			}
			if got := v1alpha1.IOLimitsOf(updated); got != c.limits {
				t.Errorf("limits are %+v, want %+v", got, c.limits)
			}
			if got := updated.GetAttributes(); got != c.attributes {
				t.Errorf("attributes are %+v, want %+v", got, c.attributes)
			}
			if _, again := objects.InheritSettings(updated, origin); again {
				t.Error("the mirror is changed a second time")
			}

			m.Status.Size = 1 << 20
			if _, outdated := objects.InheritSettings(m, origin); outdated {
				t.Error("the origin overrules a mirror that has taken it over")
			}
		})
	}
}
