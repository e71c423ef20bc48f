package export

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/distort-io/distort/modules/agent/internal/export/writecache"
	"github.com/distort-io/distort/modules/agent/internal/history"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Errors of Exporter, besides those of a Backend.
var (
	// ErrNoPortal: the node has no usable address for the transport now.
	ErrNoPortal = errors.New("node has no portal")
	// ErrDeviceInUse: the node itself uses the device.
	ErrDeviceInUse = errors.New("device is in use on this node")
	// ErrGone: the volume is being deleted or moved, or its object is gone. Its export
	// must not be recreated.
	ErrGone = errors.New("volume is being deleted or moved")
)

const (
	// changeTimeout bounds one change of an export from its admission. Draining a namespace takes as long as its
	// device does; after this time a condition says what is stuck.
	changeTimeout = 30 * time.Second
	// changesPerProcessor is how many are admitted at a time, and as many fences beside them.
	changesPerProcessor = 8
)

// Portals answers where targets of this node can listen now.
type Portals interface {
	// On returns the node's addresses for the transport, in a stable order.
	On(ctx context.Context, t v1alpha1.Transport) ([]v1alpha1.Portal, error)
}

// Exporter changes the exports of this node. It is safe for concurrent use.
type Exporter struct {
	// Replaced reports whether an administrator has chosen another address than this one. It may be nil.
	Replaced func(v1alpha1.Portal) bool
	// History keeps attachments that have ended out of the exports. It may be nil, and is set before anything is exported.
	History *history.History
	// SPDKPorts replace the ports of SPDK's portals, unless they are zero. They are set before anything is exported.
	SPDKPorts map[v1alpha1.Transport]int32

	cache           client.Reader
	backends        Backends
	portals         Portals
	drives          inventory.Drives
	locks           *lock.Locks
	changes, fences *lock.Admission
	key             NodeKey
	caches          *writecache.Caches
	lost            chan event.GenericEvent

	// restore is asked before a portal is used; nil asks nobody.
	restore *Restore

	mu sync.Mutex
	// good is what the last Ensure that succeeded was given; the periodic check
	// compares with it.
	good map[types.UID]ensured
	// turns counts the calls of Ensure that succeeded.
	turns atomic.Uint64
}

// ensured is a volume with the turn in which it was exported.
type ensured struct {
	Volume
	turn uint64
}

// NewExporter returns an Exporter. The cache has the Indexes.
func NewExporter(cache client.Reader, backends Backends, portals Portals, drives inventory.Drives) *Exporter {
	places := changesPerProcessor * runtime.GOMAXPROCS(0)
	return &Exporter{
		cache: cache, backends: backends, portals: portals, drives: drives, locks: lock.New("volume"), good: map[types.UID]ensured{},
		lost: make(chan event.GenericEvent, restoreConcurrency), changes: lock.NewAdmission(places), fences: lock.NewAdmission(places),
	}
}

// Outcome is what Ensure did and what is exported now.
type Outcome struct {
	Result
	Volume
	// Readmitted: since the last Ensure the attachments admit other hosts, and nothing
	// else is asked for. What changed is their doing, whichever reconciler came first.
	Readmitted bool
}

// Repaired reports whether an export that existed had drifted.
func (o Outcome) Repaired() bool { return !o.Readmitted && o.Result.Repaired() }

// Ensure makes the export of the volume exactly as its object, its live
// attachments and this node's addresses say. All of these are read under the
// volume's lock, from the same cache that told the caller: what a caller has seen
// deleted is deleted here too.
func (e *Exporter) Ensure(ctx context.Context, s v1alpha1.Slice, devicePath string) (Outcome, error) {
	portals := readOnce(e.portals)
	if e.restore != nil {
		limited, cancel := context.WithTimeout(ctx, changeTimeout)
		defer cancel()
		if err := e.restore.prepare(limited, s, portals); err != nil {
			return Outcome{}, err
		}
	}
	ctx, backend, unlock, err := e.take(ctx, s)
	if err != nil {
		return Outcome{}, err
	}
	defer unlock()
	v, err := e.desired(ctx, s, devicePath, portals)
	if err != nil {
		return Outcome{}, err
	}
	if err := e.unused(s, devicePath); err != nil {
		return Outcome{}, err
	}
	last, known := e.last(v.UID)
	result, err := backend.Ensure(ctx, v)
	if err != nil {
		// A call that the end of the agent has interrupted must not keep the volume from being flushed.
		if !errors.Is(err, context.Canceled) || !reflect.DeepEqual(last, v) {
			e.set(v.UID, nil)
		}
		return Outcome{}, err
	}
	e.set(v.UID, &v)
	if !known && !result.Created {
		e.endStandby(ctx, backend, v.UID)
	}
	return Outcome{Result: result, Volume: v, Readmitted: known && onlyHosts(last, v)}, nil
}

// onlyHosts reports whether the volumes differ in their hosts or keys, and in nothing else.
func onlyHosts(a, b Volume) bool {
	same := slices.Equal(a.Hosts, b.Hosts) && reflect.DeepEqual(a.Keys, b.Keys)
	a.Keys, a.Replica, a.LocalHost = b.Keys, b.Replica, b.LocalHost
	a.Hosts, a.Dedicated, a.Share.Clients, a.Share.Blank = b.Hosts, b.Dedicated, b.Share.Clients, b.Share.Blank
	return !same && reflect.DeepEqual(a, b)
}

// take is enter for a change, and also returns the backend of the volume.
func (e *Exporter) take(ctx context.Context, s v1alpha1.Slice) (_ context.Context, backend Backend, unlock func(), err error) {
	if backend, err = e.backends.Get(s.GetTargetBackend()); err == nil {
		ctx, unlock, err = e.enter(ctx, e.changes, model.StorageOf(s).ID(), v1alpha1.OriginalUID(s))
	}
	return ctx, backend, unlock, err
}

// enter waits for admission and for the volume's lock. The context that it returns has the time limit of a change.
func (e *Exporter) enter(ctx context.Context, through *lock.Admission, store string, volume types.UID) (context.Context, func(), error) {
	ctx, leave, err := through.Enter(ctx, store, changeTimeout)
	if err != nil {
		return nil, nil, err
	}
	unlock, err := e.locks.Lock(ctx, string(volume))
	if err != nil {
		leave()
		return nil, nil, err
	}
	return ctx, func() {
		unlock()
		leave()
	}, nil
}

// unused makes sure that the node itself does not use the device: nvmet would
// export it all the same.
func (e *Exporter) unused(s v1alpha1.Slice, devicePath string) error {
	if s.GetTargetBackend() != v1alpha1.BackendKernel {
		return nil // nobody on the node can open a bdev, and a dataset bears many users
	}
	uses, err := e.drives.Uses(filepath.Base(devicePath))
	if err != nil {
		return fmt.Errorf("look for other users of %s: %w", devicePath, err)
	}
	if len(uses) > 0 {
		return fmt.Errorf("%w: %s", ErrDeviceInUse, uses[0])
	}
	return nil
}

// desired reads what the export has to be.
func (e *Exporter) desired(ctx context.Context, s v1alpha1.Slice, devicePath string, at Portals) (Volume, error) {
	now := v1alpha1.NewSlice(s.GetReference().Kind)
	switch err := e.cache.Get(ctx, client.ObjectKeyFromObject(s), now, client.UnsafeDisableDeepCopy); {
	case apierrors.IsNotFound(err):
		return Volume{}, fmt.Errorf("%w: %s", ErrGone, objects.Name(s))
	case err != nil:
		return Volume{}, fmt.Errorf("read %s: %w", objects.Name(s), err)
	}
	attachments, err := objects.Attachments(ctx, e.cache, v1alpha1.OriginalUID(s))
	if err != nil {
		return Volume{}, err
	}
	return e.derive(ctx, s, now, attachments, devicePath, at)
}

// derive is desired with the volume as the cache has it now, nil if it is gone, and its attachments.
func (e *Exporter) derive(ctx context.Context, s, now v1alpha1.Slice, attachments []v1alpha1.NVMeVolumeAttachment, devicePath string, at Portals) (Volume, error) {
	if now == nil || now.GetUID() != s.GetUID() || v1alpha1.Deleting(now) || v1alpha1.Moving(now) {
		return Volume{}, fmt.Errorf("%w: %s", ErrGone, objects.Name(s))
	}
	portals, err := e.portalsOf(ctx, s, at)
	if err != nil {
		return Volume{}, err
	}
	if len(portals) == 0 {
		// An export that exists keeps its listeners: they serve whoever still reaches
		// them, and the address may come back.
		return Volume{}, fmt.Errorf("%w for transport %s", ErrNoPortal, s.GetTransport())
	}
	v := Volume{UID: v1alpha1.OriginalUID(s), DevicePath: devicePath, Portals: portals, TLS: v1alpha1.SecurityOf(s).TLS}
	attachments = slices.DeleteFunc(slices.Clone(attachments), func(a v1alpha1.NVMeVolumeAttachment) bool { return e.History.Ended(&a) })
	attachments = e.withoutLostWrites(ctx, s, attachments, devicePath)
	if attachments, v.Keys, err = e.withKeys(ctx, s, attachments); err != nil {
		return Volume{}, err
	}
	v.Hosts, v.Dedicated = Hosts(s, attachments)
	_, v.Replica = v1alpha1.ReplicaOf(now)
	v.LocalHost = localHostOf(s, v.Replica, attachments)
	v.SPDKDrive, _ = e.caches.SPDKDrive(s)
	if dataset := datasetOf(s); dataset != nil {
		v.Share = shareOf(dataset, attachments)
	} else if len(v.Hosts) > 0 {
		v.Former = e.former(now, portals)
	}
	return v, nil
}

// former are the addresses that the export had and that the node does not have
// any more. A port that is down for a moment must not cost the sessions on it, so
// they stay as long as there are hosts. One that was replaced ends at once, so that its hosts move.
func (e *Exporter) former(s v1alpha1.Slice, wanted []v1alpha1.Portal) []v1alpha1.Portal {
	var out []v1alpha1.Portal
	last, _ := e.last(v1alpha1.OriginalUID(s))
	for _, old := range slices.Concat(s.GetPortals(), last.Portals, last.Former) {
		if !slices.Contains(wanted, old) && !slices.Contains(out, old) && (e.Replaced == nil || !e.Replaced(old)) {
			out = append(out, old)
		}
	}
	return out
}

// Revalidate announces the current size of the volume's device to its hosts.
func (e *Exporter) Revalidate(ctx context.Context, s v1alpha1.Slice) error {
	ctx, backend, unlock, err := e.take(ctx, s)
	if err != nil {
		return err
	}
	defer unlock()
	return backend.Revalidate(ctx, v1alpha1.OriginalUID(s))
}

// Remove takes the export of the volume away.
func (e *Exporter) Remove(ctx context.Context, s v1alpha1.Slice) error {
	ctx, backend, unlock, err := e.take(ctx, s)
	if err != nil {
		return err
	}
	defer unlock()
	uid := v1alpha1.OriginalUID(s)
	_, known := e.last(uid)
	e.set(uid, nil)
	if err = backend.Remove(ctx, uid); err == nil && !known {
		e.endStandby(ctx, backend, uid)
	}
	return err
}

// Revoke fences the host from the volume. s is the volume's object. It is nil when there is no such object any more,
// and then each backend is asked.
func (e *Exporter) Revoke(ctx context.Context, volume types.UID, s v1alpha1.Slice, host Host) ([]Evidence, error) {
	backends := e.backends
	if s != nil {
		backend, err := e.backends.Get(s.GetTargetBackend())
		if err != nil {
			return nil, err
		}
		backends = NewBackends(backend)
	}
	ctx, unlock, err := e.enter(ctx, e.fences, model.StorageOf(s).ID(), volume)
	if err != nil {
		return nil, err
	}
	defer unlock()
	var out []Evidence
	for _, backend := range backends {
		evidence, err := backend.Revoke(ctx, volume, host)
		if err != nil {
			return nil, err
		}
		out = append(out, evidence)
		e.releaseDevice(ctx, backend, volume, host)
	}
	e.flushAfterFence(ctx, s)
	return out, nil
}

func (e *Exporter) set(volume types.UID, v *Volume) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if v == nil {
		delete(e.good, volume)
		return
	}
	e.good[volume] = ensured{*v, e.turns.Add(1)}
}

func (e *Exporter) last(volume types.UID) (Volume, bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	v, ok := e.good[volume]
	return v.Volume, ok
}

// changedAfter reports whether the volume was exported after that turn, or is exported no more.
func (e *Exporter) changedAfter(volume types.UID, turn uint64) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	v, exported := e.good[volume]
	return !exported || v.turn > turn
}
