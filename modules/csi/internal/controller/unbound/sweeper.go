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
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/inventory"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/controller/volumes"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

const sweepPeriod = 20 * time.Second

// Sweeper deletes the copies whose claim is gone, and binds the clones that csi-provisioner has given up.
type Sweeper struct {
	store  *store.Store
	binder binder
	warner *warner
}

// NewSweeper returns a Sweeper.
func NewSweeper(s *store.Store, inv *inventory.Inventory, defaults request.Defaults) *Sweeper {
	return &Sweeper{
		store:  s,
		binder: binder{client: s.Client, live: s.Live, domains: inv.Promise, defaults: defaults},
		warner: newWarner(s),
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
	failures = append(failures, s.warner.warnOfDeletedSources(ctx))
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
	givenUp, err := s.isGivenUp(ctx, claim)
	if err != nil || !givenUp {
		return err
	}
	if isComplete(m) {
		return s.bind(ctx, m, claim)
	}
	if failure := volumes.CreationFailure(m); failure != nil {
		s.warner.warnOfFailedCopy(ctx, claim, failure)
		return s.store.Delete(ctx, m)
	}
	return nil
}

func (s *Sweeper) bind(ctx context.Context, m *v1alpha1.VolumeMirror, claim *corev1.PersistentVolumeClaim) error {
	err := s.binder.bind(ctx, m, claim)
	if err != nil {
		s.warner.warnOfFailedBinding(ctx, claim, err)
	}
	return err
}

// isGivenUp reports whether a claim is a clone for which csi-provisioner no longer calls the driver.
func (s *Sweeper) isGivenUp(ctx context.Context, claim *corev1.PersistentVolumeClaim) (bool, error) {
	name, waits := awaitedSource(claim)
	if !waits {
		return false, nil
	}
	source := &corev1.PersistentVolumeClaim{}
	err := s.store.Live.Get(ctx, client.ObjectKey{Namespace: claim.Namespace, Name: name}, source)
	if apierrors.IsNotFound(err) {
		return true, nil
	}
	if err != nil {
		return false, fmt.Errorf("read the source of PersistentVolumeClaim %s: %w", client.ObjectKeyFromObject(claim), err)
	}
	outgrown := source.Spec.Resources.Requests.Storage().Cmp(*claim.Spec.Resources.Requests.Storage()) > 0
	return source.DeletionTimestamp != nil || outgrown, nil
}

// awaitedSource returns the name of the claim that a clone without a volume is made from.
func awaitedSource(claim *corev1.PersistentVolumeClaim) (name string, waits bool) {
	from := claim.Spec.DataSource
	if from == nil || from.Kind != "PersistentVolumeClaim" {
		return "", false
	}
	return from.Name, claim.Spec.VolumeName == ""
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
