package overview

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// Healthy is the Health of a volume that needs no attention.
const Healthy = "Healthy"

// Entry is a volume of any kind, with its replicas.
type Entry struct {
	// Claim is "namespace/name" of the PersistentVolumeClaim; absent without one.
	Claim   string              `json:"claim,omitempty"`
	Kind    v1alpha1.VolumeKind `json:"kind"`
	Name    string              `json:"name"`
	Bytes   int64               `json:"bytes"`
	Backend backend.Name        `json:"backend"`
	// Places are "node/drive" or "node/pool", one for each replica.
	Places []string `json:"places,omitempty"`
	// Replicas is how many are current, of how many.
	Replicas string `json:"replicas"`
	// Health is Healthy, or the reason of a condition.
	Health string `json:"health"`
	// Rebuild is absent unless a replica is being rebuilt, as in a migration.
	Rebuild *Rebuild `json:"rebuild,omitempty"`
	// Shared is absent unless the volume has an NFS server when it is in use.
	Shared *Shared `json:"shared,omitempty"`
	// SecondNode is absent unless two nodes have a replicated volume.
	SecondNode *SecondNode `json:"secondNode,omitempty"`
}

// SecondNode uses a replicated volume through its holder.
type SecondNode struct {
	Node string `json:"node"`
	// Via is the holder. It is absent while the volume has none.
	Via string `json:"via,omitempty"`
}

// Text is for a table.
func (n *SecondNode) Text() string {
	switch {
	case n == nil:
		return ""
	case n.Via == "":
		return n.Node
	}
	return n.Node + " via " + n.Via
}

// addSecondNode also reports a relay that fails, unless the volume is not exported, which is then the cause.
func (e *Entry) addSecondNode(v model.Volume) {
	e.SecondNode = &SecondNode{Node: v.SecondNode.NodeID}
	if v.Holder != nil {
		e.SecondNode.Via = v.Holder.NodeID
	}
	status := &v.Mirror.Status
	fails := status.Relay != nil && status.Relay.Error != ""
	if fails && meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionExported) {
		e.Health = explain.ReasonRelayFailed
	}
}

// Shared says who uses a shared volume.
type Shared struct {
	// Server is the node on which the NFS server last ran for the present clients.
	Server string `json:"server,omitempty"`
	// Clients are the nodes that mount the volume.
	Clients []string `json:"clients,omitempty"`
}

// share adds the server and the clients. A server that does not serve counts for more than a missing replica, and
// for less than a volume that is not exported, which is then the cause.
func (e *Entry) share(volume v1alpha1.Slice, clients []v1alpha1.NVMeVolumeAttachment) {
	exported := meta.IsStatusConditionTrue(volume.GetConditions(), v1alpha1.ConditionExported)
	e.Shared = &Shared{}
	for _, a := range clients {
		e.Shared.Clients = append(e.Shared.Clients, a.Spec.NodeID)
		server := ptr.Deref(a.Status.Server, v1alpha1.NFSServerStatus{})
		e.Shared.Server = cmp.Or(e.Shared.Server, server.Node)
		waits := server.Error != "" || meta.IsStatusConditionFalse(a.Status.Conditions, v1alpha1.ConditionAccessReady)
		if waits && exported {
			e.Health = v1alpha1.ReasonServerNotReady
		}
	}
	slices.Sort(e.Shared.Clients)
}

// Rebuild is the progress of one.
type Rebuild struct {
	Percent int32 `json:"percent"`
	// EstimatedEnd is absent in the first seconds.
	EstimatedEnd *metav1.Time `json:"estimatedEnd,omitempty"`
}

// Text is for a table.
func (r *Rebuild) Text(now time.Time) string {
	switch {
	case r == nil:
		return ""
	case r.EstimatedEnd == nil || !r.EstimatedEnd.After(now):
		return fmt.Sprintf("%d%%", r.Percent)
	}
	return fmt.Sprintf("%d%%, ends in %s", r.Percent, duration.HumanDuration(r.EstimatedEnd.Sub(now)))
}

// Volumes lists all volumes by their claim. It takes the result of gather.Gatherer.Clients.
func Volumes(i *gather.Inventory, clients map[handle.Handle][]v1alpha1.NVMeVolumeAttachment) []Entry {
	places, down := map[handle.Handle][]string{}, map[string]bool{}
	for _, s := range i.Slices() {
		if front := model.HandleOf(s); s.GetTargetNode() != "" {
			places[front] = append(places[front], s.GetTargetNode()+"/"+MediumOf(s))
		}
	}
	for _, target := range i.Targets {
		down[target.Name] = stateOf(&target) == v1alpha1.ReasonHeartbeatExpired
	}
	claims := i.IndexClaims()
	all := []Entry{}
	for _, s := range i.Claimable() {
		v := model.Of(s)
		e := Entry{
			Claim: claims.Of(s), Kind: s.GetReference().Kind, Name: s.GetName(), Bytes: cmp.Or(s.GetActualSize(), s.GetSize()),
			Backend: backend.Of(s).Name, Places: places[model.HandleOf(s)], Replicas: fmt.Sprintf("%d/%d", len(v.Current()), v.Wanted), Health: healthOf(s),
		}
		for _, r := range v.Replicas {
			if r.State == v1alpha1.ReplicaSyncing {
				e.Rebuild = &Rebuild{Percent: r.Progress, EstimatedEnd: r.EstimatedEnd}
			}
		}
		if attached, shared := clients[model.HandleOf(s)]; shared {
			e.share(s, attached)
		}
		if v.SecondNode != nil {
			e.addSecondNode(v)
		}
		if down[s.GetTargetNode()] {
			e.Health = v1alpha1.ReasonStorageNodeSilent
		}
		all = append(all, e)
	}
	slices.SortFunc(all, func(a, b Entry) int { return cmp.Or(cmp.Compare(a.Claim, b.Claim), cmp.Compare(a.Name, b.Name)) })
	return all
}

// MediumOf returns the name of the pool or the serial number of the drive that a replica is on.
func MediumOf(s v1alpha1.Slice) string {
	stored := model.StorageOf(s)
	pool, _, _ := strings.Cut(stored.Dataset, "/")
	return cmp.Or(pool, stored.ID())
}

func healthOf(s v1alpha1.Slice) string {
	for _, kind := range []string{v1alpha1.ConditionExported, v1alpha1.ConditionProvisioned, v1alpha1.ConditionReplicated, v1alpha1.ConditionResized} {
		if c := meta.FindStatusCondition(s.GetConditions(), kind); c != nil && c.Status == metav1.ConditionFalse {
			return c.Reason
		}
	}
	switch {
	case v1alpha1.Deleting(s):
		return v1alpha1.ReasonDeleting
	case !meta.IsStatusConditionTrue(s.GetConditions(), v1alpha1.ConditionExported):
		return "Pending"
	}
	return Healthy
}
