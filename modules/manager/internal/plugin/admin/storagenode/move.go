package storagenode

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Move carries out a plan without refusals. If the old node is Silent, the caller has an administrator's
// word that it is off.
//
// v1alpha1.MovingAnnotation keeps both agents away from the volumes from the first step to the last, and
// lets a repeated run find them.
func (c Cluster) Move(ctx context.Context, m *Move) error {
	var volumes []v1alpha1.Slice
	for _, on := range m.Moving() {
		if on.Refusal != "" {
			return fmt.Errorf("%s %s: %s; nothing was changed", on.Kind, on.ID, on.Refusal)
		}
		for _, v := range on.Volumes {
			volumes = append(volumes, v.object)
		}
	}
	// A volume that is deleted meanwhile needs nothing.
	forAll := func(do func(v1alpha1.Slice) error) func() error {
		return func() error {
			for _, v := range volumes {
				if err := client.IgnoreNotFound(do(v)); err != nil {
					return err
				}
			}
			return nil
		}
	}
	detach := func() error { return c.detach(ctx, m, volumes) }
	for _, step := range []func() error{
		forAll(func(v v1alpha1.Slice) error {
			return admin.Annotate(ctx, c.Client, v, v1alpha1.MovingAnnotation, m.From)
		}),
		detach,
		forAll(func(v v1alpha1.Slice) error { return c.awaitUnexported(ctx, m, v) }),
		forAll(func(v v1alpha1.Slice) error { return c.reassign(ctx, v, m.From, m.medium(locationOf(v)).To) }),
		detach, // Kubernetes attaches again as long as pods use a volume
		func() error { return c.moveTheRest(ctx, m) },
		forAll(func(v v1alpha1.Slice) error { return admin.Annotate(ctx, c.Client, v, v1alpha1.MovingAnnotation, "") }),
	} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// detach removes the attachments of the volumes at the old node. Its agent fences them if it answers.
func (c Cluster) detach(ctx context.Context, m *Move, volumes []v1alpha1.Slice) error {
	return admin.Await(ctx, func() (missing string, _ error) {
		var all v1alpha1.NVMeVolumeAttachmentList
		if err := c.Client.List(ctx, &all, client.MatchingFields{"spec.targetNode": m.From}); err != nil {
			return "", fmt.Errorf("list attachments: %w", err)
		}
		for _, a := range all.Items {
			i := slices.IndexFunc(volumes, func(v v1alpha1.Slice) bool { return v.GetReference() == a.Spec.VolumeRef })
			if i < 0 || !held(&a) {
				continue
			}
			var err error
			if !m.Silent {
				missing, err = "node "+m.From+" to fence node "+a.Spec.NodeID, admin.Destroy(ctx, c.Client, &a)
			} else if err = c.keepFormatRecord(ctx, &a, volumes[i]); err == nil {
				err = admin.Forget(ctx, c.Client, &a)
			}
			if err != nil {
				return "", err
			}
		}
		return missing, nil
	})
}

// keepFormatRecord does what the agent would have done before an attachment goes.
func (c Cluster) keepFormatRecord(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, v v1alpha1.Slice) error {
	if have := v.GetFilesystemStatus(); a.Status.Filesystem == nil || have != nil && have.FormattedAt != nil {
		return nil
	}
	base := v.DeepCopyObject().(client.Object)
	v.SetFilesystemStatus(a.Status.Filesystem)
	if err := c.Client.Status().Patch(ctx, v, client.MergeFrom(base)); err != nil {
		return fmt.Errorf("copy the format record to %s: %w", admin.Name(v), err)
	}
	return nil
}

func (c Cluster) awaitUnexported(ctx context.Context, m *Move, v v1alpha1.Slice) error {
	return admin.Await(ctx, func() (string, error) {
		if m.Silent || v.GetTargetNode() != m.From || !held(v) {
			return "", nil
		}
		err := c.Client.Get(ctx, client.ObjectKeyFromObject(v), v)
		if e := meta.FindStatusCondition(v.GetConditions(), v1alpha1.ConditionExported); e != nil && e.Reason == v1alpha1.ReasonMoving || v1alpha1.OnlySnapshotsRemain(v) {
			return "", err
		}
		return "node " + m.From + " to remove the export of " + admin.Name(v), err
	})
}

// reassign gives a volume, snapshot or import to the new node.
func (c Cluster) reassign(ctx context.Context, o client.Object, from, to string) error {
	return client.IgnoreNotFound(admin.Change(ctx, c.Client, o, func() {
		switch o := o.(type) {
		case v1alpha1.Slice:
			model.Place(o, func(at *model.Placement) { at.Node, at.MovedFrom = to, from })
		case *v1alpha1.Snapshot:
			o.Spec.NodeName, o.Spec.MovedFrom = to, from
		case *v1alpha1.VolumeImport:
			o.Spec.OwnerNode, o.Spec.MovedFrom = to, from
		}
	}))
}

// moveTheRest reassigns snapshots and imports, and takes the media out of the old node's inventory. A
// claim follows its drive when the old NVMeDevice is gone.
func (c Cluster) moveTheRest(ctx context.Context, m *Move) error {
	s, err := admin.Read(ctx, c.Client)
	if err != nil {
		return err
	}
	destinations := map[client.Object]string{}
	for i := range s.Snapshots {
		if o := &s.Snapshots[i]; o.Spec.NodeName == m.From {
			destinations[o] = m.destinationOf(s, o)
		}
	}
	for i := range s.Imports {
		if o := &s.Imports[i]; o.Spec.OwnerNode == m.From {
			destinations[o] = m.destination(pool, string(o.Spec.PoolGUID))
		}
	}
	for o, to := range destinations {
		if to == "" {
			continue
		}
		if err := c.reassign(ctx, o, m.From, to); err != nil {
			return err
		}
	}
	moved := func(d *v1alpha1.NVMeDevice) bool {
		return d.Spec.NodeName == m.From && m.destination(drive, d.Spec.SerialNumber) != ""
	}
	if err := each(ctx, c.Client, admin.Delete, those(s.Devices, moved)); err != nil {
		return err
	}
	return c.undeclare(ctx, m, s.Owner(m.From))
}

func (m *Move) destination(kind, id string) string {
	if i := slices.IndexFunc(m.Media, func(m *Medium) bool { return m.Kind == kind && m.ID == id }); i >= 0 {
		return m.Media[i].To
	}
	return ""
}

func (m *Move) destinationOf(s *admin.State, o *v1alpha1.Snapshot) string {
	if o.Status.PoolGUID != "" {
		return m.destination(pool, string(o.Status.PoolGUID))
	}
	for _, v := range s.Volumes {
		if v.GetReference() == o.Spec.Source {
			return m.destination(locationOf(v))
		}
	}
	// It was restored without status, and has outlived its volume. It goes where all pools go.
	var all []string
	for _, on := range m.Media {
		if on.Kind == pool {
			all = append(all, on.To)
		}
	}
	if all = slices.Compact(all); len(all) == 1 && o.Spec.Source.Kind == v1alpha1.KindVolume {
		return all[0]
	}
	return ""
}

// undeclare takes the pools that have moved out of the old StorageNode, which may be nil. The API server keeps
// pools in it that its agent last saw in use, and that agent may be gone. So the object is replaced.
func (c Cluster) undeclare(ctx context.Context, m *Move, old *v1alpha1.StorageNode) error {
	if old == nil {
		return nil
	}
	next := &v1alpha1.StorageNode{ObjectMeta: metav1.ObjectMeta{Name: old.Name, Labels: old.Labels, Annotations: old.Annotations}, Spec: *old.Spec.DeepCopy()}
	delete(next.Annotations, corev1.LastAppliedConfigAnnotation)
	left := slices.DeleteFunc(next.Spec.AuthoritativePoolGUIDs, func(guid v1alpha1.PoolGUID) bool { return m.destination(pool, string(guid)) != "" })
	if len(left) == len(old.Spec.AuthoritativePoolGUIDs) {
		return nil
	}
	next.Spec.AuthoritativePoolGUIDs = left
	next.Spec.CordonedPoolGUIDs = slices.DeleteFunc(next.Spec.CordonedPoolGUIDs, func(guid v1alpha1.PoolGUID) bool { return !slices.Contains(left, guid) })
	if err := admin.Delete(ctx, c.Client, old); err != nil {
		return err
	}
	if err := c.Client.Create(context.WithoutCancel(ctx), next); err != nil {
		return fmt.Errorf("create StorageNode %s again, with network domain %s and the pools %v: %w; create it by hand, and repeat the command", old.Name, next.Spec.NetworkDomain, left, err)
	}
	return nil
}
