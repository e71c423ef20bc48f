package link

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// KeyExchange repairs an attachment after one of its nodes has lost its key; attachment.Keys is one.
type KeyExchange interface {
	// Exchange makes own the node's public key in the attachment, and returns the target's, and whether
	// the target has own. An empty own asks to go without keys, which only authentication "preferred" allows.
	Exchange(ctx context.Context, ref formatonce.AttachmentRef, own string) (target string, known bool, err error)
}

// Keys are what a node authenticates with.
type Keys struct {
	// Own is nil on a node that cannot authenticate.
	Own *nodekey.Key
	// ForNFS is the key of such a node. Shared volumes need no support of the kernel for it.
	ForNFS   *nodekey.Key
	Exchange KeyExchange
	Keyring  nodekey.Keyring
}

// Secrets returns those of an attachment whose publish context has this key of the target. They are zero if the attachment
// goes without keys. If the API server does not answer, the keys of the publish context count.
func (k Keys) Secrets(ctx context.Context, ref formatonce.AttachmentRef, attachmentID, targetKey string) (none nodekey.Secrets, _ error) {
	if targetKey == "" {
		return none, nil
	}
	key, public := cmp.Or(k.Own, k.ForNFS), ""
	if key != nil {
		public = key.Public()
	}
	if !k.announce(ctx, ref, public) {
		return none, fmt.Errorf("%w: this node's key has changed, and the server has not noticed that yet", initiator.ErrRefused)
	}
	if key == nil {
		return none, nil
	}
	return key.AsHost(targetKey, attachmentID)
}

// announce gives the server a moment to take a key that is new to it. It returns false if the server is known to lack it.
func (k Keys) announce(ctx context.Context, ref formatonce.AttachmentRef, public string) bool {
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	attempts := wait.Backoff{Duration: 100 * time.Millisecond, Factor: 2, Steps: 5}
	return wait.ExponentialBackoff(attempts, func() (bool, error) {
		_, known, err := k.Exchange.Exchange(ctx, ref, public)
		return known || err != nil, nil
	}) == nil
}

// target returns what the stage connects to, and gives the kernel its key for TLS.
func (f *fabric) target() (t initiator.Target, err error) {
	r, host := f.Connection, f.hostNQN()
	t = initiator.Target{NQN: r.Namespace.NQN, HostNQN: host, HostID: identity.HostIDOf(host), Portals: r.Portals, Params: r.Params, TLS: r.TLS, Mirrored: r.Mirrored}
	if f.failAfter != nil {
		t.Params.FastIOFailTimeout = f.failAfter
	}
	if r.TargetKey == "" {
		return t, nil
	}
	if f.Keys.Own == nil {
		return t, fmt.Errorf("%w: the attachment has keys, and this node's kernel cannot authenticate", initiator.ErrUnsupported)
	}
	if t.Secrets, err = f.Keys.Own.AsHost(r.TargetKey, r.AttachmentID); err != nil || !r.TLS {
		return t, err
	}
	if err = f.syncPSKs(t.Secrets.PSK(host, t.NQN)); errors.Is(err, nodekey.ErrNoKeyring) {
		err = fmt.Errorf("%w: %w", initiator.ErrUnsupported, err)
	}
	return t, err
}

// syncPSKs touches the keys of this stage's host only: an agent on this node has those of others in the keyring.
func (f *fabric) syncPSKs(want ...nodekey.PSK) error {
	return nodekey.SyncPSKs(f.Keys.Keyring, want, func(host, _ string) bool { return host == f.hostNQN() })
}

// agreeOnKeys asks the attachment, since the publish context never changes. A wrong key must not be tried:
// nvmet may close the connection before its refusal is out, and the host's kernel then holds up every connect
// of the node for a minute, and answers EIO.
func (f *fabric) agreeOnKeys(ctx context.Context) error {
	if f.TargetKey == "" || f.Keys.Exchange == nil || f.Attachment.Name == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	own := ""
	if f.Keys.Own != nil {
		own = f.Keys.Own.Public()
	}
	switch target, known, err := f.Keys.Exchange.Exchange(ctx, f.Attachment, own); {
	case err != nil:
		f.Log.Error(err, "connect with the keys that were last known", "volume", f.ID)
	case own == "" && target == "":
		f.TargetKey = ""
	case target == "":
	case !known:
		return fmt.Errorf("%w: %w: this node's key has changed, and the agent has not told the target yet", initiator.ErrKey, initiator.ErrRefused)
	default:
		f.TargetKey = target
	}
	return nil
}
