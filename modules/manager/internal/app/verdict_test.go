package app_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/app"
)

func failedFor(age time.Duration, kind, reason, message string) metav1.Condition {
	c := condition(kind, metav1.ConditionFalse, reason, message)
	c.LastTransitionTime = metav1.NewTime(time.Now().Add(-age))
	return c
}

// unexported makes a volume whose export has been failing for so long.
func unexported(t *testing.T, age time.Duration) *v1alpha1.Volume {
	pool(t, "a", taken(t, 10))
	v := volume("v", 1)
	v.Spec.OwnerNode, v.Spec.PoolGUID, v.Spec.NetworkDomain = "a", poolGUID, "rack-1"
	create(t, v)
	alter(t, v, func(v *v1alpha1.Volume) {
		v.Status.ActualCapacity, v.Status.AccountedGeneration = unit, 1
		v.Status.Conditions = []metav1.Condition{
			failedFor(age, v1alpha1.ConditionExported, v1alpha1.ReasonNoPortal, "no address"),
			condition(v1alpha1.ConditionProvisioned, metav1.ConditionTrue, v1alpha1.ReasonCarved, ""),
		}
	})
	return v
}

// brokenAt checks the verdict on that volume; without a reason, that there is none.
func brokenAt(reason, says string) func(context.Context) error {
	return func(ctx context.Context) error {
		v := volume("v", 1)
		if err := server.client.Get(ctx, client.ObjectKeyFromObject(v), v); err != nil {
			return err
		}
		if got := ptr.Deref(v.Status.Verdict, metav1.Condition{}); got.Reason != reason || !strings.Contains(got.Message, says) {
			return fmt.Errorf("verdict %+v, want %q with %q", got, reason, says)
		}
		return nil
	}
}

func TestVerdictFollowsTheFirstBrokenBoundary(t *testing.T) {
	writes := start(t)
	v := unexported(t, 0)
	waitIdle(t)
	if got := writes.to("/volumes/"); len(got) != 1 || strings.Contains(got[0], "/status") {
		t.Errorf("written was %v; want the handle, and no failure of a moment", got)
	}
	alter(t, v, func(v *v1alpha1.Volume) {
		v.Status.Conditions[0].LastTransitionTime.Time = time.Now().Add(-28 * time.Second)
	})
	eventually(t, "export", brokenAt(v1alpha1.ReasonExport, "no address"))

	a := attachment("a", "a")
	a.Spec.VolumeRef = v.GetReference()
	create(t, a)
	alter(t, a, func(a *v1alpha1.NVMeVolumeAttachment) {
		a.Status.ObservedAttachmentID = a.Spec.AttachmentID
		a.Status.Conditions = []metav1.Condition{failedFor(time.Minute, v1alpha1.ConditionAccessReady, v1alpha1.ReasonGrantFailed, "refused")}
	})
	alter(t, v, func(v *v1alpha1.Volume) { v.Status.Conditions[0].Status = metav1.ConditionTrue })
	eventually(t, "access", brokenAt(v1alpha1.ReasonAccess, "refused"))
	alter(t, a, func(a *v1alpha1.NVMeVolumeAttachment) { a.Status.Conditions[0].Status = metav1.ConditionTrue })
	eventually(t, "well", brokenAt("", ""))

	alter(t, storageNode("a"), func(n *v1alpha1.RDMAStorageNode) {
		n.Status.Conditions[0] = failedFor(time.Minute, v1alpha1.ConditionReady, v1alpha1.ReasonHeartbeatExpired, "")
	})
	eventually(t, "storage", brokenAt(v1alpha1.ReasonStorage, "the agent on node a is silent"))
}

func TestAMirrorGetsAVerdict(t *testing.T) {
	empty(t)
	m := exported(t, "a", "b")
	alter(t, m, func(m *v1alpha1.VolumeMirror) {
		m.Status.Replicas[0].State, m.Status.Replicas[1].State = v1alpha1.ReplicaStale, v1alpha1.ReplicaStale
		m.Status.Conditions = []metav1.Condition{failedFor(time.Minute, v1alpha1.ConditionReplicated, v1alpha1.ReasonNoCurrentReplica, "")}
	})
	manage(t, func(*app.Options) {})
	eventually(t, "a verdict", func(ctx context.Context) error {
		if err := server.client.Get(ctx, client.ObjectKeyFromObject(m), m); err != nil || m.Status.Verdict != nil && strings.Contains(m.Status.Verdict.Message, "use-replica m") {
			return err
		}
		return fmt.Errorf("verdict %+v", m.Status.Verdict)
	})
}
