package migration

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/whatif"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Content is a volume or a snapshot on a drive or node.
type Content struct {
	Object string `json:"object"`
	Claim  string `json:"claim,omitempty"`
	// Obstacle is why it stays; absent if it leaves.
	Obstacle string `json:"obstacle,omitempty"`
	// Note is what else changes if it leaves.
	Note string `json:"note,omitempty"`
	// State is the reason of its condition Migrating.
	State string `json:"state,omitempty"`
}

// Evacuation is a drive or a node with what it stores.
type Evacuation struct {
	Contents []Content `json:"contents"`

	owner  *v1alpha1.StorageNode
	claims []*v1alpha1.NVMeDeviceClaim
}

// Evacuate lists what a node, or the drive with this serial number, stores. It changes nothing.
func Evacuate(s *admin.State, place string) (*Evacuation, error) {
	e := &Evacuation{Contents: []Content{}, owner: s.Owner(place)}
	for i := range s.Claims {
		if c := &s.Claims[i]; e.owner == nil && (model.Location{Node: c.Status.NodeName, Serial: c.Spec.SerialNumber}).Is(place) {
			e.claims = append(e.claims, c)
		}
	}
	if e.owner == nil && len(e.claims) == 0 {
		return nil, fmt.Errorf("%q: must be a storage node, or the serial number of a claimed drive; see kubectl distort capacity", place)
	}
	inventory := &gather.Inventory{Mirrors: s.Mirrors, Snapshots: s.Snapshots, Targets: s.Targets, Owners: s.Owners, Claims: s.Claims, Devices: s.Devices}
	for _, v := range s.Volumes {
		if !model.StorageOf(v).Is(place) || v1alpha1.Deleting(v) {
			continue
		}
		c := Content{Object: admin.Name(v), Claim: v.GetAnnotations()[v1alpha1.RequestedByAnnotation], Obstacle: v1alpha1.Immovable(v)}
		if m := inventory.MirrorOf(v); m != nil {
			c.State = cmp.Or(meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionMigrating), &metav1.Condition{}).Reason
		} else if c.Obstacle == "" && v.GetAccessMode() == v1alpha1.ReadWriteMany {
			c.Note = twoNodesOnly
		}
		e.Contents = append(e.Contents, c)
	}
	for _, c := range whatif.Copies(inventory, s.Volumes, place) {
		e.Contents = append(e.Contents, Content{
			Object: admin.Name(c.Snapshot), Claim: c.Annotations[v1alpha1.RequestedByAnnotation], Obstacle: "snapshots do not move, and " + c.Consequence(),
		})
	}
	return e, nil
}

// Set begins or ends the evacuation. A node without a StorageNode gets it on the claims of its drives.
func (e *Evacuation) Set(ctx context.Context, c client.Client, evacuate bool) (err error) {
	if e.owner != nil {
		return admin.Change(ctx, c, e.owner, func() { e.owner.Spec.Evacuate = evacuate })
	}
	for _, claim := range e.claims {
		err = errors.Join(err, admin.Change(ctx, c, claim, func() { claim.Spec.Evacuate = evacuate }))
	}
	return err
}
