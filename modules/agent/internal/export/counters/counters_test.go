package counters

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/agent/internal/host/devmapper"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const mib = 1 << 20

// mapper has one mapping at most, over devices of one size.
type mapper struct {
	name, below  string
	size, mapped int64
	regions      map[devmapper.Region][]bool
}

const frontNode, device = "/dev/dm-0", "/dev/nvme0n1p1"

func (m *mapper) Find(name string) (devmapper.Device, bool, error) {
	return devmapper.Device{Path: frontNode, SizeBytes: m.mapped, Below: strings.Fields(m.below)}, name == m.name, nil
}
func (m *mapper) NameOf(node string) string    { return map[string]string{frontNode: m.name}[node] }
func (m *mapper) SizeOf(string) (int64, error) { return m.size, nil }
func (m *mapper) Below(string) string          { return m.below }

func (m *mapper) Map(name, below string, size int64) error {
	m.name, m.below, m.mapped = name, below, size
	return nil
}

func (m *mapper) Remove(context.Context, string) error {
	clear(m.regions)
	return m.Map("", "", 0)
}

func (m *mapper) Regions(name string) ([]devmapper.Region, error) {
	if name != m.name {
		return nil, unix.ENXIO
	}
	return slices.Collect(maps.Keys(m.regions)), nil
}

func (m *mapper) AddRegion(_, label string, size int64) error {
	m.regions[devmapper.Region{Size: size, Area: mib, Label: label}] = make([]bool, size/mib)
	return nil
}

func (m *mapper) DeleteRegion(_ string, r devmapper.Region) error {
	delete(m.regions, r)
	return nil
}

func (m *mapper) Written(_ string, r devmapper.Region) ([]bool, error) { return m.regions[r], nil }

func TestCountersLastOnlyWhileNoWriteCanPassThem(t *testing.T) {
	export := func(c *Counters, device string, now Serving, want string) error {
		got, err := c.Front(t.Context(), "v", device, func() (Serving, error) { return now, nil })
		if got != want {
			return errors.Join(err, fmt.Errorf("%s is exported, want %s", got, want))
		}
		return err
	}
	begin := func(c *Counters, id, keep string) error {
		_, err := c.Begin("v", device, "cache", v1alpha1.CheckpointRequest{ID: id, Keep: keep})
		return err
	}
	for name, test := range map[string]struct {
		happens func(*Counters, *mapper) error
		last    bool
	}{
		"the request is repeated": {func(c *Counters, _ *mapper) error { return begin(c, "one", "") }, true},
		"the next keeps them":     {func(c *Counters, _ *mapper) error { return begin(c, "two", "one") }, true},
		"the next does not":       {func(c *Counters, _ *mapper) error { return begin(c, "two", "") }, false},
		"an expansion":            {func(c *Counters, m *mapper) error { m.size *= 2; return c.Expand("v") }, true},
		"another holder": {func(c *Counters, _ *mapper) error {
			return errors.Join(c.Release("v"), export(c, device, Serving{Device: device}, frontNode))
		}, true},
		"a host has the device itself": {func(c *Counters, _ *mapper) error {
			return errors.Join(c.Release("v"), export(c, device, Serving{device, true}, device))
		}, false},
		"the drive is plugged in again": {func(c *Counters, _ *mapper) error {
			return export(c, "/dev/nvme1n1p1", Serving{frontNode, true}, "/dev/nvme1n1p1")
		}, false},
	} {
		m := &mapper{size: 4 * mib, regions: map[devmapper.Region][]bool{}}
		c := &Counters{Mapper: m}
		err := errors.Join(export(c, device, Serving{}, frontNode), begin(c, "one", ""))
		for _, areas := range m.regions {
			areas[1] = true
		}
		err = errors.Join(err, test.happens(c, m))
		var want []v1alpha1.ByteRange
		if test.last {
			want = []v1alpha1.ByteRange{{Length: mib}, {Offset: 2 * mib, Length: 2 * mib}}
		}
		got, _ := c.Unchanged("v", device, "cache", "one")
		afterLoss, _ := c.Unchanged("v", device, "another", "one")
		if err != nil || !slices.Equal(got, want) || afterLoss != nil || m.mapped != m.size {
			t.Errorf("%s: unchanged are %v, and %v after a lost cache; %d bytes are mapped; %v", name, got, afterLoss, m.mapped, err)
		}
	}
}
