package livemigration

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Each part has a volume of its name.
func TestEverydayTrouble(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-live-everyday")
	w.Provide(suite.Thin)
	for _, part := range []struct {
		name  string
		class labels.Set
		run   func(*world.World, *users)
	}{
		{"slow-agent", replicatedClass(suite.Thin, nil), aNewHolderWaitsForAllReplicas},
		{"closed-port", plainClass(suite.Thin), aNodeLeavesThatNeverReachedTheRelay},
		{"silent-kubelet", replicatedClass(suite.Thin, nil), aHolderThatAnswersIsNotFenced},
		{"earlier-reboot", plainClass(suite.Thin), anOrderlyRebootLosesNoCache},
	} {
		w.Part(part.name, func(w *world.World) {
			u := &users{Volume: create(w, part.name, usersSize, part.class)}
			part.run(w, u)
			u.mustBeWell(w)
			u.remove(w)
		})
	}
	w.Finish()
}

// suspend stops a program of a guest until resume is called, or the part ends.
func suspend(w *world.World, node, program string) (resume func()) {
	w.T.Helper()
	guest := suite.Guest(w.T, w.Lab, node)
	w.On(node, "pkill -STOP -x "+program)
	resume = func() {
		if _, err := guest.Output(context.WithoutCancel(w.T.Context()), "sh", "-c", "pkill -CONT -x "+program+" || true"); err != nil {
			w.T.Errorf("resume %s on %s: %v", program, node, err)
		}
	}
	w.T.Cleanup(resume)
	return resume
}

// A pod moves, and its new node becomes the holder before it has staged the volume. One agent admits it some seconds after the other.
func aNewHolderWaitsForAllReplicas(w *world.World, u *users) {
	const lag = 10 * time.Second
	old := u.join(w, world.NodeA)
	before := replicas(w, u.Volume)
	resumePlugin := suspend(w, world.NodeB, "distort-csi")
	next := u.add(w, world.NodeB)
	w.Await(u.Volume, "has a second node", func(m *v1alpha1.VolumeMirror) bool { return m.Status.SecondNode != nil })

	// The first agent holds up the handover until the second one has done its part of the fence.
	resumeFirst := suspend(w, first, "distort-agent")
	u.leave(w, old)
	awaitNoAttachmentAt(w, second)
	resumeSecond := suspend(w, second, "distort-agent")
	resumeFirst()
	w.Await(u.Volume, "admits its new holder to one replica", func(m *v1alpha1.VolumeMirror) bool {
		return heldBy(m, world.NodeB) && slices.ContainsFunc(m.Status.Replicas, func(r v1alpha1.Replica) bool { return r.Granted })
	})
	resumePlugin()
	<-time.After(lag)
	resumeSecond()

	next.mustWriteOn(w)
	w.Must(w.WaitRunning(w.T.Context(), next.pod, next.node))
	mustNotHaveRebuilt(w, u.Volume, before)
}

func awaitNoAttachmentAt(w *world.World, storage string) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), "no node is attached to "+storage, func(ctx context.Context) (string, error) {
		all := &v1alpha1.NVMeVolumeAttachmentList{}
		if err := w.Client().List(ctx, all); err != nil {
			return "", err
		}
		for _, a := range all.Items {
			if a.Spec.TargetNode == storage {
				return a.Spec.NodeID + " still is", nil
			}
		}
		return "", nil
	}))
}

// A volume without a mirror is migrated in a cluster whose firewall is older than the relay. The second node stays on its own
// connection, and the migration goes on when its pod has ended.
func aNodeLeavesThatNeverReachedTheRelay(w *world.World, u *users) {
	const relayPort = 4430
	holder, other := u.join(w, world.NodeA), u.join(w, world.NodeB)
	for _, node := range layout.Consumers() {
		suite.Drop(w.T, suite.Guest(w.T, w.Lab, node), "-p", "tcp", "--dport", fmt.Sprint(relayPort))
	}
	requestMigration(w, u.Volume)
	w.Await(u.Volume, "has a relay", func(m *v1alpha1.VolumeMirror) bool { return m.Status.Relay != nil })
	if !heldBy(u.Mirror, holder.node) {
		holder, other = other, holder
	}
	u.mustBeWell(w)
	u.leave(w, other)
	awaitOnlyUser(w, u.Volume, holder.node)
	w.Await(u.Volume, "has migrated", flow.Settled)
}

// Kubernetes cannot reach the holder, whose pod and plugin are well.
func aHolderThatAnswersIsNotFenced(w *world.World, u *users) {
	ctx := w.T.Context()
	holder := u.join(w, world.NodeA)
	// The stand-in for its kubelet knocks at the discard port.
	heal := suite.Drop(w.T, suite.Guest(w.T, w.Lab, holder.node), "-s", layout.HostAddress, "-p", "tcp", "--dport", "9")
	w.Must(w.WaitNode(ctx, holder.node, false))
	u.join(w, world.NodeB)
	w.Await(u.Volume, "is read", func(*v1alpha1.VolumeMirror) bool { return true })
	if !heldBy(u.Mirror, holder.node) {
		w.T.Fatalf("%s was fenced, and the holder is %+v", holder.node, u.Mirror.Status.Holder)
	}
	heal()
	w.Must(w.WaitNode(ctx, holder.node, true))
}

// A migrated volume has one replica, whose node is rebooted in order. Later the holder dies, and no write is lost by either.
func anOrderlyRebootLosesNoCache(w *world.World, u *users) {
	ctx := w.T.Context()
	holder := u.join(w, world.NodeA)
	requestMigration(w, u.Volume)
	mustHaveMoved(w, u.Volume)
	storage := u.Mirror.Status.Replicas[0].Node
	_, err := w.Lab.Shutdown(ctx, storage, 10*time.Minute)
	w.Must(err)
	w.PowerOn(storage)
	holder.mustWriteOn(w)

	relayed := u.join(w, world.NodeB)
	awaitRelay(w, u.Volume)
	w.Must(w.Lab.PowerOff(ctx, holder.node))
	u.forget(holder)
	relayed.mustWriteOn(w)
	w.PowerOn(holder.node)
	u.handOver(w, holder, relayed)
}
