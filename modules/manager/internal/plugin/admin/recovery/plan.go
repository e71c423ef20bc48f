// Package recovery gives orphans their objects again, from what the agents report of them.
package recovery

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Options are what neither an orphan nor the cluster tells.
type Options struct {
	// Namespace is DISTORT's. ClaimNamespace has the claims for orphans that name none.
	Namespace, ClaimNamespace string
	Network                   network.Settings
	// Transport, Filesystem and EncryptionSecret are for volumes without a label.
	Transport        v1alpha1.Transport
	Filesystem       string
	EncryptionSecret string
	// PassphraseSecret is for the PersistentVolumes of volumes that are encrypted with LUKS.
	PassphraseSecret *corev1.SecretReference
}

// Item is an orphan with the objects that it would get.
type Item struct {
	// Kind and Name are those of its object. Its PersistentVolume or VolumeSnapshotContent has that name too.
	Kind handle.Kind `json:"kind"`
	Name string      `json:"name"`
	Node string      `json:"node"`
	// Location is the serial number of its drive, or the GUID of its pool.
	Location string          `json:"location"`
	Orphan   v1alpha1.Orphan `json:"orphan"`
	// Format is ext4, xfs, nfs or raw; absent if that is not known.
	Format string `json:"format,omitempty"`
	// ReservedFor is the PersistentVolumeClaim or VolumeSnapshot, as "namespace/name".
	ReservedFor string `json:"reservedFor,omitempty"`
	// Refusal says why it cannot be recovered now, and Note what else to know.
	Refusal string `json:"refusal,omitempty"`
	Note    string `json:"note,omitempty"`

	label medium.Label
	// claim owns its drive.
	claim *v1alpha1.ObjectReference
	// object is nil if it can get none, not even to be erased.
	object client.Object
	// restored is true if that object exists, and only its PersistentVolume is missing.
	restored bool
	// front is its PersistentVolume or VolumeSnapshotContent; fronted is true if one exists.
	front   client.Object
	fronted bool
	// parent is the VolumeMirror that a replica needs, if there is none.
	parent *v1alpha1.VolumeMirror
	// source is the volume of a snapshot: an object, that of another Item, or a stand-in.
	source v1alpha1.Slice
	// standIn is true if that volume was deleted. Its object must name the drive all the same.
	standIn bool
}

// Plan is the orphans of claimed drives and declared pools, volumes first.
type Plan struct {
	Items []*Item `json:"items"`
	// More is true if an agent may have more orphans than it lists.
	More bool `json:"more,omitempty"`
}

// planner has what Find decides by.
type planner struct {
	*admin.State
	Options
	// owners are the objects of volumes and snapshots, and planned those of Items, by their name on the medium.
	owners, planned map[string]client.Object
	// handles are those that PersistentVolumes and VolumeSnapshotContents have, by the same name.
	handles map[string]handle.Handle
	// parents are the mirrors that are planned, and replicas counts the items of each.
	parents  map[handle.Handle]*v1alpha1.VolumeMirror
	replicas map[handle.Handle]int32
	// fronts are the PersistentVolumes that are planned, which the replicas of one volume share.
	fronts map[handle.Handle]*corev1.PersistentVolume
	// contents has the handles of VolumeSnapshotContents; it is nil if the cluster lacks that kind.
	contents map[handle.Handle]bool
	// reserved are the claims that a PersistentVolume waits for.
	reserved map[types.NamespacedName]bool
}

// Find makes the plan, and changes nothing.
func Find(ctx context.Context, reader client.Reader, o Options) (*Plan, error) {
	p, err := newPlanner(ctx, reader, o)
	if err != nil {
		return nil, err
	}
	plan := &Plan{Items: []*Item{}}
	add := func(orphans []v1alpha1.Orphan, node, serial string, claim *v1alpha1.ObjectReference) {
		plan.More = plan.More || len(orphans) >= v1alpha1.MaxOrphans
		for _, orphan := range orphans {
			// An agent takes up to a minute to notice a new object.
			if owner := p.owners[orphan.Name]; owner == nil || nodeOf(owner) != node {
				plan.Items = append(plan.Items, p.identify(&Item{Node: node, Location: serial, Orphan: orphan, claim: claim}))
			}
		}
	}
	for _, d := range p.Devices {
		if d.Status.ClaimRef != nil && !eligibility.Absent(&d) {
			add(d.Status.Orphans, d.Spec.NodeName, d.Spec.SerialNumber, d.Status.ClaimRef)
		}
	}
	for _, n := range p.Owners {
		add(n.Status.Orphans, n.Name, "", nil)
	}
	p.findOrigins(plan.Items)
	plan.Items = append(plan.Items, p.restoredItems()...)
	// Of two volumes for one claim, the one that was bound later gets it.
	slices.SortStableFunc(plan.Items, func(a, b *Item) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(b.label.Created, a.label.Created), cmp.Compare(a.Name, b.Name))
	})
	for _, i := range plan.Items {
		if i.restored {
			p.planPersistentVolume(i, i.object.(v1alpha1.Slice))
			continue
		}
		if i.Refusal = p.conflict(i); i.Refusal != "" {
			continue
		}
		if i.Kind == handle.Snapshot {
			p.snapshot(i)
		} else {
			p.volume(i)
		}
		p.planned[i.Orphan.Name] = i.object
	}
	return plan, nil
}

func rank(i *Item) int {
	if i.Kind == handle.Snapshot {
		return 1
	}
	return 0
}

func nodeOf(o client.Object) string {
	if s, ok := o.(*v1alpha1.Snapshot); ok {
		return s.Spec.NodeName
	}
	return o.(v1alpha1.Slice).GetTargetNode()
}

func newPlanner(ctx context.Context, reader client.Reader, o Options) (*planner, error) {
	state, err := admin.Read(ctx, reader)
	if err != nil {
		return nil, err
	}
	p := &planner{
		State: state, Options: o, owners: map[string]client.Object{}, planned: map[string]client.Object{},
		handles: map[string]handle.Handle{}, reserved: map[types.NamespacedName]bool{},
		parents: map[handle.Handle]*v1alpha1.VolumeMirror{}, replicas: map[handle.Handle]int32{}, fronts: map[handle.Handle]*corev1.PersistentVolume{},
	}
	for _, v := range p.Volumes {
		p.owners[medium.Name(v)] = v
	}
	for i := range p.Snapshots {
		p.owners[medium.Name(&p.Snapshots[i])] = &p.Snapshots[i]
	}
	for _, pv := range p.PersistentVolumes {
		if h, ours := pvhandle.Of(&pv); ours {
			p.handles[identity.ExternalID(h.UID)] = h
		}
		if ref := pv.Spec.ClaimRef; ref != nil && ref.UID == "" {
			p.reserved[types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}] = true
		}
	}
	if p.contents, err = contentHandles(ctx, reader); err != nil {
		return nil, err
	}
	for h := range p.contents {
		if h.Kind == handle.Snapshot {
			p.handles[identity.SnapshotID(h.UID)] = h
		}
	}
	return p, nil
}

// identify gives an item its identity: that of its label, or of a handle that fits it, or else one that
// follows from its name on the medium, and so is the same in every run.
func (p *planner) identify(i *Item) *Item {
	o := i.Orphan
	i.Kind = handle.NVMePartition
	if o.ZFS != nil {
		i.Kind, i.Location = handle.Volume, string(o.ZFS.PoolGUID)
	}
	if identity.IsSnapshotID(o.Name) {
		i.Kind = handle.Snapshot
	}
	var labelled bool
	if i.label, labelled = medium.ParseLabel(o.Label, o.Name); !labelled {
		const digits = 24
		i.Orphan.Label = ""
		i.label.UID, i.label.Name = cmp.Or(o.UID, types.UID(identity.RecoveredUID(o.Name))), "recovered-"+o.Name[max(0, len(o.Name)-digits):]
		if h, ok := p.handles[o.Name]; ok {
			i.label.UID, i.label.Name = types.UID(h.UID), h.Name
		}
	}
	if b := i.label.Binding; b != nil {
		i.label.Created = b.Since
		i.label.RequestedBy.Namespace, i.label.RequestedBy.Name, _ = strings.Cut(b.Claim, "/")
	}
	i.Name = i.label.Name
	return i
}

// conflict says why an item can get no object.
func (p *planner) conflict(i *Item) string {
	name := i.Orphan.Name
	if owner := p.owners[name]; owner != nil {
		return fmt.Sprintf("it is %s of node %s; see kubectl distort move %[2]s", admin.Name(owner), nodeOf(owner))
	}
	if other := p.planned[name]; other != nil {
		return "node " + nodeOf(other) + " reports it too"
	}
	if h, ok := p.handles[name]; ok && h != p.handleOf(i) {
		return fmt.Sprintf("the cluster knows it as %s, and its handle would be %s", h, p.handleOf(i))
	}
	for _, o := range p.owners {
		if o.GetName() == i.Name && v1alpha1.HandleOf(o).Kind == i.Kind {
			return admin.Name(o) + " stands for other data, or waits for its handle"
		}
	}
	if backend.Named(backend.Name(i.Orphan.Backend)).Name == "" {
		return fmt.Sprintf("this plugin does not know backend %q", i.Orphan.Backend)
	}
	return ""
}

func (p *planner) handleOf(i *Item) handle.Handle {
	h := handle.Handle{Kind: i.Kind, Name: i.Name, UID: string(i.label.UID)}
	if i.Kind == handle.NVMePartition {
		h.Namespace = p.Namespace
	}
	return h
}
