// Package report publishes what a storage node has: an NVMeDevice for each local
// drive, the node's RDMAStorageNode, and the Lease that says the agent is alive.
//
// It scans the hardware from time to time, when the kernel reports a change and
// after a partition was deleted, and writes only what is different. What an incomplete
// scan does not see is not taken for absent: such a drive becomes Unknown.
package report

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/inventory/health"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Times of the reporter. A scan is due between half of ScanPeriod and all of it;
// status is written at least once in StatusPeriod.
const (
	ScanPeriod   = time.Minute
	StatusPeriod = 5 * time.Minute
	// mediaPeriod is how often a claimed drive of ours is probed for damage; any other
	// is probed with every scan, but not more often than mediaPause.
	mediaPeriod = 5 * time.Minute
	mediaPause  = 20 * time.Second
	// startGrace is how long a node that is Ready stays so while its agent starts. It was
	// so without any agent a moment ago, and to say otherwise has all its volumes judged.
	startGrace = 10 * time.Second
	// deletionPause lets partitions that are deleted together share one scan.
	deletionPause = time.Second
	// scanTimeout bounds one scan and its probes, probeTimeout each probe of one
	// medium.
	scanTimeout  = time.Minute
	probeTimeout = 15 * time.Second
)

// Inventory is the hardware of this node (inventory.Reader).
type Inventory interface {
	Scan(ctx context.Context) inventory.Scan
	Uses(device string) ([]inventory.Use, error)
}

// Addresses are those that the node serves on (endpoint.Selector).
type Addresses interface {
	Portals(ctx context.Context) inventory.PortalScan
}

// Prober says what is on a drive (media.Prober).
type Prober interface {
	Probe(ctx context.Context, d inventory.Drive) media.Finding
}

// Lister lists what drives hold; drive.Drivers implements it.
type Lister interface {
	List(ctx context.Context, d inventory.Drive, found media.Verdict) (drive.Contents, error)
	Describe(ctx context.Context, d inventory.Drive, found media.Verdict, volumes []drive.Volume) ([]v1alpha1.Orphan, error)
	Changes(serial string) uint64
	Enlarge(ctx context.Context, d inventory.Drive, found media.Verdict) error
}

// Config is what a Reporter needs. All fields but Live, Health, SPDK, VolumeManagers, Recorder, Delay and Now are
// required.
type Config struct {
	// Client reads from a cache that holds this node's objects and has
	// volume.Indexes, and writes.
	Client client.Client
	// Live reads from the API server.
	Live      client.Reader
	NodeName  string
	Hardware  Inventory
	Addresses Addresses
	Media     Prober
	Tables    Lister
	Health    *health.Monitor
	// Orphans are what the target has although no object asks for it; false when
	// nobody has looked yet (export.Check).
	Orphans func() ([]string, bool)
	// Unseen says what of the target nobody can see on this node; empty when all of it
	// is seen.
	Unseen func() string
	// SPDK is condition SPDKReady; nil on a node without SPDK.
	SPDK func(context.Context) metav1.Condition
	// VolumeManagers are those that the node has beside partition; nil on a node without LVM.
	VolumeManagers func() []v1alpha1.VolumeManager
	// Zeroing says how a drive is erased, and CannotAuthenticate why hosts are not authenticated. Both may be nil.
	Zeroing            func(inventory.Drive) string
	CannotAuthenticate func(context.Context) string
	// Recorder gets the events of thin pools.
	Recorder events.EventRecorder
	// Ready reports whether every volume of the node was reconciled since the agent
	// started (volume.Gate).
	Ready func() bool
	// TCPPort and RDMAPort are where the node's targets listen.
	TCPPort, RDMAPort int32
	// Delay is the time to the next scan; nil means half to all of ScanPeriod.
	Delay func() time.Duration
	// Now is the clock; nil means time.Now.
	Now func() time.Time
}

// Reporter is a reconciler with a single request: this node.
type Reporter struct {
	Config
	// began is when it first looked.
	began time.Time
	// By serial number.
	probes map[string]probe
	audits map[string]driveAudit
}

// New returns a Reporter.
func New(c Config) (*Reporter, error) {
	if c.Client == nil || c.NodeName == "" || c.Hardware == nil || c.Addresses == nil || c.Media == nil || c.Tables == nil || c.Orphans == nil || c.Unseen == nil || c.Ready == nil {
		return nil, errors.New("reporter: client, node name, hardware, addresses, media, tables, orphans, unseen and ready must all be set")
	}
	if c.TCPPort < 1 || c.TCPPort > 65535 || c.RDMAPort < 1 || c.RDMAPort > 65535 || c.TCPPort == c.RDMAPort {
		return nil, fmt.Errorf("reporter: TCP port %d and RDMA port %d must differ and lie in 1 to 65535", c.TCPPort, c.RDMAPort)
	}
	if c.Delay == nil {
		c.Delay = reconcileutil.Jittered(ScanPeriod)
	}
	if c.VolumeManagers == nil {
		c.VolumeManagers = func() []v1alpha1.VolumeManager { return nil }
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	return &Reporter{Config: c, probes: map[string]probe{}, audits: map[string]driveAudit{}}, nil
}

// request is the only one there is.
func (r *Reporter) request() reconcile.Request {
	return reconcile.Request{NamespacedName: types.NamespacedName{Name: r.NodeName}}
}

// Reconcile scans the node and writes what changed.
func (r *Reporter) Reconcile(ctx context.Context, req reconcile.Request) (reconcile.Result, error) {
	if req != r.request() {
		return reconcile.Result{}, nil
	}
	if r.began.IsZero() {
		r.began = r.Now()
	}
	scanCtx, cancel := context.WithTimeout(ctx, scanTimeout)
	defer cancel()
	scan := r.Hardware.Scan(scanCtx)
	r.Health.Refresh(ctx, scan.Drives)
	portals := r.Addresses.Portals(scanCtx)
	err := errors.Join(r.reportDrives(ctx, scanCtx, scan), r.reportNode(ctx, scanCtx, scan, portals))
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		// The cache does not show yet what was written; it will.
		log.FromContext(ctx).V(1).Info("inventory changed while it was written", "reason", err.Error())
		return reconcile.Result{RequeueAfter: time.Second}, nil
	}
	if err != nil {
		return reconcile.Result{}, err
	}
	if !r.Ready() {
		return reconcile.Result{RequeueAfter: min(r.Delay(), startGrace)}, nil
	}
	return reconcile.Result{RequeueAfter: r.Delay()}, nil
}

// ownDevices returns the objects of this node's drives by serial number, as the cache
// has them: nobody may change them.
func (r *Reporter) ownDevices(ctx context.Context) (map[string]*v1alpha1.NVMeDevice, error) {
	var all v1alpha1.NVMeDeviceList
	if err := r.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list NVMeDevices: %w", err)
	}
	out := map[string]*v1alpha1.NVMeDevice{}
	for i := range all.Items {
		if d := &all.Items[i]; d.Spec.NodeName == r.NodeName {
			out[d.Spec.SerialNumber] = d
		}
	}
	return out, nil
}

var _ reconcile.Reconciler = (*Reporter)(nil)
