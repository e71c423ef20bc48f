package maintenance

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAnEvacuatedNodeKeepsItsSnapshots(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-evacuate-node")
	for _, b := range w.Backends(func(b suite.Backend) bool { return b.Block && b.Snapshots }) {
		w.Part(b.Name, func(w *world.World) {
			w.Provide(b)
			parameters := class(b.Class("tcp", "ext4"))
			v := w.Bound(w.Request(flow.Claim{Name: b.Name, Size: "32Mi"}, parameters))
			w.Start(world.NodeA, v)
			w.EnableSnapshots()
			earlier := w.Write(v)
			snapshot, err := w.TakeSnapshot(w.T.Context(), b.Name, "distort", v.Claim)
			w.Must(err)
			check, node := write(w, v), snapshot.Spec.NodeName
			if said := w.Distort("evacuate", node, "--apply"); !strings.Contains(said, "its only copy") {
				w.T.Errorf("the snapshot is not named:\n%s", said)
			}
			mustSettleOn(w, v, slices.DeleteFunc([]string{first, second, third}, func(n string) bool { return n == node })...)
			check(w)

			w.Distort("evacuate", node, "--cancel", "--apply")
			restored := w.Bound(w.Request(flow.Claim{Name: b.Name + "-restored", Size: "32Mi", From: flow.FromSnapshot(b.Name)}, parameters))
			w.Start(world.NodeB, restored)
			w.MustHave(restored, earlier)
			w.Must(w.DeleteSnapshot(w.T.Context(), b.Name))
			w.Remove(v, restored)
		})
	}
	w.Finish()
}

// inAGroup creates a volume on the first node that cannot migrate, because it belongs to a keep-together group.
func inAGroup(w *world.World, name string) *world.Volume {
	w.T.Helper()
	ctx, className := w.T.Context(), w.Namespace+"-"+name
	w.Must(w.CreateClass(ctx, flow.Class{Name: className, Parameters: on(first, map[string]string{"keep-together-by-label": "app"})}))
	w.Must(w.Client().Create(ctx, &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: name, Labels: map[string]string{"app": name}},
		Spec: corev1.PersistentVolumeClaimSpec{
			StorageClassName: &className,
			AccessModes:      []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:        corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("32Mi")}},
		},
	}))
	return w.Bound(&world.Volume{Claim: name, Name: name})
}

func TestADriveThatWarnsIsEmptiedAndPulled(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-evacuate")
	w.Provide(suite.Partition)
	ctx, serial := t.Context(), w.DriveOf(first)
	v := onFirst(w, w.Encrypted(class(nil)), flow.Claim{Name: "luks"})[0]
	unused, grouped := onFirst(w, class(nil), flow.Claim{Name: "unused"})[0], inAGroup(w, "grouped")
	w.Start(world.NodeA, v)
	check := write(w, v)
	if said := w.Distort("evacuate", serial); strings.Count(said, "leaves") != 2 || strings.Count(said, "stays: it must stay with its keep-together group") != 1 {
		t.Errorf("the preview says:\n%s", said)
	}
	device, err := w.DeviceName(ctx, serial)
	w.Must(err)
	_, err = w.WaitDevice(ctx, device, v1alpha1.ConditionHealthy, v1alpha1.ReasonNoWarning)
	w.Must(err)

	ref := v.Partition.Spec.ClaimRef
	claim := &v1alpha1.NVMeDeviceClaim{ObjectMeta: metav1.ObjectMeta{Namespace: ref.Namespace, Name: ref.Name}}
	w.Must(w.Client().Patch(ctx, claim, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"evacuateWhenFailing":true}}`))))
	const reliabilityDegraded = 1 << 2
	w.Must(w.Lab.Warn(first, serial, reliabilityDegraded))
	mustSettleOn(w, v, second, third)
	mustSettleOn(w, unused, second, third)
	_, err = w.WaitEvent(ctx, "PersistentVolumeClaim", grouped.Claim, "Immovable", "its drive is failing")
	w.Must(err)
	w.Remove(grouped)
	w.Until("the drive has no partition", first, "lsblk -no NAME "+world.DrivePath(serial)+" | wc -l", "1")

	w.Must(w.Lab.Unplug(first, serial))
	_, err = w.WaitDevice(ctx, device, v1alpha1.ConditionHardwareAvailable, v1alpha1.ReasonNotFound)
	w.Must(err)
	check(w)
	w.Start(world.NodeB, unused)
	w.MustHave(unused, w.Write(unused))
	w.Must(w.Lab.Plug(first, serial))
	_, err = w.WaitDevice(ctx, device, v1alpha1.ConditionHealthy, v1alpha1.ReasonNoWarning)
	w.Must(err)
	w.Finish(v, unused)
}
