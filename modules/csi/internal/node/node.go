package node

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/csi/internal/node/fsgroup"
	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
	"github.com/distort-io/distort/modules/csi/internal/node/limits"
	"github.com/distort-io/distort/modules/csi/internal/node/stack"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/rpc"
)

// Options configure a Server. Host is required.
type Options struct {
	Host *stack.Host
	// Limits may be nil.
	Limits *limits.Keeper
	// Topology is this node's place, for example {key: network domain}.
	Topology map[string]string
	// MaxVolumes is how many volumes the node takes; 0 means no limit.
	MaxVolumes int64
	// FSGroup says who applies the fsGroup of pods; empty means kubelet.
	FSGroup fsgroup.Policy
	// Registering is called when kubelet asks who the node is; it may be nil.
	Registering func()
	// Timeout bounds an RPC whose caller sets no deadline, or a later one; 0
	// means 2 min, which is kubelet's.
	Timeout time.Duration
}

// Server implements csi.NodeServer.
type Server struct {
	csi.UnimplementedNodeServer

	host        *stack.Host
	limits      *limits.Keeper
	registering func()
	topology    map[string]string
	maxVolumes  int64
	fsGroup     fsgroup.Policy
	timeout     time.Duration
	busy        rpc.InFlight
	// grouping are the jobs of groupJob, and grouped has the target paths whose fsGroup is applied.
	grouping detach.Jobs
	grouped  sync.Map
}

var _ csi.NodeServer = (*Server)(nil)

// New returns a server, or what is missing in the options.
func New(o Options) (*Server, error) {
	if o.Host == nil {
		return nil, errors.New("node service: no host")
	}
	s := &Server{host: o.Host, limits: o.Limits, registering: o.Registering, topology: maps.Clone(o.Topology), maxVolumes: o.MaxVolumes, fsGroup: o.FSGroup, timeout: o.Timeout}
	if s.timeout <= 0 {
		s.timeout = 2 * time.Minute
	}
	return s, nil
}

// change runs an RPC that changes a volume: one at a time, and in bounded time. It returns a gRPC status.
func (s *Server) change(ctx context.Context, v layer.Volume, do func(context.Context, *stack.Stack) error) error {
	release, ok := s.busy.TryAcquire(v.ID)
	if !ok {
		return toStatus(refusef(codes.Aborted, "another operation on volume %s is running", v.ID))
	}
	defer release()
	return s.inspect(ctx, v, do)
}

// inspect runs an RPC that may go on beside others about the volume.
func (s *Server) inspect(ctx context.Context, v layer.Volume, do func(context.Context, *stack.Stack) error) error {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	volume, err := s.host.Open(v)
	if err == nil {
		err = do(ctx, volume)
	}
	return toStatus(err)
}
