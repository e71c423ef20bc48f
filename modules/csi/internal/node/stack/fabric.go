package stack

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/staging"
)

// fabric is the NVMe-oF connection, and the namespace that it shows.
type fabric struct{ *Stack }

// NQN is that of the volume's own subsystem.
func (v Volume) NQN() string { return identity.VolumeNQN(identity.ExternalID(v.UID)) }

// identity is what the volume's namespace must be. It follows from the UID, so no record is needed to find it.
func (v Volume) identity() initiator.Identity {
	return initiator.Identity{NQN: v.NQN(), NSID: identity.NSID, UUID: identity.NamespaceUUID(v.UID)}
}

// hostNQN is the name by which a stage connected, or connects.
func (h *Host) hostNQN(r staging.Record) string {
	return cmp.Or(r.HostNQN, identity.HostNQN(h.NodeID))
}

func (f fabric) observe(st *State) (err error) {
	var missing error
	st.namespace, st.paths, missing = f.Initiator.Observe(f.identity())
	if st.Device = st.namespace; missing != nil {
		st.away(reasonOf(missing), missing)
	} else if down := f.pathsDown(st.paths); down != "" {
		st.find(false, "PathDown", "%s", down)
	}
	if f.leg && missing == nil && len(st.namespace.Alternates) == 0 {
		// Nothing is ever mounted from a leg, so its other devices do not matter.
		st.blocks = []initiator.Block{{Name: st.namespace.Name, Number: st.namespace.Number}}
		return nil
	}
	st.blocks, err = f.Initiator.Blocks(f.NQN())
	return err
}

// reasonOf names why a volume has no namespace.
func reasonOf(err error) string {
	var missing *initiator.NotFoundError
	switch {
	case errors.Is(err, initiator.ErrAmbiguous):
		return "AmbiguousIdentity"
	case !errors.As(err, &missing):
		return "Unknown"
	}
	switch missing.Reason {
	case initiator.NoController:
		return "NotConnected"
	case initiator.NoLiveController, initiator.NotReached:
		return "NoLivePath"
	case initiator.OtherIdentity:
		return "WrongIdentity"
	}
	return "DeviceGone"
}

// pathsDown names the paths that do not work; empty when all do.
func (f fabric) pathsDown(paths []initiator.Path) string {
	var down []string
	for _, p := range paths {
		if !p.Live() {
			down = append(down, p.String())
		}
	}
	for _, portal := range f.record.Portals {
		if !slices.ContainsFunc(paths, func(p initiator.Path) bool { return p.Portal == portal }) {
			down = append(down, portal.String()+" not connected")
		}
	}
	return strings.Join(down, "; ")
}

func (f fabric) up(ctx context.Context, st *State) error {
	err := f.connect(ctx)
	if errors.Is(err, initiator.ErrUnreachable) || errors.Is(err, initiator.ErrRefused) {
		err = f.connectAsAttached(ctx, err)
	}
	if err != nil {
		return err
	}
	st.namespace, err = f.Initiator.Find(ctx, f.record.Identity)
	st.Device = st.namespace
	return err
}

func (f fabric) connect(ctx context.Context) error {
	if err := f.agreeOnKeys(ctx); err != nil {
		return err
	}
	t, err := f.target()
	if err != nil {
		return err
	}
	return f.Initiator.Connect(ctx, t)
}

// connectAsAttached asks the attachment why a connect has failed, since the publish context never changes.
func (f fabric) connectAsAttached(ctx context.Context, failure error) error {
	a, known := f.askAttachment(ctx)
	switch {
	case !known, a.LostCache != "" && f.member:
	case a.LostCache != "":
		// Once nothing is left that believes in the lost writes, the volume is as good as after a crash.
		if err := f.cut(ctx); err != nil {
			return err
		}
		if err := f.Attachments.AcceptLoss(ctx, a.Ref, a.LostCache); err != nil {
			return errors.Join(failure, err)
		}
		return fmt.Errorf("%w (the storage node was restarted uncleanly, and admits this node again in a moment)", failure)
	case f.moved(a.Portals):
		f.record.Portals = a.Portals
		return f.connect(ctx)
	}
	return failure
}

// moved reports whether the volume is served at none of the recorded portals any more.
func (s *Stack) moved(now []initiator.Portal) bool {
	return len(now) > 0 && !slices.ContainsFunc(s.record.Portals, func(p initiator.Portal) bool { return slices.Contains(now, p) })
}

// maintain starts to connect paths that are missing beside a working one, and restores the parameters
// that a cancelled shutdown has changed. It waits for neither.
func (f fabric) maintain(ctx context.Context) error {
	if len(f.record.Portals) == 0 {
		return nil
	}
	t, err := f.target()
	if err != nil {
		return err
	}
	return f.Initiator.Maintain(ctx, t)
}

func (f fabric) expand(ctx context.Context, st *State, atLeast int64) (err error) {
	if st.encrypted {
		atLeast += min(luks.HeaderSize, math.MaxInt64-atLeast)
	}
	st.namespace, err = f.Initiator.Resize(ctx, f.identity(), atLeast)
	st.Device = st.namespace
	return err
}

// down ends the connections of all attachments. Their controllers must be gone before a new one is
// created: native multipath would send their queued writes down the new path, over newer data.
func (f fabric) down(ctx context.Context) error {
	if err := f.Initiator.Disconnect(ctx, f.NQN()); err != nil {
		return err
	}
	if f.record.TLS && f.Keys.Keyring != nil {
		return f.syncPSKs()
	}
	return nil
}
