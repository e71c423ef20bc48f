package pool

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/storage/zfs"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// observation is what one scan of the node found. Reason is why the node is not ready,
// ReasonObservationSucceeded when it is.
type observation struct {
	reason, message string
	endpoints       []v1alpha1.Endpoint
	// unresolved say which hosts of spec.endpoints cannot be used.
	unresolved []string
	// pools are those that are imported; nil when they were not read.
	pools map[v1alpha1.PoolGUID]poolObservation
	// faults say which declared pools cannot be used, and faultReason is that of the first.
	faults      []string
	faultReason string
	// inUse are the pools that hold volumes.
	inUse map[v1alpha1.PoolGUID]bool
	// orphans are datasets that no object asks for, missing are volumes that are
	// not there; audited reports whether all pools were compared.
	orphans, missing []string
	audited          bool
	// described are those of the orphans that DISTORT made.
	described []v1alpha1.Orphan
	// skew says how the versions of ZFS's programs and module differ; empty when they match.
	skew string
	// awaited: a volume waits for a sample of a later generation than is published.
	awaited bool
}

// poolObservation is one pool of the node.
type poolObservation struct {
	name       string
	degraded   bool
	space      *zfs.Space // nil when no sample could be taken
	generation int64
}

// observe finds everything out that the status says. Its error is one that says
// nothing about the node.
func (r *Reporter) observe(ctx context.Context, n *v1alpha1.StorageNode, audit bool) (*observation, error) {
	volumes, err := r.volumes(ctx)
	if err != nil {
		return nil, err
	}
	s := &observation{reason: v1alpha1.ReasonObservationSucceeded, inUse: map[v1alpha1.PoolGUID]bool{}}
	for i := range volumes {
		if v := &volumes[i]; v1alpha1.MayHoldData(v) {
			s.inUse[v.Spec.PoolGUID] = true
		}
	}
	no := func(reason, format string, args ...any) {
		if s.reason == v1alpha1.ReasonObservationSucceeded {
			s.reason, s.message = reason, fmt.Sprintf(format, args...)
		}
	}
	r.observeNode(ctx, n, no)
	for _, guid := range zfs.Declared(n) {
		if !zfs.ValidGUID(guid) {
			no(v1alpha1.ReasonInvalidAuthoritativeIdentity, "authoritativePoolGUIDs has %q, which is not a 64-bit number that is not zero", guid)
		}
	}
	if err := r.observeEndpoints(ctx, n, s); err != nil {
		no(v1alpha1.ReasonEndpointInvalid, "%v", err)
	}
	if len(n.Spec.AuthoritativePoolGUIDs) == 0 {
		s.message = cmp.Or(s.message, "no pools are declared")
		return s, nil
	}
	pools, err := r.ZFS.Pools(ctx)
	if err != nil {
		no(v1alpha1.ReasonDiscoveryFailed, "%v", err)
		return s, nil
	}
	if v, err := r.ZFS.Versions(ctx); err != nil {
		s.skew = err.Error()
	} else if !v.Match() {
		s.skew = fmt.Sprintf("the agent's zfs and zpool are %s and the node's module is %s; use an agent image of the module's release series", v.Programs, v.Module)
	}
	s.pools, s.audited = map[v1alpha1.PoolGUID]poolObservation{}, audit
	for _, guid := range zfs.Declared(n) {
		reason := v1alpha1.ReasonPoolIdentityMismatch
		p, err := zfs.Select(guid, zfs.Declared(n), pools)
		if err == nil {
			if p.Online() {
				reason = v1alpha1.ReasonCapacityAccountingFailed
			}
			if err = r.observePool(ctx, n, s, p, volumes, audit); err != nil && !p.Online() {
				err = fmt.Errorf("pool %s is %s", p, p.Health)
			}
			s.audited = s.audited && err == nil
		}
		if err != nil {
			s.faultReason, s.faults = cmp.Or(s.faultReason, reason), append(s.faults, err.Error())
		}
	}
	if len(s.faults) == len(n.Spec.AuthoritativePoolGUIDs) {
		no(s.faultReason, "%s", strings.Join(s.faults, "; "))
	}
	return s, nil
}

// observeNode finds out whether the Kubernetes node can serve volumes.
func (r *Reporter) observeNode(ctx context.Context, n *v1alpha1.StorageNode, no func(reason, format string, args ...any)) {
	node := &corev1.Node{}
	switch err := r.Client.Get(ctx, client.ObjectKey{Name: r.NodeName}, node); {
	case apierrors.IsNotFound(err):
		no(v1alpha1.ReasonNodeNotFound, "there is no node %s", r.NodeName)
		return
	case err != nil:
		no(v1alpha1.ReasonNodeReadFailed, "read node %s: %v", r.NodeName, err)
		return
	}
	if n.Spec.Enabled != nil && !*n.Spec.Enabled {
		no(v1alpha1.ReasonDisabled, "spec.enabled is false")
	}
	for _, c := range node.Status.Conditions {
		if c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue {
			return
		}
	}
	no(v1alpha1.ReasonNodeNotReady, "node %s is not Ready", r.NodeName)
}

// observeEndpoints finds the addresses that volumes are served from.
func (r *Reporter) observeEndpoints(ctx context.Context, n *v1alpha1.StorageNode, s *observation) error {
	choice := r.Endpoints.Choose(ctx)
	s.unresolved = choice.Faults
	var errs []error
	for _, t := range []v1alpha1.Transport{v1alpha1.TransportTCP, v1alpha1.TransportRDMA, v1alpha1.TransportNFS} {
		portals, err := r.Portals.On(ctx, t)
		errs = append(errs, err)
		for _, p := range portals {
			s.endpoints = append(s.endpoints, choice.Endpoint(n.Spec.Endpoints, t.Protocol(), p))
		}
	}
	const limit = 64 // of the API
	s.endpoints = s.endpoints[:min(len(s.endpoints), limit)]
	switch err := errors.Join(errs...); {
	case len(s.endpoints) > 0:
		return nil
	case err != nil:
		return err
	}
	return errors.New("the node has no address that a target can listen on")
}

// observePool samples a pool, and for an audit compares what it holds with the volumes. The
// generation is given before.
func (r *Reporter) observePool(ctx context.Context, n *v1alpha1.StorageNode, s *observation, p zfs.Pool, volumes []v1alpha1.Volume, audit bool) error {
	guid := v1alpha1.PoolGUID(p.GUID)
	published := int64(0)
	if at := slices.IndexFunc(n.Status.Pools, func(p v1alpha1.PoolStatus) bool { return p.GUID == guid }); at >= 0 {
		published = n.Status.Pools[at].SampleGeneration
	}
	for i := range volumes {
		if v := &volumes[i]; v.Spec.PoolGUID == guid && v.Status.AccountedGeneration > published {
			s.awaited = true
		}
	}
	seen := poolObservation{name: p.Name, degraded: p.Degraded(), generation: r.begin(guid, published, volumes)}
	err := r.ZFS.Check(ctx, p)
	switch {
	case err != nil:
	case !audit:
		var space zfs.Space
		if space, err = r.ZFS.Space(ctx, p, n.Spec.OvercommitRatio); err == nil {
			seen.space = &space
		}
	default:
		var sample zfs.Sample
		if sample, err = r.ZFS.Sample(ctx, p); err == nil {
			seen.space = new(sample.Space(n.Spec.OvercommitRatio))
			err = r.audit(ctx, s, p, sample, volumes)
		}
	}
	s.pools[guid] = seen
	return err
}

// begin gives the next sample of the pool its generation.
func (r *Reporter) begin(guid v1alpha1.PoolGUID, published int64, volumes []v1alpha1.Volume) int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	next := max(r.begun[guid], published) + 1
	for i := range volumes {
		if v := &volumes[i]; v.Spec.PoolGUID == guid {
			next = max(next, v.Status.AccountedGeneration)
		}
	}
	r.begun[guid] = next
	return next
}

// volumes are those that this node owns. They share their fields with the cache.
func (r *Reporter) volumes(ctx context.Context) ([]v1alpha1.Volume, error) {
	var all v1alpha1.VolumeList
	if err := r.Client.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list volumes of this node: %w", err)
	}
	return slices.DeleteFunc(all.Items, func(v v1alpha1.Volume) bool { return v.Spec.OwnerNode != r.NodeName }), nil
}
