package export

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// NodeKey is the key of this node, or why it has none.
type NodeKey struct {
	Key     *nodekey.Key
	Missing string
}

// UseKey lets the Exporter authenticate hosts. It is called before anything is exported.
func (e *Exporter) UseKey(k NodeKey) { e.key = k }

// Authenticator is a Backend that may take Volume.Keys.
type Authenticator interface {
	// CanAuthenticate answers ErrCannotAuthenticate if it does not.
	CanAuthenticate(ctx context.Context) error
}

// ErrCannotAuthenticate: the target has no DH-HMAC-CHAP.
var ErrCannotAuthenticate = errors.New("the target cannot authenticate")

// Authentication is how an attachment's host is admitted. The zero value is that of an attachment that does
// not speak of it.
type Authentication struct {
	// Secrets are zero if the host is admitted by its name, or not at all.
	Secrets nodekey.Secrets
	// PublicKey is this node's, if there are Secrets.
	PublicKey v1alpha1.PublicKey
	// Reason and Message are those of the condition Authenticated.
	Reason, Message string
	// Refused: there are no Secrets, and the attachment requires them.
	Refused bool
}

// Authentication decides for one attachment. An error means that it cannot be decided now.
func (e *Exporter) Authentication(ctx context.Context, s v1alpha1.Slice, a *v1alpha1.NVMeVolumeAttachment) (Authentication, error) {
	mode := a.Spec.Authentication
	if v1alpha1.SecurityOf(s).Authentication == v1alpha1.AuthenticationRequired {
		mode = v1alpha1.AuthenticationRequired // whatever an older CSI controller wrote
	}
	without := func(reason, format string, args ...any) (Authentication, error) {
		return Authentication{Reason: reason, Message: fmt.Sprintf(format, args...), Refused: mode == v1alpha1.AuthenticationRequired}, nil
	}
	switch answered := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionAuthenticated); {
	case mode == "":
		return Authentication{}, nil
	case mode == v1alpha1.AuthenticationOff:
		return without(v1alpha1.ReasonAuthenticationOff, "authentication is off")
	case a.HostPublicKey() == "":
		return without(v1alpha1.ReasonHostCannotAuthenticate,
			"node %s had published no key: it needs Linux 6.0 or later with CONFIG_NVME_HOST_AUTH (CONFIG_NVME_AUTH before Linux 6.7), and a plugin that knows authentication", a.Spec.NodeID)
	// The node may be connected without keys, and would be refused for good when it next reconnects.
	case mode == v1alpha1.AuthenticationPreferred && answered != nil && answered.Status == metav1.ConditionFalse:
		return without(answered.Reason, "%s", answered.Message)
	case mode == v1alpha1.AuthenticationPreferred && answeredByOlderAgent(a, answered), HostOf(s, a).NQN == a.Spec.HostNQN:
		return without(v1alpha1.ReasonTargetCannotAuthenticate, "an older agent has answered this attachment; the next one gets keys")
	case e.key.Key == nil:
		return without(v1alpha1.ReasonTargetCannotAuthenticate, "node %s has no key: %s", a.Spec.TargetNode, e.key.Missing)
	}
	switch err := e.canAuthenticate(ctx, s); {
	case errors.Is(err, ErrCannotAuthenticate):
		return without(v1alpha1.ReasonTargetCannotAuthenticate, "node %s: %v", a.Spec.TargetNode, err)
	case err != nil:
		return Authentication{}, err
	}
	secrets, err := e.key.Key.AsTarget(string(a.HostPublicKey()), a.Spec.AttachmentID)
	if err != nil {
		// A key that cannot be used never lets a host in without one.
		return Authentication{Reason: v1alpha1.ReasonHostCannotAuthenticate, Message: err.Error(), Refused: true}, nil //nolint:nilerr // it is the message
	}
	return Authentication{
		Secrets: secrets, PublicKey: v1alpha1.PublicKey(e.key.Key.Public()),
		Reason: v1alpha1.ReasonKeysInstalled, Message: "host and target prove themselves by DH-HMAC-CHAP",
	}, nil
}

func answeredByOlderAgent(a *v1alpha1.NVMeVolumeAttachment, authenticated *metav1.Condition) bool {
	if authenticated == nil {
		return a.Status.ObservedAttachmentID != ""
	}
	return authenticated.Status == metav1.ConditionUnknown && meta.IsStatusConditionTrue(a.Status.Conditions, v1alpha1.ConditionAccessReady)
}

func (e *Exporter) canAuthenticate(ctx context.Context, s v1alpha1.Slice) error {
	if backend, ok := e.backends[s.GetTargetBackend()].(Authenticator); ok {
		return backend.CanAuthenticate(ctx)
	}
	return ErrCannotAuthenticate
}

// withKeys leaves out the attachments that are refused, and returns the secrets of the others by their hosts.
func (e *Exporter) withKeys(ctx context.Context, s v1alpha1.Slice, all []v1alpha1.NVMeVolumeAttachment) (left []v1alpha1.NVMeVolumeAttachment, keys map[string]nodekey.Secrets, err error) {
	for i := range all {
		a := &all[i]
		if !Admitted(s, a) {
			continue
		}
		auth, err := e.Authentication(ctx, s, a)
		if err != nil {
			return nil, nil, err
		}
		if !auth.Refused {
			left = append(left, *a)
		}
		if !auth.Secrets.IsZero() {
			if keys == nil {
				keys = map[string]nodekey.Secrets{}
			}
			keys[HostOf(s, a).NQN] = auth.Secrets
		}
	}
	return left, keys, nil
}
