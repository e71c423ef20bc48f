package nfsserver

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// provisioner creates and deletes the objects of one server.
type provisioner struct {
	r *Reconciler
	s *state
}

func (p provisioner) keepService(ctx context.Context) error {
	s := p.s
	switch {
	case s.service == nil && len(s.clients) > 0:
		return p.create(ctx, s.newService(p.r.Template.Namespace))
	case s.service != nil && len(s.users)+len(s.clients)+len(s.ending) == 0:
		return p.remove(ctx, s.service)
	}
	return nil
}

// keepServer takes one step. The change that it makes brings the next.
func (p provisioner) keepServer(ctx context.Context) error {
	s := p.s
	// A server that works fences its last client sooner than the detach of its volume does.
	if wanted := len(s.clients) > 0 || len(s.ending) > 0 && s.serves(); !wanted {
		return p.removeServer(ctx)
	}
	return errors.Join(p.keepVolume(ctx), p.keepSet(ctx))
}

// removeServer leaves the order to Kubernetes, which keeps a claim while it is used and a PersistentVolume while it is attached.
func (p provisioner) removeServer(ctx context.Context) (err error) {
	if p.s.set != nil {
		err = p.remove(ctx, p.s.set)
	}
	if p.s.claim != nil {
		err = errors.Join(err, p.remove(ctx, p.s.claim))
	}
	if p.s.persistent != nil {
		err = errors.Join(err, p.remove(ctx, p.s.persistent))
	}
	return err
}

// keepVolume keeps the server's claim and PersistentVolume. If one of them is deleted, both are replaced when the pod has ended.
func (p provisioner) keepVolume(ctx context.Context) error {
	s := p.s
	switch {
	case s.persistent == nil && s.claim != nil && s.claim.DeletionTimestamp != nil:
		return nil
	case s.persistent == nil && s.claim != nil && s.claim.Spec.VolumeName != "":
		return p.removeIfAlone(ctx, s.claim, &corev1.PersistentVolume{}, "")
	case s.persistent == nil:
		return p.createVolume(ctx)
	case s.claim == nil || s.persistent.Spec.ClaimRef == nil || s.persistent.Spec.ClaimRef.UID != s.claim.UID:
		return p.removeIfAlone(ctx, s.persistent, &corev1.PersistentVolumeClaim{}, p.r.Template.Namespace)
	case s.persistent.DeletionTimestamp != nil:
		return p.remove(ctx, s.claim)
	}
	return nil
}

// removeIfAlone deletes a claim or a PersistentVolume if the API server confirms that its counterpart is gone. Their caches
// are behind by different times.
func (p provisioner) removeIfAlone(ctx context.Context, object, counterpart client.Object, namespace string) error {
	err := p.r.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: p.s.name}, counterpart)
	if client.IgnoreNotFound(err) != nil {
		return err
	}
	persistent, isPersistent := object.(*corev1.PersistentVolume)
	replaced := isPersistent && (persistent.Spec.ClaimRef == nil || persistent.Spec.ClaimRef.UID != counterpart.GetUID())
	if err == nil && !replaced {
		return nil
	}
	return p.remove(ctx, object)
}

func (p provisioner) createVolume(ctx context.Context) error {
	s := p.s
	if len(s.users) == 0 {
		return fmt.Errorf("no PersistentVolume has the handle %s", s.volume)
	}
	var user corev1.PersistentVolume
	if err := p.r.Live.Get(ctx, client.ObjectKey{Name: s.users[0].Name}, &user); err != nil {
		return fmt.Errorf("read PersistentVolume %s: %w", s.users[0].Name, err)
	}
	if s.claim == nil {
		return p.create(ctx, s.newClaim(p.r.Template.Namespace, &user))
	}
	return p.create(ctx, s.newPersistentVolume(&user))
}

func (p provisioner) keepSet(ctx context.Context) error {
	s := p.s
	var template corev1.PodTemplate
	if err := p.r.Client.Get(ctx, p.r.Template, &template); err != nil {
		return fmt.Errorf("read PodTemplate %s: %w", p.r.Template, err)
	}
	wanted := s.newSet(&template)
	podIsFree := s.pod == nil || len(s.pod.OwnerReferences) == 0 // a StatefulSet adopts an orphan
	switch {
	case s.set == nil && podIsFree && s.claim != nil && s.claim.Status.Phase == corev1.ClaimBound && s.claim.DeletionTimestamp == nil:
		// The scheduler backs off from a pod whose claim is not bound.
		return p.create(ctx, wanted)
	case s.set == nil || equality.Semantic.DeepEqual(s.set.Spec.Template, wanted.Spec.Template):
		return nil
	}
	changed := s.set.DeepCopy()
	changed.Spec.Template = wanted.Spec.Template
	return write.IgnoreLost(write.Patch(ctx, p.r.Client, changed, s.set))
}

// replaceStuckPod deletes a pod that will never serve: its volume has failed on its node, or it has not started with
// a template that has been changed since.
func (p provisioner) replaceStuckPod(ctx context.Context) error {
	s := p.s
	if s.pod == nil || s.set == nil || s.pod.DeletionTimestamp != nil || s.serves() {
		return nil
	}
	use, err := detach.UseOf(ctx, p.r.Client, p.r.Template.Namespace, s.volume.Plain(), s.pod.Spec.NodeName)
	if err != nil {
		return err
	}
	// Both times are of the node's clock.
	failed := use.Failure != nil && s.pod.Status.StartTime.Before(&use.Failure.Time)
	revision := s.set.Status.UpdateRevision
	outdated := !s.podRuns() && s.set.Status.ObservedGeneration == s.set.Generation && revision != s.pod.Labels[appsv1.StatefulSetRevisionLabel]
	if !failed && !outdated {
		return nil
	}
	log.FromContext(ctx).Info("replacing the pod of an NFS server", "server", s.name, "volumeFailed", failed)
	return detach.DeletePod(ctx, p.r.Client, s.pod, false)
}

// create ignores an object that the cache does not have yet.
func (p provisioner) create(ctx context.Context, object client.Object) error {
	return client.IgnoreAlreadyExists(write.Create(ctx, p.r.Client, object))
}

func (p provisioner) remove(ctx context.Context, object client.Object) error {
	if object.GetDeletionTimestamp() != nil {
		return nil
	}
	return write.Remove(ctx, p.r.Client, object)
}
