package upkeep

import (
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func patchStorageNode(w *world.World, node, spec string) {
	w.T.Helper()
	w.Kubectl("patch", "storagenode", node, "--type", "merge", "-p", `{"spec":`+spec+`}`)
}

// The pods are in the domain "default", and the storage nodes in "hub".
func TestVolumesFollowTheDomainsThatReachTheirNodes(t *testing.T) {
	w, ctx := world.OpenForReplicas(t, "e2e-domains"), t.Context()
	nodes := []string{world.Storage, "storage-2", "storage-3"}
	for _, node := range nodes {
		w.Must(w.DeclarePools(ctx, node, "hub"))
	}
	for _, node := range nodes[:2] {
		patchStorageNode(w, node, `{"reachableFrom":["default"]}`)
	}
	w.Provide(suite.Partition)
	v := w.Bound(w.Request(flow.Claim{Name: "data", Size: "32Mi"}, map[string]string{"transport": "tcp", "keep-alive-tmo": "15", "replicas": "2"}))
	domains := strings.Fields(w.Kubectl("get", "pv", v.Volume, "-o", "jsonpath={.spec.nodeAffinity..values[*]}"))
	if slices.Sort(domains); !slices.Equal(domains, []string{"default", "hub"}) {
		t.Errorf("the PersistentVolume has the domains %v", domains)
	}
	w.Start(world.NodeA, v)
	sum := w.Write(v)

	w.Distort("migrate", "-n", w.Namespace, v.Claim, "--from", world.Storage, "--apply", "--wait=false")
	_, err := w.WaitEvent(ctx, "PersistentVolumeClaim", v.Claim, v1alpha1.ReasonNoDestination, "outside the requested network domains")
	w.Must(err)
	patchStorageNode(w, "storage-3", `{"reachableFrom":["default"]}`)
	w.Await(v, "is on storage-3", func(m *v1alpha1.VolumeMirror) bool {
		return flow.Settled(m) && slices.ContainsFunc(m.Status.Replicas, func(r v1alpha1.Replica) bool { return r.Node == "storage-3" })
	})

	patchStorageNode(w, "storage-3", `{"reachableFrom":null}`)
	if got := w.Distort("explain", "-n", w.Namespace, "pvc/"+v.Claim); !strings.Contains(got, "storage-3 is not reachable from network domain default") {
		t.Errorf("after the domain was removed, explain says: %s", got)
	}
	w.MustHave(v, sum)
	w.Finish(v)
	for _, node := range nodes {
		w.Must(w.DeleteStorageNode(ctx, node))
	}
}

func TestAnEndpointFollowsItsName(t *testing.T) {
	const name, before, after = "nvme.storage.test", "10.77.0.201", "10.77.0.202"
	w, ctx := world.Open(t, "e2e-endpoint"), t.Context()
	// The agent's file may be a mount, so it is rewritten in place.
	answer := func(line string) {
		w.On(world.Storage, `hosts=/proc/$(pgrep -xo distort-agent)/root/etc/hosts; others=$(grep -v `+name+` $hosts || true); printf '%s\n' "$others" `+line+` >$hosts`)
	}
	awaitCondition := func(reason string) {
		_, err := w.WaitStorageNodeCondition(ctx, world.Storage, v1alpha1.ConditionEndpointsResolved, reason)
		w.Must(err)
	}
	awaitConnection := func(address string) {
		w.Until("the pod's node is connected to "+address, world.NodeA, `grep -h traddr /sys/class/nvme/*/address | cut -d, -f1 | sort -u`, "traddr="+address)
	}
	w.Provide(suite.Partition)
	// The fast lab gives a container no file of its own.
	w.On(world.Storage, `pid=$(pgrep -xo distort-agent); touch /proc/$pid/root/etc/hosts 2>/dev/null ||
{ mount --namespace $pid -o remount,bind,rw /; touch /proc/$pid/root/etc/hosts; }`)
	w.On(world.Storage, "ip addr add "+before+"/24 dev eth0; ip addr add "+after+"/24 dev eth0")
	answer("'" + before + " " + name + "'")
	w.Must(w.DeclarePools(ctx, world.Storage, v1alpha1.DefaultNetworkDomain))
	patchStorageNode(w, world.Storage, `{"endpoints":[{"protocol":"nvme-tcp","host":"`+name+`"}]}`)
	awaitCondition(v1alpha1.ReasonResolved)
	v := w.Create(suite.Partition, "data", "tcp", "ext4", "32Mi")
	w.Start(world.NodeA, v)
	awaitConnection(before)

	answer("'" + after + " " + name + "'")
	awaitConnection(after)
	sum := w.Write(v)

	answer("")
	awaitCondition(v1alpha1.ReasonUnresolved)
	w.Stop(v)
	w.Start(world.NodeA, v)
	awaitConnection(after)
	w.MustHave(v, sum)

	w.Finish(v)
	w.Must(w.DeleteStorageNode(ctx, world.Storage))
	w.On(world.Storage, "ip addr del "+before+"/24 dev eth0; ip addr del "+after+"/24 dev eth0")
}
