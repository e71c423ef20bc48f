package zfs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

// one reads the dataset of that name: ErrNotFound.
func (m *Manager) one(ctx context.Context, p Pool, name string) (dataset, error) {
	found, err := m.get(ctx, properties, "--", name)
	if errors.Is(err, ErrNotFound) {
		// So ZFS also says when the whole pool is gone.
		if gone := m.present(ctx, p); gone != nil {
			err = gone
		}
	}
	if err != nil {
		return dataset{}, err
	}
	if len(found) != 1 || found[0].name != name {
		return dataset{}, fmt.Errorf("ZFS answered %+v when it was asked for %s", found, name)
	}
	return found[0], nil
}

// find reads one volume. ErrNotFound: there is none. ErrForeign: there is a dataset
// of that name which is of another type, or belongs to another object.
func (m *Manager) find(ctx context.Context, p Pool, s Spec) (Volume, error) {
	d, err := m.one(ctx, p, s.On(p))
	if err != nil {
		return Volume{}, err
	}
	return s.volumeOf(d)
}

func (s Spec) volumeOf(d dataset) (Volume, error) {
	v, err := d.volume()
	switch {
	case err != nil:
	case v.Filesystem != s.Filesystem:
		err = fmt.Errorf("%w: %s is a %s", ErrForeign, d.name, d.values["type"])
	case s.Adopted == "" && v.UID != s.UID:
		err = fmt.Errorf("%w: property %s of %s is %q, not %q", ErrForeign, UIDProperty, d.name, v.UID, s.UID)
	case s.Adopted != "" && v.Filesystem:
		v.SizeBytes, err = d.capacity()
	}
	return v, err
}

// findAll reads the volumes of a batch with one program, and returns find for them. A volume of which that program has
// said neither what it is nor that it is absent is read again by itself, so its trouble stays its own.
func findAll[In interface{ On(Pool) string }, Out any](ctx context.Context, m *Manager, p Pool, calls []*lock.Call[In, Out]) func(Spec) (Volume, error) {
	var names []string
	for _, c := range lock.Going(calls) {
		names = append(names, c.In.On(p))
	}
	var found []dataset
	var stderr string
	if len(names) > 1 {
		var err error
		slices.Sort(names) // the clones of a burst have one source
		found, err = m.get(ctx, append([]string{properties, "--"}, slices.Compact(names)...)...)
		if failed, ok := errors.AsType[*failedError](err); ok && errors.Is(err, ErrNotFound) && m.present(ctx, p) == nil {
			found, _ = parseDatasets(failed.lines)
			stderr = failed.stderr
		}
	}
	return func(s Spec) (Volume, error) {
		name := s.On(p)
		if i := slices.IndexFunc(found, func(d dataset) bool { return d.name == name }); i >= 0 {
			return s.volumeOf(found[i])
		}
		if strings.Contains(stderr, "cannot open '"+name+"': dataset does not exist") {
			return Volume{}, fmt.Errorf("%w: %s", ErrNotFound, name)
		}
		return m.find(ctx, p, s)
	}
}

// Find returns the volume of the spec: ErrNotFound, ErrForeign. It has a lock of its own, so that
// an attachment does not wait for a sample or for the changes of other volumes.
func (m *Manager) Find(ctx context.Context, p Pool, s Spec) (Volume, error) {
	return m.finds.Do(ctx, p.key(), s)
}

func (m *Manager) findEach(ctx context.Context, k poolKey, calls []*lock.Call[Spec, Volume]) error {
	find := findAll(ctx, m, k.pool(), calls)
	for _, c := range calls {
		c.Out, c.Err = find(c.In)
	}
	return nil
}
