package zfs_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs/zfstest"
)

// sending answers zfs send with a stream.
type sending struct {
	command.Runner
	stream string
}

func (s sending) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	if c.Args[0] == "send" {
		return command.Result{}, c.Read(strings.NewReader(s.stream))
	}
	return s.Runner.Run(ctx, c)
}

func TestHolesComeOnlyFromAWholeStream(t *testing.T) {
	h, m, p := world(t)
	thin := spec
	thin.Thin = true
	v, err := m.Create(t.Context(), p, thin)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"plain", "compressed", "encrypted"} {
		stream, err := zfstest.Stream(name)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := manager(t, h, sending{h.Runner(), stream}).Holes(t.Context(), p, thin, v.GUID); err != nil || !slices.Equal(got, zfstest.StreamHoles) {
			t.Errorf("%s: %v, %v; want %v", name, got, err, zfstest.StreamHoles)
		}
		last := len(stream) - 312
		for fault, damaged := range map[string]string{"no end": stream[:last], "no beginning": stream[last:], "an unknown record": stream[:last] + "\x63" + stream[last+1:]} {
			if got, err := manager(t, h, sending{h.Runner(), damaged}).Holes(t.Context(), p, thin, v.GUID); err == nil || got != nil {
				t.Errorf("%s with %s: %v, %v", name, fault, got, err)
			}
		}
	}
	if left := h.Snapshots(); len(left) > 0 {
		t.Errorf("snapshots are left: %+v", left)
	}
}
