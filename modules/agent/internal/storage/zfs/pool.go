package zfs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

// Pool is a pool that is imported on this node.
type Pool struct {
	// GUID is its identity, a decimal number.
	GUID string
	// Name is what it is called now.
	Name string
	// Health is ZFS's word, such as ONLINE. It is no proof that the pool works; see
	// Check.
	Health string
	// ReadOnly pools cannot be changed.
	ReadOnly bool
	// OvercommitRatio is that of its StorageNode; Pools leaves it 0, which means 1.
	OvercommitRatio float64
	// Placed are the volumes that were placed on it and may not exist yet. Snapshots and expansions leave
	// space for them.
	Placed []Spec
}

// Online reports whether ZFS calls the pool usable.
func (p Pool) Online() bool { return p.Health == "ONLINE" || p.Degraded() }

// Degraded reports whether the pool works with a missing or failing disk.
func (p Pool) Degraded() bool { return p.Health == "DEGRADED" }

// Usable says why nothing can be changed on the pool, as far as ZFS knows.
func (p Pool) Usable() error {
	switch {
	case p.Health == "SUSPENDED":
		return fmt.Errorf("pool %s: %w", p, ErrSuspended)
	case !p.Online():
		return fmt.Errorf("pool %s: %w: its health is %s", p, ErrUnhealthy, p.Health)
	case p.ReadOnly:
		return fmt.Errorf("pool %s: %w", p, ErrReadOnly)
	}
	return nil
}

func (p Pool) String() string { return fmt.Sprintf("%s (%s)", p.GUID, p.Name) }

// ValidGUID reports whether s is a pool's GUID as ZFS prints it.
func ValidGUID(s string) bool {
	n, err := strconv.ParseUint(s, 10, 64)
	return err == nil && n != 0 && strconv.FormatUint(n, 10) == s
}

// Pools lists all imported pools. It reads no disk.
func (m *Manager) Pools(ctx context.Context) ([]Pool, error) {
	pools, err := m.listPools(ctx)
	if err != nil {
		return nil, fmt.Errorf("list pools: %w", err)
	}
	return slices.Clone(pools), nil
}

func (m *Manager) readPools(ctx context.Context) (out []Pool, _ error) {
	lines, err := m.run(ctx, "zpool", "list", "-Hp", "-o", "name,guid,health,readonly")
	if err != nil {
		return nil, err
	}
	for _, line := range lines {
		f, err := fields(line, 4)
		if err != nil {
			return nil, err
		}
		if !ValidGUID(f[1]) {
			return nil, fmt.Errorf("pool %q has GUID %q, which is not a decimal number", f[0], f[1])
		}
		out = append(out, Pool{Name: f[0], GUID: f[1], Health: f[2], ReadOnly: f[3] == "on"})
	}
	return out, nil
}

// present makes sure that the pool's name still is this pool's: ErrNoPool.
func (m *Manager) present(ctx context.Context, p Pool) error {
	lines, err := m.run(ctx, "zpool", "list", "-Hp", "-o", "guid", "--", p.Name)
	switch {
	case err != nil:
		return err
	case !slices.Equal(lines, []string{p.GUID}):
		return fmt.Errorf("%w: %s is pool %s now", ErrNoPool, p.Name, strings.Join(lines, " "))
	}
	return nil
}

// Select returns the imported pool with this GUID. Its ErrNoPool names the imported pools that are not
// declared, because one of them may be the pool that was meant.
func Select(guid string, declared []string, imported []Pool) (Pool, error) {
	var others []string
	for _, p := range imported {
		if p.GUID == guid {
			return p, nil
		}
		if !slices.Contains(declared, p.GUID) {
			others = append(others, ", pool "+p.String()+" is imported and not declared")
		}
	}
	slices.Sort(others)
	return Pool{}, fmt.Errorf("%w: pool %s is declared and not imported%s", ErrNoPool, guid, strings.Join(others, ""))
}

// labelBytes is how much Check reads: the first block of a vdev's label.
const labelBytes = 4096

// Check proves that the pool can be read now: of each top-level vdev at least one
// disk has answered a read that no cache could answer. ZFS itself calls a pool
// ONLINE whose only disk was pulled out, and answers reads of it from memory.
func (m *Manager) Check(ctx context.Context, p Pool) error {
	if err := p.Usable(); err != nil {
		return err
	}
	_, err := m.checkDisks(ctx, p.key())
	return err
}

func (m *Manager) readDisks(ctx context.Context, p Pool) error {
	var vdevs []vdev
	lines, err := m.run(ctx, "zpool", "list", "-vHpP", "--", p.Name)
	if err == nil {
		vdevs, err = parseVdevs(lines)
	}
	if err != nil {
		return fmt.Errorf("list the disks of pool %s: %w", p, err)
	}
	for _, v := range vdevs {
		if err := m.readAny(ctx, v); err != nil {
			return fmt.Errorf("pool %s: %w: no disk of %s answers: %w", p, ErrUnhealthy, v.name, err)
		}
	}
	return nil
}

func (m *Manager) readAny(ctx context.Context, v vdev) error {
	var errs []error
	for _, disk := range v.disks {
		_, err := lock.With(ctx, m.opens, disk, func(ctx context.Context) (bool, error) {
			return m.blocks.IsZero(ctx, disk, 0, labelBytes)
		})
		if err == nil {
			return nil
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// vdev is a top-level vdev that holds data.
type vdev struct {
	name  string
	disks []string
}

// parseVdevs reads `zpool list -vHpP`: the pool, then a line for each vdev, flat.
// A top-level vdev has a number for what is allocated on it, and what belongs to
// one has "-". The heading of a class of vdevs is padded with blanks, even with -H.
// After the headings logs, cache and spare comes what the pool can do without.
func parseVdevs(lines []string) ([]vdev, error) {
	var out []vdev
	spare := false
	for i, line := range lines {
		if i == 0 {
			continue // the pool itself
		}
		f := strings.Split(strings.TrimPrefix(line, "\t"), "\t")
		name := f[0]
		heading, _, _ := strings.Cut(name, " ")
		switch {
		case heading == "logs" || heading == "cache" || heading == "spare":
			spare = true
		case heading == "special" || heading == "dedup":
			spare = false
		case spare:
		case len(f) < 3:
			return nil, fmt.Errorf("line %q of ZFS names no vdev", line)
		case f[2] != "-":
			out = append(out, vdev{name: name})
			if strings.HasPrefix(name, "/") {
				out[len(out)-1].disks = []string{name}
			}
		case strings.HasPrefix(name, "/") && len(out) > 0:
			out[len(out)-1].disks = append(out[len(out)-1].disks, name)
		}
	}
	if len(out) == 0 {
		return nil, errors.New("ZFS names no vdev")
	}
	return out, nil
}
