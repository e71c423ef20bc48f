package export

import (
	"context"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/export/counters"
	"github.com/distort-io/distort/modules/nvmeof"
)

// WithCounters has the target export replicas in such a way that their writes can be counted.
func (t *Target) WithCounters(c *counters.Counters) *Target {
	t.counters = c
	return t
}

// front returns the node that the volume's subsystem gets.
func (t *Target) front(ctx context.Context, v Volume) (string, error) {
	if !v.Replica || len(v.Hosts) == 0 || v.Standby {
		return v.DevicePath, nil
	}
	return t.counters.Front(ctx, v.UID, v.DevicePath, func() (now counters.Serving, _ error) {
		state, err := t.target.Inspect(ctx, nqn(v.UID))
		if errors.Is(err, nvmeof.ErrNotFound) {
			return now, nil
		}
		for _, ns := range state.Namespaces {
			now = counters.Serving{Device: ns.DevicePath, Hosts: len(state.AllowedHosts) > 0}
		}
		return now, err
	})
}

// retireFront is called when the volume's own device is exported.
func (t *Target) retireFront(ctx context.Context, v Volume) error {
	if len(v.Hosts) == 0 {
		return t.counters.Release(v.UID)
	}
	return t.counters.Remove(ctx, v.UID)
}

// releaseDevice takes the front off the device of a replica whose host was fenced. The caller has the volume's lock.
func (e *Exporter) releaseDevice(ctx context.Context, backend Backend, volume types.UID, fenced Host) {
	v, _ := e.last(volume)
	if t, ok := backend.(*Target); !ok || !slices.Equal(v.Hosts, []string{fenced.NQN}) || !t.counters.Holds(volume) {
		return
	}
	v.Hosts, v.Keys, v.Former = nil, nil, nil
	if _, err := backend.Ensure(ctx, v); err != nil {
		log.FromContext(ctx).Error(err, "the device of a replica stays busy until its next reconcile")
		return
	}
	e.set(volume, &v)
}
