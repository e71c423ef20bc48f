package mirror

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/connrotation"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// watchPause is how long a watch waits that could not be started.
const watchPause = 10 * time.Second

// Client implements Objects.
type Client struct {
	namespace, nodeID string
	client            client.Client
	retrier
	cache  cache.Cache
	synced atomic.Bool
	// version counts the changes of the cache, and listed is what Held has last read from it.
	version atomic.Int64
	listed  atomic.Pointer[listed]
}

type listed struct {
	version int64
	held    map[handle.Handle]*v1alpha1.VolumeMirror
}

var _ Objects = (*Client)(nil)

// NewClient returns the client of a node. Held is empty until Watch has begun.
func NewClient(config *rest.Config, scheme *runtime.Scheme, namespace, nodeID string) (*Client, error) {
	c := &Client{namespace: namespace, nodeID: nodeID}
	config = rest.CopyConfig(config)
	dial := config.Dial
	if dial == nil {
		dial = (&net.Dialer{Timeout: silence}).DialContext
	}
	connections := connrotation.NewDialer(dial)
	config.Dial, c.closeAll = connections.DialContext, connections.CloseAll
	var err error
	if c.client, err = client.New(config, client.Options{Scheme: scheme}); err == nil {
		c.cache, err = cache.New(config, cache.Options{
			Scheme: scheme, DefaultTransform: cache.TransformStripManagedFields(), DefaultFieldSelector: fields.OneTermEqualSelector("status.holder.nodeID", nodeID),
		})
	}
	if err != nil {
		return nil, fmt.Errorf("client for VolumeMirrors: %w", err)
	}
	return c, nil
}

// Watch keeps Held current until ctx ends, and calls changed after each change.
func (c *Client) Watch(ctx context.Context, changed func()) error {
	note := func(any) {
		c.version.Add(1)
		changed()
	}
	return together(func() error { return c.cache.Start(ctx) }, func() error {
		for ctx.Err() == nil {
			informer, err := c.cache.GetInformer(ctx, &v1alpha1.VolumeMirror{})
			if err == nil {
				_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{AddFunc: note, DeleteFunc: note, UpdateFunc: func(_, now any) { note(now) }})
			}
			if c.synced.Store(err == nil); err == nil || ctx.Err() != nil {
				break
			}
			log.FromContext(ctx).Error(err, "replicated volumes are not watched yet")
			select {
			case <-ctx.Done():
			case <-time.After(watchPause):
			}
		}
		return nil //nolint:nilerr // it only gives up when the plugin stops
	})
}

// Held implements Objects.
func (c *Client) Held() map[handle.Handle]*v1alpha1.VolumeMirror {
	version := c.version.Load()
	if last := c.listed.Load(); last != nil && last.version == version {
		return last.held
	}
	var list v1alpha1.VolumeMirrorList
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if !c.synced.Load() || c.cache.List(ctx, &list, client.UnsafeDisableDeepCopy) != nil {
		return nil
	}
	held := map[handle.Handle]*v1alpha1.VolumeMirror{}
	for i := range list.Items {
		if m := &list.Items[i]; m.Status.Holder != nil {
			held[m.VolumeHandle()] = m
		}
	}
	c.listed.Store(&listed{version, held})
	return held
}

// Watched implements Objects.
func (c *Client) Watched(h handle.Handle) *v1alpha1.VolumeMirror {
	m := &v1alpha1.VolumeMirror{}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if !c.synced.Load() || c.cache.Get(ctx, client.ObjectKey{Name: h.Name}, m, client.UnsafeDisableDeepCopy) != nil || m.Status.Holder == nil || m.VolumeHandle() != h {
		return nil
	}
	return m
}

// Get implements Objects.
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

// Update implements Objects.
func (c *Client) Update(ctx context.Context, m *v1alpha1.VolumeMirror) error {
	m.Summarize()
	if err := c.request(ctx, func(ctx context.Context) error { return c.client.Status().Update(ctx, m) }); err != nil {
		return fmt.Errorf("write the status of VolumeMirror %s: %w", m.Name, err)
	}
	return nil
}

// Leg implements Objects.
func (c *Client) Leg(ctx context.Context, m *v1alpha1.VolumeMirror, r *v1alpha1.Replica) (Leg, error) {
	a, key := &v1alpha1.NVMeVolumeAttachment{}, client.ObjectKey{Namespace: c.namespace, Name: identity.AttachmentName(string(r.UID))}
	if err := c.request(ctx, func(ctx context.Context) error { return c.client.Get(ctx, key, a) }); err != nil {
		return Leg{}, fmt.Errorf("%w: read the attachment of replica %s: %w", ErrAway, r.Name, err)
	}
	if a.Spec.AttachmentID != r.AttachmentID || a.Spec.NodeID != c.nodeID || a.Ended() {
		return Leg{}, fmt.Errorf("%w: replica %s has just got another attachment", ErrAway, r.Name)
	}
	state := attachment.StateOf(a)
	return Leg{
		Name: r.Name, UID: string(r.UID), Node: r.Node, Origin: string(r.UID) == m.VolumeHandle().UID, Attachment: state.Ref, AttachmentID: a.Spec.AttachmentID,
		HostNQN: cmp.Or(a.Status.HostNQN, a.Spec.HostNQN), Portals: initiator.PortalTexts(state.Portals),
		TargetKey: string(a.Status.TargetPublicKey), TLS: v1alpha1.SecurityOf(m).TLS, WriteCache: a.Status.WriteCache,
	}, nil
}
