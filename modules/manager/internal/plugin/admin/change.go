package admin

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

const (
	// Patience is how long a command waits for an agent.
	Patience = 5 * time.Minute
	pause    = 500 * time.Millisecond
)

// Await calls missing until that returns no text, which says what it still waits for.
func Await(ctx context.Context, missing func() (string, error)) error {
	var last string
	err := wait.PollUntilContextTimeout(ctx, pause, Patience, true, func(context.Context) (_ bool, err error) {
		last, err = missing()
		return last == "", err
	})
	if wait.Interrupted(err) {
		return fmt.Errorf("still waiting for %s; the command may be repeated: %w", last, err)
	}
	return err
}

// Change patches what change does to the latest state of the object, which is left in o. An object
// that is gone, or whose name another one has, is a NotFound error.
func Change(ctx context.Context, c client.Client, o client.Object, change func()) error {
	uid := o.GetUID()
	err := retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		key := client.ObjectKeyFromObject(o)
		reflect.ValueOf(o).Elem().SetZero() // decoding would merge into its maps
		if err := c.Get(ctx, key, o); err != nil || o.GetUID() != uid {
			o.SetName(key.Name)
			return cmp.Or[error](err, apierrors.NewNotFound(schema.GroupResource{}, key.Name))
		}
		base := o.DeepCopyObject().(client.Object)
		change()
		if equality.Semantic.DeepEqual(o, base) {
			return nil
		}
		return write.Patch(ctx, c, o, base)
	})
	if err != nil {
		return fmt.Errorf("change %s: %w", Name(o), err)
	}
	return nil
}

// Annotate sets an annotation, or removes it if the value is empty.
func Annotate(ctx context.Context, c client.Client, o client.Object, key, value string) error {
	return Change(ctx, c, o, func() {
		all := map[string]string{}
		maps.Copy(all, o.GetAnnotations())
		all[key] = value
		if value == "" {
			delete(all, key)
		}
		o.SetAnnotations(all)
	})
}

// Delete deletes exactly this object, if it is still there.
func Delete(ctx context.Context, c client.Client, o client.Object) error {
	if err := c.Delete(ctx, o, client.Preconditions{UID: new(o.GetUID())}); write.IgnoreLost(err) != nil {
		return fmt.Errorf("delete %s: %w", Name(o), err)
	}
	return nil
}

// Destroy confirms the deletion of a volume, snapshot or attachment and starts it. The agent then
// erases the data, or fences the host.
func Destroy(ctx context.Context, c client.Client, o client.Object) error {
	if err := Annotate(ctx, c, o, v1alpha1.ConfirmDeleteAnnotation, string(o.GetUID())); err != nil {
		return client.IgnoreNotFound(err)
	}
	return Delete(ctx, c, o)
}

// Forget removes such an object without its agent. The finalizer goes first, and the deletion holds
// only for that state, so an agent that comes back meanwhile never sees a deletion to carry out.
func Forget(ctx context.Context, c client.Client, o client.Object) error {
	return client.IgnoreNotFound(retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		err := Change(ctx, c, o, func() {
			controllerutil.RemoveFinalizer(o, v1alpha1.SliceFinalizer)
			controllerutil.RemoveFinalizer(o, v1alpha1.AccessFinalizer)
		})
		if err != nil {
			return err
		}
		return write.Delete(ctx, c, o)
	}))
}
