package view

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/plugin/overview"
)

// Node is a storage node.
type Node struct {
	Name string `json:"name"`
	Health
	Domain   string   `json:"networkDomain,omitempty"`
	Cordoned bool     `json:"cordoned,omitempty"`
	Media    []Medium `json:"media"`
}

// Kinds of what has a problem.
const (
	kindNode   = "node"
	kindDrive  = "drive"
	kindPool   = "pool"
	kindVolume = "volume"
)

// Medium is a drive or a pool.
type Medium struct {
	Kind string `json:"kind"`
	// Name is the serial number of a drive or the name of a pool.
	Name    string `json:"name"`
	Model   string `json:"model,omitempty"`
	Backend string `json:"backend,omitempty"`
	Health
	// InUse is false for a drive that is not claimed.
	InUse         bool  `json:"inUse"`
	Cordoned      bool  `json:"cordoned,omitempty"`
	Replicas      int   `json:"replicas"`
	TotalBytes    int64 `json:"totalBytes"`
	ReservedBytes int64 `json:"reservedBytes"`
	// DataPercent is how full a thin pool is.
	DataPercent *int32 `json:"dataPercent,omitempty"`
}

// buildNodes returns the nodes of the command capacity, those with problems first. The namespace is DISTORT's.
func buildNodes(inventory *gather.Inventory, namespace string) ([]Node, []Problem) {
	targetConditions := map[string][]metav1.Condition{}
	for _, target := range inventory.Targets {
		targetConditions[target.Name] = target.Status.Conditions
	}
	deviceConditions := map[string][]metav1.Condition{}
	for _, device := range inventory.Devices {
		deviceConditions[device.Name] = device.Status.Conditions
	}
	agentsUnknown := slices.ContainsFunc(inventory.Unreadable, func(u explain.Unreadable) bool { return u.Kind == explain.KindTarget })
	var nodes []Node
	var problems []Problem
	for _, n := range overview.Build(inventory).Nodes {
		node := Node{Name: n.Name, Domain: n.Domain, Cordoned: n.Cordoned, Media: []Medium{}}
		node.Health = Health{Level: Unknown, Reason: "NotReadable"}
		if !agentsUnknown {
			node.Health = nodeHealth(n, targetConditions[n.Name], namespace)
		}
		for _, drive := range n.Drives {
			node.Media = append(node.Media, newDrive(drive, deviceConditions[drive.Device]))
		}
		for _, pool := range n.Pools {
			node.Media = append(node.Media, newPool(pool, n.Name))
		}
		nodes = append(nodes, node)
		problems = append(problems, node.problems()...)
	}
	slices.SortStableFunc(nodes, func(a, b Node) int { return compareLevels(a.worstLevel(), b.worstLevel()) })
	return nodes, problems
}

func (n Node) worstLevel() Level {
	all := []Level{n.Level}
	for _, m := range n.Media {
		if m.InUse {
			all = append(all, m.Level)
		}
	}
	return slices.MinFunc(all, compareLevels)
}

// problems leaves out the drives and pools of a node that is down, because nothing is known of them.
func (n Node) problems() []Problem {
	if n.Level.needsAttention() {
		return []Problem{{ID: kindNode + "/" + n.Name, Kind: kindNode, Title: n.Name, Health: n.Health, Node: n.Name}}
	}
	var all []Problem
	for _, m := range n.Media {
		if m.Level.needsAttention() {
			id := m.Kind + "/" + n.Name + "/" + m.Name
			all = append(all, Problem{ID: id, Kind: m.Kind, Title: m.Name + " on " + n.Name, Health: m.Health, Node: n.Name})
		}
	}
	return all
}

func nodeHealth(n overview.Node, conditions []metav1.Condition, namespace string) Health {
	if n.State == "Ready" || n.State == v1alpha1.ReasonDisabled {
		return Health{Level: Healthy, Reason: n.State}
	}
	h := Health{Level: Broken, Reason: "NoAgent", Message: "no agent has reported from this node"}
	if ready := meta.FindStatusCondition(conditions, v1alpha1.ConditionReady); ready != nil {
		h = conditionHealth(Broken, ready)
	}
	if h.Reason == v1alpha1.ReasonAgentStarting {
		h.Level = InProgress
	}
	h.Command = fmt.Sprintf("kubectl -n %s get pods -o wide --field-selector spec.nodeName=%s", namespace, n.Name)
	return h
}

func conditionHealth(level Level, c *metav1.Condition) Health {
	return Health{Level: level, Reason: c.Reason, Message: c.Message, Since: &c.LastTransitionTime.Time}
}

func newDrive(d overview.Drive, conditions []metav1.Condition) Medium {
	m := Medium{
		Kind: kindDrive, Name: d.Serial, Model: cmp.Or(d.Model, d.Path), Health: driveHealth(d, conditions),
		InUse: d.Claim != "", Cordoned: d.Cordoned, Replicas: len(d.Volumes), TotalBytes: d.Total, ReservedBytes: d.Reserved,
	}
	if d.Backend != string(v1alpha1.ActiveBackendNone) {
		m.Backend = cmp.Or(string(d.VolumeManager), d.Backend)
	}
	if d.ThinPool != nil {
		m.DataPercent = &d.ThinPool.DataPercent
	}
	return m
}

// driveConditions begins with the one whose failure is the worst.
var driveConditions = []string{v1alpha1.ConditionHardwareAvailable, v1alpha1.ConditionMediaUsable, v1alpha1.ConditionThinPoolHealthy, v1alpha1.ConditionHealthy}

func driveHealth(d overview.Drive, conditions []metav1.Condition) Health {
	if d.Claim == "" {
		// A drive that DISTORT does not use needs no attention, whatever is on it.
		return Health{Level: Unknown, Reason: d.State}
	}
	for _, kind := range driveConditions {
		c := meta.FindStatusCondition(conditions, kind)
		if c == nil || c.Status != metav1.ConditionFalse {
			continue
		}
		h := conditionHealth(Broken, c)
		// The volumes of such a drive still work.
		if c.Reason == v1alpha1.ReasonThinPoolNearlyFull || kind == v1alpha1.ConditionHealthy {
			h.Level = Warning
		}
		h.Command = "kubectl describe nvmedevice " + d.Device
		return h
	}
	return Health{Level: Healthy, Reason: d.State}
}

func newPool(p overview.Pool, node string) Medium {
	m := Medium{
		Kind: kindPool, Name: p.Name, Backend: "zfs", Health: poolHealth(p),
		InUse: true, Replicas: len(p.Volumes), TotalBytes: p.Total, ReservedBytes: p.Reserved,
	}
	if m.Level != Healthy {
		m.Command = "kubectl describe storagenode " + node
	}
	if p.Thin != nil {
		m.DataPercent = &p.Thin.DataPercent
	}
	return m
}

func poolHealth(p overview.Pool) Health {
	switch {
	case !p.Ready:
		return Health{Level: Broken, Reason: "NotReady", Message: "the agent cannot use the pool"}
	case p.Degraded:
		return Health{Level: Warning, Reason: "Degraded", Message: "the pool has lost redundancy"}
	case p.Thin != nil && p.Thin.NearlyFull:
		return Health{Level: Warning, Reason: "NearlyFull", Message: "the pool takes no new volume, snapshot or expansion"}
	}
	return Health{Level: Healthy, Reason: "Ready"}
}
