package gpt_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/storagetest"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func newNode() *agenttest.Node { return agenttest.NewNode("storage-0", "S1", 1<<30) }

func createPartition(t *testing.T, g *gpt.Driver, node *agenttest.Node, name string) *v1alpha1.NVMePartition {
	t.Helper()
	p := node.Partition(name, capacity.Unit)
	if _, err := g.Create(t.Context(), p, nil); err != nil {
		t.Fatal(err)
	}
	return p
}

func TestDriverConforms(t *testing.T) {
	storagetest.Run(t, func(t *testing.T) storagetest.Env { return storagetest.OnDrive(t, newNode()) })
}

func TestADeletionKeepsTheCachedPositionsOfOtherPartitions(t *testing.T) {
	node := newNode()
	g := gpt.NewDriver(nil, node, node.Boot(t, nil).Manager)
	deleted, kept := createPartition(t, g, node, "deleted"), createPartition(t, g, node, "kept")
	if err := g.Delete(t.Context(), deleted); err != nil {
		t.Fatal(err)
	}
	createPartition(t, g, node, "in its place")
	lookup := g.Scan(t.Context())
	if _, err := lookup(kept); err != nil {
		t.Error(err)
	}
	if path, err := lookup(deleted); err == nil {
		t.Errorf("the deleted partition is found at %s", path)
	}
}

func TestProgramsOfAPartitionAreCounted(t *testing.T) {
	node := newNode()
	g, before := gpt.NewDriver(nil, node, node.Drive.Manager(t)), 0
	ran := func() string {
		var names []string
		for _, c := range node.Drive.Runner().Calls()[before:] {
			names = append(names, c.Name)
		}
		before += len(names)
		return strings.Join(names, " ")
	}
	first := createPartition(t, g, node, "first")
	ran()
	p := createPartition(t, g, node, "second")
	if got, want := ran(), "wipefs"; got != want {
		t.Errorf("creating it ran %q, want %q", got, want)
	}
	if err := g.Delete(t.Context(), p); err != nil {
		t.Fatal(err)
	}
	if got, want := ran(), "wipefs"; got != want {
		t.Errorf("deleting it ran %q, want %q", got, want)
	}
	_, err := g.Find(t.Context(), first)
	if got := ran(); err != nil || got != "" {
		t.Errorf("finding its sibling ran %q, want nothing: %v", got, err)
	}
}

func TestAnInvalidatedPartitionIsLostOnlyWhenItsTableSaysSo(t *testing.T) {
	node := newNode()
	g := gpt.NewDriver(nil, node, node.Boot(t, nil).Manager)
	p := createPartition(t, g, node, "invalidated")
	g.Invalidate(node.Serial)
	if _, err := g.Scan(t.Context())(p); err != nil {
		t.Errorf("before the table is read again: %v", err)
	}

	node.Drive.Export(1) // so that the kernel keeps what the table loses
	node.Drive.SetGPT(identity.DiskGUID(node.Serial), 2048, nil)
	if _, err := g.Find(t.Context(), p); !errors.Is(err, storage.ErrLost) {
		t.Errorf("Find = %v, want ErrLost", err)
	}
	if path, err := g.Scan(t.Context())(p); err == nil {
		t.Errorf("the lost partition is found at %s", path)
	}
}

// countedTables counts reads of the table.
type countedTables struct {
	gpt.Partitioner
	reads int
}

func (c *countedTables) List(ctx context.Context, d inventory.Drive) ([]drive.Volume, error) {
	c.reads++
	return c.Partitioner.List(ctx, d)
}

func TestFindTakesNamesFromTheKernelAndReadsTheTableOnce(t *testing.T) {
	node := newNode()
	p := node.Partition("pvc-1", capacity.Unit)
	created, err := gpt.NewDriver(nil, node, node.Boot(t, nil).Manager).Create(t.Context(), p, nil)
	if err != nil {
		t.Fatal(err)
	}
	tables := &countedTables{Partitioner: node.Boot(t, nil).Manager}
	restarted := gpt.NewDriver(nil, node, tables)
	for range 3 {
		if got, err := restarted.Find(t.Context(), p); err != nil || got.Path != created.Path || got.ID != identity.PartitionUUID(string(p.UID)) {
			t.Errorf("found %+v, %v", got, err)
		}
	}
	if tables.reads != 1 {
		t.Errorf("the table was read %d times, want once", tables.reads)
	}
	node.Drive.SetGPT(identity.DiskGUID(node.Serial), 2048, nil)
	node.Drive.Reread()
	if _, err := restarted.Find(t.Context(), p); !errors.Is(err, storage.ErrLost) {
		t.Errorf("after the partition was removed: %v, want ErrLost", err)
	}
}

func TestFindActivatesAPartitionThatTheKernelDoesNotKnow(t *testing.T) {
	node := newNode()
	p, d := node.Partition("pvc-1", capacity.Unit), node.Drive.Inventory()
	if err := node.Boot(t, nil).Manager.Init(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	for n := 0; len(node.VolumeIDs()) == 0; n++ {
		node.Drive.Runner().KillAfter(n)
		_, _ = gpt.NewDriver(nil, node, node.Boot(t, nil).Manager).Create(t.Context(), p, nil)
		node.Revive()
	}
	if parts, err := node.Partitions(d.Name); err != nil || len(parts) != 0 {
		t.Fatalf("the kernel knows %v (%v): the kill came too late for this test", parts, err)
	}
	got, err := gpt.NewDriver(nil, node, node.Boot(t, nil).Manager).Find(t.Context(), p)
	if err != nil || got.Path == "" || got.SizeBytes != capacity.Unit {
		t.Errorf("found %+v, %v; want it with a device", got, err)
	}
}

type resettingDrives struct{ *agenttest.Node }

func (d resettingDrives) Scan(ctx context.Context) inventory.Scan {
	scan := d.Node.Scan(ctx)
	for i := range scan.Drives {
		scan.Drives[i].State = "resetting"
	}
	return scan
}

func TestDriveIsRefusedWhileItDoesNotWork(t *testing.T) {
	node := newNode()
	tables := node.Boot(t, nil).Manager
	if _, err := gpt.NewDriver(nil, node, tables).Drive(t.Context(), "S2"); !errors.Is(err, drive.ErrMissing) || !strings.Contains(err.Error(), "S2") {
		t.Errorf("another serial: %v", err)
	}
	_, err := gpt.NewDriver(nil, resettingDrives{node}, tables).Drive(t.Context(), "S1")
	if !errors.Is(err, drive.ErrMissing) || !strings.Contains(err.Error(), "resetting") {
		t.Errorf("a controller that resets: %v", err)
	}
}
