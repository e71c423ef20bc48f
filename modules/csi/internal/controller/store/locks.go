package store

import (
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/rpc"
)

// Locks keeps a second operation away from a volume or snapshot while one runs. Each method returns the function that
// releases the lock, or refusal.ErrBusy. The zero value is ready.
type Locks struct{ inFlight rpc.InFlight }

// Volume locks the volume whose object has this name.
func (l *Locks) Volume(name string) (release func(), err error) { return l.acquire(name) }

// Snapshot locks the snapshot or group snapshot with this name.
func (l *Locks) Snapshot(name string) (release func(), err error) {
	return l.acquire("snapshot/" + name)
}

// Attachment locks what a publish or unpublish changes. A client of a shared volume has a lock of its own,
// because it waits for the NFS server, whose own publish must go on meanwhile.
func (l *Locks) Attachment(volume string, shared bool, node string) (release func(), err error) {
	if shared {
		return l.acquire(volume + " on client " + node)
	}
	return l.acquire(volume)
}

func (l *Locks) acquire(key string) (release func(), err error) {
	release, ok := l.inFlight.TryAcquire(key)
	if !ok {
		return nil, refusal.Newf(refusal.ErrBusy, "another operation on volume %s is running", key)
	}
	return release, nil
}
