package world

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The node with drives and pool, and the pool that Provide creates.
const (
	Storage = "storage"
	pool    = "tank"
)

// The nodes of pods.
var (
	NodeA = layout.Consumers()[0]
	NodeB = layout.Consumers()[1]
)

// Scenario is written once, and runs for each backend that it fits.
type Scenario struct {
	Name string
	// Fits is nil if it fits all.
	Fits func(suite.Backend) bool
	// Run removes the volumes that it has created.
	Run func(*World, suite.Backend)
}

// Block fits the backends whose volumes are devices.
func Block(b suite.Backend) bool { return b.Block }

// OnDrive fits the backends that use a claimed drive.
func OnDrive(b suite.Backend) bool { return !b.OnPool }

// Backends returns the chosen backends that fit. It skips the test if there is none.
func (w *World) Backends(fits func(suite.Backend) bool) []suite.Backend {
	w.T.Helper()
	backends, err := suite.Backends()
	w.Must(err)
	if backends = slices.DeleteFunc(backends, func(b suite.Backend) bool { return fits != nil && !fits(b) }); len(backends) == 0 {
		w.T.Skip("it fits none of BACKENDS")
	}
	return backends
}

// ForEachBackend is a whole test: it runs the scenarios for one backend after the other.
func ForEachBackend(t *testing.T, namespace string, scenarios ...Scenario) {
	w := Open(t, namespace)
	for _, b := range w.Backends(func(b suite.Backend) bool { return len(fitting(b, scenarios)) > 0 }) {
		w.Part(b.Name, func(w *World) { w.Play(b, scenarios...) })
	}
	w.resetChart()
}

func fitting(b suite.Backend, scenarios []Scenario) []Scenario {
	return slices.DeleteFunc(slices.Clone(scenarios), func(s Scenario) bool { return s.Fits != nil && !s.Fits(b) })
}

// Play runs the scenarios that fit a backend, and proves that they have left nothing.
func (w *World) Play(b suite.Backend, scenarios ...Scenario) {
	w.Provide(b)
	for _, s := range fitting(b, scenarios) {
		w.Part(s.Name, func(w *World) { s.Run(w, b) })
	}
	w.releaseStorage()
}

// Part runs a subtest. Its failure ends the test, since what it has left helps to see why.
func (w *World) Part(name string, run func(*World)) {
	if !w.T.Run(name, func(t *testing.T) { run(w.For(t)) }) {
		w.T.FailNow()
	}
}

// For returns the same world for a subtest.
func (w *World) For(t *testing.T) *World {
	part := *w
	part.T = t
	return &part
}

// Provide claims a drive for a backend, or creates the pool. A test of several backends creates
// the volumes of one before it provides for the next, so that each has a drive of its own.
func (w *World) Provide(b suite.Backend) {
	w.T.Helper()
	switch {
	case b.Is(suite.SPDK):
		var drives []string
		for _, node := range w.stores {
			drives = append(drives, node.SPDKDrive())
		}
		w.Claim(drives...)
	case !b.OnPool:
		var drives []string
		for _, node := range w.stores {
			drives = append(drives, node.Drives[w.perNode])
		}
		w.Claim(drives...)
	case !w.hasPool:
		w.hasPool, w.zfs = true, suite.Prepared(w.T, prepare.StepZFS)
		w.Configure("agent.nfs=true")
		for _, node := range w.stores {
			guid, err := w.ImportPool(w.T.Context(), node.Name)
			w.Must(err)
			w.Must(w.DeclarePools(w.T.Context(), node.Name, v1alpha1.DefaultNetworkDomain, guid))
			_, err = w.WaitStorageNode(w.T.Context(), node.Name, v1alpha1.ReasonObservationSucceeded)
			w.Must(err)
		}
	}
}

// ProvideApart is Provide for backends on drives, each of which keeps its drives for itself.
func (w *World) ProvideApart(backends ...suite.Backend) {
	w.T.Helper()
	for _, b := range backends {
		w.Provide(b)
		var claims v1alpha1.NVMeDeviceClaimList
		w.Must(w.Client().List(w.T.Context(), &claims))
		for _, claim := range claims.Items {
			if claim.Spec.Layout == "" {
				w.Must(w.Client().Patch(w.T.Context(), &claim, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"layout":%q}}`, b.Name))))
			}
		}
	}
}

// ImportPool does what a storage node does at boot, and creates the pool the first time. It follows a Provide for a pool.
func (w *World) ImportPool(ctx context.Context, node string) (guid string, err error) {
	guest, err := w.Lab.Guest(node)
	if err == nil {
		err = zpool.Load(ctx, guest, w.zfs)
	}
	if err == nil {
		guid, err = zpool.Ensure(ctx, guest, pool, "3G")
	}
	if err != nil {
		return "", err
	}
	return guid, zpool.ServeNFS(ctx, guest)
}

// PowerOn boots a guest, with its pool.
func (w *World) PowerOn(node string) {
	w.T.Helper()
	w.Must(w.Boot(w.T.Context(), node))
}

// Boot is PowerOn for a goroutine that is not the test's.
func (w *World) Boot(ctx context.Context, node string) error {
	err := w.Lab.PowerOn(ctx, node)
	if err == nil && w.hasPool && slices.ContainsFunc(w.stores, func(n layout.Node) bool { return n.Name == node }) {
		_, err = w.ImportPool(ctx, node)
	}
	return err
}

// releaseStorage gives drives and pool back, and proves that nothing is left.
func (w *World) releaseStorage() {
	w.T.Helper()
	ctx := w.T.Context()
	w.Must(w.ReleaseDrives(ctx, w.drives))
	_, err := w.NothingLeft(ctx)
	w.Must(err)
	for i := 0; w.hasPool && i < len(w.stores); i++ {
		guest := suite.Guest(w.T, w.Lab, w.stores[i].Name)
		if left, err := zpool.Datasets(ctx, guest, pool); err != nil || slices.ContainsFunc(left, func(name string) bool { return strings.Count(name, "/") > 2 }) {
			w.T.Fatalf("the pool has %v, %v", left, err)
		}
		w.Must(w.DeleteStorageNode(ctx, w.stores[i].Name))
		w.Must(zpool.Destroy(ctx, guest, pool))
	}
	w.drives, w.perNode, w.hasPool = nil, 0, false
}

// Configure adds values to the lab's installation, until the test ends.
func (w *World) Configure(values ...string) {
	w.T.Helper()
	if values = slices.DeleteFunc(values, func(v string) bool { return slices.Contains(w.values, v) }); len(values) > 0 {
		w.values = append(w.values, values...)
		suite.Upgrade(w.T, w.Lab, install.Chart{Values: w.values})
	}
}

func (w *World) resetChart() {
	w.T.Helper()
	if len(w.values) > 0 {
		w.values = nil
		suite.Upgrade(w.T, w.Lab, install.Chart{})
	}
}

// EnableSnapshots lets the cluster take VolumeSnapshots of the class "distort", until the test ends.
func (w *World) EnableSnapshots() {
	w.T.Helper()
	w.Must(w.Lab.ServeSnapshots(w.T.Context()))
	w.Configure("snapshots.enabled=true")
}

// Snapshot takes a VolumeSnapshot of a volume.
func (w *World) Snapshot(name string, v *Volume) {
	w.T.Helper()
	w.EnableSnapshots()
	_, err := w.TakeSnapshot(w.T.Context(), name, "distort", v.Claim)
	w.Must(err)
}

// Create creates a volume of a backend. Without a filesystem it is a raw one.
func (w *World) Create(b suite.Backend, name, transport, filesystem, size string) *Volume {
	w.T.Helper()
	return w.Bound(w.Request(flow.Claim{Name: name, Size: size, Block: filesystem == ""}, b.Class(transport, filesystem)))
}

// File is the one that Write fills.
const File = flow.DataDir + "/file"

// Write fills File with new data, on the device, and returns its checksum.
func (w *World) Write(v *Volume) string {
	w.T.Helper()
	sum, err := w.WriteFile(w.T.Context(), v.Name, File, 2)
	w.Must(err)
	return sum
}

// MustHave reads File from the device and compares its checksum.
func (w *World) MustHave(v *Volume, want string) {
	w.T.Helper()
	w.Must(w.DropCaches(w.T.Context(), v.Node))
	if got, err := w.Checksum(w.T.Context(), v.Name, File); err != nil || got != want {
		w.T.Errorf("%s has checksum %s, %v; want %s", v.Name, got, err, want)
	}
}
