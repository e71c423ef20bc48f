// Package replicas has what an administrator does with a replicated volume: compare its replicas, repair them, or choose one.
package replicas

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/scheduled"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Find returns the VolumeMirror with this name, or that of the claim with this name in the namespace.
func Find(ctx context.Context, reader client.Reader, namespace, name string) (*v1alpha1.VolumeMirror, error) {
	m, claim := &v1alpha1.VolumeMirror{}, &corev1.PersistentVolumeClaim{}
	err := reader.Get(ctx, client.ObjectKey{Name: name}, m)
	if apierrors.IsNotFound(err) {
		if err = reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, claim); err == nil && claim.Spec.VolumeName != "" {
			err = reader.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, m)
		}
	}
	if client.IgnoreNotFound(err) == nil && m.Name == "" {
		return nil, fmt.Errorf("volume %q: must be a VolumeMirror, or a claim of namespace %s that is bound to one", name, namespace)
	}
	return m, err
}

// Verify has the current replicas compared, and waits for the result. That takes as long as reading them.
func Verify(ctx context.Context, c client.Client, m *v1alpha1.VolumeMirror) (*v1alpha1.Verification, error) {
	if len(m.Status.In(v1alpha1.ReplicaCurrent)) < 2 {
		return nil, fmt.Errorf("%s has %s current replicas, and a comparison needs two", admin.Name(m), m.Status.Current)
	}
	err := admin.Change(ctx, c, m, func() {
		if !m.AwaitsVerification() || !scheduled.TimeOf(m.Spec.Verify).IsZero() { // that one could be withdrawn
			m.Spec.Verify = string(uuid.NewUUID())
		}
	})
	if err == nil {
		err = wait.PollUntilContextCancel(ctx, time.Second, false, func(ctx context.Context) (bool, error) {
			latest := &v1alpha1.VolumeMirror{}
			err := c.Get(ctx, client.ObjectKeyFromObject(m), latest)
			m = latest
			return !m.AwaitsVerification(), err
		})
	}
	return m.Status.Verification, err
}

// Refusal says why a replica may not be declared the only current one; it is empty if it may.
func Refusal(m *v1alpha1.VolumeMirror, name string) string {
	switch r := m.Status.Replica(name); {
	case r == nil || r.State == v1alpha1.ReplicaRemoving:
		return fmt.Sprintf("replica %q: must be one that kubectl distort use-replica %s lists", name, m.Name)
	case r.Guest:
		return "replica " + name + " belongs to a clone, and may be half copied"
	case r.State == v1alpha1.ReplicaCurrent && r.AwaySince != nil:
		return "replica " + name + " is current already, and is unavailable"
	case r.State == v1alpha1.ReplicaCurrent && m.Status.Holder != nil:
		return "replica " + name + " is current already, and node " + m.Status.Holder.NodeID + " uses the volume"
	case r.State == v1alpha1.ReplicaCurrent:
		return "" // an administrator has repaired it on its storage node
	case meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionExported):
		return "a current replica is available, and the others are rebuilt from it"
	}
	return ""
}

// Use declares one replica current and all others stale. It holds only for the state that was read.
func Use(ctx context.Context, c client.Client, base *v1alpha1.VolumeMirror, name string, now time.Time) error {
	m := base.DeepCopy()
	v1alpha1.SetTimeIn(m, v1alpha1.ChosenAnnotation, now)
	if err := write.Patch(ctx, c, m, base); err != nil {
		return fmt.Errorf("change %s: %w", admin.Name(m), err)
	}
	base = m.DeepCopy()
	for i := range m.Status.Replicas {
		// The chosen one loses its attachment too, so that a pod which has seen newer data cannot go on.
		if r := &m.Status.Replicas[i]; r.State != v1alpha1.ReplicaRemoving {
			r.Set(v1alpha1.ReplicaStale, "an administrator chose replica "+name, now)
		}
	}
	m.Status.Replica(name).Set(v1alpha1.ReplicaCurrent, "", now)
	m.Status.Checkpoint = nil // a repair on a storage node is not counted
	m.Summarize()
	if err := write.Status(ctx, c, m, base); err != nil {
		return fmt.Errorf("change %s: %w", admin.Name(m), err)
	}
	return nil
}
