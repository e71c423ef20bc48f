package restore

import (
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

func rebound(w *world.World, b suite.Backend) {
	ctx := w.T.Context()
	kept, outdated := w.Create(b, "copy", "tcp", "ext4", "32Mi"), w.Create(b, "data", "tcp", "ext4", "32Mi")
	pv, _ := w.Unbind(kept)
	_, claim := w.Unbind(outdated)
	pv.Spec.ClaimRef, pv.Spec.MountOptions = &corev1.ObjectReference{Namespace: claim.Namespace, Name: claim.Name}, []string{"noatime"}
	claim.Spec.VolumeName, kept.Claim = "", claim.Name
	w.Start(world.NodeA, w.Bound(recreate(w, kept, pv, claim.DeepCopy())))
	sum := w.Write(kept)
	w.Stop(kept)

	w.Unbind(kept)
	w.Lose(objectOf(kept))
	w.Lose(objectOf(outdated))
	w.UntilDistort("another volume is reserved for its claim", 1, "recover")
	w.Distort("recover", "--apply", kept.Volume)
	if got := w.Kubectl("get", "pv", kept.Volume, "-o", "jsonpath={.spec.claimRef.name} {.spec.mountOptions[*]}"); got != "data noatime" {
		w.T.Fatalf("the recovered PersistentVolume has %q", got)
	}
	w.Distort("recover", "--apply", "--erase", outdated.Volume)
	w.Start(world.NodeB, recreate(w, kept, claim))
	w.MustHave(kept, sum)
	w.Kubectl("patch", "pv", kept.Volume, "--patch", `{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}`)
	w.Remove(kept)
	w.Must(w.DeleteClass(ctx, w.Namespace+"-copy"))
}

// recreate creates the objects of a volume. Its PersistentVolume is available before the claim comes.
func recreate(w *world.World, v *world.Volume, objects ...client.Object) *world.Volume {
	for _, o := range objects {
		if _, isClaim := o.(*corev1.PersistentVolumeClaim); isClaim {
			w.UntilKubectl("Available", "get", "pv", v.Volume, "-o", "jsonpath={.status.phase}")
		}
		w.Must(w.Client().Create(w.T.Context(), o))
	}
	return v
}
