package runbooks

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	directory = flow.DataDir + "/directory"
	// corrected is the exit code of e2fsck after a repair.
	corrected = 1
)

// damage runs a script on the device of a partition that is not in use.
func damage(w *world.World, partition, script string) {
	w.T.Helper()
	where := w.Kubectl("get", "nvmepartition", "-n", v1alpha1.DefaultNamespace, partition, "-o", "jsonpath={.spec.nodeName} {.status.backend.partitionUUID}")
	node, uuid, _ := strings.Cut(where, " ")
	w.On(node, "device=/dev/disk/by-partuuid/"+uuid+"; blockdev --flushbufs $device; "+script+"; blockdev --flushbufs $device")
}

// The single volume has an xfs that no longer mounts. The replicated one has an ext4 that does.
func TestADamagedFilesystem(t *testing.T) {
	w, ctx := open(t, "e2e-damaged"), t.Context()
	single := w.Bound(w.Request(flow.Claim{Name: "single", Size: "320Mi"}, class(map[string]string{"csi.storage.k8s.io/fstype": "xfs"})))
	replicated := w.Bound(w.Request(flow.Claim{Name: "replicated", Size: "32Mi"}, class(map[string]string{"replicas": "2"})))
	both, sums := []*world.Volume{single, replicated}, map[*world.Volume]string{}
	w.Start(world.NodeA, both...)
	for _, v := range both {
		sums[v] = w.Write(v)
		w.In(v.Name, "mkdir "+directory+"; echo rescued >"+directory+"/file")
	}
	inode := w.In(single.Name, "stat -c %i "+directory)
	w.Stop(both...)
	damage(w, single.Partition.Name, "xfs_db -x -c 'inode "+inode+"' -c 'write -d core.magic 0' $device")
	for _, r := range replicated.Mirror.Status.Replicas {
		damage(w, r.Name, "debugfs -w -R 'clri directory' $device")
	}
	w.Must(w.CreatePod(ctx, single.Pod(single.Name, world.NodeA)))
	w.Start(world.NodeA, replicated)
	_, err := w.WaitEvent(ctx, "Pod", single.Name, "FailedMount", single.Volume, "structure needs cleaning")
	w.Must(err)
	if out, err := w.Exec(ctx, replicated.Name, "cat", directory+"/file"); err == nil {
		t.Fatalf("%s is not damaged: %s", replicated.Claim, out)
	}
	var refusal strings.Builder
	if err := w.Lab.Plugin(ctx, &refusal, "use-replica", replicated.Volume, "--apply", replicated.Mirror.Status.Replicas[0].Name); err == nil {
		t.Fatalf("a replica was chosen under a pod: %s", refusal.String())
	}

	follow(w, "outages.md", "Repair a damaged filesystem", func(w *world.World, p *procedure) {
		w.Stop(both...)
		p.next("volumemirrors").until(`/replicated +2/2 +Replicated`)
		// The last one, since a mirror reads from the first unless it is told otherwise.
		replica := find(w, p.next("use-replica").with("CLAIM", replicated.Claim).run(), `(?s).*\n(\S+) +\S+ +Current`)
		export, path, flush := p.next("status.nqn"), p.next("device_path"), p.next("flushbufs")
		ext4, xfs := p.next("e2fsck").exits(corrected), p.next("xfs_repair")
		for name, repair := range map[string]step{replica: ext4, single.Volume: xfs} {
			node, nqn, _ := strings.Cut(export.with("NAME", name).run(), " ")
			device := path.with("NQN", nqn).on(node).run()
			flush.with("DEVICE", device).on(node).run()
			repair.with("DEVICE", device).on(node).run()
		}
		p.next("--apply").with("CLAIM", replicated.Claim).with("REPLICA", replica).run()
		w.Start(world.NodeA, both...)
	})

	for v, file := range map[*world.Volume]string{single: directory + "/file", replicated: flow.DataDir + "/lost+found/*"} {
		w.MustHave(v, sums[v])
		if got := w.In(v.Name, "cat "+file); got != "rescued" {
			t.Errorf("%s of %s has %q", file, v.Claim, got)
		}
	}
	w.MustHeal(replicated)
	w.Stop(both...)
	w.MustBeClean(both...)
	w.Finish(both...)
}
