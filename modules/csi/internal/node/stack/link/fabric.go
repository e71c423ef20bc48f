package link

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// Connection is how one attachment reaches a volume. It is zero for a volume that has no staging record.
type Connection struct {
	AttachmentID string
	// Attachment is zero until a request or the control plane has named it.
	Attachment formatonce.AttachmentRef
	// HostNQN is empty for the node's own.
	HostNQN   string
	Namespace initiator.Identity
	// Portals and TargetKey may be changed by a connect.
	Portals   []initiator.Portal
	TargetKey string
	Params    initiator.Params
	TLS       bool
	// Mirrored: it is the connection of a leg.
	Mirrored bool
}

func (c Connection) known() bool { return c.Namespace != initiator.Identity{} }

// fabric is the NVMe-oF connection, and the namespace that it shows.
type fabric struct {
	*Node
	layer.Volume
	Connection
	// failAfter, unless nil, is for how many seconds I/O waits in the namespace for a lost link.
	failAfter *int
	// relayed: the target is the holder of a replicated volume. There is no attachment then, and the subsystem is not the volume's.
	relayed bool
}

// Identity is what the namespace must be.
func (f *fabric) Identity() initiator.Identity {
	if f.relayed {
		return f.Namespace
	}
	return f.Volume.Identity()
}

// NQN is that of the subsystem, and stands for those of single attachments too.
func (f *fabric) NQN() string { return f.Identity().NQN }

// hostNQN is the name by which the node connects.
func (f *fabric) hostNQN() string { return cmp.Or(f.HostNQN, identity.HostNQN(f.NodeID)) }

func (f *fabric) askAttachment(ctx context.Context) (a attachment.State, known bool) {
	if f.relayed {
		return a, false
	}
	if a, known = f.AskAttachment(ctx, f.Volume, f.AttachmentID); known && !a.Ended {
		f.Attachment = a.Ref
	}
	return a, known
}

func (f *fabric) observe(st *layer.State) {
	var missing error
	st.Namespace, st.Paths, missing = f.Initiator.Observe(f.Identity())
	st.Device = st.Namespace
	if missing != nil {
		st.SetAway(reasonOf(missing), missing)
	} else if down := f.pathsDown(st.Paths); down != "" {
		st.Find(false, "PathDown", "%s", down)
	}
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
func (f *fabric) pathsDown(paths []initiator.Path) string {
	var down []string
	for _, p := range paths {
		if !p.Live() {
			down = append(down, p.String())
		}
	}
	for _, portal := range f.Portals {
		if !slices.ContainsFunc(paths, func(p initiator.Path) bool { return p.Portal == portal }) {
			down = append(down, portal.String()+" not connected")
		}
	}
	return strings.Join(down, "; ")
}

func (f *fabric) connect(ctx context.Context) error {
	if err := f.agreeOnKeys(ctx); err != nil {
		return err
	}
	t, err := f.target()
	if err != nil {
		return err
	}
	return f.Initiator.Connect(ctx, t)
}

// moved reports whether the volume is served at none of the recorded portals any more.
func (f *fabric) moved(now []initiator.Portal) bool {
	return len(now) > 0 && !slices.ContainsFunc(f.Portals, func(p initiator.Portal) bool { return slices.Contains(now, p) })
}

// maintain starts to connect paths that are missing beside a working one, and restores the parameters
// that a cancelled shutdown has changed. It waits for neither.
func (f *fabric) maintain(ctx context.Context) error {
	if len(f.Portals) == 0 {
		return nil
	}
	t, err := f.target()
	if err != nil {
		return err
	}
	return f.Initiator.Maintain(ctx, t)
}

func (f *fabric) expand(ctx context.Context, st *layer.State, atLeast int64) (err error) {
	if st.Encrypted {
		atLeast += min(luks.HeaderSize, math.MaxInt64-atLeast)
	}
	st.Namespace, err = f.Initiator.Resize(ctx, f.Identity(), atLeast)
	st.Device = st.Namespace
	return err
}

// down ends the connections of all attachments. Their controllers must be gone before a new one is
// created: native multipath would send their queued writes down the new path, over newer data.
func (f *fabric) down(ctx context.Context) error {
	if err := f.Initiator.Disconnect(ctx, f.NQN()); err != nil {
		return err
	}
	mayHaveKey := f.TLS || f.relayed // no record says whether a relay had TLS
	if mayHaveKey && f.Keys.Keyring != nil {
		return f.syncPSKs()
	}
	return nil
}
