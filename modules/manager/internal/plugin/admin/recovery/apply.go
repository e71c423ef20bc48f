package recovery

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Choose returns the items with these names, each volume with its snapshots and each snapshot with its
// volume. Without names it returns all that can be recovered.
func (p *Plan) Choose(names []string) ([]*Item, error) {
	named, err := p.named(names, p.refusal)
	families := map[string]bool{}
	for _, i := range named {
		families[p.family(i)] = true
	}
	return slices.DeleteFunc(slices.Clone(p.Items), func(i *Item) bool {
		return err != nil || p.refusal(i) != "" || len(names) > 0 && !families[p.family(i)]
	}), err
}

// refusal is that of the item, or of its volume.
func (p *Plan) refusal(i *Item) string {
	if volume := p.volumeOf(i); i.Refusal == "" && volume != nil && volume.Refusal != "" {
		return "its volume " + volume.Name + " cannot be recovered"
	}
	return i.Refusal
}

// volumeOf is the item of a snapshot's volume, or nil.
func (p *Plan) volumeOf(snapshot *Item) *Item {
	if at := slices.IndexFunc(p.Items, func(i *Item) bool { return i.object != nil && i.object == snapshot.source }); at >= 0 {
		return p.Items[at]
	}
	return nil
}

// family is the same for an orphaned volume, its replicas and its snapshots.
func (p *Plan) family(i *Item) string {
	i = cmp.Or(p.volumeOf(i), i)
	if i.label.ParentUID != "" {
		return string(i.label.ParentUID)
	}
	if i.source != nil && i.source.GetUID() == "" {
		return i.source.GetName()
	}
	return i.Name
}

// ChooseToErase returns exactly the items with these names.
func (p *Plan) ChooseToErase(names []string) ([]*Item, error) {
	return p.named(names, func(i *Item) string {
		switch volume := p.volumeOf(i); {
		case i.object == nil:
			return i.Refusal
		case i.fronted:
			return "a PersistentVolume or VolumeSnapshotContent stands for it"
		case volume != nil && !slices.Contains(names, volume.Name):
			return "its volume " + volume.Name + " is an orphan; recover that first, or name it too"
		}
		for _, other := range p.Items {
			if other.Orphan.Source == i.Orphan.Name && !slices.Contains(names, other.Name) {
				return "it has the snapshot " + other.Name + "; name that too"
			}
		}
		return ""
	})
}

// named returns items in the plan's order. It refuses all if one cannot be had.
func (p *Plan) named(names []string, refusal func(*Item) string) ([]*Item, error) {
	chosen := slices.DeleteFunc(slices.Clone(p.Items), func(i *Item) bool { return !slices.Contains(names, i.Name) })
	for _, name := range names {
		if !slices.ContainsFunc(chosen, func(i *Item) bool { return i.Name == name }) {
			return nil, fmt.Errorf("name %q: must be one that kubectl distort recover lists; nothing was changed", name)
		}
	}
	for _, i := range chosen {
		if why := refusal(i); why != "" {
			return nil, fmt.Errorf("%s: %s; nothing was changed", i.Name, why)
		}
	}
	return chosen, nil
}

// Recover creates the objects. What Kubernetes knows a volume by comes first, because a volume that has
// its own object is no orphan, and a repeated run would not find it.
func Recover(ctx context.Context, c client.Client, items []*Item) error {
	for _, i := range items {
		first := []client.Object{i.front}
		if i.parent != nil {
			first = append(first, i.parent)
		}
		for _, o := range first {
			if o == nil {
				continue
			}
			// Replicas share theirs.
			if err := c.Create(ctx, o.DeepCopyObject().(client.Object)); err != nil && (i.label.ParentUID == "" || !apierrors.IsAlreadyExists(err)) {
				return fmt.Errorf("create %s: %w", admin.Name(o), err)
			}
		}
		if err := i.create(ctx, c); err != nil {
			return err
		}
	}
	return retireStandIns(ctx, c, items)
}

// Erase gives the orphans objects, and deletes those with their data.
func Erase(ctx context.Context, c client.Client, items []*Item) error {
	for _, i := range items {
		if err := i.create(ctx, c); err != nil {
			return err
		}
	}
	if err := retireStandIns(ctx, c, items); err != nil {
		return err
	}
	for _, i := range slices.Backward(items) {
		if err := i.awaitSnapshot(ctx, c); err != nil {
			return err
		}
		if err := admin.Destroy(ctx, c, i.object); err != nil {
			return err
		}
	}
	return nil
}

func (i *Item) create(ctx context.Context, c client.Client) error {
	if i.restored {
		return nil
	}
	if i.standIn {
		// Snapshots of one volume share it.
		if err := c.Create(ctx, i.source); client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("create %s: %w", admin.Name(i.source), err)
		}
	}
	if err := c.Create(ctx, i.object); err != nil {
		return fmt.Errorf("create %s: %w", admin.Name(i.object), err)
	}
	return nil
}

// awaitSnapshot waits until the agent has found a snapshot. Before that, a deletion might leave it.
func (i *Item) awaitSnapshot(ctx context.Context, c client.Client) error {
	s, ok := i.object.(*v1alpha1.Snapshot)
	return admin.Await(ctx, func() (string, error) {
		if !ok || s.Status.BackendGUID != "" {
			return "", nil
		}
		return "node " + i.Node + " to find " + admin.Name(s), c.Get(ctx, client.ObjectKeyFromObject(s), s)
	})
}

// retireStandIns deletes the objects that were created for deleted volumes and retired replicas, which then stay for their
// snapshots as before. It does so only when the agent has confirmed that there is no such volume.
func retireStandIns(ctx context.Context, c client.Client, items []*Item) error {
	var created []v1alpha1.Slice
	for _, i := range items {
		if i.label.Retired() {
			created = append(created, i.object.(v1alpha1.Slice))
		}
		if !i.standIn && !slices.Contains(created, i.source) {
			continue
		}
		if err := i.awaitSnapshot(ctx, c); err != nil {
			return err
		}
		if i.standIn && i.source.GetUID() != "" {
			created = append(created, i.source)
		}
	}
	for _, v := range created {
		var found *metav1.Condition
		err := admin.Await(ctx, func() (string, error) {
			err := c.Get(ctx, client.ObjectKeyFromObject(v), v)
			if found = meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionProvisioned); found != nil || v1alpha1.Deleting(v) {
				return "", err
			}
			return "node " + v.GetTargetNode() + " to look for " + admin.Name(v), err
		})
		if err == nil && found != nil && found.Reason == v1alpha1.ReasonDataLoss {
			err = admin.Destroy(ctx, c, v)
		}
		if client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}
