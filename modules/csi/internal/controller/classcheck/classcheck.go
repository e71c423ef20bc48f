// Package classcheck publishes what the driver makes of each of its StorageClasses, so that
// kubectl-distort can name a mistake before any claim meets it.
package classcheck

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// Publisher writes one entry of v1alpha1.ClassChecksConfigMap whenever its class changes. The
// chart creates the ConfigMap.
type Publisher struct {
	// Client reads from the cache.
	Client    client.Client
	Namespace string
	Defaults  request.Defaults
}

// Run publishes until ctx ends.
func (p Publisher) Run(ctx context.Context, informers cache.Informers) error {
	queue := workqueue.NewTypedRateLimitingQueue(workqueue.NewTypedItemExponentialFailureRateLimiter[string](time.Second, 10*time.Minute))
	defer queue.ShutDown()
	defer context.AfterFunc(ctx, queue.ShutDown)()
	enqueue := func(object any) {
		if tombstone, ok := object.(toolscache.DeletedFinalStateUnknown); ok {
			object = tombstone.Obj
		}
		if class, ok := object.(*storagev1.StorageClass); ok && class.Provisioner == v1alpha1.DriverName {
			queue.Add(class.Name)
		}
	}
	informer, err := informers.GetInformer(ctx, &storagev1.StorageClass{}, cache.BlockUntilSynced(false))
	if err == nil {
		_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
			AddFunc: enqueue, DeleteFunc: enqueue, UpdateFunc: func(_, object any) { enqueue(object) },
		})
	}
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("watch StorageClasses: %w", err)
	}
	for {
		name, ended := queue.Get()
		if ended {
			return nil
		}
		if err := p.publish(ctx, name, func() { queue.AddAfter(name, time.Minute) }); err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "the check of a StorageClass is not published", "storageClass", name)
			queue.AddRateLimited(name)
		} else {
			queue.Forget(name)
		}
		queue.Done(name)
	}
}

// publish calls again if the result can change while the class does not.
func (p Publisher) publish(ctx context.Context, name string, again func()) error {
	var entry *string // null removes it
	class := &storagev1.StorageClass{}
	switch err := p.Client.Get(ctx, client.ObjectKey{Name: name}, class); {
	case err != nil && !apierrors.IsNotFound(err):
		return err
	case err == nil && class.Provisioner == v1alpha1.DriverName:
		check := request.CheckClass(class.Parameters, class.MountOptions, p.Defaults)
		check.ResourceVersion = class.ResourceVersion
		if check.SecretError, err = p.checkSecrets(ctx, class.Parameters); err != nil {
			return err
		}
		if check.SecretError != "" {
			again()
		}
		text, err := json.Marshal(check)
		if err != nil {
			return err
		}
		entry = new(string(text))
	}
	patch, err := json.Marshal(map[string]map[string]*string{"data": {name: entry}})
	if err != nil {
		return err
	}
	checks := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: p.Namespace, Name: v1alpha1.ClassChecksConfigMap}}
	return p.Client.Patch(ctx, checks, client.RawPatch(types.MergePatchType, patch))
}
