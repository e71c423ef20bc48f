package pool

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// maxMessage bounds what programs say.
const maxMessage = 2048

// status is the status after a scan. A pool is ready if its own checks and those of the node have passed.
func (r *Reporter) status(have *v1alpha1.StorageNode, s *observation) v1alpha1.StorageNodeStatus {
	st := *have.Status.DeepCopy()
	st.ObservedGeneration = have.Generation
	st.ReachableFrom = eligibility.DomainsOf(have, "")
	st.Endpoints = s.endpoints
	ready := s.reason == v1alpha1.ReasonObservationSucceeded
	st.Pools = r.pools(have, s, ready)
	c := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: s.reason, Message: s.message, ObservedGeneration: have.Generation}
	if ready {
		c.Status = metav1.ConditionTrue
	}
	if len(c.Message) > maxMessage {
		c.Message = c.Message[:maxMessage]
	}
	meta.SetStatusCondition(&st.Conditions, c)
	if len(s.faults) == 0 {
		meta.RemoveStatusCondition(&st.Conditions, v1alpha1.ConditionPoolsAvailable)
	} else {
		message := strings.Join(s.faults, "; ")
		meta.SetStatusCondition(&st.Conditions, metav1.Condition{
			Type: v1alpha1.ConditionPoolsAvailable, Status: metav1.ConditionFalse, Reason: s.faultReason,
			Message: message[:min(len(message), maxMessage)], ObservedGeneration: have.Generation,
		})
	}
	if s.skew == "" {
		meta.RemoveStatusCondition(&st.Conditions, v1alpha1.ConditionZFSCompatible)
	} else {
		meta.SetStatusCondition(&st.Conditions, metav1.Condition{
			Type: v1alpha1.ConditionZFSCompatible, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonVersionsDiffer,
			Message: s.skew, ObservedGeneration: have.Generation,
		})
	}
	setResolved(&st, have, s.unresolved)
	setPoolHealth(&st, have.Generation)
	setThinHealth(&st, s, have.Generation)
	st.Orphans, st.MissingPools = nil, nil
	for _, guid := range have.Spec.AuthoritativePoolGUIDs {
		if _, imported := s.pools[guid]; s.pools != nil && !imported {
			st.MissingPools = append(st.MissingPools, guid)
		}
	}
	if s.audited {
		st.Orphans = reconcileutil.FirstOrphans(s.described)
		c := reconcileutil.AuditCondition(v1alpha1.ConditionAudited, s.orphans, s.missing)
		c.ObservedGeneration = have.Generation
		meta.SetStatusCondition(&st.Conditions, c)
	}
	return st
}

// setResolved names the hosts of spec.endpoints that cannot be used.
func setResolved(st *v1alpha1.StorageNodeStatus, have *v1alpha1.StorageNode, unresolved []string) {
	if len(have.Spec.Endpoints) == 0 {
		meta.RemoveStatusCondition(&st.Conditions, v1alpha1.ConditionEndpointsResolved)
		return
	}
	c := metav1.Condition{Type: v1alpha1.ConditionEndpointsResolved, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonResolved, ObservedGeneration: have.Generation}
	if message := strings.Join(unresolved, "; "); message != "" {
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, v1alpha1.ReasonUnresolved, message[:min(len(message), maxMessage)]
	}
	meta.SetStatusCondition(&st.Conditions, c)
}

// setPoolHealth names the pools that are degraded. One that could not be read keeps its last state.
func setPoolHealth(st *v1alpha1.StorageNodeStatus, generation int64) {
	var degraded []string
	for _, p := range st.Pools {
		if p.Degraded {
			degraded = append(degraded, "pool "+p.Name+" is DEGRADED")
		}
	}
	if len(degraded) == 0 {
		meta.RemoveStatusCondition(&st.Conditions, v1alpha1.ConditionPoolsHealthy)
		return
	}
	meta.SetStatusCondition(&st.Conditions, metav1.Condition{
		Type: v1alpha1.ConditionPoolsHealthy, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonPoolDegraded,
		Message: strings.Join(degraded, "; ") + "; zpool status on the node names the disk", ObservedGeneration: generation,
	})
}

// pools are the declared pools in their order. One that could not be sampled keeps
// its last sample, so that its generation never goes back.
func (r *Reporter) pools(have *v1alpha1.StorageNode, s *observation, ready bool) []v1alpha1.PoolStatus {
	now := metav1.NewTime(r.Now()).Rfc3339Copy()
	var out []v1alpha1.PoolStatus
	for _, guid := range have.Spec.AuthoritativePoolGUIDs {
		p := v1alpha1.PoolStatus{GUID: guid}
		at := slices.IndexFunc(have.Status.Pools, func(p v1alpha1.PoolStatus) bool { return p.GUID == guid })
		if at >= 0 {
			p = have.Status.Pools[at]
		}
		p.Ready, p.InUse = false, s.inUse[guid]
		if seen, there := s.pools[guid]; there {
			p.Name, p.Degraded = seen.name, seen.degraded
			if seen.space != nil {
				// A few blocks more or less are no news.
				p.FreeBytes, p.Thin = seen.space.FreeBytes/capacity.Unit*capacity.Unit, seen.space.Thin
				p.SampleGeneration, p.CapacityObservedAt = seen.generation, &now
				p.Ready = ready
			}
		} else if at < 0 {
			continue // nothing is known of it
		}
		out = append(out, p)
	}
	return out
}
