// Package cache keeps the objects that the dashboard shows in memory, and follows their changes with watches.
//
// Unlike the cache of controller-runtime, it goes on without the kinds that the user may not read, and it reports
// when its objects may be out of date.
package cache

import (
	"context"
	"fmt"
	"reflect"
	"sync"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Source is the API server.
type Source struct {
	List func(context.Context, client.ObjectList, ...client.ListOption) error
	// Watch must not have the timeout of an ordinary request.
	Watch func(context.Context, client.ObjectList, ...client.ListOption) (watch.Interface, error)
}

// Cache is a client.Reader. What it returns shares memory with it, so callers must not modify that.
type Cache struct {
	source Source
	stores []*store
}

// New returns a cache of the kinds that the packages gather and top read. The namespace is DISTORT's.
func New(source Source, namespace string) *Cache {
	c := &Cache{source: source}
	add := func(list client.ObjectList, options ...client.ListOption) {
		c.stores = append(c.stores, newStore(list, options))
	}
	add(&corev1.PersistentVolumeClaimList{})
	add(&corev1.PersistentVolumeList{})
	add(&corev1.PodList{})
	add(&corev1.NodeList{})
	add(&corev1.EventList{}, client.MatchingFields{"type": corev1.EventTypeWarning})
	add(&corev1.ConfigMapList{}, client.InNamespace(namespace), client.MatchingFields{"metadata.name": v1alpha1.ClassChecksConfigMap})
	add(&coordinationv1.LeaseList{}, client.InNamespace(namespace))
	add(&storagev1.StorageClassList{})
	add(&storagev1.VolumeAttachmentList{})
	add(&v1alpha1.NVMeDeviceList{})
	add(&v1alpha1.NVMeDeviceClaimList{})
	add(&v1alpha1.NVMePartitionList{})
	add(&v1alpha1.NVMeVolumeAttachmentList{})
	add(&v1alpha1.RDMAStorageNodeList{})
	add(&v1alpha1.StorageNodeList{})
	add(&v1alpha1.VolumeList{})
	add(&v1alpha1.VolumeMirrorList{})
	return c
}

// Run keeps the cache up to date until ctx ends.
func (c *Cache) Run(ctx context.Context) {
	var running sync.WaitGroup
	for _, s := range c.stores {
		running.Go(func() { follow(ctx, c.source, s) })
	}
	running.Wait()
}

// Ping checks that the API server answers. A watch cannot show that, because a dead connection is as quiet as an idle cluster.
func (c *Cache) Ping(ctx context.Context) error {
	err := c.source.List(ctx, &v1alpha1.NVMeDeviceList{}, client.Limit(1))
	if refused(err) {
		return nil
	}
	return err
}

// refused reports whether the user lacks a permission, or the cluster does not serve a kind.
func refused(err error) bool { return apierrors.IsForbidden(err) || meta.IsNoMatchError(err) }

// Status says how complete the cache is. The lists have names of kinds.
type Status struct {
	// Loading are the kinds whose first list has not ended.
	Loading []string
	// Forbidden are the kinds that the user may not list.
	Forbidden []string
	// Missing are the kinds that the cluster does not serve.
	Missing []string
	// Polled are the kinds that the user may list but not watch. They are listed again after each PollInterval.
	Polled []string
	// Err is set while the objects of some kind may be out of date.
	Err error
}

// Current reports whether the cache is up to date with all that the user may read.
func (s Status) Current() bool { return s.Err == nil && len(s.Loading) == 0 }

// Status returns the present status.
func (c *Cache) Status() Status {
	var status Status
	for _, s := range c.stores {
		switch state := s.currentState(); {
		case apierrors.IsForbidden(state.err):
			status.Forbidden = append(status.Forbidden, s.kind())
		case meta.IsNoMatchError(state.err):
			status.Missing = append(status.Missing, s.kind())
		case state.err != nil:
			status.Err = state.err
		case !state.listed:
			status.Loading = append(status.Loading, s.kind())
		case state.polled:
			status.Polled = append(status.Polled, s.kind())
		}
	}
	return status
}

// Get implements client.Reader.
func (c *Cache) Get(_ context.Context, key client.ObjectKey, object client.Object, _ ...client.GetOption) error {
	for _, s := range c.stores {
		if s.itemType == reflect.TypeOf(object).Elem() {
			return s.get(key, object)
		}
	}
	return fmt.Errorf("the dashboard does not watch %T", object)
}

// List implements client.Reader. It selects by namespace and labels, and by no other fields than those of its own watch.
func (c *Cache) List(_ context.Context, list client.ObjectList, options ...client.ListOption) error {
	var wanted client.ListOptions
	wanted.ApplyOptions(options)
	for _, s := range c.stores {
		if s.listType == reflect.TypeOf(list).Elem() {
			return s.list(list, wanted)
		}
	}
	return fmt.Errorf("the dashboard does not watch %T", list)
}

func selectorText(selector fields.Selector) string {
	if selector == nil {
		return ""
	}
	return selector.String()
}
