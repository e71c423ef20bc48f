package zfs

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

// Create makes sure that the volume exists, and returns it. One that exists already
// stays as it is, whatever its size. ErrForeign: the name is taken by another one.
// ErrKeyMissing, ErrKeyRefused: it is to be encrypted, and nothing was made.
func (m *Manager) Create(ctx context.Context, p Pool, s Spec) (Volume, error) {
	v, err := m.creations.Do(ctx, p.key(), creation{Spec: s, pool: p})
	if err != nil {
		return Volume{}, fmt.Errorf("create %s on pool %s: %w", s, p, err)
	}
	return v, nil
}

// creation is a volume that is wanted.
type creation struct {
	Spec
	pool Pool
	// from is nil for a volume that begins empty; source is the snapshot that it names.
	from   *SnapshotSpec
	source Snapshot
}

type creationCall = lock.Call[creation, Volume]

// createAll checks all creations, makes the volumes that are absent, and reads those back.
func (m *Manager) createAll(ctx context.Context, p Pool, calls []*creationCall) error {
	find, space, sourceOf := findAll(ctx, m, p, calls), m.budget(), m.sources(ctx, p, calls)
	var absent, clones []*creationCall
	for _, c := range calls {
		in := &c.In
		if in.from != nil {
			clones = append(clones, c)
		}
		switch c.Out, c.Err = find(in.Spec); {
		case errors.Is(c.Err, ErrNotFound):
			absent = append(absent, c)
			if in.source, c.Err = sourceOf(*in); c.Err == nil {
				c.Err = space.admitNew(ctx, in.pool, in.Spec)
			}
		case c.Err == nil && in.from != nil:
			c.Err = space.admitRest(ctx, in.pool, c.Out, in.Spec)
		}
	}
	atOnce(absent, func(c *creationCall) (err error) {
		if c.In.from == nil {
			err = m.create(c.Ctx, p, c.In.Spec)
		} else {
			_, err = m.run(c.Ctx, "zfs", slices.Concat([]string{"clone"}, c.In.options(), []string{"--", c.In.source.Name, c.In.On(p)})...)
		}
		if errors.Is(err, ErrExists) {
			return nil // the read-back says whose it is
		}
		return err
	})
	m.readBack(ctx, p, absent)
	atOnce(clones, func(c *creationCall) error { return m.completeClone(c.Ctx, c.Out, &c.In.Spec) })
	m.readBack(ctx, p, clones)
	for _, c := range lock.Going(append(absent, clones...)) {
		c.Out, c.Err = sized(c.Out, c.In.SizeBytes)
	}
	return nil
}

func (m *Manager) readBack(ctx context.Context, p Pool, calls []*creationCall) {
	find := findAll(ctx, m, p, calls)
	for _, c := range lock.Going(calls) {
		c.Out, c.Err = find(c.In.Spec)
	}
}

func (m *Manager) create(ctx context.Context, p Pool, s Spec) (err error) {
	size := strconv.FormatInt(s.SizeBytes, 10)
	var args []string
	switch {
	case s.Filesystem && s.Thin:
		args = []string{"create", "-u", "-o", "refquota=" + size}
	case s.Filesystem:
		args = []string{"create", "-u", "-o", "refquota=" + size, "-o", "refreservation=" + size}
	case s.Thin:
		args = []string{"create", "-s", "-V", size}
	default:
		args = []string{"create", "-V", size}
	}
	args = append(args, s.options()...)
	if s.BlockSize != 0 {
		args = append(args, "-o", "volblocksize="+strconv.FormatInt(int64(s.BlockSize), 10))
	}
	var key []byte
	if s.Key != nil {
		if key, err = s.Key.read(ctx); err != nil {
			return err
		}
		args = append(args, "-o", "encryption=aes-256-gcm", "-o", "keyformat=raw", "-o", "keylocation=prompt")
	}
	args = append(args, "--", s.On(p))
	if _, err = m.feed(ctx, key, "zfs", args...); errors.Is(err, ErrNoParent) {
		for _, parent := range []string{p.Name + root, path.Dir(s.On(p))} {
			if err := m.parent(ctx, parent); err != nil {
				return err
			}
		}
		_, err = m.feed(ctx, key, "zfs", args...)
	}
	return err
}

// options are the properties of a volume, whether it begins empty or as a clone. Nothing
// of this node shall look for partitions in a zvol, and ZFS shall not mount a filesystem.
func (s Spec) options() []string {
	hidden := "volmode=dev"
	if s.Filesystem {
		hidden = "canmount=noauto"
	}
	args := []string{"-o", UIDProperty + "=" + s.UID, "-o", hidden}
	if s.Label != "" {
		args = append(args, "-o", labelProperty+"="+s.Label)
	}
	if s.Thin {
		args = append(args, "-o", thinProperty+"=on")
	}
	if s.Compression != "" {
		args = append(args, "-o", "compression="+s.Compression)
	}
	if s.RecordSize != 0 {
		args = append(args, "-o", "recordsize="+strconv.Itoa(int(s.RecordSize)))
	}
	return args
}

// parent makes sure that a dataset exists which holds others. It is never mounted.
func (m *Manager) parent(ctx context.Context, name string) error {
	_, err := m.run(ctx, "zfs", "create", "-u", "-o", "canmount=off", "-o", "mountpoint=none", "--", name)
	if errors.Is(err, ErrExists) {
		return nil
	}
	return err
}
