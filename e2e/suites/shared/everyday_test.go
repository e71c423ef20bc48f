package shared

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// TestEverydayUse has all servers on one node. Each part has its own volumes, and runs also if an earlier one has failed.
func TestEverydayUse(t *testing.T) {
	w := open(t, "e2e-shared-everyday", `sharedVolumes.nodeSelector.kubernetes\.io/hostname=`+world.NodeA)
	w.Provide(suite.Thin)
	part := func(name string, run func(*world.World)) {
		t.Run(name, func(t *testing.T) { run(w.For(t)) })
	}
	part("a client joins a full volume", joinAFullVolume)
	part("a pod keeps a volume full", keepAVolumeFull)
	part("another volume of the node stalls", stallANeighbour)
	// A failure of this one can leave the node unable to serve until it reboots.
	part("a pod ends during a stall", leaveDuringAStall)
	w.Finish()
}

// hangLimit ends a wait for something that takes seconds, unless it hangs.
const hangLimit = 90 * time.Second

func mustWriteSoon(w *world.World, user *world.Volume) {
	w.T.Helper()
	ctx, cancel := context.WithTimeout(w.T.Context(), hangLimit)
	defer cancel()
	if _, err := w.Exec(ctx, user.Name, "sh", "-ec", "echo line | dd of="+flow.DataDir+"/soon conv=fsync"); err != nil {
		w.T.Fatalf("pod %s cannot write: %v", user.Name, err)
	}
}

// useAllSpace leaves no block, not even those that ext4 reserves for root.
func useAllSpace(w *world.World, v *world.Volume) {
	w.T.Helper()
	mustPrint(w, v, "for size in 1M 64k 1k; do dd if=/dev/zero of=fill-$size bs=$size oflag=direct 2>&1 | grep -c 'No space'; done | xargs", "1 1 1")
}

func replaceServer(w *world.World, v *world.Volume) {
	w.T.Helper()
	old := w.Server(v)
	w.Must(w.Client().Delete(w.T.Context(), old))
	w.Server(v, old)
}

// joinAFullVolume starts a pod that makes space. Its later locks must outlast the server like those of any other client.
func joinAFullVolume(w *world.World) {
	v := w.Share(flow.Claim{Name: "crowded", Size: "16Mi"}, thinOn(first))
	w.Start(first, v)
	useAllSpace(w, v)
	cleaner := join(w, v, "cleaner", second)
	mustPrint(w, cleaner, "rm fill-1M; sync", "")
	takeLock(w, cleaner, "lock")
	mustPrint(w, v, tryLock("lock"), "held")
	replaceServer(w, v)
	mustPrint(w, v, tryLock("lock"), "held")
	leave(w, cleaner)
	w.Remove(v)
}

// keepAVolumeFull has a pod that appends to its log whenever it can. It must not get the space that the next server needs.
func keepAVolumeFull(w *world.World) {
	v := w.Share(flow.Claim{Name: "logs", Size: "16Mi"}, thinOn(first))
	w.Start(first, v)
	useAllSpace(w, v)
	const appendForEver = `cd %s; (until [ -e /tmp/stop ]; do
dd if=/dev/zero of=fill-1k bs=64k count=32 seek=$(($(stat -c %%s fill-1k) / 65536)) conv=notrunc,fsync || echo >>/tmp/refused; sleep 1
done) >/dev/null 2>&1 &`
	w.In(v.Name, fmt.Sprintf(appendForEver, flow.DataDir))
	for range 3 {
		replaceServer(w, v)
		w.In(v.Name, "rm -f /tmp/refused; until [ -e /tmp/refused ]; do sleep 1; done")
	}
	mustPrint(w, v, "touch /tmp/stop; rm fill-1M", "")
	mustWriteSoon(w, v)
	w.Remove(v)
}

// stallANeighbour takes the storage from one of two servers on a node. The other must go on admitting and serving clients.
func stallANeighbour(w *world.World) {
	stalled := w.Share(flow.Claim{Name: "stalled", Size: "16Mi"}, thinOn(first))
	healthy := w.Share(flow.Claim{Name: "healthy", Size: "16Mi"}, thinOn(second))
	w.Start(second, stalled, healthy)
	w.KeepWriting(stalled)
	heal := sync.OnceFunc(w.Cut(world.NodeA, first))
	defer heal()
	mustWarn(w, stalled, v1alpha1.ReasonServerNotReady, "has completed no write")
	mustWriteSoon(w, healthy)

	newcomer := healthy.Another("newcomer")
	w.Must(w.CreatePod(w.T.Context(), newcomer.Pod(newcomer.Name, world.NodeB)))
	ctx, cancel := context.WithTimeout(w.T.Context(), hangLimit)
	defer cancel()
	if err := w.WaitRunning(ctx, newcomer.Name, world.NodeB); err != nil {
		w.T.Errorf("the healthy volume admits no further pod: %v", err)
	}
	mustWriteSoon(w, healthy)

	heal()
	w.MustWriteOn(stalled)
	leave(w, newcomer)
	w.Remove(stalled, healthy)
}

// leaveDuringAStall has a client unmount before the server notices the stall, so that nfsdcld has a record to remove then.
// The server must go on when the storage is back.
func leaveDuringAStall(w *world.World) {
	v := w.Share(flow.Claim{Name: "interrupted", Size: "16Mi"}, thinOn(first))
	w.Start(second, v)
	job := join(w, v, "job", world.NodeB)
	mustWriteSoon(w, job)
	heal := sync.OnceFunc(w.Cut(world.NodeA, first))
	defer heal()
	w.Kubectl("delete", "-n", w.Namespace, "pod", job.Name, "--wait=false")
	mustWarn(w, v, v1alpha1.ReasonServerNotReady, "has completed no write")
	heal()
	mustWriteSoon(w, v)
	leave(w, job)
	w.Remove(v)
}
