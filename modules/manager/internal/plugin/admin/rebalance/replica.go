package rebalance

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
	"github.com/distort-io/distort/modules/manager/internal/scheduler/ledger"
)

// noCopier is for a volume without a pod, which one of its storage nodes would have to copy.
const noCopier scheduler.Reason = "no storage node could copy it there"

// migrating reports whether a migration of the volume was asked for or is under way.
func migrating(m *v1alpha1.VolumeMirror) bool {
	wish := m.Spec.Migration
	return meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionMigrating) ||
		wish != nil && (m.AwaitsOrigin() || m.Status.Replica(wish.Replica) != nil)
}

// obstacle says why a volume or replica stays, wherever there is space; it is empty if it may move.
func (v *view) obstacle(s v1alpha1.Slice, from ledger.Store) string {
	m, user := v.mirrorOf(s), v.user(s)
	_, replica := v1alpha1.ReplicaOf(s)
	switch {
	case v1alpha1.Immovable(s) != "" && (!replica || v1alpha1.PlacementOf(s).TogetherGroup != ""):
		return v1alpha1.Immovable(s)
	case s.GetAccessMode() == v1alpha1.ReadWriteMany && !replica:
		return "any number of nodes may use it, and after a migration only two can"
	case v.followsPod(s) && user == s.GetTargetNode():
		return "it follows its pod, which runs on its node"
	case v.snapshotted[v1alpha1.OriginalUID(s)]:
		return "it has snapshots, which would stay behind and keep their space"
	case !v.now.Before(from.On.AliveUntil):
		return "its storage node is silent"
	case !meta.IsStatusConditionTrue(s.GetConditions(), v1alpha1.ConditionExported):
		return "it is not exported"
	case replica && m == nil:
		return "its VolumeMirror is missing"
	case m != nil && (migrating(m) || m.AwaitsOrigin()):
		return "its volume is being migrated"
	case m != nil && !settled(m):
		return "not all replicas of its volume are current, or it is being copied"
	case m != nil && meta.IsStatusConditionFalse(m.Status.Conditions, v1alpha1.ConditionVerified):
		return "its replicas differ; see kubectl distort repair"
	case m != nil && m.Status.NeedsRestart:
		return "its pod must restart once, because no mirror can be put under its staged device"
	case user != "" && !v.mirrorsOn(user, s):
		return fmt.Sprintf("node %s, which uses it, cannot mirror; see kubectl distort preflight", user)
	case m == nil && user == "" && !v.mirrorsOn(s.GetTargetNode(), s):
		return "its storage node cannot mirror; see kubectl distort preflight"
	}
	return ""
}

// followsPod reports whether the volume follows its pod. A replica has the rules that its mirror had when it was created.
func (v *view) followsPod(s v1alpha1.Slice) bool {
	if m := v.mirrorOf(s); m != nil {
		s = m
	}
	return v1alpha1.PlacementOf(s).FollowPodAfterSeconds > 0
}

// settled reports whether a volume has its replicas and no others.
func settled(m *v1alpha1.VolumeMirror) bool {
	return !v1alpha1.Deleting(m) && meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionReplicated) &&
		len(m.Status.Replicas) == int(m.Spec.Replicas) && !model.Of(m).Filling()
}

// user is the node whose pods have the volume, or empty.
func (v *view) user(s v1alpha1.Slice) string {
	if m := v.mirrorOf(s); m != nil {
		if h := model.Of(m).Holder; h != nil {
			return h.NodeID
		}
		return ""
	}
	for i := range v.Attachments {
		if a := &v.Attachments[i]; a.Spec.VolumeRef.UID == v1alpha1.OriginalUID(s) {
			return a.Spec.NodeID
		}
	}
	return ""
}

// mirrorsOn reports whether the plugin of a node can copy the volume.
func (v *view) mirrorsOn(node string, s v1alpha1.Slice) bool {
	if v.plugins[node] == nil {
		return false
	}
	m, features := v.mirrorOf(s), strings.Split(v.plugins[node].Annotations[v1alpha1.NodeFeaturesAnnotation], ",")
	return slices.Contains(features, v1alpha1.FeatureMirror) && (m != nil && m.Spec.Origin == "" || slices.Contains(features, v1alpha1.FeatureMigration))
}

// replicas are the objects that store the same volume, including s.
func (v *view) replicas(s v1alpha1.Slice) []v1alpha1.Slice {
	all := []v1alpha1.Slice{s}
	if m := v.mirrorOf(s); m != nil {
		for _, r := range m.Status.In(v1alpha1.ReplicaCurrent) {
			if other := v.stored[r.Name]; other != nil && other != s {
				all = append(all, other)
			}
		}
	}
	return all
}

// try asks for the replacement that distort-manager would create.
func (v *view) try(s v1alpha1.Slice) (*ledger.Trial, error) {
	m := v.mirrorOf(s).DeepCopy()
	if m == nil {
		m = v1alpha1.NewMirrorOver(s)
	}
	next := m.Template()
	next.SetSize(max(m.GetSize(), m.Status.Size))
	model.Place(next, func(at *model.Placement) {
		*at = model.Placement{Topology: &v1alpha1.TopologyRequirement{All: v.Needed(s, v.network)}}
	})
	sectors := v1alpha1.SectorSizeOf(m)
	for _, r := range v.replicas(s) {
		sectors = max(sectors, model.StorageOf(r).SectorSize)
	}
	next.SetAnnotations(map[string]string{v1alpha1.BlockSizeAnnotation: strconv.FormatInt(sectors, 10)})
	return v.preview.Try(s, next)
}

// refusals returns a function that says why the replica should not move to a store.
func (v *view) refusals(s v1alpha1.Slice, trial *ledger.Trial, from ledger.Store) func(to ledger.Store) scheduler.Reason {
	inUse := v.user(s) != ""
	var nodes []string
	for _, r := range v.replicas(s) {
		nodes = append(nodes, v.location(r).Node)
	}
	return func(to ledger.Store) scheduler.Reason {
		if reason := scheduler.RefusesMove(trial.Request, from.Place, to.Place); reason != "" || inUse {
			return reason
		}
		involved := append(slices.Clip(nodes), to.Node)
		var domains []eligibility.Domains
		for _, node := range involved {
			domains = append(domains, v.network.Reaching(v.Owner(node)))
		}
		for i, node := range involved {
			if network.Reaches(domains[i], domains...) && v.mirrorsOn(node, s) {
				return ""
			}
		}
		return noCopier
	}
}
