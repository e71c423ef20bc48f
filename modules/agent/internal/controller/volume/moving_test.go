package volume_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAMovingVolumeIsNeitherServedNorDeleted(t *testing.T) {
	w, a, p := scenario.Exported(t)
	attachment := w.AttachUniquely(p, "a")
	a.MustSettle()
	exported := func() string {
		w.Reload(p)
		return scenario.Condition(p.Status.Conditions, v1alpha1.ConditionExported)
	}
	scenario.SetMoving(w, p, true)
	if _ = a.Settle(); exported() == "False/Moving" {
		t.Error("the move may go on while a host is attached")
	}
	w.Delete(attachment)
	a.MustSettle()
	w.Create(w.Node.Attachment(p, "b"))
	_ = w.Boot().Settle() // it refuses the attachment
	if _, served := w.State(p); served {
		t.Error("a new attachment has brought the export back")
	}
	w.Delete(w.Node.Attachment(p, "b"))
	w.Delete(p)
	if a.MustSettle(); exported() != "False/Moving" || len(w.Node.VolumeIDs()) != 1 {
		t.Fatalf("the volume is %s, and the drive has %v", exported(), w.Node.VolumeIDs())
	}
	scenario.SetMoving(w, p, false)
	if a.MustSettle(); w.Reload(p) || len(w.Node.VolumeIDs()) > 0 {
		t.Errorf("after the move the deletion leaves %v", w.Node.VolumeIDs())
	}
}

func TestAnEventSaysWhatToDoAboutANewAddress(t *testing.T) {
	w, a, p := scenario.Exported(t)
	for _, step := range []struct {
		before    func()
		addresses []string
		want      string
	}{
		{func() {}, []string{"10.0.0.2"}, ""},
		{func() { w.AttachUniquely(p, "a"); a.MustSettle() }, []string{"10.0.0.2", "10.0.0.3"}, ""},
		{func() {}, []string{"10.0.0.4"}, "served at 10.0.0.4 and no longer at 10.0.0.2; if its pods do not go on within a minute, delete its VolumeAttachments"},
		{func() {}, []string{"10.0.0.4"}, ""},
	} {
		step.before()
		var portals []inventory.Portal
		for _, address := range step.addresses {
			portals = append(portals, inventory.Portal{Fabric: inventory.FabricTCP, Address: scenario.Addr(address), NUMANode: -1})
		}
		w.Node.SetPortals(portals...)
		a.MustSettle()
		got := strings.Join(slices.DeleteFunc(a.Events(), func(e string) bool { return !strings.Contains(e, "AddressChanged") }), "")
		if !strings.Contains(got, step.want) || step.want == "" && got != "" {
			t.Errorf("at %v the event is %q, want %q", step.addresses, got, step.want)
		}
	}
}

// The new node may fail before it exports, for instance until the claim has followed the drive.
// A new pod may have attached the volume by then.
func TestAMovedVolumeGetsTheEventAfterAFailure(t *testing.T) {
	for _, attached := range []bool{false, true} {
		w, a, p := scenario.Exported(t)
		if attached {
			w.AttachUniquely(p, "a")
			a.MustSettle()
			w.Reload(p)
		}
		p.Spec.MovedFrom = "old"
		w.Must(w.API.Update(t.Context(), p))
		meta.SetStatusCondition(&p.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionExported, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonDeviceMissing})
		p.Status.Portals[0].Address = "10.0.0.99"
		w.Must(w.API.Status().Update(t.Context(), p))
		a.MustSettle()
		if got := strings.Join(a.Events(), "\n"); !strings.Contains(got, "no longer at 10.0.0.99; restart the pods") {
			t.Errorf("attached is %t, and the events are %q", attached, got)
		}
	}
}

func TestAPoolThatIsNotImportedIsReportedMissing(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	if got := w.StorageNode().Status.MissingPools; len(got) > 0 {
		t.Errorf("missing are %v", got)
	}
	w.Node.Pools.Take(w.StorageNode().Status.Pools[0].Name)
	w.Must(a.Pools.Publish(t.Context()))
	if got := w.StorageNode().Status.MissingPools; !slices.Equal(got, []v1alpha1.PoolGUID{v.Spec.PoolGUID}) {
		t.Errorf("missing are %v", got)
	}
}
