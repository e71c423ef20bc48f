package export

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ListVolatile returns the attachments of each volume that has a volatile cache and is used on another node.
func (e *Exporter) ListVolatile(ctx context.Context) (map[types.UID][]v1alpha1.NVMeVolumeAttachment, error) {
	all, err := objects.AttachmentsByVolume(ctx, e.cache)
	maps.DeleteFunc(all, func(_ types.UID, attachments []v1alpha1.NVMeVolumeAttachment) bool {
		return !slices.ContainsFunc(attachments, func(a v1alpha1.NVMeVolumeAttachment) bool {
			return a.Spec.NodeID != a.Spec.TargetNode && a.Status.WriteCache != ""
		})
	})
	return all, err
}

// FlushForShutdown has the hosts of these volumes queue their I/O, flushes the devices, and records that,
// so that the hosts go on after the reboot. Each volume is recorded as soon as it is flushed, because another may hang
// and the agent may be killed. Their exports can never be changed by this Exporter again.
func (e *Exporter) FlushForShutdown(ctx context.Context, volumes map[types.UID][]v1alpha1.NVMeVolumeAttachment) (err error) {
	type result struct {
		volume types.UID
		cache  string
		err    error
	}
	results := make(chan result, len(volumes))
	for volume, attachments := range volumes {
		go func() {
			cache, err := e.flush(ctx, volume, attachments)
			results <- result{volume, cache, err}
		}()
	}
	flushed := map[types.UID]string{}
	for left := len(volumes); left > 0; left-- {
		select {
		case <-ctx.Done():
			return errors.Join(err, e.caches.Epoch.MarkFlushed(flushed), fmt.Errorf("%d volumes do not answer: %w", left, ctx.Err()))
		case r := <-results:
			if r.err != nil {
				err = errors.Join(err, fmt.Errorf("volume %s: %w", volumes[r.volume][0].Spec.VolumeRef.Name, r.err))
			} else {
				flushed[r.volume] = r.cache
			}
		}
		if len(results) == 0 {
			err = errors.Join(err, e.caches.Epoch.MarkFlushed(flushed))
		}
	}
	return err
}

// flush returns the ID of the volume's cache. A host on this node is not paused, since it must be able to unmount.
func (e *Exporter) flush(ctx context.Context, volume types.UID, attachments []v1alpha1.NVMeVolumeAttachment) (cache string, _ error) {
	if _, err := e.locks.Lock(ctx, string(volume)); err != nil {
		return "", err
	}
	v, _ := e.last(volume)
	remote := slices.Clone(v.Hosts)
	for i, a := range attachments {
		switch host := HostOf(nil, &attachments[i]); {
		case !slices.Contains(v.Hosts, host.NQN):
		case a.Spec.NodeID != a.Spec.TargetNode:
			cache = cmp.Or(cache, a.Status.WriteCache)
		case !host.Dedicated:
			return "", errors.New("it is also used on this node, through the same subsystem")
		default:
			remote = slices.DeleteFunc(remote, func(nqn string) bool { return nqn == host.NQN })
		}
	}
	target, can := e.backends[v1alpha1.BackendKernel].(*Target)
	if cache == "" || !can {
		return "", errors.New("it is not exported to its hosts")
	}
	for _, host := range remote {
		name := nqn(volume)
		if slices.Contains(v.Dedicated, host) {
			name = identity.AttachmentNQN(name, host)
		}
		if err := target.pause(ctx, name); err != nil {
			return "", err
		}
	}
	return cache, e.caches.Host.Flush(v.DevicePath)
}
