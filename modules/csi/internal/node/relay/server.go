package relay

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"k8s.io/client-go/util/retry"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/detach"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/host/nvmet"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
)

// patience is how long a call waits for the kernel's target. Its caller has a lock that the volume's next failover needs.
const patience = 5 * time.Second

// Server exports the volumes that this node holds to their second nodes. Calls about one volume must not overlap.
type Server struct {
	NodeID  string
	Objects Objects
	Target  nvmet.Target
	// Port is that of volumes without TLS. Those with TLS have the next one.
	Port uint16
	// Key is nil on a node that cannot authenticate.
	Key     *nodekey.Key
	Keyring nodekey.Keyring
	// Probe returns why a device does not answer a read.
	Probe func(context.Context, initiator.Device) error

	calls detach.Group
}

// Volume is a mirror as this node has it now.
type Volume struct {
	Handle handle.Handle
	// Holder is the ID by which this node has it.
	Holder string
	// Gate is the device that pods use. It is zero if there is none that works.
	Gate initiator.Device
	// Away is why the gate's I/O waits now, or nil.
	Away error
	// Storage is the address of a replica. The relay listens on the network that leads there.
	Storage netip.Addr
}

func (v Volume) nqn() string { return Namespace(v.Handle.UID).NQN }

// Serve gives the volume the export that its second node asks for, and removes any other.
func (s *Server) Serve(ctx context.Context, v Volume) error {
	if err := s.awaitEarlierCall(ctx, v); err != nil {
		return err
	}
	_, exported, err := s.Target.Lookup(v.nqn())
	watched := s.Objects.Watched(v.Handle)
	asked := watched != nil && (watched.Status.RelayRequest != nil || watched.Status.Relay != nil)
	if err != nil || !exported && !asked {
		return err
	}
	return retry.RetryOnConflict(retry.DefaultRetry, func() error { return s.serve(ctx, v) })
}

func (s *Server) serve(ctx context.Context, v Volume) error {
	o, err := s.Objects.Get(ctx, v.Handle)
	if err != nil {
		return err
	}
	if !policy.HeldBy(o, s.NodeID, v.Holder) {
		return s.Stop(ctx, v)
	}
	if !isDue(o, v) {
		if err := s.Stop(ctx, v); err != nil {
			return err
		}
		return s.record(ctx, o, nil)
	}
	if s.serves(o, v) {
		return errors.Join(s.Target.Resize(v.nqn()), s.recordResult(ctx, o, *o.Status.Relay, nil))
	}
	if err := s.Stop(ctx, v); err != nil {
		return err
	}
	return s.start(ctx, o, v)
}

// isDue reports whether the second node may have an export now.
func isDue(o *v1alpha1.VolumeMirror, v Volume) bool {
	request := o.Status.RelayRequest
	if request == nil || !o.Status.SecondNode.Stays() {
		return false
	}
	return v.Gate.Path != "" && request.LostCaches == o.Status.LostCaches
}

// serves reports whether the kernel has the recorded export, and that answers the present request.
func (s *Server) serves(o *v1alpha1.VolumeMirror, v Volume) bool {
	recorded := o.Status.Relay
	if recorded == nil || recorded.ID != o.Status.RelayRequest.ID {
		return false
	}
	present, _, err := s.Target.Lookup(v.nqn())
	return err == nil && present == exportOf(o, v, recorded)
}

func exportOf(o *v1alpha1.VolumeMirror, v Volume, r *v1alpha1.Relay) nvmet.Export {
	host := identity.AttachmentHostNQN(o.Status.SecondNode.NodeID, r.ID)
	return nvmet.Export{Namespace: Namespace(v.Handle.UID), Device: v.Gate.Path, HostNQN: host, Portal: PortalOf(r)}
}

// start records the relay, and then creates its export.
func (s *Server) start(ctx context.Context, o *v1alpha1.VolumeMirror, v Volume) error {
	answer, security, err := s.plan(ctx, o, v)
	if err != nil {
		return errors.Join(err, s.recordResult(ctx, o, v1alpha1.Relay{ID: o.Status.RelayRequest.ID}, err))
	}
	if last := o.Status.Relay; last != nil && last.ID == answer.ID {
		answer.Error = last.Error // each change of the object causes another attempt
	}
	if err := s.record(ctx, o, &answer); err != nil {
		return err
	}
	export := exportOf(o, v, &answer)
	err = s.call(ctx, v, func() error {
		if security.TLS {
			if err := s.syncPSKs(v, security.Secrets.PSK(export.HostNQN, v.nqn())); err != nil {
				return err
			}
		}
		return s.Target.Create(export, security)
	})
	return errors.Join(err, s.recordResult(ctx, o, answer, err))
}

// plan chooses the portal and the keys.
func (s *Server) plan(ctx context.Context, o *v1alpha1.VolumeMirror, v Volume) (answer v1alpha1.Relay, security nvmet.Security, _ error) {
	authenticates, err := s.Target.Prepare(ctx)
	if err != nil {
		return answer, security, err
	}
	address, err := s.Target.AddressTowards(v.Storage)
	if err != nil {
		return answer, security, err
	}
	request := o.Status.RelayRequest
	answer.ID = request.ID
	answer.Portal = v1alpha1.Portal{Transport: v1alpha1.TransportTCP, Address: address.String(), Port: int32(s.Port)}
	security.TLS = v1alpha1.SecurityOf(o).TLS
	if security.TLS {
		answer.Portal.Port++
	}
	if authenticates && s.Key != nil && request.HostPublicKey != "" {
		answer.TargetPublicKey = v1alpha1.PublicKey(s.Key.Public())
		security.Secrets, err = s.Key.AsTarget(string(request.HostPublicKey), request.ID)
	} else if security.TLS || o.Status.SecondNode.Authentication == v1alpha1.AuthenticationRequired {
		err = errors.New("authentication is required, for which both kernels need CONFIG_NVME_HOST_AUTH (CONFIG_NVME_AUTH before Linux 6.7), and that of the holder CONFIG_NVME_TARGET_AUTH")
	}
	return answer, security, err
}

func (s *Server) recordResult(ctx context.Context, o *v1alpha1.VolumeMirror, answer v1alpha1.Relay, result error) error {
	answer.Error = errorText(result)
	return s.record(ctx, o, &answer)
}

func (s *Server) record(ctx context.Context, o *v1alpha1.VolumeMirror, answer *v1alpha1.Relay) error {
	if ptr.Equal(o.Status.Relay, answer) {
		return nil
	}
	o.Status.Relay = nil
	if answer != nil {
		o.Status.Relay = new(*answer)
	}
	return s.Objects.Update(ctx, o)
}

// Stop removes the volume's export. It begins that only when the gate has answered, because a drain that hangs blocks the
// node's whole target.
func (s *Server) Stop(ctx context.Context, v Volume) error {
	if err := s.awaitEarlierCall(ctx, v); err != nil {
		return err
	}
	present, exported, err := s.Target.Lookup(v.nqn())
	if !exported {
		return err
	}
	if v.Gate.Path != "" && present.Device == v.Gate.Path { // any other gate has ended, and fails all I/O
		if err := s.awaitAnswer(ctx, v); err != nil {
			return fmt.Errorf("the relay of volume %s stays until its replicas answer: %w", v.Handle.Name, err)
		}
	}
	return s.call(ctx, v, func() error {
		if err := s.syncPSKs(v); err != nil {
			return err
		}
		return s.Target.Remove(v.nqn())
	})
}

func (s *Server) awaitAnswer(ctx context.Context, v Volume) error {
	if v.Away != nil {
		return v.Away
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return s.Probe(ctx, v.Gate)
}

// Leave follows the unstage of a volume. It lets distort-manager hand the volume to a second node, now or when one comes.
func (s *Server) Leave(ctx context.Context, h handle.Handle, holder string) error {
	if watched := s.Objects.Watched(h); watched == nil || watched.GetAccessMode() != v1alpha1.ReadWriteMany {
		return nil
	}
	return Change(ctx, s.Objects, h, func(o *v1alpha1.VolumeMirror) bool {
		o.Status.Relay, o.Status.Unstaged = nil, true
		return policy.HeldBy(o, s.NodeID, holder)
	})
}

func (s *Server) syncPSKs(v Volume, want ...nodekey.PSK) error {
	return nodekey.SyncPSKs(s.Keyring, want, func(_, subsystem string) bool { return subsystem == v.nqn() })
}

// call goes on in the background if it takes too long.
func (s *Server) call(ctx context.Context, v Volume, do func() error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return s.calls.Do(ctx, "change "+v.nqn(), do)
}

func (s *Server) awaitEarlierCall(ctx context.Context, v Volume) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return s.calls.Await(ctx, "change "+v.nqn())
}
