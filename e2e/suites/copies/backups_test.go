package copies

import (
	"errors"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// The scenarios of this file make the requests that Velero and its data movers make.

func sameManifest(w *world.World, b suite.Backend) {
	const snapshot, size = "full", "18M"
	source := w.Create(b, "full", "tcp", "ext4", size)
	w.Start(world.NodeA, source)
	sum := w.Write(source)
	w.In(source.Name, "dd if=/dev/urandom of="+flow.DataDir+"/rest bs=1M count=64 conv=fsync 2>&1 | grep -iE 'no space|quota'; sync")
	w.Snapshot(snapshot, source)
	restored := w.Bound(w.Request(flow.Claim{Name: "restored", Size: size, From: flow.FromSnapshot(snapshot)}, b.Class("tcp", "ext4")))
	w.Start(world.NodeB, restored)
	w.MustHave(restored, sum)
	w.Must(w.DeleteSnapshot(w.T.Context(), snapshot))
	w.Remove(restored, source)
}

func filledRaw(w *world.World, b suite.Backend) {
	ctx, class := w.T.Context(), b.Class("tcp", "ext4")
	class["mkfs-options"] = "-m 1"
	v := w.Bound(w.Request(flow.Claim{Name: "filled", Size: "32Mi", Block: true}, class))
	w.Start(world.NodeA, v)
	w.On(world.NodeA, "d=$(mktemp -d); echo restored >$d/file; mkfs.ext4 -q -F -d $d /var/lib/kubelet/plugins/kubernetes.io/csi/volumeDevices/publish/"+v.Volume+"/*; rm -r $d")
	w.Stop(v)

	mode := new(corev1.PersistentVolumeFilesystem)
	pv, claim := w.Unbind(v)
	pv.Spec.VolumeMode, pv.Spec.ClaimRef, claim.Spec.VolumeMode, v.Block = mode, nil, mode, false
	w.Must(errors.Join(w.Client().Create(ctx, pv), w.Client().Create(ctx, claim)))
	w.Start(world.NodeB, v)
	volumes := []*world.Volume{v}
	if b.Snapshots {
		clone := w.Bound(w.Request(flow.Claim{Name: "clone", Size: "32Mi", From: flow.FromClaim(v.Claim)}, class))
		w.Start(world.NodeA, clone)
		volumes = append(volumes, clone)
	}
	for _, v := range volumes {
		if got := w.In(v.Name, "cat "+world.File); got != "restored" {
			w.T.Errorf("%s has %q", v.Claim, got)
		}
	}
	w.Must(w.GrowClaim(ctx, v.Claim, "64Mi"))
	w.Remove(volumes...)
}
