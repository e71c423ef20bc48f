package flow

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// MirrorOf returns the VolumeMirror of a claim, nil if there is none.
func (f *Flow) MirrorOf(ctx context.Context, claim *corev1.PersistentVolumeClaim) (*v1alpha1.VolumeMirror, error) {
	m := &v1alpha1.VolumeMirror{}
	// The releases that an upgrade starts from lack the kind.
	if err := f.client.Get(ctx, client.ObjectKey{Name: objectName(claim)}, m); apierrors.IsNotFound(err) || meta.IsNoMatchError(err) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return m, nil
}

// WaitMirror waits for a state of the VolumeMirror with this name, and returns it.
func (f *Flow) WaitMirror(ctx context.Context, name, what string, done func(*v1alpha1.VolumeMirror) bool) (m *v1alpha1.VolumeMirror, err error) {
	err = f.Eventually(ctx, "volume "+name+" "+what, func(ctx context.Context) (string, error) {
		m = &v1alpha1.VolumeMirror{}
		if err := f.client.Get(ctx, client.ObjectKey{Name: name}, m); apierrors.IsNotFound(err) {
			return "it has no VolumeMirror", nil
		} else if err != nil || done(m) {
			return "", err
		}
		return Replicas(m), nil
	})
	return m, err
}

// Replicated reports whether all replicas are current, and no other is left.
func Replicated(m *v1alpha1.VolumeMirror) bool {
	return meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionReplicated) &&
		len(m.Status.In(v1alpha1.ReplicaCurrent)) == len(m.Status.Replicas)
}

// Settled reports whether a migration has ended, and has left nothing in the mirror.
func Settled(m *v1alpha1.VolumeMirror) bool {
	c := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionMigrating)
	return c != nil && c.ObservedGeneration == m.Generation && c.Reason == v1alpha1.ReasonSettled && Replicated(m)
}

// Replicas describes those of a volume in one line.
func Replicas(m *v1alpha1.VolumeMirror) string {
	all := []string{m.Status.Current + " current"}
	for _, r := range m.Status.Replicas {
		text := fmt.Sprintf("%s is %s", r.Node, r.State)
		if r.State == v1alpha1.ReplicaSyncing {
			text += fmt.Sprintf(" at %d%%", r.Progress)
		} else if r.Message != "" {
			text += " (" + r.Message + ")"
		}
		all = append(all, text)
	}
	if c := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionMigrating); c != nil && c.Reason != v1alpha1.ReasonSettled {
		all = append(all, c.Message)
	}
	return strings.Join(all, "; ")
}
