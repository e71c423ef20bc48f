// Package features is how the plugin of a node tells the controller what it can do: by an
// annotation of its CSINode. A plugin of version 0.0.1 says nothing.
package features

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Has reports whether the node's plugin has announced the feature.
func Has(node *storagev1.CSINode, feature string) bool {
	return slices.Contains(strings.Split(node.Annotations[v1alpha1.NodeFeaturesAnnotation], ","), feature)
}

// PublicKey returns the key that the node's plugin has published; empty without a usable one.
func PublicKey(node *storagev1.CSINode) v1alpha1.PublicKey {
	if text := node.Annotations[v1alpha1.PublicKeyAnnotation]; nodekey.CheckPublic(text) == nil {
		return v1alpha1.PublicKey(text)
	}
	return ""
}

// Announcer writes the features of this plugin.
type Announcer struct {
	client    client.Client
	nodeID    string
	more      []string
	publicKey string
	due       chan struct{}
}

// NewAnnouncer returns the Announcer of a node; more are the features that depend on its host. A node that
// cannot authenticate has no publicKey.
func NewAnnouncer(c client.Client, nodeID, publicKey string, more ...string) *Announcer {
	return &Announcer{client: c, nodeID: nodeID, publicKey: publicKey, more: more, due: make(chan struct{}, 1)}
}

// Announce asks Run to write. It is due whenever kubelet registers the plugin, because the
// CSINode may be a new one then.
func (a *Announcer) Announce() {
	select {
	case a.due <- struct{}{}:
	default:
	}
}

// The pause after a write that failed doubles from the first to the longest.
const (
	firstPause   = time.Second
	longestPause = 5 * time.Minute
)

// Run writes until it succeeds, each time that it is asked, until ctx ends.
func (a *Announcer) Run(ctx context.Context) {
	var again <-chan time.Time
	for pause := firstPause; ; {
		select {
		case <-ctx.Done():
			return
		case <-a.due:
			pause = firstPause
		case <-again:
		}
		again = nil
		if err := a.Write(ctx); err != nil && ctx.Err() == nil {
			log.FromContext(ctx).Error(err, "attachments of this node get no unique NQNs and no keys until its CSINode is annotated", "retryIn", pause.String())
			again, pause = time.After(pause), min(2*pause, longestPause)
		}
	}
}

// Write makes one attempt, with further features that last until the next one.
func (a *Announcer) Write(ctx context.Context, further ...string) error {
	all := strings.Join(slices.Concat([]string{v1alpha1.FeatureUniqueNQNs}, a.more, further), ",")
	key := "null" // removes one that was published under another kernel
	if a.publicKey != "" {
		key = strconv.Quote(a.publicKey)
	}
	patch := client.RawPatch(types.MergePatchType,
		fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q,%q:%s}}}`, v1alpha1.NodeFeaturesAnnotation, all, v1alpha1.PublicKeyAnnotation, key))
	return a.client.Patch(ctx, &storagev1.CSINode{ObjectMeta: metav1.ObjectMeta{Name: a.nodeID}}, patch)
}
