package export

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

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

const (
	// stragglerPatience is how long a step of the shutdown waits for further volumes before it goes on with those that it has.
	stragglerPatience = time.Second
	// flushPatience is how long the shutdown waits while no volume gets any further.
	flushPatience = 10 * time.Second
)

// paused is a volume whose hosts queue their I/O, unless it has an error.
type paused struct {
	volume types.UID
	export Volume
	cache  string
	err    error
}

// FlushForShutdown has the hosts of these volumes queue their I/O, flushes the devices, and records that,
// so that the hosts go on after the reboot. Their exports can never be changed by this Exporter again.
//
// Volumes take each step together, since a thin pool then commits once for all of them. One that hangs is left behind, and
// the others are recorded without it, because the agent may be killed.
func (e *Exporter) FlushForShutdown(ctx context.Context, volumes map[types.UID][]v1alpha1.NVMeVolumeAttachment) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stalled := time.AfterFunc(flushPatience, cancel)
	defer stalled.Stop()
	began, ready, flushed := time.Now(), make(chan paused, len(volumes)), make(chan paused, len(volumes))
	for volume, attachments := range volumes {
		go func() {
			p := paused{volume: volume}
			p.export, p.cache, p.err = e.pause(ctx, volume, attachments)
			stalled.Reset(flushPatience)
			ready <- p
		}()
	}
	go inBatches(ctx, ready, len(volumes), func(batch []paused) {
		for _, p := range batch {
			go func() {
				if p.err == nil {
					p.err = e.flush(ctx, p)
				}
				stalled.Reset(flushPatience)
				flushed <- p
			}()
		}
	})
	var took time.Duration
	left := inBatches(ctx, flushed, len(volumes), func(batch []paused) {
		caches := map[types.UID]string{}
		for _, p := range batch {
			if p.err != nil {
				err = errors.Join(err, fmt.Errorf("volume %s: %w", volumes[p.volume][0].Spec.VolumeRef.Name, p.err))
			} else {
				caches[p.volume] = p.cache
			}
		}
		err, took = errors.Join(err, e.caches.Epoch.MarkFlushed(caches)), time.Since(began)
	})
	if left > 0 {
		return errors.Join(err, fmt.Errorf("%d volumes do not answer, and the others took %s", left, took.Round(time.Millisecond)))
	}
	return err
}

// inBatches passes on so many results. It returns how many were missing when ctx ended.
func inBatches(ctx context.Context, results <-chan paused, left int, do func([]paused)) int {
	var batch []paused
	var due <-chan time.Time
	for left > 0 && ctx.Err() == nil {
		select {
		case p := <-results:
			if batch, left = append(batch, p), left-1; len(batch) == 1 {
				due = time.After(stragglerPatience)
			}
		case <-due:
			do(batch)
			batch = nil
		case <-ctx.Done():
		}
	}
	if len(batch) > 0 {
		do(batch)
	}
	return left
}

// pause returns the volume's export and the ID of its cache. A host on this node is not paused, since it must be able to unmount.
func (e *Exporter) pause(ctx context.Context, volume types.UID, attachments []v1alpha1.NVMeVolumeAttachment) (_ Volume, cache string, _ error) {
	if _, err := e.locks.Lock(ctx, string(volume)); err != nil {
		return Volume{}, "", err
	}
	v, _ := e.last(volume)
	remote := slices.Clone(v.Hosts)
	for i, a := range attachments {
		switch host := HostOf(nil, &attachments[i]); {
		case !slices.Contains(v.Hosts, host.NQN):
		case a.Spec.NodeID != a.Spec.TargetNode:
			cache = cmp.Or(cache, a.Status.WriteCache)
		case !host.Dedicated:
			return Volume{}, "", errors.New("it is also used on this node, through the same subsystem")
		default:
			remote = slices.DeleteFunc(remote, func(nqn string) bool { return nqn == host.NQN })
		}
	}
	if cache == "" {
		return Volume{}, "", errors.New("it is not exported to its hosts")
	}
	for _, host := range remote {
		if err := e.pauseHost(ctx, v, host); err != nil {
			return Volume{}, "", err
		}
	}
	return v, cache, nil
}

// pauseHost has a host queue its I/O. SPDK has no standby, so it fences the host until the next agent admits it again.
func (e *Exporter) pauseHost(ctx context.Context, v Volume, host string) error {
	if v.SPDKDrive != "" {
		_, err := e.backends[v1alpha1.BackendSPDK].Revoke(ctx, v.UID, Host{NQN: host})
		return err
	}
	target, can := e.backends[v1alpha1.BackendKernel].(*Target)
	if !can {
		return errors.New("its target cannot pause hosts")
	}
	name := nqn(v.UID)
	if slices.Contains(v.Dedicated, host) {
		name = identity.AttachmentNQN(name, host)
	}
	return target.pause(ctx, name)
}

// flush writes back the cache of a paused volume.
func (e *Exporter) flush(ctx context.Context, p paused) error {
	serial := p.export.SPDKDrive
	if serial == "" {
		return e.caches.Host.Flush(p.export.DevicePath)
	}
	if err := e.caches.SPDK.Flush(ctx, serial); err != nil {
		return err
	}
	if !e.caches.OfSPDK(p.volume, serial).Continues(p.cache) {
		return errors.New("its drive was plugged in again, and has lost its cache")
	}
	return nil
}
