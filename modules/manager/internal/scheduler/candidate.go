package scheduler

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func noun(kind v1alpha1.VolumeKind) string {
	if kind == v1alpha1.KindVolume {
		return "pool"
	}
	return "drive"
}

// NodeFacts are what a storage node's objects say about it.
type NodeFacts struct {
	// Domains are the network domains that reach the node.
	Domains eligibility.Domains
	// Labels and Unschedulable are those of the Kubernetes node.
	Labels        map[string]string
	Unschedulable bool
	// DriveRefusal and PoolRefusal are why none of its drives, or pools, takes a volume.
	DriveRefusal, PoolRefusal Reason
	Transports                []v1alpha1.Transport
	Backends                  []v1alpha1.TargetBackend
	// VolumeManagers are those that it has beside partition.
	VolumeManagers []v1alpha1.VolumeManager
}

// Refusal is why the node takes no volume of this kind; empty if it does.
func (f *NodeFacts) Refusal(kind v1alpha1.VolumeKind) Reason {
	if kind == v1alpha1.KindVolume {
		return f.PoolRefusal
	}
	return f.DriveRefusal
}

// Node is a storage node with its candidates. Its facts change only through Update.
type Node struct {
	Name string
	NodeFacts
	// AliveUntil is when its heartbeat expires.
	AliveUntil time.Time
	// Sampled is when it last sampled its pools, by its own clock.
	Sampled time.Time

	candidates []*Candidate
	shortlists []shortlist
}

// Update replaces the node's facts and candidates. Nobody may modify the candidates afterwards.
func (n *Node) Update(facts NodeFacts, candidates []*Candidate) {
	n.NodeFacts, n.candidates, n.shortlists = facts, candidates, nil
}

// Candidate is a drive or a pool.
type Candidate struct {
	model.Location
	// Name is that of the NVMeDevice, or the pool's GUID.
	Name string
	// Refusal is why it takes no volume at all; empty if it does.
	Refusal Reason
	// Near are the transports that have a portal on its NUMA node.
	Near []v1alpha1.Transport
	// Blank is true for a drive that can still take any layout.
	Blank bool
	// Busy is true for a drive with so many volumes that a blank one should be opened.
	Busy bool
	// Degraded is true for a pool that has lost redundancy.
	Degraded bool
	Store
}

// Store is what differs between drives and pools.
type Store interface {
	// Selected is why the class may not use the store; empty if it may.
	Selected(c *Class) Reason
	// Free is the capacity in bytes that is left for volumes of the class.
	Free(c *Class) int64
	// Fits is why a volume of this class and size in bytes does not fit; empty if it does.
	Fits(c *Class, size int64) Reason
	// Gained reports whether the store may hold a volume that its earlier state refused.
	Gained(earlier Store) bool
}

// Drive is the Store of a drive. Claim is nil only if its candidate has a Refusal.
type Drive struct {
	Device *v1alpha1.NVMeDevice
	Claim  *v1alpha1.NVMeDeviceClaim
	Room   eligibility.Room
}

// Selected implements Store.
func (d *Drive) Selected(c *Class) Reason {
	return cmp.Or(c.selection.Drive(d.Device, d.Claim, &c.backend), unless(c.MaxBlockSize == 0 || d.Device.Spec.LogicalBlockSize <= c.MaxBlockSize, LargerSectors))
}

// Free implements Store.
func (d *Drive) Free(c *Class) int64 {
	total, _ := d.Room.ForBackend(&c.backend)
	return total
}

// Fits implements Store.
func (d *Drive) Fits(c *Class, size int64) Reason { return d.Room.RefusesBackend(&c.backend, size) }

// Gained implements Store.
func (d *Drive) Gained(earlier Store) bool {
	old := earlier.(*Drive)
	now, was := &d.Room, &old.Room
	return now.Free > was.Free || now.ThinFree > was.ThinFree || now.Contiguous > was.Contiguous || was.Full && !now.Full || was.TableFull && !now.TableFull ||
		lost(was.Holders, now.Holders) || lost(was.VolumeManagers, now.VolumeManagers) ||
		d.Claim.Spec.Layout != old.Claim.Spec.Layout || !maps.Equal(d.Claim.Labels, old.Claim.Labels) || !maps.Equal(d.Device.Labels, old.Device.Labels)
}

func lost[T comparable](before, after []T) bool {
	return slices.ContainsFunc(before, func(value T) bool { return !slices.Contains(after, value) })
}

// Pool is the Store of a ZFS pool.
type Pool struct {
	// Name is what the pool is called now.
	Name      string
	FreeBytes int64
	// OvercommitRatio is that of its thin volumes.
	OvercommitRatio float64
	// Full is true if the node's list of reservations has no space for another one.
	Full bool
}

// Selected implements Store.
func (p *Pool) Selected(c *Class) Reason {
	return unless(c.Pool == "" || c.Pool == p.Name, eligibility.OtherPool)
}

// Free implements Store.
func (p *Pool) Free(*Class) int64 { return p.FreeBytes }

// Fits implements Store.
func (p *Pool) Fits(c *Class, size int64) Reason {
	if p.Full {
		return eligibility.TooManyVolumes
	}
	if c.Thin {
		size = capacity.ThinShare(size, p.OvercommitRatio)
	}
	return unless(size <= p.FreeBytes, eligibility.NoSpace)
}

// Gained implements Store.
func (p *Pool) Gained(earlier Store) bool {
	old := earlier.(*Pool)
	return p.FreeBytes > old.FreeBytes || p.OvercommitRatio > old.OvercommitRatio || old.Full && !p.Full || p.Name != old.Name
}
