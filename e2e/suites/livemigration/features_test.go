package livemigration

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Each part has a volume of its name.
func TestItIsAVolumeLikeAnyOther(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-live-features")
	w.Provide(suite.Thin)
	for _, part := range []struct {
		name  string
		class labels.Set
		run   func(*world.World, *users)
	}{
		{"third-node", nil, aThirdNodeWaits},
		{"degraded", nil, aDegradedVolumeIsHandedOver},
		{"snapshot", nil, aSnapshotIsCrashConsistent},
		{"expansion", nil, bothNodesSeeAnExpansion},
		{"limits", labels.Set{"w-ios-per-sec": "100"}, theSecondNodeHasTheLimits},
		{"storage-node", nil, aStorageNodeRelays},
		{"tls", labels.Set{"tls": "true"}, theRelayHasTLS},
		{"protection", nil, theRelayAuthenticatesAndItsNodeIsGuarded},
		{"min-current-replicas", labels.Set{"min-current-replicas": "2"}, theHolderDies},
	} {
		w.Part(part.name, func(w *world.World) {
			u := &users{Volume: create(w, part.name, usersSize, replicatedClass(suite.Thin, part.class))}
			part.run(w, u)
			w.MustHeal(u.Volume)
			u.mustBeWell(w)
			w.Must(w.Kernels.Check(lab.DeviceError, lab.HungTask))
			u.remove(w)
		})
	}
	w.Finish()
}

func aThirdNodeWaits(w *world.World, u *users) {
	holder, _ := u.joinTwo(w, world.NodeA, world.NodeB)
	waiting := u.add(w, third)
	_, err := w.WaitEvent(w.T.Context(), "Pod", waiting.pod, "FailedAttachVolume", world.NodeA, world.NodeB, "serves two nodes at a time")
	w.Must(err)
	if blocks := waiting.progress(w).blocks; blocks > 0 {
		w.T.Fatalf("the third node has written %d blocks", blocks)
	}
	u.leave(w, holder)
	waiting.mustWriteOn(w)
	w.Must(w.WaitRunning(w.T.Context(), waiting.pod, third))
	awaitHolder(w, u.Volume, world.NodeB)
}

func aDegradedVolumeIsHandedOver(w *world.World, u *users) {
	holder := u.join(w, world.NodeA)
	healA, healB := w.Cut(world.NodeA, second), w.Cut(world.NodeB, second)
	holder.mustWriteOn(w)
	mustHaveGivenUp(w, u.Volume, second)
	u.handOver(w, holder, u.join(w, world.NodeB))
	mustHaveGivenUp(w, u.Volume, second)
	healA()
	healB()
}

func aSnapshotIsCrashConsistent(w *world.World, u *users) {
	const name = "relayed"
	ctx := w.T.Context()
	w.EnableSnapshots()
	holder, relayed := u.joinTwo(w, world.NodeA, world.NodeB)
	flushed := map[*writer]int{holder: holder.progress(w).blocks, relayed: relayed.progress(w).blocks}
	w.Snapshot(name, u.Volume)
	got := w.Kubectl("get", "snapshots.storage.distort.io", "-o", `jsonpath={..storage\.distort\.io/consistency}`)
	if !strings.Contains(got, v1alpha1.ConsistencyCrash) || strings.Contains(got, v1alpha1.ConsistencyFlushed) {
		w.T.Errorf("the copies of the snapshot are %q", got)
	}
	_, err := w.WaitEvent(ctx, "VolumeSnapshot", name, v1alpha1.ConsistencyCrash, "node "+world.NodeB+" uses the volume through another node")
	w.Must(err)

	claim := flow.Claim{Name: "restored", Size: usersSize, Block: true, From: flow.FromSnapshot(name)}
	restored := w.Bound(w.Request(claim, replicatedClass(suite.Thin, nil)))
	w.Start(world.NodeA, restored)
	for p, blocks := range flushed {
		p.mustHaveBlocks(w, restored.Name, blocks)
	}
	w.Remove(restored)
	w.Must(w.DeleteSnapshot(ctx, name))
}

func bothNodesSeeAnExpansion(w *world.World, u *users) {
	const mib = 64
	holder, relayed := u.joinTwo(w, world.NodeA, world.NodeB)
	w.Must(w.GrowClaim(w.T.Context(), u.Claim, fmt.Sprint(mib, "Mi")))
	readLastBlock := fmt.Sprintf("dd if=%s bs=%d skip=%d count=1 iflag=direct | wc -c", flow.DevicePath, blockSize, mib*blocksPerMiB-1)
	for _, p := range u.present {
		w.Must(w.Eventually(w.T.Context(), p.node+" reads the new last block", func(context.Context) (string, error) {
			if got := w.In(p.pod, readLastBlock); got != fmt.Sprint(blockSize) {
				return "it reads " + got + " bytes", nil
			}
			return "", nil
		}))
	}
	u.handOver(w, holder, relayed)
	if got := w.In(relayed.pod, readLastBlock); got != fmt.Sprint(blockSize) {
		w.T.Errorf("the new holder reads %s bytes of the last block", got)
	}
}

func theSecondNodeHasTheLimits(w *world.World, u *users) {
	const countLimited = world.PrintLimits + " | grep -c wiops=100 || true"
	holder, relayed := u.joinTwo(w, world.NodeA, world.NodeB)
	w.On(relayed.node, world.EnterCgroup)
	defer w.On(relayed.node, world.LeaveCgroup)
	w.Until("the second node has the limit", relayed.node, countLimited, "1")
	u.handOver(w, holder, relayed)
	w.Until("the new holder has the limit", relayed.node, countLimited, "1")
}

// The storage node has a replica, and an agent that uses the same target as the relay.
func aStorageNodeRelays(w *world.World, u *users) {
	before := replicas(w, u.Volume)
	holder, relayed := u.joinTwo(w, first, world.NodeB)
	u.mustBeWell(w)
	u.handOver(w, holder, relayed)
	u.handOver(w, relayed, u.join(w, first))
	mustNotHaveRebuilt(w, u.Volume, before)
}

func mustAuthenticateTheRelay(w *world.World, u *users, holder *writer) {
	w.T.Helper()
	if status := u.Mirror.Status; status.RelayRequest.HostPublicKey == "" || status.Relay.TargetPublicKey == "" {
		w.T.Errorf("a key is missing: the request is %+v, and the relay %+v", status.RelayRequest, status.Relay)
	}
	if got := w.On(holder.node, "cat "+relaySubsystems+"/attr_allow_any_host"); got != "0" {
		w.T.Errorf("attr_allow_any_host of the relay is %q", got)
	}
	if got := w.On(holder.node, "cat "+relaySubsystems+"/allowed_hosts/*/dhchap_*key | grep -c ^DHHC-1: || true"); got != "2" {
		w.T.Errorf("the relay has %s secrets, want one for the host and one for the controller", got)
	}
}

func theRelayHasTLS(w *world.World, u *users) {
	const security = "for link in /sys/kernel/config/nvmet/ports/*/subsystems/*:relay-*; do cat ${link%/subsystems/*}/addr_tsas; done"
	holder, relayed := u.joinTwo(w, world.NodeA, world.NodeB)
	if got := w.On(holder.node, security); got != "tls1.3" {
		w.T.Errorf("the port of the relay has the security %q", got)
	}
	u.handOver(w, holder, relayed)
}

func theRelayAuthenticatesAndItsNodeIsGuarded(w *world.World, u *users) {
	holder, relayed := u.joinTwo(w, world.NodeA, world.NodeB)
	mustAuthenticateTheRelay(w, u, holder)
	awaitGuard(w, holder.node, true)
	u.handOver(w, holder, relayed)
	awaitGuard(w, holder.node, false)
	awaitGuard(w, relayed.node, true)
}

func awaitGuard(w *world.World, node string, want bool) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), fmt.Sprintf("a drain guard runs on %s: %t", node, want), func(ctx context.Context) (string, error) {
		guards := &corev1.PodList{}
		if err := w.Client().List(ctx, guards, client.HasLabels{"storage.distort.io/drain-guard"}); err != nil {
			return "", err
		}
		runsThere := func(p corev1.Pod) bool { return p.Spec.NodeName == node && flow.PodReady(&p) }
		if slices.ContainsFunc(guards.Items, runsThere) != want {
			return fmt.Sprintf("the cluster has %d pods of guards", len(guards.Items)), nil
		}
		return "", nil
	}))
}

func theHolderDies(w *world.World, u *users) {
	holder, relayed := u.joinTwo(w, world.NodeA, world.NodeB)
	w.Must(w.Lab.PowerOff(w.T.Context(), holder.node))
	u.forget(holder)
	relayed.mustWriteOn(w)
	w.Await(u.Volume, "is read", func(*v1alpha1.VolumeMirror) bool { return true })
	if len(u.Mirror.Status.In(v1alpha1.ReplicaCurrent)) < 2 {
		w.T.Errorf("writes were acknowledged with too few replicas: %s", flow.Replicas(u.Mirror))
	}
	u.mustBeWell(w)
	w.PowerOn(holder.node)
	u.handOver(w, holder, relayed)
}
