// Package storagenode takes a storage node out of the cluster's objects: Move lets volumes follow their
// drive or pool to another node, and Abandon gives them up.
package storagenode

import (
	"context"
	"fmt"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/whatif"
	"github.com/distort-io/distort/modules/manager/internal/kube/heartbeat"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Cluster is where the commands work.
type Cluster struct {
	Client client.Client
	// Namespace is DISTORT's.
	Namespace string
	Now       func() time.Time
	Network   network.Settings
}

func (c Cluster) lease(node string) *coordinationv1.Lease {
	return &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: v1alpha1.LeaseNamePrefix + node}}
}

// agentAnswers reports whether the node's agent renews its Lease.
func (c Cluster) agentAnswers(ctx context.Context, node string) (bool, error) {
	l := c.lease(node)
	if err := c.Client.Get(ctx, client.ObjectKeyFromObject(l), l); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("read Lease %s: %w", l.Name, err)
	}
	return l.Spec.RenewTime != nil && c.Now().Sub(l.Spec.RenewTime.Time) < heartbeat.Stale, nil
}

// ready reports whether Kubernetes hears from the node. Its kernel serves volumes without an agent.
func (c Cluster) ready(ctx context.Context, node string) (bool, error) {
	n := &corev1.Node{}
	if err := c.Client.Get(ctx, client.ObjectKey{Name: node}, n); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("read Node %s: %w", node, err)
	}
	return slices.ContainsFunc(n.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	}), nil
}

// Volume is one that a command concerns.
type Volume struct {
	Kind  v1alpha1.VolumeKind `json:"kind"`
	Name  string              `json:"name"`
	Bytes int64               `json:"bytes"`
	// Claim is its PersistentVolumeClaim, as "namespace/name".
	Claim string `json:"claim,omitempty"`
	// AttachedTo are the nodes whose pods lose it.
	AttachedTo []string `json:"attachedTo,omitempty"`
	// Outcome is set if its node is abandoned.
	Outcome whatif.Outcome `json:"outcome,omitempty"`

	object v1alpha1.Slice
}

func describe(s *admin.State, v v1alpha1.Slice) Volume {
	out := Volume{Kind: v.GetReference().Kind, Name: v.GetName(), Bytes: max(v.GetSize(), v.GetActualSize()), object: v}
	if pv := s.PersistentVolume(model.HandleOf(v)); pv != nil && pv.Spec.ClaimRef != nil && !gather.Released(pv) {
		out.Claim = pv.Spec.ClaimRef.Namespace + "/" + pv.Spec.ClaimRef.Name
	}
	for _, a := range s.Attachments {
		if a.Spec.VolumeRef == v.GetReference() {
			out.AttachedTo = append(out.AttachedTo, a.Spec.NodeID)
		}
	}
	return out
}

// those returns the objects that are chosen.
func those[T any, P interface {
	*T
	client.Object
}](all []T, chosen func(P) bool) (out []client.Object) {
	for i := range all {
		if o := P(&all[i]); chosen(o) {
			out = append(out, o)
		}
	}
	return out
}

// each stops at the first error.
func each(ctx context.Context, c client.Client, do func(context.Context, client.Client, client.Object) error, all []client.Object) error {
	for _, o := range all {
		if err := do(ctx, c, o); err != nil {
			return err
		}
	}
	return nil
}
