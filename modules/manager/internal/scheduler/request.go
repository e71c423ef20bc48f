package scheduler

import (
	"time"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ClassSpec is what all volumes of a StorageClass have in common.
type ClassSpec struct {
	Kind   v1alpha1.VolumeKind
	Target v1alpha1.TargetBackend
	// VolumeManager is empty for partitions and on pools.
	VolumeManager v1alpha1.VolumeManager
	Transport     v1alpha1.Transport
	// Pool is the name that a pool must have; empty means any.
	Pool string
	// Thin volumes take only capacity.ThinShare of their size from a pool.
	Thin bool
	// The rest is as in v1alpha1.PlacementRules.
	NodeSelector, DriveSelector, FailureDomain string
	// MaxBlockSize is as v1alpha1.BlockSizeAnnotation; 0 means any.
	MaxBlockSize int64
	Spread       v1alpha1.Spread
}

// Class is a ClassSpec that is ready for decisions.
type Class struct {
	ClassSpec
	backend   backend.Backend
	selection eligibility.Selection
	// notTheSource is why a clone cannot be anywhere else.
	notTheSource Reason
}

// NewClass parses the selectors of the spec.
func NewClass(spec ClassSpec) (*Class, error) {
	selection, err := eligibility.Select(v1alpha1.PlacementRules{
		NodeSelector: spec.NodeSelector, DriveSelector: spec.DriveSelector, FailureDomain: spec.FailureDomain, Spread: spec.Spread,
	})
	if err != nil {
		return nil, err
	}
	return &Class{spec, backend.For(spec.Kind, spec.Target, spec.VolumeManager), selection, Reason("not the " + noun(spec.Kind) + " of the source")}, nil
}

// failureDomain is the node's. All nodes without the class's label are in one.
func (c *Class) failureDomain(n *Node) string {
	if c.FailureDomain == "" {
		return n.Name
	}
	return n.Labels[c.FailureDomain]
}

// Request is what one volume needs.
type Request struct {
	*Class
	// Now is compared with heartbeats.
	Now time.Time
	// Size is in bytes: on a drive a multiple of capacity.Unit, on a pool capacity.Zvol.
	Size     int64
	Topology v1alpha1.TopologyRequirement
	// PreferredNode may be empty.
	PreferredNode string
	// Source, if set, holds what the volume is a copy of.
	Source *model.Location
	// Together, if set, holds the volumes that this one must stay with.
	Together *model.Location
	// ReplacedNode, if set, has the replica whose place the volume takes.
	ReplacedNode string
	// Destination is as v1alpha1.DestinationAnnotation; empty means any.
	Destination string

	// replicaDomains are the failure domains of the other replicas of its volume.
	replicaDomains []string
	// The numbers of siblings.
	inDomain, onNode map[string]int64
	at               map[model.Location]int64
}

// AddSibling records that a sibling of the volume is at this location of the node.
func (r *Request) AddSibling(n *Node, at model.Location) {
	if r.at == nil {
		r.inDomain, r.onNode, r.at = map[string]int64{}, map[string]int64{}, map[model.Location]int64{}
	}
	r.inDomain[r.failureDomain(n)]++
	r.onNode[n.Name]++
	r.at[at]++
}

// AddReplica records that another replica of the same volume is on the node.
func (r *Request) AddReplica(n *Node) {
	r.replicaDomains = append(r.replicaDomains, r.failureDomain(n))
}
