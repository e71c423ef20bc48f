package counters

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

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
		m := newMapper()
		c := &Counters{Mapper: m}
		err := errors.Join(export(c, device, Serving{}, frontNode), begin(c, "one", ""))
		m.write(mib)
		err = errors.Join(err, test.happens(c, m))
		var want []v1alpha1.ByteRange
		if test.last {
			want = []v1alpha1.ByteRange{{Length: mib}, {Offset: 2 * mib, Length: 2 * mib}}
		}
		got, readErr := c.Unchanged("v", device, "cache", "one")
		afterLoss, lossErr := c.Unchanged("v", device, "another", "one")
		err = errors.Join(err, readErr, lossErr)
		if err != nil || !slices.Equal(got, want) || afterLoss != nil || m.mapped != m.size {
			t.Errorf("%s: unchanged are %v, and %v after a lost cache; %d bytes are mapped; %v", name, got, afterLoss, m.mapped, err)
		}
	}
}
