package runbooks

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The page has the administrator scale a workload to 0 first, and a pod whose I/O does not wait then ends by itself.
func TestABrokenDriveWithAnUnusedVolume(t *testing.T) {
	w := open(t, "e2e-broken-unused")
	v := thinOnFirst(w, flow.Claim{Name: "unused"})
	w.Must(w.Lab.Unplug(first, w.DriveOf(first)))

	giveUpOnlyVolume(w, v)
	finishWithBlankDrive(w, v)
}

func TestABrokenDriveWithASharedVolume(t *testing.T) {
	w := open(t, "e2e-broken-shared")
	w.Configure(world.SharedVolumes, world.ServersOnConsumers)
	v := thinOnFirst(w, flow.Claim{Name: "shared", AccessMode: corev1.ReadWriteMany})
	w.Start(world.NodeA, v)
	w.Start(world.NodeB, v.Another("second-client"))
	w.KeepWriting(v)
	w.Must(w.Lab.Unplug(first, w.DriveOf(first)))

	giveUpOnlyVolume(w, v)
	finishWithBlankDrive(w, v)
}

// A schedule goes on requesting snapshots after the drive has broken. Kubernetes keeps their PVC until they are ready.
func TestABrokenDriveWithAPendingSnapshot(t *testing.T) {
	const sourceProtection = "snapshot.storage.kubernetes.io/pvc-as-source-protection"
	w := open(t, "e2e-broken-pending")
	w.EnableSnapshots()
	v := thinOnFirst(w, flow.Claim{Name: "scheduled"})
	w.Start(world.NodeA, v)
	w.Must(w.Lab.Unplug(first, w.DriveOf(first)))
	w.UntilKubectl(v1alpha1.ReasonDeviceMissing, "get", "nvmepartition", "-n", v.Partition.Namespace, v.Partition.Name,
		"-o", `jsonpath={.status.conditions[?(@.type=="`+v1alpha1.ConditionClaimAuthorized+`")].reason}`)

	_, err := w.RequestSnapshot(t.Context(), "nightly", "distort", v.Claim)
	w.Must(err)
	w.UntilKubectl(sourceProtection, "get", "pvc", "-n", w.Namespace, v.Claim, "-o", `jsonpath={.metadata.finalizers[?(@=="`+sourceProtection+`")]}`)

	follow(w, drivePage, "Delete snapshots that are not ready", func(w *world.World, p *procedure) {
		p.next("get volumesnapshots").with("NAMESPACE", w.Namespace).until(`nightly +false`)
		p.next("delete volumesnapshot").with("NAMESPACE", w.Namespace).with("VOLUMESNAPSHOT", "nightly").run()
	})
	giveUpOnlyVolume(w, v)
	finishWithBlankDrive(w, v)
}

// thinOnFirst creates a thin volume without replicas on the first node.
func thinOnFirst(w *world.World, claim flow.Claim) *world.Volume {
	w.T.Helper()
	claim.Size = "64Mi"
	var v *world.Volume
	without(w, []string{second, third}, func() {
		v = w.Bound(w.Request(claim, class(map[string]string{"volume-manager": "lvm-thin"})))
	})
	return v
}

// giveUpOnlyVolume follows the page for the pulled drive of the first node, which has one volume.
func giveUpOnlyVolume(w *world.World, v *world.Volume) {
	serial := w.DriveOf(first)
	follow(w, drivePage, "Replace a broken drive", func(w *world.World, p *procedure) {
		p.next("explain").exits(found).until(w.Namespace + "/" + v.Claim)
		plan := p.next("what-if").with("SERIAL", serial).exits(found).run("/" + v.Claim + " .*Lost")
		p.next("force-detach").with("CLAIM", v.Claim).run()
		p.next("delete pvc").with("CLAIM", v.Claim).run()

		uid, annotate := p.next("metadata.uid"), p.next("abandon-data")
		for name := range strings.SplitSeq(find(w, plan, `partitions are on the drive: (.*)`), ", ") {
			annotate.with("NAME", name).with("UID", uid.with("NAME", name).run()).run()
		}
		p.next("nvmedeviceclaim").with("NAME", flow.DriveClaimName(serial)).run()
	})
}

// finishWithBlankDrive puts the drive of the first node back and erases it. The volume was given up on that drive.
func finishWithBlankDrive(w *world.World, v *world.Volume) {
	w.T.Helper()
	serial := w.DriveOf(first)
	w.Must(w.Lab.Plug(first, serial))
	w.Until("the broken drive is blank again", first, "blkdiscard --force --zeroout "+world.DrivePath(serial)+" 2>/dev/null && echo yes; true", "yes")
	w.Must(w.DeleteClass(w.T.Context(), w.Namespace+"-"+v.Claim))
	w.Finish()
}
