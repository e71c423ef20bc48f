package replication

import (
	"fmt"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func mustIdle(w *world.World, node string) {
	w.T.Helper()
	w.Until("the processor is mostly idle", node, `idle() { awk '$1 == "cpu" {print $5 + $6}' /proc/stat; }
before=$(idle); sleep 5; [ $(($(idle) - before)) -gt 250 ] && echo idle || echo busy`, "idle")
}

func TestWritesThatWaitLeaveTheProcessorIdle(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-waiting")
	w.Provide(suite.Partition)
	strict := create(w, "strict", class(suite.Partition, map[string]string{"min-current-replicas": "2"}))
	single := create(w, "single", class(suite.Partition, map[string]string{"replicas": "", "node-selector": "kubernetes.io/hostname=" + second}))
	w.Start(first, strict, single)
	w.RunWorkload(strict, single)
	heal := w.Cut(first, second)
	w.Await(strict, "has given up "+second, func(m *v1alpha1.VolumeMirror) bool { return on(m, second).State != v1alpha1.ReplicaCurrent })
	nqn := identity.VolumeNQN(identity.ExternalID(string(single.Partition.UID)))
	w.On(first, "nvme disconnect -n "+nqn)
	mustIdle(w, first)
	heal()
	w.MustWriteOn(strict)
	w.MustWriteOn(single)
	w.MustHeal(strict)
	w.Finish(strict, single)
}

// A cached read is read-ahead to the kernel, and a suspended device refuses that.
func TestCachedReadsThatWaitLeaveTheProcessorIdle(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-waiting-reads")
	w.Provide(suite.Partition)
	strict := create(w, "strict", class(suite.Partition, map[string]string{"min-current-replicas": "2"}))
	volumes := []*world.Volume{strict, create(w, "usual", class(suite.Partition, nil))}
	w.Start(world.NodeA, volumes...)
	for _, v := range volumes {
		w.In(v.Name, "cd "+flow.DataDir+"; for i in $(seq 60); do dd if=/dev/urandom of=$i bs=4k count=1 oflag=direct 2>/dev/null; done; sync")
	}
	w.MustHeal(volumes...)

	// begin has each pod begin so many requests, a second apart and each for a file of its own.
	const write, read = "dd if=/dev/urandom of=$i bs=4k count=1 oflag=direct conv=notrunc", "cat $i"
	requests := 0
	begin := func(request string, count int) {
		for _, v := range volumes {
			w.In(v.Name, fmt.Sprintf("cd %s; for i in $(seq %d %d); do (%s && echo >>/tmp/ended) & sleep 1; done >/dev/null 2>&1 &",
				flow.DataDir, requests+1, requests+count, request))
		}
		requests += count
	}
	wait := func() {
		for _, request := range []string{write, read} {
			begin(request, 1)
			mustIdle(w, world.NodeA)
		}
	}
	serve := func(heals ...func()) {
		for _, heal := range heals {
			heal()
		}
		for _, v := range volumes {
			w.UntilKubectl(fmt.Sprint(requests), "exec", "--namespace", w.Namespace, v.Name, "--", "sh", "-c", "cat /tmp/ended 2>/dev/null | wc -l")
		}
		w.MustHeal(volumes...)
	}

	t.Log("the replica that serves the reads is lost while the volume is idle")
	reader, other := strict.Mirror.Status.Replicas[0].Node, strict.Mirror.Status.Replicas[1].Node
	healReader := w.Cut(world.NodeA, reader)
	for _, v := range volumes {
		w.Await(v, "has given up "+reader, func(m *v1alpha1.VolumeMirror) bool { return on(m, reader).State != v1alpha1.ReplicaCurrent })
	}
	wait()

	t.Log("the last replica loses its disk")
	healOther := w.Cut(world.NodeA, other)
	w.On(world.NodeA, "nvme disconnect-all")
	wait()
	serve(healOther, healReader)

	t.Log("both current replicas lose their disks")
	healReader, healOther = w.Cut(world.NodeA, reader), w.Cut(world.NodeA, other)
	w.On(world.NodeA, "nvme disconnect-all")
	wait()

	t.Log("a new reader arrives each second")
	begin(read, 30)
	var percent, closings int
	_, err := fmt.Sscan(w.On(world.NodeA, `ticks() { cat /proc/[0-9]*/stat 2>/dev/null | awk '$2 ~ /kworker/ {sum += $14 + $15} END {print sum}'; }
closings() { dmsetup status --target multipath | awk '/^distort-mirror-/ {sum += $NF} END {print sum}'; }
t=$(ticks) c=$(closings); sleep 30; echo $((($(ticks) - t) / 30)) $(($(closings) - c))`), &percent, &closings)
	t.Logf("the gates closed %d times, and the kernel's workers took %d %% of the processor", closings, percent)
	if err != nil || percent > 50 || closings == 0 {
		t.Errorf("the readers must reach the gates, and leave the processor mostly idle: %v", err)
	}
	serve(healReader, healOther)
	w.Finish(volumes...)
}

// The disk of a replica that is being read stops waiting for its link after some time, and stays.
func TestAWriteThatWaitsForTheSourceOfARebuildLeavesTheProcessorIdle(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-waiting-source")
	w.Configure("csiNode.rebuildRate=2Mi")
	w.Provide(suite.Partition)
	v := create(w, "data", class(suite.Partition, nil))
	w.Start(world.NodeA, v)
	w.KeepWriting(v)
	w.Await(v, "has all its replicas", flow.Replicated)
	w.DeleteReplica(v, on(v.Mirror, first))
	w.Await(v, "is being rebuilt", func(m *v1alpha1.VolumeMirror) bool { return on(m, first).Progress > 0 })
	heal := w.Cut(world.NodeA, second)
	w.Until("a queue has lost all its paths", world.NodeA, `dmsetup status | grep -Ec '^distort-queue-.*( F .*){8}' || true`, "1")
	mustIdle(w, world.NodeA)
	heal()
	w.MustWriteOn(v)
	w.MustHeal(v)
	w.MustHaveEveryWrite(v)
	w.Finish(v)
}
