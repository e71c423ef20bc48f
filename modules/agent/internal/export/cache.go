package export

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/distort-io/distort/modules/agent/internal/export/writecache"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// UseCaches lets the Exporter guard against lost write caches. It is called before anything is exported.
func (e *Exporter) UseCaches(c *writecache.Caches) { e.caches = c }

// Cache returns the write cache of a volume's device, after it has made writes durable where that can be done.
func (e *Exporter) Cache(ctx context.Context, s v1alpha1.Slice, devicePath string) writecache.Cache {
	return e.caches.Prepare(ctx, s, devicePath)
}

// LostWrites reports whether the host may believe in writes that are gone. It is then not admitted.
func LostWrites(a *v1alpha1.NVMeVolumeAttachment, now writecache.Cache) bool {
	return !now.Continues(a.Status.WriteCache) && a.Status.AcceptedLoss != a.Status.WriteCache
}

// withoutLostWrites leaves out the attachments that LostWrites reports.
func (e *Exporter) withoutLostWrites(ctx context.Context, s v1alpha1.Slice, all []v1alpha1.NVMeVolumeAttachment, devicePath string) []v1alpha1.NVMeVolumeAttachment {
	if len(all) == 0 {
		return nil
	}
	cache := e.Cache(ctx, s, devicePath)
	return slices.DeleteFunc(slices.Clone(all), func(a v1alpha1.NVMeVolumeAttachment) bool {
		lost := LostWrites(&a, cache)
		if lost && meta.IsStatusConditionTrue(a.Status.Conditions, v1alpha1.ConditionAccessReady) {
			select {
			case e.lost <- event.GenericEvent{Object: &a}:
			default: // the next check of the exports finds it again
			}
		}
		return lost
	})
}

// Lost has the attachments that an export leaves out for lost writes, while their status says that they are admitted.
func (e *Exporter) Lost() <-chan event.GenericEvent { return e.lost }

// Volatile is a volume with a volatile cache that a host on another node uses.
type Volatile struct {
	v1alpha1.Slice
	// Local: a host on this node uses it too.
	Local bool
}

// ListVolatile returns the volumes whose hosts would have to be restarted if this node lost power now.
func (e *Exporter) ListVolatile(ctx context.Context) ([]Volatile, error) {
	all, err := objects.Volumes(ctx, e.cache)
	if err != nil {
		return nil, err
	}
	attachments, err := objects.AttachmentsByVolume(ctx, e.cache)
	var found []Volatile
	for _, s := range all {
		v, remote := Volatile{Slice: s}, false
		for _, a := range attachments[v1alpha1.OriginalUID(s)] {
			if local := a.Spec.NodeID == a.Spec.TargetNode; local {
				v.Local = true
			} else if a.Status.WriteCache != "" {
				remote = true
			}
		}
		if remote {
			found = append(found, v)
		}
	}
	return found, err
}

// FlushForShutdown has the hosts of these volumes queue their I/O, flushes the devices, and records that,
// so that the hosts go on after the reboot. Nothing else may change an export from now on.
func (e *Exporter) FlushForShutdown(ctx context.Context, volumes []Volatile) error {
	if i := slices.IndexFunc(volumes, func(v Volatile) bool { return v.Local }); i >= 0 {
		return fmt.Errorf("%s is also used on this node, which could not unmount it", objects.Name(volumes[i]))
	}
	var group errgroup.Group
	group.SetLimit(restoreConcurrency)
	for _, v := range volumes {
		group.Go(func() error {
			if err := e.pause(ctx, v.Slice); err != nil {
				return fmt.Errorf("%s: %w", objects.Name(v), err)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return e.caches.Epoch.MarkFlushed()
}

func (e *Exporter) pause(ctx context.Context, s v1alpha1.Slice) error {
	backend, unlock, err := e.take(ctx, s)
	if err != nil {
		return err
	}
	defer unlock()
	v, exported := e.last(v1alpha1.OriginalUID(s))
	if !exported {
		return errors.New("its export is not known")
	}
	v.Standby = true
	if _, err := backend.Ensure(ctx, v); err != nil {
		return err
	}
	return e.caches.Host.Drain(ctx, v.DevicePath)
}
