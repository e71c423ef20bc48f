package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/csi/internal/controller/await"
)

// Watch follows the object of one name. A caller opens it before it writes the object, so that it misses no answer.
//
// Each wait returns the object as it was last seen, also with an error. When a wait runs out of time, its error begins
// with what the argument explain says of that object. The argument may be nil.
type Watch[T client.Object] struct {
	kind         *Kind[T]
	name         string
	subscription *await.Subscription[T]
}

// Close ends the watch.
func (w *Watch[T]) Close() { w.subscription.Close() }

// Until waits until the object satisfies done. It returns await.ErrVanished if the object is deleted meanwhile.
func (w *Watch[T]) Until(ctx context.Context, object T, done func(T) (bool, error), explain func(T) string) (T, error) {
	return w.wait(ctx, object, await.Present(object.GetUID(), done), explain)
}

// UntilAnswered is Until for an object whose spec was just written. It ignores the older generations that a cache may still show.
func (w *Watch[T]) UntilAnswered(ctx context.Context, written T, done func(T) (bool, error), explain func(T) string) (T, error) {
	current := written
	answered := func(object T) (bool, error) {
		if object.GetGeneration() < written.GetGeneration() {
			return false, nil
		}
		current = object
		return done(object)
	}
	_, err := w.Until(ctx, written, answered, func(T) string { return explain(current) })
	return current, err
}

// UntilGone waits until the object is gone. The argument cached says whether the cache has shown the object.
func (w *Watch[T]) UntilGone(ctx context.Context, object T, cached bool, explain func(T) string) (T, error) {
	return w.wait(ctx, object, await.Gone[T](object.GetUID(), cached), explain)
}

// UntilGoneOr is UntilGone that also ends when the object satisfies done.
func (w *Watch[T]) UntilGoneOr(ctx context.Context, object T, cached bool, done func(T) (bool, error), explain func(T) string) (T, error) {
	gone := await.Gone[T](object.GetUID(), cached)
	goneOrDone := func(o await.Observation[T]) (bool, error) {
		if shows(o, object) {
			over, err := done(o.Object)
			if over || err != nil {
				return over, err
			}
		}
		return gone(o)
	}
	return w.wait(ctx, object, goneOrDone, explain)
}

func (w *Watch[T]) wait(ctx context.Context, object T, done await.Predicate[T], explain func(T) string) (T, error) {
	latest := object
	_, err := w.subscription.Until(ctx, func(o await.Observation[T]) (bool, error) {
		if shows(o, object) {
			latest = o.Object
		}
		return done(o)
	})
	if explain != nil && errors.Is(err, context.DeadlineExceeded) {
		return latest, fmt.Errorf("%s: %w", explain(latest), err)
	}
	return latest, err
}

// shows reports whether an observation is of this object, and not of another one with its name.
func shows[T client.Object](o await.Observation[T], object T) bool {
	return o.Found && o.Object.GetUID() == object.GetUID()
}

// AnswerMargin is the part of the caller's time that is kept back to say what is missing.
// After its deadline, the caller no longer listens.
const AnswerMargin = 500 * time.Millisecond

// WithAnswerMargin returns a context that ends AnswerMargin before the deadline of ctx.
func WithAnswerMargin(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, bounded := ctx.Deadline()
	if !bounded {
		return ctx, func() {}
	}
	return context.WithDeadline(ctx, deadline.Add(-AnswerMargin))
}
