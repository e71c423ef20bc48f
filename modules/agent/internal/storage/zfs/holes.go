package zfs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// holesSnapshot ends the name of the snapshot that exists while the holes of a zvol are read. One that a killed
// agent has left is destroyed when they are read again, or with the zvol.
const holesSnapshot = "@distort-holes"

var _ storage.HoleFinder = (*Driver)(nil)

// Holes implements storage.HoleFinder. A zvol with a reservation gets none, since its snapshot would
// take as much again as the zvol holds.
func (d *Driver) Holes(ctx context.Context, v v1alpha1.Slice) ([]v1alpha1.ByteRange, error) {
	t, err := d.locateForGrowth(ctx, v)
	if err != nil || !t.spec.Thin || t.spec.Filesystem {
		return nil, err
	}
	return d.ZFS.Holes(ctx, t.pool, t.spec, t.Status.DatasetGUID)
}

// Holes returns those of a zvol with this recorded GUID. ZFS shows them only in the stream of a snapshot, so
// this reads all that the zvol holds. The pool is not locked meanwhile.
func (m *Manager) Holes(ctx context.Context, p Pool, s Spec, guid string) ([]v1alpha1.ByteRange, error) {
	v, err := onPool(ctx, m, p, func(ctx context.Context) (Volume, error) {
		v, err := m.findRecorded(ctx, p, s, guid)
		if err == nil {
			_, err = m.lastingSnapshots(ctx, p, v.Dataset)
		}
		if err == nil {
			err = m.budget().admit(ctx, p, v.share(p, v.WrittenBytes), v.Thin)
		}
		if err != nil {
			return v, err
		}
		return v, m.takeSnapshots(ctx, p, nil, []string{v.Dataset + holesSnapshot})
	})
	var holes storage.HoleList
	if err == nil {
		send := command.New("zfs", "send", "--raw", "--", v.Dataset+holesSnapshot)
		send.Read = func(stream io.Reader) error { return readWrites(stream, holes.Allocated) }
		_, err = m.runner.Run(ctx, send)
	}
	if !errors.Is(err, ErrForeign) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*commandTimeout)
		defer cancel()
		_, left := onPool(ctx, m, p, func(ctx context.Context) ([]Snapshot, error) { return m.lastingSnapshots(ctx, p, s.On(p)) })
		err = errors.Join(err, left)
	}
	if err != nil {
		return nil, fmt.Errorf("find the holes of %s on pool %s: %w", s, p, err)
	}
	return holes.Finish(v.SizeBytes), nil
}

// lastingSnapshots destroys the holesSnapshot of a dataset, and lists its other snapshots.
func (m *Manager) lastingSnapshots(ctx context.Context, p Pool, dataset string) ([]Snapshot, error) {
	all, err := m.snapshots(ctx, p, "-d", "1", "-t", "snapshot", snapshotProperties, "--", dataset)
	if i := slices.IndexFunc(all, func(s Snapshot) bool { return s.Name == dataset+holesSnapshot }); i >= 0 {
		_, err = m.run(ctx, "zfs", "destroy", "--", all[i].Name)
		all = slices.Delete(all, i, i+1)
	}
	return all, err
}
