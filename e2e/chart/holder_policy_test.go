package chart

import (
	"context"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAHolderWritesOnlyWhatItKnows(t *testing.T) {
	installed(t)
	now := metav1.Now()
	m := made(t, &v1alpha1.VolumeMirror{ObjectMeta: metav1.ObjectMeta{Name: "held"}, Spec: v1alpha1.VolumeMirrorSpec{Replicas: 3, Partition: &partitionOn("", "").Spec}})
	type status = v1alpha1.VolumeMirrorStatus
	m.Status = status{Size: 64 << 20, NetworkDomain: "default", Holder: &v1alpha1.MirrorHolder{NodeID: "node-c", ID: uid, Published: true}, Replicas: []v1alpha1.Replica{
		{Name: "a", Node: "node-a", State: v1alpha1.ReplicaCurrent, Since: now, AttachmentID: uid, Granted: true},
		{Name: "b", Node: "node-b", State: v1alpha1.ReplicaSyncing, Since: now, AttachmentID: uid, Granted: true},
		{Name: "c", Node: "node-c", State: v1alpha1.ReplicaStale, Since: now, AttachmentID: uid, Replaces: "a"},
	}, Verdict: &metav1.Condition{Type: v1alpha1.ConditionBroken, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonStorage, LastTransitionTime: now}}
	own(t, "the manager's status", here.admin.Status().Update(t.Context(), m))
	write := func(change func(*status)) func(context.Context) error {
		return func(ctx context.Context) error {
			changed := m.DeepCopy()
			change(&changed.Status)
			changed.Summarize()
			return on(t, "csi-node", "node-c").Status().Update(ctx, changed, client.DryRunAll)
		}
	}
	for name, change := range map[string]func(*status){
		"replaces":                  func(s *status) { s.Replicas[1].Replaces = "a" },
		"no longer replaces":        func(s *status) { s.Replicas[2].Replaces = "" },
		"granted":                   func(s *status) { s.Replicas[2].Granted = true },
		"damaged":                   func(s *status) { s.Replicas[2].Damaged = true },
		"intact":                    func(s *status) { s.Replicas[2].Intact = true },
		"leaving":                   func(s *status) { s.Replicas[0].Leaving = true },
		"another node":              func(s *status) { s.Replicas[0].Node = "node-c" },
		"current without a rebuild": func(s *status) { s.Replicas[2].State = v1alpha1.ReplicaCurrent },
		"removing":                  func(s *status) { s.Replicas[0].State = v1alpha1.ReplicaRemoving },
		"fewer replicas":            func(s *status) { s.Replicas = s.Replicas[1:] },
		"size":                      func(s *status) { s.Size *= 2 },
		"no network domain":         func(s *status) { s.NetworkDomain = "" },
		"verdict":                   func(s *status) { s.Verdict.Reason = v1alpha1.ReasonExport },
	} {
		t.Run(name, func(t *testing.T) { denied(t, "distort-csi-node-mirrors", write(change)) })
	}
	for name, change := range map[string]func(*status){
		"open":               func(s *status) { s.Open = true },
		"a failover":         func(s *status) { s.Replicas[0].Set(v1alpha1.ReplicaStale, "away", now.Time) },
		"progress":           func(s *status) { s.Replicas[1].Progress, s.Replicas[1].EstimatedEnd = 50, &now },
		"a failed rebuild":   func(s *status) { s.Replicas[1].FailedRebuilds, s.Replicas[1].AwaySince = 1, &now },
		"a finished rebuild": func(s *status) { s.Replicas[1].Set(v1alpha1.ReplicaCurrent, "", now.Time) },
		"a plugin of 0.1.0, which drops the verdict": func(s *status) { s.Verdict = nil },
	} {
		own(t, name, write(change)(t.Context()))
	}
	m.Status.Replicas[2].Intact, m.Status.Replicas[2].Damaged, m.Status.NoDiscards = true, true, true
	own(t, "an intact replica", here.admin.Status().Update(t.Context(), m))
	own(t, "it is still intact", write(func(s *status) { s.Open = true })(t.Context()))
	own(t, "an earlier plugin drops what it does not know", write(func(s *status) { s.Replicas[2].Damaged, s.NoDiscards = false, false })(t.Context()))
	own(t, "it is intact no more", write(func(s *status) { s.Replicas[2].Intact = false })(t.Context()))
}

func TestASecondNodeWritesOnlyItsRequest(t *testing.T) {
	installed(t)
	m := made(t, &v1alpha1.VolumeMirror{ObjectMeta: metav1.ObjectMeta{Name: "relayed"}, Spec: v1alpha1.VolumeMirrorSpec{Replicas: 1, Partition: &partitionOn("", "").Spec}})
	type status = v1alpha1.VolumeMirrorStatus
	const holder, second, policy = "node-b", "node-c", "distort-csi-node-mirrors"
	m.Status = status{
		Size: 64 << 20, Holder: &v1alpha1.MirrorHolder{NodeID: holder, ID: uid, Published: true}, SecondNode: &v1alpha1.MirrorHolder{NodeID: second, ID: "second", Published: true},
		Replicas:     []v1alpha1.Replica{{Name: "a", Node: "node-a", State: v1alpha1.ReplicaCurrent, Since: metav1.Now()}},
		RelayRequest: &v1alpha1.RelayRequest{ID: "request"}, Relay: &v1alpha1.Relay{ID: "request"},
	}
	own(t, "the manager's status", here.admin.Status().Update(t.Context(), m))
	write := func(node string, change func(*status)) func(context.Context) error {
		return func(ctx context.Context) error {
			changed := m.DeepCopy()
			change(&changed.Status)
			changed.Summarize()
			return on(t, "csi-node", node).Status().Update(ctx, changed, client.DryRunAll)
		}
	}
	connect, unstage := func(s *status) { s.RelayRequest.Connected = true }, func(s *status) { s.Relay, s.Unstaged, s.LostCaches = nil, true, 1 }
	own(t, "the request", write(second, connect)(t.Context()))
	own(t, "its withdrawal", write(second, func(s *status) { s.RelayRequest = nil })(t.Context()))
	own(t, "the holder's answer", write(holder, unstage)(t.Context()))
	denied(t, policy, write(holder, connect))
	denied(t, policy, write("node-a", connect))
	denied(t, policy, write(second, unstage))
	denied(t, policy, write(second, func(s *status) { s.Replicas[0].State = v1alpha1.ReplicaStale }))
	denied(t, policy, write(second, func(s *status) { s.Holder = s.SecondNode }))
	denied(t, policy, write(holder, func(s *status) { s.SecondNode = nil }))

	m.Status.SecondNode.Releasing = true
	own(t, "a detach", here.admin.Status().Update(t.Context(), m))
	denied(t, policy, write(second, connect))
}
