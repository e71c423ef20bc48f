// Package migration plans and requests migrations and evacuations, which distort-manager carries out.
package migration

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Wish is what an administrator asks for one volume. From and To are a node, a serial number or a pool's GUID.
type Wish struct {
	From, To string
	Backend  string
	Thin     bool
	Network  network.Settings
}

// Volume is a volume as a claim sees it.
type Volume struct {
	// Mirror has no UID if it is yet to be created.
	Mirror *v1alpha1.VolumeMirror
	// Replicas are the objects that store it, without unfinished replacements.
	Replicas []v1alpha1.Slice
}

// Find returns the volume with this name, or that of the claim with this name in the namespace.
func Find(s *admin.State, namespace, name string) (*Volume, error) {
	object := objectName(s, namespace, name)
	v := &Volume{}
	if i := slices.IndexFunc(s.Mirrors, func(m v1alpha1.VolumeMirror) bool { return m.Name == object }); i >= 0 {
		v.Mirror = &s.Mirrors[i]
	}
	for _, stored := range s.Volumes {
		_, replica := v1alpha1.ReplicaOf(stored)
		switch {
		case model.HandleOf(stored).Name != object || v1alpha1.Deleting(stored) || !stored.IsCarved():
		case v1alpha1.Immovable(stored) != "" && (!replica || v1alpha1.PlacementOf(stored).TogetherGroup != ""):
			return nil, fmt.Errorf("volume %s cannot be migrated: %s", object, v1alpha1.Immovable(stored))
		case !replica:
			v.Mirror, v.Replicas = cmp.Or(v.Mirror, v1alpha1.NewMirrorOver(stored)), append(v.Replicas, stored)
		case v.Mirror != nil:
			if r := v.Mirror.Status.Replica(stored.GetName()); r != nil && r.Replaces == "" && r.State != v1alpha1.ReplicaRemoving {
				v.Replicas = append(v.Replicas, stored)
			}
		}
	}
	if len(v.Replicas) == 0 {
		return nil, fmt.Errorf("volume %q: must be a volume of DISTORT, or a claim of namespace %s that is bound to one", name, namespace)
	}
	return v, nil
}

// kinds may stand before a name, as in pvc/data. Anything else may be meant as a namespace, and is refused.
var kinds = []string{"pvc", "persistentvolumeclaim", "persistentvolumeclaims", "pv", "persistentvolume", "persistentvolumes", "volumemirror"}

// objectName follows a claim or a PersistentVolume to the name in its handle.
func objectName(s *admin.State, namespace, name string) string {
	if kind, rest, found := strings.Cut(name, "/"); found && slices.Contains(kinds, strings.ToLower(kind)) {
		name = rest
	}
	for i := range s.PersistentVolumeClaims {
		if c := &s.PersistentVolumeClaims[i]; c.Namespace == namespace && c.Name == name {
			name = c.Spec.VolumeName
			break
		}
	}
	for i := range s.PersistentVolumes {
		if h, ours := pvhandle.Of(&s.PersistentVolumes[i]); ours && s.PersistentVolumes[i].Name == name {
			return h.Name
		}
	}
	return name
}

// Plan is a change of a mirror's spec.
type Plan struct {
	// Leaving are the replicas that are copied and then erased.
	Leaving []v1alpha1.Slice
	// Notes are what else follows.
	Notes []string

	mirror    *v1alpha1.VolumeMirror
	backend   *v1alpha1.MirrorBackend
	migration *v1alpha1.Migration
	// rates are the limits of SPDK, if the volume leaves it. The pod's node takes over those that it can.
	rates v1alpha1.RateLimits
}

// Plan checks a wish.
func (v *Volume) Plan(s *admin.State, w Wish) (p *Plan, err error) {
	p = &Plan{mirror: v.Mirror}
	after := v.Mirror.DeepCopy()
	if after.Spec.Backend, err = v.backendFor(w); err != nil {
		return nil, err
	}
	p.backend = after.Spec.Backend
	if w.Backend == "" || w.From != "" || w.To != "" {
		if p.migration, err = v.migrationFor(s, w, backend.Of(after)); err != nil {
			return nil, err
		}
	}
	if rates := v.Mirror.GetAttributes().RateLimits; backend.Of(v.Mirror) != backend.Of(after) {
		p.rates = rates
		if rates.ReadWriteIOPS+rates.ReadWriteMiBps > 0 {
			p.Notes = append(p.Notes, "Its limits of reads and writes together end, because only SPDK has them.")
		}
	}
	for _, r := range v.Replicas {
		if backend.Of(r) != backend.Of(after) || p.migration != nil && p.migration.Replica == r.GetName() {
			p.Leaving = append(p.Leaving, r)
		}
	}
	for i := range s.Snapshots {
		if of := s.Snapshots[i].Spec.Source; slices.ContainsFunc(p.Leaving, func(r v1alpha1.Slice) bool { return v1alpha1.OriginalUID(r) == of.UID }) {
			p.Notes = append(p.Notes, admin.Name(&s.Snapshots[i])+" stays where it is, and keeps its space there.")
		}
	}
	if last := v.Mirror.Status.Verification; last != nil && last.DifferentBytes > 0 {
		p.Notes = append(p.Notes, "The replicas differ. One that may be right moves only after kubectl distort repair.")
	}
	if v.Mirror.UID == "" {
		p.Notes = append(p.Notes, "Afterwards only nodes with the kernel modules for replicated volumes can use it.")
	}
	if v.Mirror.UID == "" && v.Mirror.GetAccessMode() == v1alpha1.ReadWriteMany {
		p.Notes = append(p.Notes, "It waits while more than two nodes use it, and "+twoNodesOnly+".")
	}
	return p, nil
}

// twoNodesOnly is what a raw ReadWriteMany volume loses when it gets a mirror.
const twoNodesOnly = "afterwards it serves at most two nodes at a time, for good"

// Backends are the values of Wish.Backend.
var Backends = []string{"partition", "lvm", "lvm-thin", "spdk", "zfs"}

// backendName returns the name of Backends that a user means. It also takes the names that the list of volumes prints.
func backendName(typed string) string {
	name := strings.ToLower(strings.TrimSpace(typed))
	if listed := backend.Named(backend.Name(name)); listed.Name != "" {
		return listed.MirrorName()
	}
	return name
}

func (v *Volume) backendFor(w Wish) (*v1alpha1.MirrorBackend, error) {
	switch name := backendName(w.Backend); {
	case w.Thin && !slices.Contains([]string{"lvm-thin", "spdk", "zfs"}, name):
		return nil, errors.New("--thin: needs --backend spdk or zfs")
	case name == "":
		return v.Mirror.Spec.Backend, nil
	case !slices.Contains(Backends, name):
		return nil, fmt.Errorf("--backend %q: must be one of %s", w.Backend, strings.Join(Backends, ", "))
	case name == "spdk" && v1alpha1.SecurityOf(v.Mirror).TLS:
		return nil, errors.New("--backend spdk: the volume uses TLS, which needs the kernel target")
	case name != "zfs" && model.StorageOf(v.Mirror).Encryption != nil:
		return nil, fmt.Errorf("--backend %s: ZFS encrypts the volume, and another backend would store it in plain text", name)
	case name == backendOf(v.Mirror.Template()).Name && !w.Thin:
		return v.Mirror.Spec.Backend, nil
	default:
		return &v1alpha1.MirrorBackend{Name: name, Thin: w.Thin}, nil
	}
}

// backendOf is the one that an NVMePartition or a Volume has.
func backendOf(s v1alpha1.Slice) *v1alpha1.MirrorBackend {
	a := s.GetAttributes()
	return &v1alpha1.MirrorBackend{Name: backend.Of(s).MirrorName(), Thin: model.StorageOf(s).Thin, Compression: a.Compression, RateLimits: a.RateLimits}
}

// migrationFor returns nil if the replica is at the destination already.
func (v *Volume) migrationFor(s *admin.State, w Wish, b backend.Backend) (*v1alpha1.Migration, error) {
	var nodes []string
	var chosen []v1alpha1.Slice
	for _, r := range v.Replicas {
		nodes = append(nodes, r.GetTargetNode())
		if w.From == "" || model.StorageOf(r).Is(w.From) {
			chosen = append(chosen, r)
		}
	}
	switch {
	case len(chosen) != 1:
		return nil, fmt.Errorf("--from %q: must be the node, drive or pool of one replica; they are on %s", w.From, strings.Join(nodes, ", "))
	case w.To != "" && !slices.ContainsFunc(locations(s), func(l model.Location) bool { return l.Is(w.To) && l.Kind() == b.Kind }):
		return nil, fmt.Errorf("--to %q: must be a node, a claimed drive's serial number or a pool's GUID that can store a %s; see kubectl distort capacity", w.To, b.Noun)
	case model.StorageOf(chosen[0]).Is(w.To) && backend.Of(chosen[0]) == b:
		return nil, nil
	}
	for _, l := range locations(s) {
		if lost := w.Network.Lost(s.PersistentVolume(model.HandleOf(chosen[0])), s.Owner(l.Node)); l.Is(w.To) && len(lost) > 0 {
			return nil, fmt.Errorf("--to %q: must be reachable from all network domains of the PersistentVolume, and StorageNode %s lacks %s", w.To, l.Node, network.Text(lost))
		}
	}
	return &v1alpha1.Migration{Replica: chosen[0].GetName(), To: w.To}, nil
}

// locations are the claimed drives and the pools.
func locations(s *admin.State) (all []model.Location) {
	for i := range s.Claims {
		all = append(all, model.Location{Node: s.Claims[i].Status.NodeName, Serial: s.Claims[i].Spec.SerialNumber})
	}
	for i := range s.Owners {
		for _, pool := range s.Owners[i].Status.Pools {
			all = append(all, model.Location{Node: s.Owners[i].Name, Pool: pool.GUID})
		}
	}
	return all
}

// Apply stores the wish.
func (p *Plan) Apply(ctx context.Context, c client.Client) error {
	set := func() {
		p.mirror.Spec.Backend, p.mirror.Spec.Migration = p.backend, p.migration
		limits := v1alpha1.IOLimitsOf(p.mirror)
		limits.ReadMiBps, limits.WriteMiBps = cmp.Or(p.rates.ReadMiBps, limits.ReadMiBps), cmp.Or(p.rates.WriteMiBps, limits.WriteMiBps)
		v1alpha1.SetIOLimits(p.mirror, limits)
	}
	if p.mirror.UID != "" {
		return admin.Change(ctx, c, p.mirror, set)
	}
	set()
	return c.Create(ctx, p.mirror)
}

// Cancel withdraws what was applied, as far as it has not been carried out.
func (v *Volume) Cancel(ctx context.Context, c client.Client) error {
	if err := v.checkNotFollowing(); err != nil {
		return err
	}
	p := &Plan{mirror: v.Mirror, backend: v.Mirror.Spec.Backend}
	for _, r := range v.Replicas {
		if backend.Of(r) != backend.Of(v.Mirror) {
			p.backend = backendOf(r)
		}
	}
	if v.Mirror.UID == "" {
		return nil
	}
	return p.Apply(ctx, c)
}

// checkNotFollowing fails if a replica may be on its way to the volume's pod. No request can be withdrawn then.
func (v *Volume) checkNotFollowing() error {
	m := v.Mirror
	follows := v1alpha1.PlacementOf(m).FollowPodAfterSeconds > 0
	requested := m.Spec.Migration != nil && m.Status.Replica(m.Spec.Migration.Replica) != nil
	otherBackend := slices.ContainsFunc(v.Replicas, func(r v1alpha1.Slice) bool { return backend.Of(r) != backend.Of(m) })
	if m.UID == "" || !follows || requested || otherBackend {
		return nil
	}
	template := "volume"
	if m.Spec.Partition != nil {
		template = "partition"
	}
	return fmt.Errorf("no migration of %[1]s was requested, but it follows its pod. To end that, run\n"+
		`  kubectl patch volumemirror %[1]s --type=merge -p '{"spec":{%[2]q:{"placement":{"followPodAfterSeconds":null}}}}'`, m.Name, template)
}
