package nfsserver

import (
	"context"
	"errors"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
)

// state is what the caches have of one shared volume. An object that does not exist is nil.
type state struct {
	volume handle.Handle
	// name is that of the server's objects.
	name string
	// users are the volume's PersistentVolumes for users; there is usually one.
	users []*binding.Record
	// clients are the attachments that live, and ending those that wait for their fence.
	clients, ending []*v1alpha1.NVMeVolumeAttachment

	service    *corev1.Service
	set        *appsv1.StatefulSet
	pod        *corev1.Pod
	claim      *corev1.PersistentVolumeClaim
	persistent *corev1.PersistentVolume
}

func (r *Reconciler) read(ctx context.Context, volume handle.Handle) (_ *state, err error) {
	s := &state{volume: volume, name: identity.NFSServerName(volume.Name, volume.UID)}
	if s.users, err = r.Bindings.Attaching(ctx, volume); err != nil {
		return nil, err
	}
	var attachments v1alpha1.NVMeVolumeAttachmentList
	if err := r.Client.List(ctx, &attachments, client.MatchingFields{byVolume: volume.String()}); err != nil {
		return nil, err
	}
	for i := range attachments.Items {
		if a := &attachments.Items[i]; v1alpha1.Deleting(a) {
			s.ending = append(s.ending, a)
		} else {
			s.clients = append(s.clients, a)
		}
	}
	key := client.ObjectKey{Namespace: r.Template.Namespace, Name: s.name}
	return s, errors.Join(
		find(ctx, r.own, key, &s.service), find(ctx, r.own, key, &s.set), find(ctx, r.own, key, &s.claim),
		find(ctx, r.own, client.ObjectKey{Namespace: key.Namespace, Name: s.name + "-0"}, &s.pod),
		find(ctx, r.own, client.ObjectKey{Name: s.name}, &s.persistent),
	)
}

// find leaves the result nil if there is no such object.
func find[T any, P interface {
	*T
	client.Object
}](ctx context.Context, reader client.Reader, key client.ObjectKey, result *P) error {
	object := P(new(T))
	err := reader.Get(ctx, key, object)
	if err == nil {
		*result = object
	}
	return client.IgnoreNotFound(err)
}

// podRuns reports whether the server's program does.
func (s *state) podRuns() bool {
	return s.pod != nil && slices.ContainsFunc(s.pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.State.Running != nil })
}

// failure is what the server's program has said keeps it from serving, or "".
func (s *state) failure() string {
	for _, a := range s.clients {
		if a.Status.Server != nil && a.Status.Server.Error != "" {
			return a.Status.Server.Error
		}
	}
	return ""
}

func (s *state) serves() bool {
	isReady := func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue }
	return s.podRuns() && s.pod.DeletionTimestamp == nil && slices.ContainsFunc(s.pod.Status.Conditions, isReady) && s.failure() == ""
}

func (s *state) servesAll() bool {
	return s.serves() && !slices.ContainsFunc(s.clients, func(a *v1alpha1.NVMeVolumeAttachment) bool { return !admitted(a) })
}

func admitted(a *v1alpha1.NVMeVolumeAttachment) bool {
	return meta.IsStatusConditionTrue(a.Status.Conditions, v1alpha1.ConditionAccessReady)
}

// address is the one that clients have mounted, or "".
func (s *state) address() string {
	for _, a := range s.clients {
		if len(a.Status.Portals) > 0 {
			return a.Status.Portals[0].Address
		}
	}
	return ""
}
