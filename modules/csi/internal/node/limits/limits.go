// Package limits keeps the I/O of the staged volumes within the limits that their attachments name.
package limits

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/telemetry/metrics"
)

const (
	// timeout bounds one attempt, and retryPause follows one that has failed.
	timeout    = 10 * time.Second
	retryPause = 15 * time.Second
	// renewPause follows one that has succeeded. The kernel forgets limits when the controller io is turned off.
	renewPause = 2 * time.Minute
)

// Stacks finds the devices of volumes; stack.Host is one.
type Stacks interface {
	// WithDevice calls do with the device that pods use, which keeps its number meanwhile. It does nothing for a volume that
	// is not staged, and returns layer.ErrAway while that device is not known.
	WithDevice(ctx context.Context, volume handle.Handle, do func(blockdev.Number) error) error
}

// Kernel enforces limits; cgroup.Sys is one.
type Kernel interface {
	Limit(blockdev.Number, v1alpha1.IOLimits) error
	// Writeback is the size of the cached data that is being written to a device, with what waits for a limit.
	Writeback(blockdev.Number) int64
}

// Answers writes the status of attachments; attachment.Client is one.
type Answers interface {
	// AnswerLimits records why the limits are not enforced, or "" if they are. It writes only a change.
	AnswerLimits(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, failure string) error
	// RequestLift asks the server of a shared volume to lift its write limits, or withdraws that. It writes only a change.
	RequestLift(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment, lifted bool) error
}

// Keeper is an attachment.Observer. It does nothing for a volume that has never had limits. Its other methods accept a nil Keeper.
type Keeper struct {
	Stacks  Stacks
	Kernel  Kernel
	Answers Answers
	Log     logr.Logger

	mu      sync.Mutex
	volumes map[handle.Handle]*volume
	// shuttingDown is set by LiftAll.
	shuttingDown bool
}

// volume is guarded by the Keeper's lock.
type volume struct {
	handle.Handle
	// attachments are those with limits; a replicated volume has several.
	attachments map[types.UID]*v1alpha1.NVMeVolumeAttachment
	// relayed: this is the second node of a replicated volume, which has no attachment.
	relayed bool
	wanted  v1alpha1.IOLimits
	// enforced: the kernel has taken the last limits that were set, for this device.
	enforced bool
	device   blockdev.Number
	// lifted counts the callers of Lift that have not restored the limits yet.
	lifted int
	// due wakes its goroutine, which stop ends.
	due  chan struct{}
	stop context.CancelFunc
}

func (v *volume) wake() {
	select {
	case v.due <- struct{}{}:
	default:
	}
}

// Observe implements attachment.Observer.
func (k *Keeper) Observe(ctx context.Context, a *v1alpha1.NVMeVolumeAttachment) {
	wanted, annotated := a.IOLimits()
	if !annotated || v1alpha1.Deleting(a) { // nobody updates the limits of one that is ending
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	v := k.ensure(ctx, a.VolumeHandle())
	before := v.attachments[a.UID]
	v.attachments[a.UID] = a
	if before == nil || before.Annotations[v1alpha1.IOLimitsAnnotation] != a.Annotations[v1alpha1.IOLimitsAnnotation] {
		v.wanted = wanted
		v.wake()
	} else if before.Status.IOLimitsError != a.Status.IOLimitsError || before.Status.IOLimitsLifted != a.Status.IOLimitsLifted {
		v.wake()
	}
}

// ensure and dropIfUnused are called with the lock.
func (k *Keeper) ensure(ctx context.Context, h handle.Handle) *volume {
	v := k.volumes[h]
	if v == nil {
		if k.volumes == nil {
			k.volumes = map[handle.Handle]*volume{}
		}
		ctx, stop := context.WithCancel(ctx)
		v = &volume{Handle: h, attachments: map[types.UID]*v1alpha1.NVMeVolumeAttachment{}, due: make(chan struct{}, 1), stop: stop}
		k.volumes[h] = v
		go k.keep(ctx, v)
	}
	return v
}

func (k *Keeper) dropIfUnused(v *volume) {
	if len(v.attachments) == 0 && !v.relayed {
		v.stop()
		delete(k.volumes, v.Handle)
	}
}

// ObserveSeconded takes all mirrors whose second node is this one. The holder's limits do not apply to what it relays.
func (k *Keeper) ObserveSeconded(ctx context.Context, all map[handle.Handle]*v1alpha1.VolumeMirror) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for h, v := range k.volumes {
		if v.relayed && all[h] == nil {
			v.relayed = false
			k.dropIfUnused(v)
		}
	}
	for h, m := range all {
		v, wanted := k.ensure(ctx, h), v1alpha1.IOLimitsOf(m)
		if !v.relayed || v.wanted != wanted {
			v.relayed, v.wanted = true, wanted
			v.wake()
		}
	}
}

// Forget implements attachment.Observer.
func (k *Keeper) Forget(a *v1alpha1.NVMeVolumeAttachment) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if v := k.volumes[a.VolumeHandle()]; v != nil {
		delete(v.attachments, a.UID)
		k.dropIfUnused(v)
	}
}

// Annotate adds the limits to the statistics of the volumes.
func (k *Keeper) Annotate(all []metrics.IO) []metrics.IO {
	if k == nil {
		return all
	}
	byName, devices := map[string]v1alpha1.IOLimits{}, map[string]blockdev.Number{}
	k.mu.Lock()
	for h, v := range k.volumes {
		if v.enforced {
			byName[h.Name], devices[h.Name] = v.wanted, v.device
		}
	}
	k.mu.Unlock()
	for i := range all {
		if io, l := &all[i], byName[all[i].Volume]; io.Replica == "" {
			const mebi = 1 << 20
			io.Read.MaxOperations, io.Read.MaxBytes, io.Write.MaxOperations, io.Write.MaxBytes = l.ReadIOPS, l.ReadMiBps*mebi, l.WriteIOPS, l.WriteMiBps*mebi
			if l.WriteIOPS+l.WriteMiBps > 0 {
				io.Writeback = k.Kernel.Writeback(devices[io.Volume])
			}
		}
	}
	return all
}

// Apply is for a volume that may have got a new device. A failure keeps no pod from starting: it is reported, and tried again.
func (k *Keeper) Apply(ctx context.Context, h handle.Handle) { k.change(ctx, h, 0) }

// Lift removes the limits of a volume until restore is called. A flush would otherwise take as long as the limits need
// for all that pods have left in the page cache.
func (k *Keeper) Lift(ctx context.Context, h handle.Handle) (restore func()) {
	v := k.change(ctx, h, 1)
	return func() {
		if v != nil {
			k.mu.Lock()
			defer k.mu.Unlock()
			v.lifted--
			v.wake()
		}
	}
}

// LiftAll is for a node that goes down.
func (k *Keeper) LiftAll(ctx context.Context) {
	if k == nil {
		return
	}
	k.mu.Lock()
	k.shuttingDown = true
	all := slices.Collect(maps.Values(k.volumes))
	k.mu.Unlock()
	var lifts sync.WaitGroup
	for _, v := range all {
		lifts.Go(func() { k.change(ctx, v.Handle, 1) })
		lifts.Go(func() {
			if k.tellServer(ctx, v) != nil {
				v.wake()
			}
		})
	}
	lifts.Wait()
}

// tellServer says whether this node shuts down. The limits of a shared volume are its server's to lift.
func (k *Keeper) tellServer(ctx context.Context, v *volume) (err error) {
	if !v.Shared {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	k.mu.Lock()
	all := slices.Collect(maps.Values(v.attachments))
	lifted := k.shuttingDown
	k.mu.Unlock()
	for _, a := range all {
		err = errors.Join(err, k.Answers.RequestLift(ctx, a, lifted))
	}
	if err != nil {
		k.Log.Error(err, "the server of a shared volume is not told whether to lift its limits", "volume", v.Name, "lifted", lifted)
	}
	return err
}

// change adds to the lifts of a volume, and sets its limits at once. It returns nil for one without any.
func (k *Keeper) change(ctx context.Context, h handle.Handle, lifts int) *volume {
	if k == nil {
		return nil
	}
	k.mu.Lock()
	v := k.volumes[h]
	if v != nil {
		v.lifted += lifts
	}
	k.mu.Unlock()
	if v != nil && k.set(ctx, v) != nil {
		v.wake()
	}
	return v
}

func (k *Keeper) set(ctx context.Context, v *volume) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return k.Stacks.WithDevice(ctx, v.Handle, func(device blockdev.Number) error {
		k.mu.Lock()
		limits := v.wanted
		if v.lifted > 0 {
			limits = v1alpha1.IOLimits{}
		}
		k.mu.Unlock()
		err := k.Kernel.Limit(device, limits)
		k.mu.Lock()
		defer k.mu.Unlock()
		v.enforced, v.device = err == nil, device
		return err
	})
}

// keep sets the limits whenever they are due, and again from time to time.
func (k *Keeper) keep(ctx context.Context, v *volume) {
	for again := (<-chan time.Time)(nil); ; {
		select {
		case <-ctx.Done():
			return
		case <-v.due:
		case <-again:
		}
		err := k.set(ctx, v)
		if !errors.Is(err, layer.ErrAway) && !errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
			err = errors.Join(err, k.answer(ctx, v, err))
		}
		err = errors.Join(err, k.tellServer(ctx, v))
		again = time.After(renewPause)
		if err != nil {
			again = time.After(retryPause)
		}
	}
}

func (k *Keeper) answer(ctx context.Context, v *volume, result error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	failure := ""
	if result != nil {
		failure = result.Error()
	}
	k.mu.Lock()
	all := slices.Collect(maps.Values(v.attachments))
	k.mu.Unlock()
	for _, a := range all {
		err = errors.Join(err, k.Answers.AnswerLimits(ctx, a, failure))
	}
	if err != nil {
		k.Log.Error(err, "it is not recorded whether the limits of a volume are enforced", "volume", v.Name, "failure", failure)
	}
	return err
}
