package volumes

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/progress"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// Modifier changes the mutable parameters of volumes.
type Modifier struct {
	store   *store.Store
	mirrors mirrors
}

// NewModifier returns a Modifier. The argument authentication applies to volumes that name none.
func NewModifier(s *store.Store, authentication v1alpha1.Authentication) *Modifier {
	return &Modifier{store: s, mirrors: mirrors{store: s, authentication: authentication}}
}

// Modify changes ZFS's compression or SPDK's rate limits, and waits until distort-agent has read them back.
// It also records the I/O limits for the node, and the number of replicas. It refuses what cannot change.
// A value that ZFS does not take is withdrawn, so that the change does not happen later, unasked.
func (m *Modifier) Modify(ctx context.Context, want request.Modify) error {
	// A request may take back the one just before it. If the cache did not show that one yet, nothing would be written.
	v, err := m.store.ExistingLiveVolume(ctx, want.Volume)
	if err != nil {
		return err
	}
	wanted, err := want.Attributes(v)
	if err != nil {
		return err
	}
	replicas, err := want.Replicas(v)
	if err != nil {
		return err
	}
	if err := checkModifiable(v); err != nil {
		return err
	}
	v, err = m.mirrors.setReplicas(ctx, v, replicas)
	if err != nil {
		return err
	}
	if err := m.apply(ctx, v, wanted); err != nil {
		return err
	}
	if _, mirrored := v.(*v1alpha1.VolumeMirror); mirrored {
		return nil
	}
	return m.repeatOnMirror(ctx, v, want)
}

// repeatOnMirror modifies the mirror that a plain volume is getting, if there is one. Just before distort-manager
// takes the volume over, it copies the volume's settings to the mirror, and it may have read them before this call.
// A write to the mirror makes it read them again.
func (m *Modifier) repeatOnMirror(ctx context.Context, origin v1alpha1.Slice, want request.Modify) error {
	mirror := &v1alpha1.VolumeMirror{}
	err := m.store.Live.Get(ctx, client.ObjectKey{Name: origin.GetName()}, mirror)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read VolumeMirror %s: %w", origin.GetName(), err)
	}
	if mirror.VolumeHandle() != v1alpha1.HandleOf(origin) {
		return nil
	}
	wanted, err := want.Attributes(mirror)
	if err != nil {
		return err
	}
	if !mirror.AwaitsOrigin() {
		return m.apply(ctx, mirror, wanted)
	}
	changed := mirror.DeepCopy()
	changed.SetAttributes(wanted.Attributes)
	v1alpha1.SetIOLimits(changed, wanted.IOLimits)
	err = m.store.Client.Patch(ctx, changed, store.PatchFrom(mirror))
	if apierrors.IsConflict(err) {
		return m.repeatOnMirror(ctx, origin, want)
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("modify VolumeMirror %s: %w", mirror.Name, err)
	}
	return nil
}

// apply takes one step after the other, and the object alone decides each step.
func (m *Modifier) apply(ctx context.Context, v v1alpha1.Slice, wanted request.Attributes) error {
	watch := m.store.WatchVolume(v)
	defer watch.Close()
	for {
		if err := checkModifiable(v); err != nil {
			return err
		}
		hasAttributes := v.GetAttributes() == wanted.Attributes && v.GetActualAttributes() == wanted.Attributes
		if hasAttributes && v1alpha1.IOLimitsOf(v) == wanted.IOLimits {
			return nil
		}
		next, err := m.step(ctx, watch, v, wanted)
		if err != nil {
			return err
		}
		v = next
	}
}

// step takes the next step towards the wanted attributes and limits, and returns the volume's new state.
func (m *Modifier) step(ctx context.Context, watch *volumeWatch, v v1alpha1.Slice, wanted request.Attributes) (v1alpha1.Slice, error) {
	if v.GetAttributes() != wanted.Attributes {
		return m.setAttributes(ctx, v, wanted.Attributes)
	}
	actual := v.GetActualAttributes()
	if actual == wanted.Attributes {
		setLimits := func(changed v1alpha1.Slice) { v1alpha1.SetIOLimits(changed, wanted.IOLimits) }
		return m.store.PatchVolume(ctx, v, "change the limits of "+v.GetName(), setLimits)
	}
	refused := modificationRefusal(v)
	if refused == nil {
		return awaitModification(ctx, watch, v)
	}
	v, err := m.setAttributes(ctx, v, actual)
	if err != nil {
		return nil, err
	}
	if withdrawn := v.GetAttributes() == actual; withdrawn {
		return nil, refused
	}
	return v, nil
}

func (m *Modifier) setAttributes(ctx context.Context, v v1alpha1.Slice, attributes v1alpha1.Attributes) (v1alpha1.Slice, error) {
	action := fmt.Sprintf("change the attributes of %s %s", v.GetReference().Kind, v.GetName())
	return m.store.PatchVolume(ctx, v, action, func(changed v1alpha1.Slice) { changed.SetAttributes(attributes) })
}

func checkModifiable(v v1alpha1.Slice) error {
	if v1alpha1.Deleting(v) {
		return refusal.Newf(refusal.ErrState, "the volume is being deleted")
	}
	if v.IsImported() {
		return refusal.Newf(refusal.ErrState, "the volume was imported: its properties are those of whoever created it")
	}
	return nil
}

// awaitModification waits until the volume has the attributes that its spec asks for, or distort-agent has refused them.
func awaitModification(ctx context.Context, watch *volumeWatch, asked v1alpha1.Slice) (v1alpha1.Slice, error) {
	answered := func(v v1alpha1.Slice) (bool, error) {
		if err := checkModifiable(v); err != nil {
			return false, err
		}
		if v.GetAttributes() != asked.GetAttributes() {
			return false, refusal.Newf(refusal.ErrBusy, "another call has asked for other attributes meanwhile")
		}
		return v.GetActualAttributes() == v.GetAttributes() || modificationRefusal(v) != nil, nil
	}
	return watch.UntilAnswered(ctx, asked, answered, progress.Modification)
}

// modificationRefusal returns distort-agent's final refusal of what the spec now asks for, or nil if there is none. The refusal
// is request.ErrInvalid, the answer to parameters that a volume does not support (CSI spec, ControllerModifyVolume Errors).
func modificationRefusal(v v1alpha1.Slice) error {
	c := falseCondition(v, v1alpha1.ConditionModified, v1alpha1.ReasonModifyRefused)
	if c == nil || c.ObservedGeneration != v.GetGeneration() {
		return nil
	}
	return refusal.Newf(request.ErrInvalid, "%s", c.Message)
}
