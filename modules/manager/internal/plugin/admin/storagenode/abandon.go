package storagenode

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/whatif"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Abandonment is what is given up with a node.
type Abandonment struct {
	Node    string   `json:"node"`
	Volumes []Volume `json:"volumes"`
	// Others are the snapshots, attachments, imports, drive claims and inventory, as "Kind name".
	Others []string `json:"others"`
	// Refusal says why the node is not taken to be off.
	Refusal string `json:"refusal,omitempty"`

	// inventory goes first, so that nothing new is placed on the node and no import gets a new Volume.
	// Imports go last, since the deletion of one would pass its policy on to its Volume.
	inventory, held, last []client.Object
}

// Empty reports whether nothing is left of the node.
func (a *Abandonment) Empty() bool { return len(a.Volumes)+len(a.Others) == 0 }

// PlanAbandonment changes nothing.
func (c Cluster) PlanAbandonment(ctx context.Context, node string) (*Abandonment, error) {
	s, err := admin.Read(ctx, c.Client)
	if err != nil {
		return nil, err
	}
	devices := those(s.Devices, func(d *v1alpha1.NVMeDevice) bool { return d.Spec.NodeName == node })
	a := &Abandonment{
		Node: node, Volumes: []Volume{}, Others: []string{},
		inventory: slices.Concat(
			those(s.Claims, func(c *v1alpha1.NVMeDeviceClaim) bool { return c.Status.NodeName == node && c.DeletionTimestamp == nil }), devices,
			those(s.Owners, func(n *v1alpha1.StorageNode) bool { return n.Name == node })),
		held: slices.Concat(
			those(s.Snapshots, func(s *v1alpha1.Snapshot) bool { return s.Spec.NodeName == node && held(s) }),
			those(s.Attachments, func(a *v1alpha1.NVMeVolumeAttachment) bool { return a.Spec.TargetNode == node && held(a) })),
		last: those(s.Imports, func(i *v1alpha1.VolumeImport) bool { return i.Spec.OwnerNode == node && i.DeletionTimestamp == nil }),
	}
	for _, o := range []client.Object{&v1alpha1.RDMAStorageNode{ObjectMeta: metav1.ObjectMeta{Name: node}}, c.lease(node)} {
		if err := c.Client.Get(ctx, client.ObjectKeyFromObject(o), o); err == nil {
			a.last = append(a.last, o)
		} else if !apierrors.IsNotFound(err) {
			return nil, fmt.Errorf("read %s: %w", admin.Name(o), err)
		}
	}
	for _, o := range slices.Concat(a.held, a.inventory, a.last) {
		a.Others = append(a.Others, admin.Name(o))
	}
	gone := slices.DeleteFunc(slices.Clone(s.Volumes), func(v v1alpha1.Slice) bool { return v.GetTargetNode() != node })
	for i, outcome := range whatif.Outcomes(gone, s.Volumes, s.Mirrors) {
		if v := describe(s, gone[i]); held(v.object) {
			v.Outcome = outcome
			a.Volumes, a.held = append(a.Volumes, v), slices.Insert(a.held, 0, client.Object(v.object))
		}
	}
	answers, err := c.agentAnswers(ctx, node)
	ready, err2 := c.ready(ctx, node)
	switch {
	case answers:
		a.Refusal = "the agent of node " + node + " renews its Lease"
	case ready:
		a.Refusal = "node " + node + " is Ready"
	}
	return a, errors.Join(err, err2)
}

// held is false for an object that only somebody else's finalizer keeps.
func held(o client.Object) bool {
	return o.GetDeletionTimestamp() == nil || controllerutil.ContainsFinalizer(o, v1alpha1.SliceFinalizer) || controllerutil.ContainsFinalizer(o, v1alpha1.AccessFinalizer)
}

// Abandon removes the node's objects, and those that were created for it meanwhile. The caller has an
// administrator's word that it is off, which is the fence of its attachments.
func (c Cluster) Abandon(ctx context.Context, node string) error {
	return admin.Await(ctx, func() (string, error) {
		a, err := c.PlanAbandonment(ctx, node)
		switch {
		case err != nil:
			return "", err
		case a.Refusal != "":
			return "", fmt.Errorf("%s, so it may still serve volumes", a.Refusal)
		case a.Empty():
			return "", nil
		}
		err = each(ctx, c.Client, admin.Delete, a.inventory)
		if err == nil {
			err = each(ctx, c.Client, admin.Forget, a.held)
		}
		if err == nil && len(a.held) == 0 {
			err = each(ctx, c.Client, admin.Delete, a.last)
		}
		return "the objects of node " + node + " to go", err
	})
}
