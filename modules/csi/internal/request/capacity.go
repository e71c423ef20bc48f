package request

import (
	"fmt"
	"slices"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Capacity is a valid GetCapacityRequest: the volumes whose capacity is asked for.
type Capacity struct {
	Kind      v1alpha1.VolumeKind
	Backend   v1alpha1.TargetBackend
	Transport v1alpha1.Transport
	// VolumeManager is that of volumes on drives.
	VolumeManager v1alpha1.VolumeManager
	// BlockSize in bytes of the volumes of a pool; 0 means the default.
	BlockSize int32
	// Thin volumes may overcommit a pool.
	Thin bool
	// Overhead is what each takes beyond its capacity, in bytes.
	Overhead int64
	// Pool is the name of the pools that count; empty means any.
	Pool string
	// Selection is the nodes and drives that count.
	Selection eligibility.Selection
	// Replicas is how many each has, or 0. FailureDomain is the node label that keeps them apart; empty means the node.
	Replicas      int
	FailureDomain string
	// MinCurrent is how many of the replicas a new volume needs at once.
	MinCurrent int
	// Domain from which the volumes must be reachable; empty means any.
	Domain v1alpha1.DomainName
}

// ParseCapacity validates the request by the rules of CreateVolume; its errors
// are ErrInvalid, and also ErrBadClass if the parameters are at fault.
func ParseCapacity(r *csi.GetCapacityRequest, d Defaults) (Capacity, error) {
	p, err := parseClass(r.GetParameters(), d)
	if err != nil {
		return Capacity{}, fmt.Errorf("%w: %w", ErrBadClass, err)
	}
	// Older sidecars send a capability of mode UNKNOWN, which asks for nothing.
	asked := slices.DeleteFunc(slices.Clone(r.GetVolumeCapabilities()), func(c *csi.VolumeCapability) bool {
		return c.GetAccessMode().GetMode() == csi.VolumeCapability_AccessMode_UNKNOWN
	})
	if len(asked) > 0 {
		access, err := parseCapabilities(asked)
		if err != nil {
			return Capacity{}, err
		}
		if _, err := p.complete(access); err != nil {
			return Capacity{}, err
		}
	}
	c, err := p.capacity()
	if err != nil {
		return Capacity{}, fmt.Errorf("%w: %w", ErrBadClass, invalidf("%w", err))
	}
	if t := r.GetAccessibleTopology(); len(t.GetSegments()) > 0 {
		domains, err := parseDomains("accessible", []*csi.Topology{t}, d.TopologyKey)
		if err != nil {
			return Capacity{}, err
		}
		c.Domain = domains[0]
	}
	return c, nil
}

func (p parameters) capacity() (Capacity, error) {
	selection, err := eligibility.Select(p.placement.Rules)
	return Capacity{
		Kind: p.backend.Kind, Backend: p.backend.Target, VolumeManager: p.backend.VolumeManager, Transport: p.transport,
		BlockSize: p.blockSize, Pool: p.onPool.Name, Thin: p.thin, Overhead: p.security.Overhead(), Selection: selection,
		Replicas: int(p.replication.Replicas), MinCurrent: int(p.replication.MinCurrent), FailureDomain: p.placement.Rules.FailureDomain,
	}, err
}

// Capacity is the question for the capacity of volumes like this one, in any network domain.
func (c CreateVolume) Capacity() (Capacity, error) {
	return parameters{
		backend: backend.For(c.Kind, c.Backend, c.VolumeManager), transport: c.Transport, blockSize: c.BlockSize, onPool: c.OnPool, thin: c.Thin,
		security: c.Security, placement: c.Placement, replication: c.Replication,
	}.capacity()
}
