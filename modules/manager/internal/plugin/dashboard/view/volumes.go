package view

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/plugin/overview"
	"github.com/distort-io/distort/modules/manager/internal/plugin/top"
)

// Volume is a row of the table of volumes: a claim with its volume, or one of the two without the other.
type Volume struct {
	// ID is the claim while that exists, and otherwise the name.
	ID string `json:"id"`
	// Claim is "namespace/name". It may have been deleted.
	Claim string `json:"claim,omitempty"`
	// Name is absent until the volume's object exists.
	Name    string       `json:"name,omitempty"`
	Bytes   int64        `json:"bytes"`
	Backend backend.Name `json:"backend,omitempty"`
	Health
	// Current is how many replicas are current, of how many, such as "1/2".
	Current    string               `json:"current,omitempty"`
	Replicas   []Replica            `json:"replicas,omitempty"`
	Rebuild    *overview.Rebuild    `json:"rebuild,omitempty"`
	Shared     *overview.Shared     `json:"shared,omitempty"`
	SecondNode *overview.SecondNode `json:"secondNode,omitempty"`
	// UsedOn are the nodes of its pods.
	UsedOn []string `json:"usedOn,omitempty"`
	// IO is absent unless a node has measured it.
	IO *top.Load `json:"io,omitempty"`

	details Details
}

// Details are shown for one volume at a time.
type Details struct {
	// Verdict is what explain says.
	Verdict *explain.Verdict `json:"verdict,omitempty"`
	// Owner is who must act next, in the words of explain.
	Owner string `json:"owner,omitempty"`
	Pods  []Pod  `json:"pods,omitempty"`
	// Loads are what top shows of the volume.
	Loads []top.Volume `json:"loads,omitempty"`
}

// Pod uses a claim.
type Pod struct {
	Name  string          `json:"name"`
	Node  string          `json:"node,omitempty"`
	Phase corev1.PodPhase `json:"phase"`
}

// Replica is one copy of a volume's data. A volume without replication has one.
type Replica struct {
	Name string `json:"name"`
	Node string `json:"node,omitempty"`
	// Medium is the serial number of a drive or the name of a pool.
	Medium  string `json:"medium,omitempty"`
	Level   Level  `json:"level"`
	State   string `json:"state"`
	Message string `json:"message,omitempty"`
}

// buildVolumes joins the entries of the command volumes with the verdicts of explain.
func buildVolumes(inventory *gather.Inventory, entries []overview.Entry, claims []explain.Snapshot) []*Volume {
	objects := byName(inventory.Claimable())
	stored := byName(inventory.Slices())
	silent := silentNodes(inventory)
	unjoined := map[string]overview.Entry{}
	for _, entry := range entries {
		unjoined[entry.Name] = entry
	}
	var all []*Volume
	add := func(entry overview.Entry, claim *explain.Snapshot) {
		v := newVolume(entry)
		if claim != nil {
			v.addClaim(claim)
		}
		object := objects[entry.Name]
		if object != nil && len(entry.Places) > 0 {
			v.Replicas = replicasOf(object, stored, silent)
		}
		v.Health = healthOf(entry, object, v.details.Verdict)
		all = append(all, v)
		delete(unjoined, entry.Name)
	}
	for i := range claims {
		claim := &claims[i]
		entry, found := unjoined[volumeName(claim)]
		// A volume without a claim has a snapshot for each replica. The first one stands for all.
		if found || claim.Claim != nil {
			add(entry, claim)
		}
	}
	for _, entry := range unjoined {
		add(entry, nil)
	}
	return all
}

func byName(objects []v1alpha1.Slice) map[string]v1alpha1.Slice {
	named := make(map[string]v1alpha1.Slice, len(objects))
	for _, object := range objects {
		named[object.GetName()] = object
	}
	return named
}

// silentNodes are the storage nodes whose agents have stopped renewing their Leases.
func silentNodes(inventory *gather.Inventory) map[string]bool {
	silent := map[string]bool{}
	for _, target := range inventory.Targets {
		ready := meta.FindStatusCondition(target.Status.Conditions, v1alpha1.ConditionReady)
		silent[target.Name] = ready != nil && ready.Reason == v1alpha1.ReasonHeartbeatExpired
	}
	return silent
}

// volumeName is empty for a claim that has no volume yet.
func volumeName(s *explain.Snapshot) string {
	switch {
	case s.Mirror != nil:
		return s.Mirror.Name
	case s.Slice() != nil:
		return model.HandleOf(s.Slice()).Name
	}
	return ""
}

func newVolume(e overview.Entry) *Volume {
	return &Volume{
		ID: e.Name, Claim: e.Claim, Name: e.Name, Bytes: e.Bytes, Backend: e.Backend,
		Current: e.Replicas, Rebuild: e.Rebuild, Shared: e.Shared, SecondNode: e.SecondNode,
	}
}

func (v *Volume) addClaim(s *explain.Snapshot) {
	verdict := explain.Explain(*s)
	v.details.Verdict = &verdict
	if verdict.Owner != nil {
		v.details.Owner = verdict.Owner.String()
	}
	if s.Claim != nil {
		v.Claim = s.Claim.Namespace + "/" + s.Claim.Name
		v.ID = v.Claim
		requested := s.Claim.Spec.Resources.Requests[corev1.ResourceStorage]
		v.Bytes = cmp.Or(v.Bytes, requested.Value())
	}
	for i := range s.Pods {
		pod := &s.Pods[i]
		v.details.Pods = append(v.details.Pods, Pod{Name: pod.Name, Node: pod.Spec.NodeName, Phase: pod.Status.Phase})
		ended := pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
		if pod.Spec.NodeName != "" && !ended {
			v.UsedOn = append(v.UsedOn, pod.Spec.NodeName)
		}
	}
	slices.Sort(v.UsedOn)
	v.UsedOn = slices.Compact(v.UsedOn)
}

func replicasOf(volume v1alpha1.Slice, stored map[string]v1alpha1.Slice, silent map[string]bool) []Replica {
	var all []Replica
	for _, r := range model.Of(volume).Replicas {
		replica := Replica{Name: r.Name, Node: r.Node, Message: r.Message}
		replica.Level, replica.State = replicaState(r, silent[r.Node])
		if object := stored[r.Name]; object != nil {
			replica.Medium = overview.MediumOf(object)
		}
		all = append(all, replica)
	}
	slices.SortStableFunc(all, func(a, b Replica) int { return cmp.Compare(a.Node, b.Node) })
	return all
}

func replicaState(r v1alpha1.Replica, nodeSilent bool) (Level, string) {
	switch {
	case r.Node == "":
		return Unknown, "Not placed"
	case r.State == v1alpha1.ReplicaStale:
		return Broken, string(r.State)
	case r.State != v1alpha1.ReplicaCurrent:
		return InProgress, string(r.State)
	case r.AwaySince != nil || nodeSilent:
		return Warning, "Unavailable"
	}
	return Healthy, string(r.State)
}

func inNamespace(volumes []*Volume, namespace string) []*Volume {
	if namespace == "" {
		return volumes
	}
	return slices.DeleteFunc(volumes, func(v *Volume) bool { return !strings.HasPrefix(v.Claim, namespace+"/") })
}

// title is how the page names the volume.
func (v *Volume) title() string { return cmp.Or(v.Claim, v.Name) }

func sortByLevel(volumes []*Volume) {
	slices.SortFunc(volumes, func(a, b *Volume) int {
		return cmp.Or(compareLevels(a.Level, b.Level), cmp.Compare(a.title(), b.title()), cmp.Compare(a.ID, b.ID))
	})
}
