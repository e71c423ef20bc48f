package export

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/export/counters"
	"github.com/distort-io/distort/modules/agent/internal/export/local"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof"
)

// Target is the backend over one nvmeof.Target.
type Target struct {
	name   v1alpha1.TargetBackend
	source string // of evidence
	target nvmeof.Target
	fresh  func(context.Context) (bool, error)
	// names lists all subsystems; nil for a target that has no dedicated ones.
	names func(context.Context) ([]string, error)
	// pause, counters and local are nil except for the kernel's target.
	pause    func(ctx context.Context, nqn string) error
	counters *counters.Counters
	local    *local.Devices
	// keyring is nil for a target without TLS.
	keyring nodekey.Keyring

	probing *lock.Locks
	probed  *probed
}

var _ Backend = (*Target)(nil)

// KernelTarget is nvmeof's target on the kernel (kernel.Target).
type KernelTarget interface {
	nvmeof.Target
	Names(ctx context.Context) ([]string, error)
	Pause(ctx context.Context, nqn string) error
}

// NewKernel returns the backend over the kernel's nvmet.
func NewKernel(target KernelTarget) *Target {
	return &Target{
		name: v1alpha1.BackendKernel, source: "configfs", target: target, names: target.Names, pause: target.Pause, probing: lock.New("probe"),
		fresh: func(context.Context) (bool, error) { return false, nil },
	}
}

// SPDKTarget is nvmeof's target on SPDK (spdk.Target).
type SPDKTarget interface {
	nvmeof.Target
	Fresh(ctx context.Context) (bool, error)
}

// NewSPDK returns the backend over SPDK's nvmf_tgt. The devices of its volumes are
// bdevs, by spdk.DevicePath.
func NewSPDK(target SPDKTarget) *Target {
	return &Target{name: v1alpha1.BackendSPDK, source: "nvmf_subsystem_get_controllers", target: target, fresh: target.Fresh, probing: lock.New("probe")}
}

// Name implements Backend.
func (t *Target) Name() v1alpha1.TargetBackend { return t.name }

// Fresh implements Backend.
func (t *Target) Fresh(ctx context.Context) (bool, error) { return t.fresh(ctx) }

// Ensure implements Backend.
func (t *Target) Ensure(ctx context.Context, v Volume) (Result, error) {
	wanted, err := t.prepare(ctx, v)
	if err != nil {
		return Result{}, err
	}
	existing, err := t.dedicated(ctx, v.UID)
	if err != nil {
		return Result{}, err
	}
	var r Result
	for _, name := range existing {
		if slices.ContainsFunc(wanted, func(s nvmeof.Subsystem) bool { return s.NQN == name }) {
			continue
		}
		report, err := t.target.Remove(ctx, name)
		r.add(report)
		if err != nil {
			return r, err
		}
	}
	for i, want := range wanted {
		report, err := t.target.Ensure(ctx, want)
		r.Created = r.Created || i == 0 && report.Created
		r.add(report)
		if err != nil {
			return r, classify(err)
		}
	}
	exported := wanted[0].Namespaces[0].DevicePath
	t.offerLocalDevice(ctx, v, exported)
	if exported == v.DevicePath {
		return r, t.retireFront(ctx, v)
	}
	return r, nil
}

// EnsureAll implements Backend.
func (t *Target) EnsureAll(ctx context.Context, each time.Duration, all []Volume) []error {
	errs := make([]error, len(all))
	var want []nvmeof.Subsystem
	var place []int
	for i, v := range all {
		var wanted []nvmeof.Subsystem
		wanted, errs[i] = t.prepare(ctx, v)
		want, place = append(want, wanted...), append(place, slices.Repeat([]int{i}, len(wanted))...)
	}
	for i, err := range t.target.EnsureAll(ctx, each, want) {
		errs[place[i]] = errors.Join(errs[place[i]], classify(err))
	}
	return errs
}

// prepare returns the volume's subsystems, with the former portals that each still listens on, and installs
// their TLS keys. It withdraws a local device that those subsystems do not cover.
func (t *Target) prepare(ctx context.Context, v Volume) (_ []nvmeof.Subsystem, err error) {
	if v.DevicePath, err = t.front(ctx, v); err != nil {
		return nil, err
	}
	if err := t.local.Restrict(ctx, v.UID, t.local.Grant(v.servedLocalHost(), v.DevicePath)); err != nil {
		return nil, err
	}
	all, err := subsystems(v)
	if err == nil {
		err = t.syncPSKs(v, all)
	}
	if err != nil || len(v.Former) == 0 {
		return all, err
	}
	for i, want := range all {
		switch now, err := t.target.Inspect(ctx, want.NQN); {
		case err == nil:
			all[i].Listeners = keep(slices.Clip(want.Listeners), v.Former, v.TLS, now)
		case !errors.Is(err, nvmeof.ErrNotFound):
			return nil, err
		}
	}
	return all, nil
}

// dedicated returns the NQNs of the subsystems that export the volume to one host each.
func (t *Target) dedicated(ctx context.Context, volume types.UID) ([]string, error) {
	if t.names == nil {
		return nil, nil
	}
	all, err := t.names(ctx)
	own := nqn(volume)
	return slices.DeleteFunc(all, func(name string) bool {
		if !strings.HasPrefix(name, own+":") {
			return true
		}
		_, ours := identity.VolumeNQNOf(name)
		return !ours
	}), err
}

func classify(err error) error {
	switch is := func(target error) bool { return errors.Is(err, target) }; {
	case is(nvmeof.ErrInvalid):
		return fmt.Errorf("%w: %w", ErrInvalid, err)
	case is(nvmeof.ErrTargetUnavailable), is(nvmeof.ErrTransportUnavailable), is(nvmeof.ErrAddressNotLocal), is(nvmeof.ErrAddressInUse):
		return fmt.Errorf("%w: %w", ErrNotListening, err)
	}
	return err
}

func (r *Result) add(report nvmeof.Report) {
	for _, c := range report.Changes {
		r.Changes = append(r.Changes, c.String())
	}
}

// Remove implements Backend.
func (t *Target) Remove(ctx context.Context, volume types.UID) error {
	names, err := t.dedicated(ctx, volume)
	if err != nil {
		return err
	}
	names = append(names, nqn(volume))
	for _, name := range names {
		switch state, err := t.target.Inspect(ctx, name); {
		case errors.Is(err, nvmeof.ErrNotFound):
		case err != nil:
			return err
		case len(state.ConnectedHosts) > 0:
			return fmt.Errorf("%w to %s: %s", ErrConnected, state.NQN, strings.Join(state.ConnectedHosts, ", "))
		}
	}
	if err := t.local.Restrict(ctx, volume, local.Grant{}); err != nil {
		return err
	}
	for _, name := range names {
		if _, err := t.target.Remove(ctx, name); err != nil {
			return err
		}
	}
	return errors.Join(t.counters.Remove(ctx, volume), t.dropPSKs(nqn(volume), ""))
}

// Revoke implements Backend. A dedicated subsystem is removed, which no other host notices.
func (t *Target) Revoke(ctx context.Context, volume types.UID, host Host) (Evidence, error) {
	if err := t.local.Revoke(ctx, volume, host.NQN); err != nil {
		return Evidence{}, err
	}
	if err := t.dropPSKs(nqn(volume), host.NQN); err != nil {
		return Evidence{}, err
	}
	if host.Dedicated {
		name := identity.AttachmentNQN(nqn(volume), host.NQN)
		if _, err := t.target.Remove(ctx, name); err != nil {
			return Evidence{}, err
		}
		observed := fmt.Sprintf("%s, the subsystem of %s alone: drained and removed with all controllers, read back as absent", name, host.NQN)
		return Evidence{Observed: observed, Source: t.source, At: time.Now()}, nil
	}
	e, err := t.target.Revoke(ctx, nqn(volume), host.NQN)
	if err != nil {
		return Evidence{}, err
	}
	if !e.Complete() {
		return Evidence{}, fmt.Errorf("no proof: %s", e)
	}
	return Evidence{Observed: e.String(), Source: t.source, At: e.CompletedAt}, nil
}

// Revalidate implements Backend.
func (t *Target) Revalidate(ctx context.Context, volume types.UID) error {
	names, err := t.dedicated(ctx, volume)
	if err := errors.Join(err, t.counters.Expand(volume)); err != nil {
		return err
	}
	if err := t.local.Expand(ctx, volume); err != nil {
		return err
	}
	for _, name := range append(names, nqn(volume)) {
		if err := t.target.Revalidate(ctx, name, identity.NSID); err != nil {
			return err
		}
	}
	return nil
}

// Observe implements Backend.
func (t *Target) Observe(ctx context.Context) (Observation, error) {
	states, err := t.target.List(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the subsystems of backend %s: %w", t.name, err)
	}
	for _, state := range states {
		for i, ns := range state.Namespaces {
			state.Namespaces[i].DevicePath = t.counters.Behind(ns.DevicePath)
		}
	}
	o := observationOf(states)
	o.local, err = t.local.Observe()
	return o, err
}
