// Package kube reads and writes what a mirror's holder has in the API server: the VolumeMirror, and the attachments
// of its replicas.
package kube

import (
	"cmp"
	"context"
	"fmt"
	"net"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/connrotation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/managedfields"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

// Client implements mirror.Objects.
type Client struct {
	namespace, nodeID string
	client            client.WithWatch
	retrier
	*held
}

// NewClient returns the client of a node. Held is empty until Watch has begun.
func NewClient(config *rest.Config, scheme *runtime.Scheme, namespace, nodeID string) (*Client, error) {
	c := &Client{namespace: namespace, nodeID: nodeID}
	config = rest.CopyConfig(config)
	dial := config.Dial
	if dial == nil {
		dial = (&net.Dialer{Timeout: silence}).DialContext
	}
	connections := connrotation.NewDialer(dial)
	config.Dial = connections.DialContext
	c.closeAll = connections.CloseAll
	var err error
	c.held, err = newHeld(config, scheme, nodeID)
	if err != nil {
		return nil, fmt.Errorf("watch of VolumeMirrors: %w", err)
	}
	config.Wrap(managedfields.Drop)
	c.client, err = client.NewWithWatch(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("client for VolumeMirrors: %w", err)
	}
	return c, nil
}

// Get implements mirror.Objects.
func (c *Client) Get(ctx context.Context, h handle.Handle) (*v1alpha1.VolumeMirror, error) {
	m := &v1alpha1.VolumeMirror{}
	err := c.request(ctx, func(ctx context.Context) error { return c.client.Get(ctx, client.ObjectKey{Name: h.Name}, m) })
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read VolumeMirror %s: %w", h.Name, err)
	}
	if m.UID == "" || m.VolumeHandle() != h {
		return nil, nil
	}
	return m, nil
}

// Update implements mirror.Objects.
func (c *Client) Update(ctx context.Context, m *v1alpha1.VolumeMirror) error {
	m.Summarize()
	if err := c.request(ctx, func(ctx context.Context) error { return c.client.Status().Update(ctx, m) }); err != nil {
		return fmt.Errorf("write the status of VolumeMirror %s: %w", m.Name, err)
	}
	return nil
}

// Leg implements mirror.Objects.
func (c *Client) Leg(ctx context.Context, m *v1alpha1.VolumeMirror, r *v1alpha1.Replica) (record.Leg, error) {
	a := &v1alpha1.NVMeVolumeAttachment{}
	read := func(name string) error {
		key := client.ObjectKey{Namespace: c.namespace, Name: name}
		return c.request(ctx, func(ctx context.Context) error { return c.client.Get(ctx, key, a) })
	}
	err := read(identity.AttachmentName(string(r.UID)))
	if apierrors.IsNotFound(err) && m.GetAccessMode() == v1alpha1.ReadWriteMany {
		err = read(identity.SharedAttachmentName(string(r.UID), c.nodeID)) // the node had the volume before that got its mirror
	}
	if err != nil {
		return record.Leg{}, fmt.Errorf("%w: read the attachment of replica %s: %w", legs.ErrAway, r.Name, err)
	}
	if a.Spec.AttachmentID != r.AttachmentID || a.Spec.NodeID != c.nodeID || a.Ended() {
		return record.Leg{}, fmt.Errorf("%w: replica %s has just got another attachment", legs.ErrAway, r.Name)
	}
	state := attachment.StateOf(a)
	return record.Leg{
		Name: r.Name, UID: string(r.UID), Node: r.Node, Origin: string(r.UID) == m.VolumeHandle().UID, Attachment: state.Ref, AttachmentID: a.Spec.AttachmentID,
		HostNQN: cmp.Or(a.Status.HostNQN, a.Spec.HostNQN), SubsystemNQN: a.Status.SubsystemNQN, Portals: initiator.PortalTexts(state.Portals),
		TargetKey: string(a.Status.TargetPublicKey), TLS: v1alpha1.SecurityOf(m).TLS, WriteCache: a.Status.WriteCache,
		Traceparent: tracing.Traceparent(a), SameZone: a.Spec.SameZone, NoWriteCache: a.Status.NoWriteCache,
	}, nil
}
