package export_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/objects/objectstest"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof"
)

const volumeSize = 16 << 20

// counted counts what is asked of the host.
type counted struct {
	*agenttest.Node
	calls map[string]int
}

func count(n *agenttest.Node) *counted { return &counted{Node: n, calls: map[string]int{}} }

func (c *counted) Scan(ctx context.Context) inventory.Scan {
	c.calls["scan"]++
	return c.Node.Scan(ctx)
}

func (c *counted) Partitions(device string, numbers ...int) ([]inventory.Partition, error) {
	c.calls["partitions"]++
	return c.Node.Partitions(device, numbers...)
}

func (c *counted) Portals(ctx context.Context) inventory.PortalScan {
	c.calls["portals"]++
	return c.Node.Portals(ctx)
}

// countedTarget counts bulk reads.
type countedTarget struct {
	export.KernelTarget
	calls map[string]int
}

func (c *countedTarget) List(ctx context.Context) ([]nvmeof.State, error) {
	c.calls["list"]++
	return c.KernelTarget.List(ctx)
}

// countedCache counts requests.
type countedCache struct {
	client.Reader
	calls map[string]int
}

func (c countedCache) Get(ctx context.Context, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
	c.calls["cache"]++
	return c.Reader.Get(ctx, key, o, options...)
}

func (c countedCache) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	c.calls["cache"]++
	return c.Reader.List(ctx, list, options...)
}

func TestVerificationIsOneReadOfEachSourceForAnyNumberOfVolumes(t *testing.T) {
	node := agenttest.NewNode("storage-0", "S1", 1<<30)
	host := count(node)
	var partitions []v1alpha1.NVMePartition
	var objects []client.Object
	for i := range 12 {
		p := node.Partition(fmt.Sprintf("pvc-%d", i), volumeSize)
		partitions, objects = append(partitions, *p), append(objects, p)
	}
	process := node.Boot(t, nil)
	target := &countedTarget{process.Target, host.calls}
	driver := gpt.NewDriver(nil, host, process.Manager)
	exporter := export.NewExporter(countedCache{objectstest.NewAPI(t, objects...), host.calls}, export.NewBackends(export.NewKernel(target)), export.NewHostPortals(host, 4420, 4421), host)
	for i := range partitions {
		device, err := driver.Create(t.Context(), &partitions[i], nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := exporter.Ensure(t.Context(), &partitions[i], device.Path); err != nil {
			t.Fatal(err)
		}
	}
	clear(host.calls)
	var all []v1alpha1.Slice
	for i := range partitions {
		all = append(all, &partitions[i])
	}
	v, err := export.NewVerifier(exporter, storage.Registry{backend.GPT: driver}).Verify(t.Context(), all)
	if err != nil || len(v.Broken) != 0 || len(v.Orphans) != 0 {
		t.Errorf("verification = %+v, %v", v, err)
	}
	if diff := cmp.Diff(map[string]int{"list": 1, "scan": 1, "partitions": 1, "portals": 1, "cache": 3}, host.calls); diff != "" {
		t.Errorf("reads (-want +got):\n%s", diff)
	}
}

func TestAVolumeThatIsDeletedDuringACheckGoesToItsReconcilerAndIsNoOrphan(t *testing.T) {
	node := agenttest.NewNode("storage-0", "S1", 1<<30)
	p := node.Partition("pvc", volumeSize)
	p.Finalizers = nil
	api, process := objectstest.NewAPI(t, p.DeepCopy()), node.Boot(t, nil)
	driver := gpt.NewDriver(nil, node, process.Manager)
	exporter := export.NewExporter(api, export.NewBackends(export.NewKernel(process.Target)), export.NewHostPortals(node, 4420, 4421), node)
	device, err := driver.Create(t.Context(), p, nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := exporter.Ensure(t.Context(), p, device.Path); err != nil {
		t.Fatal(err)
	}
	if err := api.Delete(t.Context(), p.DeepCopy()); err != nil {
		t.Fatal(err)
	}
	v, err := export.NewVerifier(exporter, storage.Registry{backend.GPT: driver}).Verify(t.Context(), []v1alpha1.Slice{p})
	if err != nil || len(v.Orphans) != 0 || !strings.Contains(strings.Join(v.Broken[p.UID], ""), export.ErrGone.Error()) {
		t.Errorf("verification = %+v, %v", v, err)
	}
}

// overtakenTarget does something after each bulk read.
type overtakenTarget struct {
	export.KernelTarget
	then func()
}

func (o *overtakenTarget) List(ctx context.Context) ([]nvmeof.State, error) {
	defer o.then()
	return o.KernelTarget.List(ctx)
}

// overtakenDriver does something before it looks a volume up.
type overtakenDriver struct {
	storage.Driver
	first func()
}

func (o *overtakenDriver) Scan(ctx context.Context) storage.Lookup {
	return func(s v1alpha1.Slice) (string, error) {
		o.first()
		return o.Driver.Scan(ctx)(s)
	}
}

func TestAVolumeThatIsExportedOrErasedDuringACheckHasNotDrifted(t *testing.T) {
	node := agenttest.NewNode("storage-0", "S1", 1<<30)
	p, process := node.Partition("pvc", volumeSize), node.Boot(t, nil)
	driver := &overtakenDriver{Driver: gpt.NewDriver(nil, node, process.Manager), first: func() {}}
	target := &overtakenTarget{KernelTarget: process.Target}
	exporter := export.NewExporter(objectstest.NewAPI(t, p.DeepCopy()), export.NewBackends(export.NewKernel(target)), export.NewHostPortals(node, 4420, 4421), node)
	device, err := driver.Create(t.Context(), p, nil)
	if err != nil {
		t.Fatal(err)
	}
	verify := func(when string) {
		v, err := export.NewVerifier(exporter, storage.Registry{backend.GPT: driver}).Verify(t.Context(), []v1alpha1.Slice{p})
		if err != nil || len(v.Broken) != 0 {
			t.Errorf("%s: verification = %+v, %v", when, v, err)
		}
	}
	target.then = func() {
		target.then = func() {}
		if _, err := exporter.Ensure(t.Context(), p, device.Path); err != nil {
			t.Error(err)
		}
	}
	verify("exported")
	driver.first = func() {
		if err := errors.Join(exporter.Remove(t.Context(), p), driver.Delete(t.Context(), p)); err != nil {
			t.Error(err)
		}
	}
	verify("erased")
}
