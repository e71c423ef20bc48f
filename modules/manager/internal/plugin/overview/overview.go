package overview

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
)

// Space is what there is and what is left, in bytes.
type Space struct {
	Total int64 `json:"totalBytes"`
	// Reserved is the sum of what is placed or about to be, terminating volumes
	// included.
	Reserved int64 `json:"reservedBytes"`
	// Free is what placement can still give; 0 for a drive that is not claimed.
	Free int64 `json:"freeBytes"`
	// Largest is the largest volume that fits in one piece, as the agent last saw
	// it; absent when unknown.
	Largest *int64 `json:"largestBytes,omitempty"`
}

// Tree is the whole picture. Its space counts claimed drives alone.
type Tree struct {
	Space
	Nodes []Node `json:"nodes"`
	// Unclaimed are the bytes of drives that nothing has claimed.
	Unclaimed  int64                `json:"unclaimedBytes"`
	Unreadable []explain.Unreadable `json:"unreadable,omitempty"`
}

// Node is a storage node.
type Node struct {
	Name string `json:"name"`
	// State is Ready, or the reason why not.
	State    string  `json:"state"`
	Domain   string  `json:"networkDomain,omitempty"`
	Cordoned bool    `json:"cordoned,omitempty"`
	Drives   []Drive `json:"drives"`
	Pools    []Pool  `json:"pools,omitempty"`
	// RefusedBlockDevices says which named block devices the agent refuses, and why.
	RefusedBlockDevices string `json:"refusedBlockDevices,omitempty"`
	Space
}

// Drive is a drive of a node.
type Drive struct {
	Serial string `json:"serial"`
	Device string `json:"device"`
	Model  string `json:"model,omitempty"`
	// Path is that of a named block device.
	Path string `json:"path,omitempty"`
	// State is Claimed, Available, or the reason why it cannot be used.
	State string `json:"state"`
	// Claim is "namespace/name" of the NVMeDeviceClaim.
	Claim    string   `json:"claim,omitempty"`
	Backend  string   `json:"backend,omitempty"`
	Cordoned bool     `json:"cordoned,omitempty"`
	Volumes  []Volume `json:"volumes,omitempty"`
	Space
	// VolumeManager is absent without LVM. The total of a thin pool is what it may promise.
	VolumeManager   v1alpha1.VolumeManager  `json:"volumeManager,omitempty"`
	OvercommitRatio float64                 `json:"overcommitRatio,omitempty"`
	ThinPool        *v1alpha1.ThinPoolUsage `json:"thinPool,omitempty"`
}

// Pool is a ZFS pool of a node.
type Pool struct {
	Name    string   `json:"name"`
	GUID    string   `json:"guid"`
	Ready   bool     `json:"ready"`
	Volumes []Volume `json:"volumes,omitempty"`
	// Space is that of its volumes, and what is left; what others keep there is not in it.
	Space
	Thin *v1alpha1.PoolThinStatus `json:"thin,omitempty"`
	// Degraded is true for a pool that has lost redundancy.
	Degraded bool `json:"degraded,omitempty"`
}

// Volume is what is placed on a drive or pool.
type Volume struct {
	Partition string `json:"partition"`
	// Claim is "namespace/name" of the PersistentVolumeClaim.
	Claim    string `json:"claim,omitempty"`
	Bytes    int64  `json:"bytes"`
	Deleting bool   `json:"deleting,omitempty"`
}

// Build makes the tree.
func Build(i *gather.Inventory) Tree {
	nodes := map[string]*Node{}
	node := func(name string) *Node {
		if nodes[name] == nil {
			nodes[name] = &Node{Name: name, State: "no agent", Drives: []Drive{}}
		}
		return nodes[name]
	}
	for j := range i.Targets {
		n := node(i.Targets[j].Name)
		n.State = stateOf(&i.Targets[j])
		if c := meta.FindStatusCondition(i.Targets[j].Status.Conditions, v1alpha1.ConditionBlockDevicesAccepted); c != nil && c.Status == metav1.ConditionFalse {
			n.RefusedBlockDevices = c.Message
		}
	}
	stored := newContents(i)
	for j := range i.Owners {
		describeOwner(stored, node(i.Owners[j].Name), &i.Owners[j])
	}
	tree := Tree{Nodes: []Node{}, Unreadable: i.Unreadable}
	for j := range i.Devices {
		d := describe(stored, &i.Devices[j])
		n := node(i.Devices[j].Spec.NodeName)
		n.Drives = append(n.Drives, d)
		if d.Claim == "" {
			tree.Unclaimed += d.Total
			continue
		}
		n.add(d.Space)
		tree.add(d.Space)
	}
	for _, n := range nodes {
		slices.SortFunc(n.Drives, func(a, b Drive) int { return cmp.Compare(a.Serial, b.Serial) })
		tree.Nodes = append(tree.Nodes, *n)
	}
	slices.SortFunc(tree.Nodes, func(a, b Node) int { return cmp.Compare(a.Name, b.Name) })
	return tree
}

// add counts a drive. The largest piece of several drives is on one of them.
func (s *Space) add(d Space) {
	s.Total += d.Total
	s.Reserved += d.Reserved
	s.Free += d.Free
	if d.Largest != nil && (s.Largest == nil || *d.Largest > *s.Largest) {
		s.Largest = d.Largest
	}
}

func stateOf(target *v1alpha1.RDMAStorageNode) string {
	c := meta.FindStatusCondition(target.Status.Conditions, v1alpha1.ConditionReady)
	switch {
	case c == nil:
		return "Unknown"
	case c.Status == metav1.ConditionTrue:
		return "Ready"
	}
	return c.Reason
}

func describeOwner(stored contents, n *Node, owner *v1alpha1.StorageNode) {
	n.Domain = string(owner.Spec.NetworkDomain)
	n.Cordoned = v1alpha1.Cordoned(owner)
	if n.State == "Ready" && owner.Spec.Enabled != nil && !*owner.Spec.Enabled {
		n.State = v1alpha1.ReasonDisabled
	}
	for _, p := range owner.Status.Pools {
		pool := Pool{Name: p.Name, GUID: string(p.GUID), Ready: p.Ready, Degraded: p.Degraded, Thin: p.Thin, Space: Space{Free: eligibility.Unreserved(owner, &p)}}
		for _, v := range stored.pooled[model.Location{Node: owner.Name, Pool: p.GUID}] {
			bytes := max(v.GetSize(), v.GetActualSize())
			pool.Volumes = append(pool.Volumes, stored.volumeOf(v, bytes))
			pool.Reserved += bytes
		}
		pool.Total, pool.Largest = pool.Reserved+pool.Free, new(pool.Free)
		n.Pools = append(n.Pools, pool)
	}
}

func describe(stored contents, device *v1alpha1.NVMeDevice) Drive {
	d := Drive{
		Serial: device.Spec.SerialNumber, Device: device.Name, Model: device.Spec.Model, Path: device.Spec.BlockDevicePath, State: string(device.Status.State),
		Backend: string(device.Status.ActiveBackend), Cordoned: v1alpha1.Cordoned(device), Space: Space{Total: device.Spec.TotalCapacity},
	}
	if reason, _, ok := explain.Unusable(device); !ok {
		d.State = reason
	}
	// A reservation is written before its partition is placed.
	reserved := map[types.UID]int64{}
	for _, r := range device.Status.Reservations {
		reserved[r.UID] = r.Size
	}
	for _, p := range stored.partitions[model.Location{Node: device.Spec.NodeName, Serial: device.Spec.SerialNumber}] {
		v := stored.volumeOf(p, eligibility.ShareOf(p).Size)
		d.Volumes = append(d.Volumes, v)
		reserved[p.UID] = max(reserved[p.UID], v.Bytes)
	}
	for _, bytes := range reserved {
		d.Reserved += bytes
	}
	slices.SortFunc(d.Volumes, func(a, b Volume) int { return cmp.Compare(a.Partition, b.Partition) })
	if ref := device.Status.ClaimRef; ref != nil {
		d.Claim = ref.Namespace + "/" + ref.Name
		d.Free = max(d.Total-d.Reserved, 0)
		if g := device.Status.VolumeGroup; g != nil {
			d.VolumeManager, d.ThinPool, d.OvercommitRatio = g.VolumeManager, g.ThinPool, device.Status.OvercommitRatio
			d.Total, d.Free = eligibility.Capacity(device, g.VolumeManager), ptr.Deref(device.Status.FreeCapacity, 0)
		}
		if device.Status.VolumeGroup != nil || device.Status.ActiveBackend == v1alpha1.ActiveBackendSPDK {
			d.Largest = new(d.Free) // logical volumes need no contiguous space
		} else if largest := device.Status.LargestFreeExtent; largest > 0 || device.Status.PartitionLimit != nil {
			d.Largest = &largest
		}
	}
	return d
}
