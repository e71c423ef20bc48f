package lvm_test

import (
	"context"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func (e *env) wantHeld(p *v1alpha1.NVMePartition, want int64) {
	e.Helper()
	if got, err := e.of(p).(storage.SnapshotCounter).SnapshotBytes(e.Context(), p); err != nil || got != want {
		e.Fatalf("the snapshots hold %d bytes (%v), want %d", got, err, want)
	}
}

func sharedBlocks(e *env) {
	all := capacity.LVM(capacity.Allocatable(driveSize))
	const size = 32 * mib
	p, rest := e.volume(thin, "a", size), e.volume(thin, "rest", all-3*size)
	d, other := e.create(p, nil), e.create(rest, nil)
	snapshots := map[string]*v1alpha1.Snapshot{}
	take := func(held int64, names ...string) {
		for _, name := range names {
			s, err := e.snapshot(name, p)
			e.must(err)
			snapshots[name] = s
		}
		e.wantHeld(p, held)
	}
	take(0, "empty")
	e.write(d)
	take(size, "first", "first-again")
	e.write(d)
	take(2*size, "second", "second-again") // nothing is free for the latter

	_, err := e.of(p).Create(e.Context(), e.volume(thin, "more", capacity.Unit), nil)
	e.want(err, storage.ErrNoSpace)
	e.write(d)
	e.write(other)
	_, err = e.snapshot("third", p)
	e.want(err, storage.ErrNoSpace)
	c, err := e.of(p).List(e.Context(), e.drive, media.VolumeGroup)
	if e.must(err); c.Group.Pool.Full || c.Group.PromisedBytes != all || len(c.Volumes) != 7 {
		e.Fatalf("%d volumes in group %+v with pool %+v", len(c.Volumes), c.Group, c.Group.Pool)
	}

	remove := func(name string, held int64) {
		e.must(e.of(p).(storage.Snapshotter).DeleteSnapshot(e.Context(), p, snapshots[name]))
		e.wantHeld(p, held)
	}
	remove("first", 2*size)
	e.must(e.of(p).Delete(e.Context(), p))
	e.reboot()
	e.restart()
	// As an agent leaves it that is killed while it measures.
	e.find(rest)
	_, err = e.config.Runner.Run(e.Context(), command.New("dmsetup", "message", "--", identity.VolumeGroup(serial)+"-pool-tpool", "0", "reserve_metadata_snap"))
	e.must(err)
	remove("first-again", size)
}

func holes(e *env) {
	p := e.volume(thin, "a", 16*mib)
	want := func(ranges ...v1alpha1.ByteRange) {
		e.Helper()
		if got, err := e.of(p).(storage.HoleFinder).Holes(e.Context(), p); err != nil || !slices.Equal(got, ranges) {
			e.Errorf("the holes are %v (%v), want %v", got, err, ranges)
		}
	}
	d := e.create(p, nil)
	want(v1alpha1.ByteRange{Length: 16 * mib})
	e.write(d)
	want()
	p.Spec.Size += 8 * mib
	_, err := e.of(p).Expand(e.Context(), p)
	e.must(err)
	want(v1alpha1.ByteRange{Offset: 16 * mib, Length: 8 * mib})
}

// beforeCreate calls do before each lvcreate.
type beforeCreate struct {
	command.Runner
	do func()
}

func (b beforeCreate) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	if c.Args[0] == "lvcreate" {
		b.do()
	}
	return b.Runner.Run(ctx, c)
}

func outgrown(e *env) {
	p := e.volume(thin, "a", 16*mib)
	d := e.create(p, nil)
	e.create(e.volume(thin, "rest", capacity.LVM(capacity.Allocatable(driveSize))-16*mib), nil)
	e.config.Runner = beforeCreate{e.config.Runner, func() { e.write(d) }}
	e.restart()
	_, err := e.snapshot("s", p)
	e.want(err, storage.ErrNoSpace)
	if c, err := e.of(p).List(e.Context(), e.drive, media.VolumeGroup); err != nil || len(c.Volumes) != 2 {
		e.Errorf("List = %+v, %v", c, err)
	}
}
