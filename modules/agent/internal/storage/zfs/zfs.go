// Package zfs makes zvols and filesystems on the pools of this node with the programs
// zpool and zfs.
//
// What keeps it safe, as measured on ZFS 2.3:
//   - a pool is known by its GUID; its name is taken from ZFS each time;
//   - a volume is <pool>/distort/{block,fs}/<id>, whose local user property
//     distort:volume-uid has the UID of the volume's object, set by the same call
//     that makes it. What lacks it is never changed, unless it was adopted;
//   - programs are started without a shell and answer in their scripted format;
//     what they refuse is told apart by its text, because codes do not tell;
//   - a program that hangs in the kernel keeps its own pool locked and nothing else;
//   - a size is read back, because zfs rounds silently, and never made smaller,
//     because zfs would do that without a question;
//   - the link of a zvol's device is awaited and never opened with O_CREAT, which
//     would make a file in its place;
//   - nothing here exports a pool (with an open zvol that hangs for ever), destroys
//     recursively, or mounts anything (that makes ZFS rewrite all NFS exports).
package zfs

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/telemetry/steps"
)

// UIDProperty is the user property that says whose a zvol is.
const UIDProperty = "distort:volume-uid"

// labelProperty has the medium.Label of a volume or snapshot.
const labelProperty = "distort:label"

// commandTimeout bounds one start of a program. The slowest one that was seen to
// succeed took some seconds.
const commandTimeout = time.Minute

// How long a zvol's link is awaited: up to 1.7 s were seen after a creation or an
// import.
const (
	linkStep  = 100 * time.Millisecond
	linkSteps = 100
)

// Device is the block device of a zvol.
type Device struct {
	// Path is the kernel's own name for it, such as /dev/zd16, which stays as long
	// as somebody has it open.
	Path string
	// SizeBytes is its size as the kernel has it.
	SizeBytes int64
}

// Devices shows zvols as block devices.
type Devices interface {
	// Lookup returns the device of the zvol, by the link that udev makes for it. The
	// device was asked whose it is. ErrNoDevice: there is none yet.
	Lookup(ctx context.Context, dataset string) (Device, error)
}

// Blocks reads block devices past all caches; blockdev.Host does.
type Blocks interface {
	IsZero(ctx context.Context, path string, offset, length int64) (bool, error)
	Read(path string, offset int64, n int) ([]byte, error)
}

// Config is what a Manager needs. All fields but Wait are required.
type Config struct {
	Runner  command.Runner
	Devices Devices
	Blocks  Blocks
	// Wait sleeps for d or until ctx ends; nil means a timer.
	Wait func(ctx context.Context, d time.Duration) error
}

// Manager works on the pools of this node. It is safe for concurrent use. All
// methods return soon after their context has ended.
type Manager struct {
	runner  command.Runner
	devices Devices
	blocks  Blocks
	wait    func(context.Context, time.Duration) error
	// pools is for changes and audits for periodic reads, both by the pool's GUID. opens is by the path of a vdev or zvol.
	pools, audits, opens *lock.Locks
	// Calls that wait together share their reads.
	listPools  func(context.Context) ([]Pool, error)
	checkDisks func(context.Context, poolKey) (struct{}, error)
	finds      *lock.Queue[poolKey, Spec, Volume]
	creations  *lock.Queue[poolKey, creation, Volume]
	deletions  *lock.Queue[poolKey, deletion, struct{}]
	takes      *lock.Queue[poolKey, take, Snapshot]
	discards   *lock.Queue[poolKey, SnapshotSpec, struct{}]

	mu sync.Mutex
	// changes is raised when a change of a pool begins and when it ends, so it is odd during one.
	changes map[string]uint64
	// snapshotNames has the full names that snapshots were last seen with, by the pool's GUID and their ID.
	snapshotNames map[string]map[string]string
	// reservedOnly has the GUIDs of the pools whose last sample had no thin volume. Their
	// space is known without reading each volume.
	reservedOnly sync.Map
	// versions is nil until they were read.
	versions atomic.Pointer[Versions]
}

// New returns a Manager.
func New(c Config) (*Manager, error) {
	if c.Runner == nil || c.Devices == nil || c.Blocks == nil {
		return nil, errors.New("zfs manager: runner, devices and blocks must all be set")
	}
	m := &Manager{
		runner: c.Runner, devices: c.Devices, blocks: c.Blocks, wait: c.Wait,
		pools: lock.New("pool"), audits: lock.New("pool"), opens: lock.New("device"), changes: map[string]uint64{},
		snapshotNames: map[string]map[string]string{},
	}
	m.listPools = lock.Single("zpool list", m.readPools)
	m.checkDisks = lock.Share(lock.New("pool"), poolKey.id, func(ctx context.Context, k poolKey) (struct{}, error) { return struct{}{}, m.readDisks(ctx, k.pool()) })
	m.finds = lock.NewQueue(lock.New("pool"), poolKey.id, m.findEach)
	m.creations, m.deletions = changeQueue(m, m.createAll), changeQueue(m, m.destroyAll)
	m.takes, m.discards = changeQueue(m, m.takeAll), changeQueue(m, m.discardAll)
	if m.wait == nil {
		m.wait = steps.Wait
	}
	return m, nil
}
