// Package unbound looks after the copies that no claim is bound to yet.
//
// A copy can outlast many calls of CreateVolume, and csi-provisioner checks the source's claim before each of them.
// Once that claim is deleted or expanded, it never calls again. The copy would then neither be bound when it is
// complete, nor be deleted when its own claim is.
package unbound

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/inventory"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

const (
	sweepPeriod = 20 * time.Second
	// reminder is how often a warning is repeated. The API server keeps an event for an hour.
	reminder = 50 * time.Minute
	// reasonSourceDeleted is the reason of the events on a clone and on its deleted source.
	reasonSourceDeleted = "SourceDeleted"
)

// Sweeper deletes the copies whose claim is gone, and binds the clones that csi-provisioner has given up.
type Sweeper struct {
	store  *store.Store
	binder binder
	// warned has the time of the last warning for each clone's claim.
	warned map[types.UID]time.Time
}

// NewSweeper returns a Sweeper.
func NewSweeper(s *store.Store, inv *inventory.Inventory, defaults request.Defaults) *Sweeper {
	return &Sweeper{
		store:  s,
		binder: binder{client: s.Client, live: s.Live, domains: inv.Promise, defaults: defaults},
		warned: map[types.UID]time.Time{},
	}
}

// Run sweeps periodically until the context ends.
func (s *Sweeper) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(sweepPeriod):
		}
		err := s.sweep(ctx)
		if err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "some unbound copies could not be checked")
		}
	}
}

func (s *Sweeper) sweep(ctx context.Context) error {
	maps.DeleteFunc(s.warned, func(_ types.UID, at time.Time) bool { return time.Since(at) > reminder })
	var all v1alpha1.VolumeMirrorList
	if err := s.store.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return err
	}
	var failures []error
	for i := range all.Items {
		if m := &all.Items[i]; isUnusedCopy(m) {
			failures = append(failures, s.check(ctx, m.DeepCopy()))
		}
	}
	return errors.Join(failures...)
}

// isUnusedCopy reports whether a mirror is a copy that a claim has requested and never had, and that is not being deleted.
func isUnusedCopy(m *v1alpha1.VolumeMirror) bool {
	requested := m.Annotations[v1alpha1.RequestedByAnnotation] != ""
	if m.Spec.Seed == nil || !requested || v1alpha1.Deleting(m) {
		return false
	}
	// distort-manager gives each mirror a binding as soon as a claim has it.
	used := medium.BindingOf(m) != nil || model.Of(m).Holder != nil
	return !used && !v1alpha1.Restored(m)
}

func (s *Sweeper) check(ctx context.Context, m *v1alpha1.VolumeMirror) error {
	claim, err := s.store.RequestingClaim(ctx, m.Annotations[v1alpha1.RequestedByAnnotation], m.Name)
	if err != nil {
		return err
	}
	if claim == nil {
		return s.deleteAbandoned(ctx, m)
	}
	from := claim.Spec.DataSource
	isClone := from != nil && from.Kind == "PersistentVolumeClaim"
	if !isClone || claim.Spec.VolumeName != "" {
		return nil
	}
	source := &corev1.PersistentVolumeClaim{}
	err = s.store.Live.Get(ctx, client.ObjectKey{Namespace: claim.Namespace, Name: from.Name}, source)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read the source of PersistentVolumeClaim %s: %w", client.ObjectKeyFromObject(claim), err)
	}
	gone := err != nil
	terminating := source.DeletionTimestamp != nil
	outgrown := source.Spec.Resources.Requests.Storage().Cmp(*claim.Spec.Resources.Requests.Storage()) > 0
	if terminating {
		s.warn(ctx, claim, source)
	}
	givenUp := gone || terminating || outgrown
	if givenUp && isComplete(m) {
		return s.binder.bind(ctx, m, claim)
	}
	return nil
}

// isComplete reports whether CreateVolume would hand out the copy.
func isComplete(m *v1alpha1.VolumeMirror) bool {
	return meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionExported) && !model.Of(m).Filling()
}

// deleteAbandoned deletes a copy whose claim is gone, unless a PersistentVolume decides on it.
func (s *Sweeper) deleteAbandoned(ctx context.Context, m *v1alpha1.VolumeMirror) error {
	pv, err := s.store.PersistentVolume(ctx, m.VolumeHandle())
	if err != nil || pv != nil {
		return err
	}
	log.FromContext(ctx).Info("deleting a copy whose claim is gone", "volume", m.Name)
	return s.store.Delete(ctx, m)
}

// warn tells both claims that the source was deleted, unless it has done so recently.
func (s *Sweeper) warn(ctx context.Context, clone, source *corev1.PersistentVolumeClaim) {
	if _, recently := s.warned[clone.UID]; recently {
		return
	}
	s.warned[clone.UID] = time.Now()
	advice := fmt.Sprintf("To keep the source, run kubectl distort undelete -n %s %s --apply", source.Namespace, source.Name)
	s.store.Warn(ctx, store.Claim(client.ObjectKeyFromObject(clone).String()), reasonSourceDeleted,
		fmt.Sprintf("The source %s was deleted during the copy. This claim is bound when the copy is complete. %s", source.Name, advice))
	s.store.Warn(ctx, store.Claim(client.ObjectKeyFromObject(source).String()), reasonSourceDeleted,
		fmt.Sprintf("This claim was deleted while it is being cloned. No new pod can use it, and it is removed when its clone %s is bound. %s", clone.Name, advice))
}
