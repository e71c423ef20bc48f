package shared

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// countRelays prints whether the program of the server listens in the place of nfsd.
const countRelays = "grep -c ':0802 00000000:0000 0A' /proc/$(pgrep -f '[-]-mode=nfs-server')/net/tcp || true"

func TestLimits(t *testing.T) {
	w := open(t, "e2e-shared-limits")
	w.EnableSnapshots()
	w.Provide(suite.Thin)
	// The fast lab leaves the controller io off.
	for _, node := range []string{world.NodeA, world.NodeB} {
		w.On(node, "cd /sys/fs/cgroup; mkdir -p distort-nfsd; echo +io >cgroup.subtree_control")
		defer w.On(node, "echo -io >/sys/fs/cgroup/cgroup.subtree_control")
	}
	v := w.Share(flow.Claim{Name: "data", Size: "128Mi"}, class(suite.Thin, "ext4", map[string]string{"w-ios-per-sec": "5"}, first))
	users := []*world.Volume{join(w, v, "one", first), join(w, v, "other", second)}
	takeLock(w, users[0], "lock")
	server := w.Server(v).Spec.NodeName
	changeLimits := func(name string, limits map[string]string, inKernel, relays string) {
		w.ChangeLimits(name, limits, v)
		w.Until("the node has "+inKernel, server, "grep -c '"+inKernel+"' /sys/fs/cgroup/distort-nfsd/io.max || true", "1")
		w.Until("the server has followed", server, countRelays, relays)
	}

	w.Until("the server has a relay", server, countRelays, "1")
	mustTake(w, 12, "dd if=/dev/zero of=POD bs=4k count=30 oflag=direct", users...)

	w.Part("a lost connection", func(w *world.World) { reconnectUnderLoad(w, server, users[0], users[1]) })

	changeLimits("reads", map[string]string{"w-ios-per-sec": "0", "r-mbytes-per-sec": "1"}, "rbps=1048576 wbps=max riops=max wiops=max", "0")
	mustPrint(w, users[0], "dd if=/dev/urandom of=large bs=1M count=10 conv=fsync 2>/dev/null", "")
	w.On(server, "echo 1 >/proc/sys/vm/drop_caches")
	mustTake(w, 10, "dd if=large of=/dev/null bs=1M iflag=direct", users[1])

	changeLimits("bytes", map[string]string{"r-mbytes-per-sec": "0", "w-mbytes-per-sec": "1"}, "rbps=max wbps=1048576", "1")
	mustTake(w, 20, "dd if=large of=POD bs=1M conv=fsync", users...)
	mustPrint(w, users[1], "cmp large one && cmp large other && "+tryLock("lock"), "held")

	// The limit would need longer for this file than a snapshot waits for its flush.
	w.In(users[0].Name, "dd if=/dev/zero of="+flow.DataDir+"/backlog bs=1M count=60 >/dev/null 2>&1 &")
	w.Snapshot("of-limited", v)
	w.UntilKubectl(v1alpha1.ConsistencyFlushed, "get", "snapshots.storage.distort.io", "-o", `jsonpath={..storage\.distort\.io/consistency}`)
	w.Must(w.DeleteSnapshot(t.Context(), "of-limited"))

	leave(w, users...)
	w.Finish(v)
}

// reconnectUnderLoad has all slots of the holder of the lock waiting for the limit. It must keep its lease.
func reconnectUnderLoad(w *world.World, server string, holder, rival *world.Volume) {
	const load = "cd %s; (for i in 1 2; do dd if=/dev/zero of=load-$i bs=16M count=1 oflag=direct & done; wait; touch /tmp/loaded) >/dev/null 2>&1 &"
	w.In(holder.Name, fmt.Sprintf(load, flow.DataDir))
	heal := w.Cut(server, first)
	w.On(server, "sleep 8")
	heal()
	for w.In(holder.Name, "ls /tmp/loaded 2>/dev/null || true") == "" {
		mustPrint(w, rival, "sleep 1; "+tryLock("lock"), "held")
	}
	mustPrint(w, holder, "stat -c %s load-* | uniq; rm load-*", fmt.Sprint(16<<20))
}

// mustTake runs a command in all pods at once, with their names for POD. The last must end no earlier than the limit allows.
func mustTake(w *world.World, seconds int, command string, users ...*world.Volume) {
	w.T.Helper()
	const script = "cd %s; rm -f /tmp/done; (%s; echo $? >/tmp/done) >/dev/null 2>&1 &"
	now := func() int {
		text := w.In(users[0].Name, "date +%s")
		number, err := strconv.Atoi(text)
		w.Must(err)
		return number
	}
	began := now()
	for _, user := range users {
		w.In(user.Name, fmt.Sprintf(script, flow.DataDir, strings.ReplaceAll(command, "POD", user.Name)))
	}
	for _, user := range users {
		mustPrint(w, user, "until [ -s /tmp/done ]; do sleep 1; done; cat /tmp/done", "0")
	}
	took := now() - began
	w.T.Logf("%s took %d s; the limit asks for %d s", command, took, seconds)
	if took < seconds-1 {
		w.T.Error("the limit does not hold")
	}
}
