package stack

import (
	"errors"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/host/mdarray"
	"github.com/distort-io/distort/modules/csi/internal/node/host/tuning"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror"
	"github.com/distort-io/distort/modules/csi/internal/node/quiesce"
	"github.com/distort-io/distort/modules/csi/internal/node/relay"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/files"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/guard"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/mounts"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/raw"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// Filesystems has the effects of the upper layers; filesystem.Host is one.
type Filesystems interface {
	files.Filesystems
	raw.Devices
	Remove(path string) error
}

// Records keeps staging records; staging.Store is one.
type Records interface {
	Save(r staging.Record) error
	Load(handle string) (staging.Record, bool, error)
	List() ([]staging.Record, error)
	Delete(handle string) error
}

// Options configure a Host. NodeID and the interfaces are required, except where they say otherwise.
type Options struct {
	// NodeID is the name of the Kubernetes node. Host NQNs follow from it.
	NodeID string

	Initiator   link.Initiator
	Mapper      devmapper.Mapper
	Crypt       luks.Host
	Filesystems Filesystems
	Loops       raw.Loops
	Records     Records
	Attachments link.Attachments
	// Recorder keeps the format records in the control plane.
	Recorder formatonce.Recorder
	// NetworkMounts may be nil.
	NetworkMounts NetworkMounts
	// NFSStatistics and NFSMounts may be nil.
	NFSMounts     files.NFSMounts
	NFSStatistics NFSStatistics
	// Quiesce may be nil. A verification then knows nothing of what is above a mirror.
	Quiesce quiesce.Kernel
	// StableWrites has a filesystem that is mounted from now on leave each page alone while it is written to the device. It may be nil.
	StableWrites func(blockdev.Number) error
	// Tuner may be nil. Devices then keep the kernel's settings.
	Tuner tuning.Tuner
	// Keys may be zero: the node then connects to no target that demands authentication.
	Keys link.Keys
	// Mirrors has what replicated volumes need besides. Without its Objects, none can be staged.
	Mirrors mirror.Options
	// Relays needs only what NewHost cannot fill in. Without it, a replicated volume serves one node.
	Relays *relay.Server
	// Queue gives volumes that are staged from now on a queue.
	Queue bool
	// Guards says whether volumes that are staged from now on get a guard.
	Guards guard.Support
	// Arrays may be nil on a node where no volume ever had a guard.
	Arrays mdarray.Arrays

	// Patience is how long storage may take to answer before it counts as away; 0 means 10 s.
	Patience time.Duration
	// Now is the clock of the filesystem records and of failed paths; nil means time.Now.
	Now func() time.Time
	// Log gets what goes wrong beside an answer; the zero Logger discards it.
	Log logr.Logger
}

// Host has the stacks of one node.
type Host struct {
	Options
	links     *link.Node
	raws      *raw.Node
	mirrors   *mirror.Mirrors
	luks      *luks.Volumes
	formatter *formatonce.Formatter
	// jobs format, check and mount, which may take longer than any call.
	jobs      detach.Jobs
	linkLocks locks
	// handles are those that the last Survey has parsed.
	handles map[string]handle.Handle
	// recent is the mount table for repairs. Each round and each change of a record invalidates it.
	recent mounts.Shared
	// marking keeps an older list of mounts from being written over a newer one.
	marking sync.Mutex
	// reportedUnguarded has, by volume ID, the attachment whose missing guard was reported.
	reportedUnguarded sync.Map
}

// NewHost returns a host, or what is missing in the options.
func NewHost(o Options) (*Host, error) {
	switch {
	case o.NodeID == "":
		return nil, errors.New("node service: no node ID")
	case o.Initiator == nil, o.Mapper == nil, o.Crypt == nil, o.Filesystems == nil, o.Loops == nil, o.Records == nil, o.Attachments == nil, o.Recorder == nil:
		return nil, errors.New("node service: initiator, mapper, crypt, filesystems, loops, records, attachments and recorder are required")
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Patience <= 0 {
		o.Patience = 10 * time.Second
	}
	h := &Host{Options: o, luks: luks.New(o.Crypt), formatter: formatonce.New(o.Filesystems, o.Recorder, o.Now)}
	h.links = &link.Node{
		NodeID: o.NodeID, Initiator: o.Initiator, Mapper: o.Mapper, Attachments: o.Attachments, Keys: o.Keys, Tuner: o.Tuner,
		Patience: o.Patience, Now: o.Now, Log: o.Log,
	}
	h.recent.From = o.Filesystems
	h.raws = &raw.Node{Devices: o.Filesystems, Loops: o.Loops, Log: o.Log}
	o.Mirrors.NodeID, o.Mirrors.Links, o.Mirrors.Mapper, o.Mirrors.Log = o.NodeID, h.links.Legs(), o.Mapper, o.Log
	if r := o.Relays; r != nil {
		r.NodeID, r.Key, r.Keyring, r.Probe = o.NodeID, o.Keys.Own, o.Keys.Keyring, h.links.Probe
	}
	if o.Quiesce != nil {
		o.Mirrors.Contents = contents{h}
	}
	var err error
	h.mirrors, err = mirror.New(o.Mirrors)
	return h, err
}

// Caches returns what must observe the node's attachments, so that replicas whose drives get a write cache get flushes too.
func (h *Host) Caches() *link.Caches { return &h.links.Caches }
