package verdict

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
)

// unbound is the verdict on a volume without a PersistentVolume, with the time from which it holds;
// else nil.
func (r *Reconciler) unbound(ctx context.Context, s v1alpha1.Slice) (*metav1.Condition, error) {
	if _, replica := v1alpha1.ReplicaOf(s); replica {
		return nil, nil
	}
	due := binding.Due(s)
	if all, err := r.Bindings.Handles(ctx, s); err != nil || binding.Matches(all, s) || !binding.Expected(s, due) {
		return nil, err
	}
	next := "to delete it with its data: kubectl distort prune"
	if binding.Recoverable(s) {
		next = "it was restored from a backup; to use it: kubectl distort recover"
	}
	return &metav1.Condition{
		Type: v1alpha1.ConditionBroken, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonNoPersistentVolume,
		Message:            fmt.Sprintf("no PersistentVolume names this volume; %s --apply %s", next, s.GetName()),
		LastTransitionTime: metav1.NewTime(due),
	}, nil
}

type queue = workqueue.TypedRateLimitingInterface[v1alpha1.VolumeReference]

// whenDue enqueues a volume without a PersistentVolume for the time when it should have one.
func (r *Reconciler) whenDue(ctx context.Context, s v1alpha1.Slice, q queue) {
	if verdict, err := r.unbound(ctx, s); err != nil {
		q.Add(s.GetReference())
	} else if verdict != nil {
		q.AddAfter(s.GetReference(), verdict.LastTransitionTime.Sub(r.Clock()))
	}
}

// newVolumes and persistentVolumes handle the events that can change what unbound says.
func (r *Reconciler) newVolumes() handler.TypedEventHandler[client.Object, v1alpha1.VolumeReference] {
	return handler.TypedFuncs[client.Object, v1alpha1.VolumeReference]{
		CreateFunc: func(ctx context.Context, e event.CreateEvent, q queue) { r.whenDue(ctx, e.Object.(v1alpha1.Slice), q) },
	}
}

func (r *Reconciler) persistentVolumes() handler.TypedEventHandler[client.Object, v1alpha1.VolumeReference] {
	volumeOf := func(ctx context.Context, o client.Object) v1alpha1.Slice {
		h := o.(*binding.Record).Handle
		// The mirror of a migrated volume has the name in its handle.
		for _, kind := range []v1alpha1.VolumeKind{v1alpha1.KindVolumeMirror, v1alpha1.VolumeKind(h.Kind)} {
			if s := v1alpha1.NewSlice(kind); s != nil && r.Client.Get(ctx, client.ObjectKey{Namespace: h.Namespace, Name: h.Name}, s) == nil {
				return s
			}
		}
		return nil
	}
	return handler.TypedFuncs[client.Object, v1alpha1.VolumeReference]{
		CreateFunc: func(ctx context.Context, e event.CreateEvent, q queue) {
			if s := volumeOf(ctx, e.Object); s != nil && *field(s) != nil {
				q.Add(s.GetReference())
			}
		},
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, q queue) {
			if s := volumeOf(ctx, e.Object); s != nil {
				r.whenDue(ctx, s, q)
			}
		},
	}
}
