package mirror

import (
	"cmp"
	"context"
	"errors"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// drain returns when all I/O has ended that pods had begun before. Loading the same table would take only one call,
// but would open a gate that an error has closed meanwhile.
func (v *volume) drain(ctx context.Context, s *state) error {
	return poll(ctx, func() (bool, error) {
		err := v.call(ctx, s.top(), func(devmapper.Device) error { return v.suspendOnce(s) })
		if errors.Is(err, errAgain) {
			return false, nil
		}
		return true, err
	})
}

// suspendOnce returns errAgain while the gate is closed, or a mirror may hold I/O.
func (v *volume) suspendOnce(s *state) error {
	v.draining.Store(true)
	defer v.draining.Store(false)
	all, err := v.devicesOf(s)
	top := all[s.top()]
	switch {
	case err != nil, top.Suspended: // it is frozen for a snapshot
		return err
	case top.Target != devmapper.Gate || top.FailedPaths > 0:
		return errAgain
	case all.contain(diverged) && top.Queueing:
		return cmp.Or(v.Mapper.Hold(top), errAgain)
	case all.contain(troubled):
		return errAgain
	}
	if err := v.Mapper.Suspend(top.Name); err != nil {
		return err
	}
	_, err = v.Mapper.Resume(top.Name)
	return err
}

// resumeLeftover ends a drain that the last plugin was killed in.
func (v *volume) resumeLeftover(s *state) error {
	if !v.loaded {
		return nil
	}
	top, err := v.device(s.top())
	if top.Suspended {
		_, err = v.Mapper.Resume(top.Name)
	}
	v.loaded = err != nil
	return err
}
