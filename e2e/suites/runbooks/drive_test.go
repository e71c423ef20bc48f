package runbooks

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const drivePage = "replace-a-drive.md"

func TestABrokenDrive(t *testing.T) {
	w, ctx := open(t, "e2e-broken-drive"), t.Context()
	v, serial := createPair(w, "", map[string]string{"replace-replica-after": "10s"}), w.DriveOf(first)
	lost := []string{v.single.Partition.Name, replicaOn(v.replicated.Mirror, first).Name}
	w.Start(world.NodeA, v.both()...)
	v.write(w)
	w.Must(w.Lab.Unplug(first, serial))

	follow(w, drivePage, "Replace a broken drive", func(w *world.World, p *procedure) {
		plan := deleteLostClaim(p, v, serial)
		abandonDrive(p, v, serial, plan)
	})

	w.Must(w.Lab.Plug(first, serial))
	eraseOrphans(w, lost...)
	w.Must(w.DeleteClass(ctx, w.Namespace+"-"+v.single.Claim))
	w.Finish(v.replicated)
}

func TestABrokenDriveWithSnapshots(t *testing.T) {
	w, ctx := open(t, "e2e-broken-snapshots"), t.Context()
	thin := map[string]string{"volume-manager": "lvm-thin"}
	v, serial := createPairOf(w, "", thin, map[string]string{"replace-replica-after": "10s"}), w.DriveOf(first)
	w.Start(world.NodeA, v.both()...)
	v.write(w)
	for _, volume := range v.both() {
		w.Snapshot(volume.Claim, volume)
	}
	lostReplica := replicaOn(v.replicated.Mirror, first).Name
	w.Must(w.Lab.Unplug(first, serial))

	follow(w, drivePage, "Replace a broken drive", func(w *world.World, p *procedure) {
		plan := deleteLostClaim(p, v, serial)
		follow(w, drivePage, "Remove the drive's snapshots", func(_ *world.World, p *procedure) {
			removeSnapshots(p, v, serial, lostReplica)
		})
		abandonDrive(p, v, serial, plan)
	})

	node, err := layout.FindIn(w.Lab.Nodes(), first)
	w.Must(err)
	newDrive := node.Drives[1]
	follow(w, drivePage, "Add the new drive", func(_ *world.World, p *procedure) {
		p.next("discover").run(newDrive)
		p.next("claim").with("SERIAL", newDrive).run()
		p.next("volumemirrors").until(`Replicated`)
	})

	w.Part("the snapshot with a copy elsewhere is restored", func(w *world.World) {
		restored := w.Bound(w.Request(flow.Claim{Name: "restored", Size: "32Mi", From: flow.FromSnapshot(v.replicated.Claim)}, class(thin)))
		w.Start(world.NodeB, restored)
		w.MustHave(restored, v.sums[v.replicated])
		w.Remove(restored)
	})

	w.Must(w.DeleteSnapshot(ctx, v.replicated.Claim))
	w.Remove(v.replicated)
	device, err := w.DeviceName(ctx, newDrive)
	w.Must(err)
	w.Must(w.DeleteDriveClaim(ctx, device)) // The plugin names a drive claim after its NVMeDevice.
	w.Must(w.Lab.Plug(first, serial))
	w.Until("the broken drive is blank again", first, "blkdiscard --force --zeroout "+world.DrivePath(serial)+" 2>/dev/null && echo yes; true", "yes")
	w.Must(w.DeleteClass(ctx, w.Namespace+"-"+v.single.Claim))
	w.Finish()
}

// deleteLostClaim takes the steps that end with the deletion of the single volume's PVC. It returns what the plugin says of the drive.
func deleteLostClaim(p *procedure, v *pair, serial string) (plan string) {
	p.next("explain").exits(found).until(p.w.Namespace + "/single")
	v.mustServe(p.w, v.replicated)
	lostReplica := replicaOn(v.replicated.Mirror, first).Name
	plan = p.next("what-if").with("SERIAL", serial).exits(found).run(`/replicated .*Heals`, `/single .*Lost`, v.single.Partition.Name, lostReplica)
	p.next("force-detach").with("CLAIM", v.single.Claim).run("Pod single is deleted")
	p.next("delete pvc").with("CLAIM", v.single.Claim).run()
	return plan
}

// abandonDrive gives up the NVMePartitions of a plan and deletes the drive claim. The replicated volume must heal.
func abandonDrive(p *procedure, v *pair, serial, plan string) {
	uid, annotate := p.next("metadata.uid"), p.next("abandon-data")
	for name := range strings.SplitSeq(find(p.w, plan, `partitions are on the drive: (.*)`), ", ") {
		annotate.with("NAME", name).with("UID", uid.with("NAME", name).run()).run()
	}
	p.next("nvmedeviceclaim").with("NAME", find(p.w, plan, `NVMeDeviceClaim distort-system/(\S+)`)).run(flow.DriveClaimName(serial))
	awaitReplaced(p.w, v.replicated)
	p.w.MustHeal(v.replicated)
	v.mustServe(p.w, v.replicated)
}

// removeSnapshots deletes the snapshot of the single volume, and that copy of the other snapshot which is on the drive.
func removeSnapshots(p *procedure, v *pair, serial, lostReplica string) {
	p.next("what-if").with("SERIAL", serial).exits(found).run(`snapshot \S*/single .*only copy`, `snapshot \S*/replicated .*copy elsewhere`)
	listing := p.next("get snapshots").run()
	onlyCopy := find(p.w, listing, `(?m)^(\S+) .*`+v.single.Partition.Name)
	oneOfTwo := find(p.w, listing, `(?m)^(\S+) .*`+lostReplica)

	uid, annotate := p.next("metadata.uid"), p.next("abandon-data")
	for _, name := range []string{onlyCopy, oneOfTwo} {
		annotate.with("NAME", name).with("UID", uid.with("NAME", name).run()).run()
	}
	p.next("delete volumesnapshot").with("NAMESPACE", p.w.Namespace).with("VOLUMESNAPSHOT", v.single.Claim).run()
	p.next("delete volumegroupsnapshot") // Neither snapshot is in a group.

	confirmation := p.next("metadata.uid").with("NAME", oneOfTwo).run()
	p.next("confirm-delete").with("NAME", oneOfTwo).with("UID", confirmation).run()
	p.next("delete snapshots").with("NAME", oneOfTwo).run()
}
