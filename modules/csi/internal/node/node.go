package node

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"sync"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"github.com/go-logr/logr"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/csi/internal/node/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/detach"
	"github.com/distort-io/distort/modules/csi/internal/node/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/fsgroup"
	"github.com/distort-io/distort/modules/csi/internal/node/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
	"github.com/distort-io/distort/modules/csi/internal/rpc"
)

// Initiator connects to subsystems and finds devices; initiator.Initiator is
// one.
type Initiator interface {
	Connect(ctx context.Context, t initiator.Target) error
	Maintain(ctx context.Context, t initiator.Target) error
	Find(ctx context.Context, id initiator.Identity) (initiator.Device, error)
	Observe(id initiator.Identity) (initiator.Device, []initiator.Path, error)
	Paths(isOurs func(hostNQN string) bool) ([]initiator.Path, error)
	Resize(ctx context.Context, id initiator.Identity, atLeast int64) (initiator.Device, error)
	Hold(ctx context.Context, d initiator.Device) (io.Closer, error)
	FailFast(ctx context.Context, isOurs func(hostNQN string) bool) (int, error)
	Disconnect(ctx context.Context, nqn string) error
	Drop(ctx context.Context, nqn string, paths []initiator.Path) error
	Owner(number blockdev.Number) (nqn string, found bool, err error)
	Blocks(nqn string) ([]initiator.Block, error)
}

// Filesystems probes, formats, checks, mounts and grows; filesystem.Host is one.
type Filesystems interface {
	formatonce.Filesystems
	BlankFrom(ctx context.Context, device string, offset int64) (bool, error)
	Mounts() ([]filesystem.Mount, error)
	MountsAt(path string) ([]filesystem.Mount, error)
	MountDevice(ctx context.Context, device string, is func(blockdev.Number) bool, target string, t filesystem.Type, o filesystem.MountOptions) error
	MountNFS(ctx context.Context, server netip.Addr, export, target string, o filesystem.MountOptions) error
	Bind(ctx context.Context, source, target string, readOnly bool) error
	SetReadOnly(ctx context.Context, device string, readOnly bool) error
	BindDevice(ctx context.Context, device string, is func(blockdev.Number) bool, target string) error
	Abandon(ctx context.Context, path string) error
	Unmount(ctx context.Context, target string) error
	Quiesce(ctx context.Context, device string, is func(blockdev.Number) bool, dir string) error
	Flush(ctx context.Context, device string) error
	Check(ctx context.Context, device string, t filesystem.Type) error
	Grow(ctx context.Context, m filesystem.Mount, deviceSize int64) (int64, error)
	Usage(ctx context.Context, path string) (filesystem.Usage, error)
	Errors(m filesystem.Mount) (int64, error)
	MakeDir(path string) error
	MakeFile(path string) error
	Remove(path string) error
}

// Records keeps staging records; staging.Store is one.
type Records interface {
	Save(r staging.Record) error
	Load(handle string) (staging.Record, bool, error)
	List() ([]staging.Record, error)
	Delete(handle string) error
}

// Options configure a Server. NodeID and the interfaces are required.
type Options struct {
	// NodeID is the CSI node ID, the name of the Kubernetes node. Host NQNs follow
	// from it.
	NodeID string
	// Topology is this node's place, for example {key: network domain}.
	Topology map[string]string
	// MaxVolumes is how many volumes the node takes; 0 means no limit.
	MaxVolumes int64
	// FSGroup says who applies the fsGroup of pods; empty means kubelet.
	FSGroup fsgroup.Policy

	Initiator   Initiator
	Filesystems Filesystems
	Loops       Loops
	Records     Records
	Crypt       luks.Host
	// Keys may be zero: the node then connects to no target that demands authentication.
	Keys Keys
	// Recorder keeps the format records in the control plane.
	Recorder formatonce.Recorder

	// Registering is called when kubelet asks who the node is; it may be nil.
	Registering func()

	// Timeout bounds an RPC whose caller sets no deadline, or a later one; 0
	// means 2 min, which is kubelet's.
	Timeout time.Duration
	// Now is the clock of the filesystem records; nil means time.Now.
	Now func() time.Time
	// Log gets what goes wrong beside an answer; the zero Logger discards it.
	Log logr.Logger
}

// Server implements csi.NodeServer.
type Server struct {
	csi.UnimplementedNodeServer

	nodeID      string
	registering func()
	topology    map[string]string
	maxVolumes  int64
	fsGroup     fsgroup.Policy
	initiator   Initiator
	filesystems Filesystems
	loops       Loops
	keys        Keys
	crypt       *luks.Volumes
	// passphrases are those of the staged volumes, by volume ID.
	passphrases sync.Map
	// loopSizes has, by volume UID, the size that its loop devices were last given.
	loopSizes sync.Map
	records   Records
	recorder  formatonce.Recorder
	formatter *formatonce.Formatter
	now       func() time.Time
	timeout   time.Duration
	log       logr.Logger
	busy      rpc.InFlight
	// mounting are the jobs that format, check and mount, by mountJob, and those of groupJob.
	mounting detach.Jobs
	// grouped has the target paths whose fsGroup is applied.
	grouped sync.Map
}

var _ csi.NodeServer = (*Server)(nil)

// New returns a server, or what is missing in the options.
func New(o Options) (*Server, error) {
	switch {
	case o.NodeID == "":
		return nil, fmt.Errorf("node service: no node ID")
	case o.Initiator == nil, o.Filesystems == nil, o.Loops == nil, o.Crypt == nil, o.Records == nil, o.Recorder == nil:
		return nil, fmt.Errorf("node service: initiator, filesystems, loops, crypt, records and recorder are required")
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	s := &Server{
		nodeID: o.NodeID, registering: o.Registering,
		topology: maps.Clone(o.Topology), maxVolumes: o.MaxVolumes, fsGroup: o.FSGroup,
		initiator: o.Initiator, filesystems: o.Filesystems, loops: o.Loops, records: o.Records,
		recorder: o.Recorder, formatter: formatonce.New(o.Filesystems, o.Recorder, o.Now), now: o.Now,
		timeout: o.Timeout, log: o.Log, keys: o.Keys, crypt: luks.New(o.Crypt),
	}
	if s.timeout <= 0 {
		s.timeout = 2 * time.Minute
	}
	if s.log.GetSink() == nil {
		s.log = logr.Discard()
	}
	return s, nil
}

// begin takes the volume and bounds the RPC. Whoever gets a nil error calls
// done.
func (s *Server) begin(ctx context.Context, volumeID string) (context.Context, func(), error) {
	release, ok := s.busy.TryAcquire(volumeID)
	if !ok {
		return nil, nil, refusef(codes.Aborted, "another operation on volume %s is running", volumeID)
	}
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	return ctx, func() { cancel(); release() }, nil
}
