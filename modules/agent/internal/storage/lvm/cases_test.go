package lvm_test

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/command/commandtest"
	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvm"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// cases are what LVM must do beyond storagetest.
var cases = []struct {
	name string
	run  func(*env)
}{
	{"scattered space is used and reads zero", scatteredSpace},
	{"an open volume is neither erased nor deleted", openVolume},
	{"what a killed lvm left suspended is resumed", suspended},
	{"a volume that somebody else suspends is refreshed", refreshed},
	{"a drive changes its layout only when it is empty", layouts},
	{"a pulled drive with a linear volume leaves no mapping", pulledWith(linear)},
	{"a pulled drive with a thin volume leaves no mapping", pulledWith(thin)},
	{"a pulled drive with an adopted group leaves no mapping", pulledWithAnAdoptedGroup},
	{"an open volume of a pulled drive keeps only its own mapping", pulledWithAnOpenVolume},
	{"an unfinished group is replaced", unfinished},
	{"a foreign physical volume is left alone", foreignDrive},
	{"a snapshot outlives its source and a reboot", snapshotOutlives},
	{"a pool promises what its ratio allows", overcommit},
	{"shared blocks count once, and the pool holds every volume overwritten whole", sharedBlocks},
	{"a snapshot that outgrows the pool while it is taken is removed", outgrown},
	{"what was never written is a hole", holes},
	{"volumes and snapshots say whose they are", labels},
	{"the metadata is read again only after a change by somebody else", cachedMetadata},
}

func labels(e *env) {
	a, b, driver := e.volume(thin, "a", 16*mib), e.volume(thin, "b", 16*mib), lvm.NewThin(e.api, e, e.host)
	want := map[string]v1alpha1.Orphan{}
	for _, p := range []*v1alpha1.NVMePartition{a, b} {
		p.Annotations = map[string]string{v1alpha1.RequestedByAnnotation: "shop/" + p.Name}
		d, s := e.create(p, nil), e.node.Snapshot("of-"+p.Name, p)
		taken, err := driver.CreateSnapshot(e.Context(), p, s)
		e.must(err)
		o := v1alpha1.Orphan{Name: medium.Name(s), ID: taken.ID, Backend: "lvm-thin", Size: 16 * mib, Label: medium.SnapshotLabelOf(s, p).String()}
		if p == a {
			o.Source, want[d.Name] = d.Name, v1alpha1.Orphan{Name: d.Name, ID: d.ID, Backend: o.Backend, Size: o.Size, Label: medium.LabelOf(p).String()}
		}
		want[o.Name] = o
	}
	e.must(driver.Delete(e.Context(), b))
	e.reboot()
	contents, err := driver.List(e.Context(), e.drive, media.VolumeGroup)
	e.must(err)
	got, err := driver.Describe(e.Context(), e.drive, contents.Volumes)
	if e.must(err); len(got) != len(want) || slices.ContainsFunc(got, func(o v1alpha1.Orphan) bool { return o != want[o.Name] }) {
		e.Errorf("described are %+v, want %+v", got, want)
	}
}

// countingRunner counts the runs of lvm.
type countingRunner struct {
	command.Runner
	runs *int
}

func (c countingRunner) Run(ctx context.Context, cmd command.Cmd) (command.Result, error) {
	if cmd.Name == "lvm" {
		*c.runs++
	}
	return c.Runner.Run(ctx, cmd)
}

func cachedMetadata(e *env) {
	other, runs := e.driver(linear), 0
	e.config.Runner = countingRunner{e.config.Runner, &runs}
	e.restart()
	create := func(name string, want int) *v1alpha1.NVMePartition {
		p := e.volume(linear, name, 16*mib)
		if runs = 0; e.dirty(e.create(p, nil)) != 0 || want > 0 && runs != want {
			e.Errorf("%s shows old data, or lvm ran %d times for it and not %d", name, runs, want)
		}
		e.write(e.find(p))
		return p
	}
	first, second := create("a", 0), create("b", 1)
	runs = 0
	if e.must(e.of(second).Delete(e.Context(), second)); runs != 1 {
		e.Errorf("lvm ran %d times for a deletion, want once", runs)
	}
	create("c", 1)
	foreign, err := other.Create(e.Context(), e.volume(linear, "d", 16*mib), nil)
	e.must(err)
	e.write(foreign)
	create("e", 2)
	if e.dirty(foreign) != 16*mib || e.dirty(e.find(first)) != 16*mib {
		e.Error("a volume was zeroed for another")
	}
}

func scatteredSpace(e *env) {
	all := capacity.LVM(capacity.Allocatable(driveSize))
	a, b, c := e.volume(linear, "a", 16*mib), e.volume(linear, "b", 16*mib), e.volume(linear, "c", 16*mib)
	for _, p := range []*v1alpha1.NVMePartition{a, b, c} {
		if d := e.create(p, nil); e.dirty(d) != 0 {
			e.Fatalf("%s shows old data", p.Name)
		}
	}
	e.write(e.find(a))
	e.write(e.find(b))
	e.must(e.of(a).Delete(e.Context(), a))
	e.restart()
	b.Spec.Size = all - c.Spec.Size
	size, err := e.of(b).Expand(e.Context(), b)
	e.must(err)
	if dirty := e.dirty(e.find(b)); size != b.Spec.Size || dirty != 16*mib {
		e.Errorf("expanded to %d of %d bytes, of which %d are not zero; 16 MiB were written", size, b.Spec.Size, dirty)
	}
	if e.dirty(e.find(c)) != 0 {
		e.Error("the neighbour has changed")
	}
}

func openVolume(e *env) {
	p := e.volume(linear, "a", 16*mib)
	d := e.create(p, nil)
	e.write(d)
	closeIt := e.open(d)
	err := e.of(p).Delete(e.Context(), p)
	closeIt()
	if dirty := e.dirty(e.find(p)); err == nil || dirty != 16*mib {
		e.Errorf("Delete: %v; %d bytes are left", err, dirty)
	}
}

func refreshed(e *env) {
	p := e.volume(linear, "a", 16*mib)
	d := e.create(p, nil)
	e.write(d)
	e.suspend(d.Name)
	if dirty := e.dirty(e.find(p)); dirty != 16*mib {
		e.Errorf("%d bytes are left of 16 MiB", dirty)
	}
}

func suspended(e *env) {
	p := e.volume(thin, "a", 16*mib)
	d := e.create(p, nil)
	for _, name := range []string{d.Name, "pool"} {
		e.suspend(name)
		e.restart()
		if _, err := e.of(p).Scan(e.Context())(p); err == nil {
			e.Errorf("Scan misses that %s is suspended", name)
		}
		e.write(e.find(p))
	}
}

func layouts(e *env) {
	partition := drive.SpecOf(e.node.Partition("partition", 16*mib))
	e.must(e.tables.Init(e.Context(), e.drive))
	_, err := e.tables.Create(e.Context(), e.drive, partition)
	e.must(err)
	a, b := e.volume(linear, "a", 16*mib), e.volume(thin, "b", 16*mib)
	_, err = e.of(a).Create(e.Context(), a, nil)
	e.want(err, storage.ErrBusy)
	e.must(e.of(a).Delete(e.Context(), a))
	e.must(e.tables.Delete(e.Context(), e.drive, partition.UUID))

	e.create(a, nil)
	e.want(e.tables.Init(e.Context(), e.drive), storage.ErrBusy)
	e.must(e.tables.Delete(e.Context(), e.drive, partition.UUID))
	_, err = e.of(b).Create(e.Context(), b, nil)
	e.want(err, storage.ErrBusy)
	if released, err := e.of(a).Release(e.Context(), a); released || err != nil {
		e.Fatalf("Release with a volume = %t, %v", released, err)
	}
	e.must(e.of(a).Delete(e.Context(), a))

	e.write(e.create(b, nil))
	e.must(e.of(b).Delete(e.Context(), b))
	if released, err := e.of(b).Release(e.Context(), b); !released || err != nil || e.verdict() != media.Blank {
		e.Errorf("Release = %t, %v; the drive is %s", released, err, e.verdict())
	}
}

// failing refuses one command of lvm, as if the agent had died before it.
type failing struct {
	command.Runner
	name string
}

func (f failing) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	if c.Args[0] == f.name {
		return command.Result{}, commandtest.ErrKilled
	}
	return f.Runner.Run(ctx, c)
}

func unfinished(e *env) {
	p, runner := e.volume(thin, "a", 16*mib), e.config.Runner
	for _, name := range []string{"vgcreate", "vgchange"} {
		e.config.Runner = failing{runner, name}
		e.restart()
		_, err := e.of(p).Create(e.Context(), p, nil)
		e.want(err, commandtest.ErrKilled)
	}
	e.config.Runner = runner
	e.restart()
	if d := e.create(p, nil); e.dirty(d) != 0 {
		e.Error("the volume shows old data")
	}
}

func foreignDrive(e *env) {
	e.foreign()
	p := e.volume(thin, "a", 16*mib)
	_, err := e.of(p).Create(e.Context(), p, nil)
	e.want(err, storage.ErrForeign)
	e.want(e.of(p).Delete(e.Context(), p), storage.ErrForeign)
	if _, err := e.of(p).Release(e.Context(), p); err != nil || e.verdict() != media.Foreign || e.of(p).Changes(serial) != 0 {
		e.Errorf("Release: %v; the drive is %s after %d changes", err, e.verdict(), e.of(p).Changes(serial))
	}
}

func (e *env) snapshot(name string, of *v1alpha1.NVMePartition) (*v1alpha1.Snapshot, error) {
	s := e.node.Snapshot(name, of)
	taken, err := e.of(of).(storage.Snapshotter).CreateSnapshot(e.Context(), of, s)
	if s.Status.BackendGUID = taken.ID; err == nil && taken.CreatedAt.Year() < 2026 {
		return nil, fmt.Errorf("snapshot %s was taken at %s", name, taken.CreatedAt)
	}
	return s, err
}

func snapshotOutlives(e *env) {
	source, empty, restored := e.volume(thin, "a", 16*mib), e.volume(thin, "b", 16*mib), e.volume(thin, "c", 32*mib)
	e.write(e.create(source, nil))
	s, err := e.snapshot("s", source)
	e.must(err)
	e.must(e.of(source).Delete(e.Context(), source))
	e.reboot()
	e.restart()
	if c, err := e.of(source).List(e.Context(), e.drive, media.VolumeGroup); err != nil || len(c.Volumes) != 1 || c.Group.Pool != nil {
		e.Fatalf("List of an inactive pool = %+v, %v", c, err)
	}
	if d := e.create(restored, &objects.Source{Snapshot: s}); d.SizeBytes != 32*mib || e.dirty(d) < 16*mib {
		e.Errorf("restored %+v lacks the data", d)
	}
	e.create(empty, nil)
	e.reboot()
	if e.dirty(e.find(empty)) != 0 || e.dirty(e.find(restored)) < 16*mib {
		e.Error("after a reboot the volumes have other data")
	}
}

func overcommit(e *env) {
	all := capacity.LVM(capacity.Allocatable(driveSize))
	p := e.volume(thin, "a", all)
	e.write(e.create(p, nil))
	_, err := e.snapshot("s1", p)
	e.want(err, storage.ErrNoSpace)

	e.changeDevice(func(s *v1alpha1.NVMeDeviceStatus) { s.OvercommitRatio = 3.5 })
	_, err = e.snapshot("s1", p)
	e.must(err)
	placed := e.volume(thin, "placed", all)
	e.must(e.api.Create(e.Context(), placed))
	e.must(e.api.Create(e.Context(), e.volume(thin, "placed-too", all)))
	_, err = e.snapshot("s2", p)
	e.want(err, storage.ErrNoSpace)

	p.Spec.Size += 4 * mib
	e.changeDevice(func(s *v1alpha1.NVMeDeviceStatus) {
		s.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionThinPoolHealthy, Status: metav1.ConditionFalse}}
	})
	_, err = e.of(p).Expand(e.Context(), p)
	e.want(err, storage.ErrNoSpace)

	c, err := e.of(p).List(e.Context(), e.drive, media.VolumeGroup)
	e.must(err)
	if g := c.Group; len(c.Volumes) != 2 || g.Manager != thin || g.CapacityBytes != all || g.Pool.MetadataPercent == 0 || g.Pool.Full || g.Pool.Fault != "" {
		e.Errorf("List = %+v, group %+v, pool %+v", c, g, g.Pool)
	}
}

// pulledWith releases a drive that is missing, as the agent does after its last volume was abandoned.
func pulledWith(manager v1alpha1.VolumeManager) func(*env) {
	return func(e *env) {
		p := e.volume(manager, "abandoned", 16*mib)
		e.write(e.create(p, nil))

		e.pulled = true
		released, err := e.driver(manager).Release(e.Context(), p)
		e.must(err)
		left, err := e.config.Mapper.Names(e.drive.VolumeGroup())
		e.must(err)
		if !released || len(left) > 0 {
			e.Fatalf("released %t, with the mappings %v", released, left)
		}

		e.pulled = false
		if e.dirty(e.find(p)) == 0 {
			e.Error("the volume has lost its data")
		}
	}
}

// An adopted group is named after the serial number that its drive had before.
func pulledWithAnAdoptedGroup(e *env) {
	p := e.volume(thin, "abandoned", 16*mib)
	e.create(p, nil)
	p.Spec.ParentDeviceSerialNumber = "RECOVERED"

	e.pulled = true
	released, err := e.of(p).Release(e.Context(), p)
	e.must(err)
	left, err := e.config.Mapper.Names(e.drive.VolumeGroup())
	e.must(err)
	if !released || len(left) > 0 {
		e.Errorf("released %t, with the mappings %v", released, left)
	}
}

func pulledWithAnOpenVolume(e *env) {
	last := e.volume(linear, "open", 16*mib)
	open := e.create(last, nil)
	for _, name := range []string{"a", "b", "c"} {
		e.create(e.volume(linear, name, 16*mib), nil)
	}
	defer e.open(open)()

	e.pulled = true
	released, err := e.driver(linear).Release(e.Context(), last)
	e.must(err)
	left, err := e.config.Mapper.Names(e.drive.VolumeGroup())
	e.must(err)
	if want := []string{devmapper.Name(open.StoreName, open.Name)}; !released || !slices.Equal(left, want) {
		e.Errorf("released %t, with the mappings %v; want only %v", released, left, want)
	}
}
