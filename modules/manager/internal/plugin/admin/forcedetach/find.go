package forcedetach

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
	"github.com/distort-io/distort/modules/manager/internal/kube/nodes"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
)

// finder reads what a plan needs.
type finder struct {
	reader      client.Reader
	attachments []storagev1.VolumeAttachment
}

// Nodes chooses the nodes that lose a volume. The zero value is for a volume that at most one node has.
type Nodes struct {
	// Name is one node.
	Name string
	// All is every node that has the volume.
	All bool
}

// Find returns a plan for each chosen node, in the order in which to apply them. There is none if no node has the volume.
func Find(ctx context.Context, reader client.Reader, claim client.ObjectKey, chosen Nodes) ([]*Plan, error) {
	f := finder{reader: reader}
	pv, err := f.boundVolume(ctx, claim)
	if err != nil {
		return nil, err
	}
	volume, ours := pvhandle.Attached(pv)
	if !ours {
		return nil, fmt.Errorf("claim %q: must be one of namespace %s that is bound to a volume of DISTORT", claim.Name, claim.Namespace)
	}
	var attachments storagev1.VolumeAttachmentList
	if err := reader.List(ctx, &attachments); err != nil {
		return nil, err
	}
	f.attachments = attachments.Items

	attached := f.usersOf(volume)
	if chosen.Name != "" {
		p, err := f.plan(ctx, claim, volume, chosen.Name)
		if err != nil {
			return nil, err
		}
		if len(p.Pods) == 0 && !slices.Contains(attached, chosen.Name) {
			return nil, fmt.Errorf("--node %q: must have claim %s or a pod of it; the claim is attached to %v", chosen.Name, claim.Name, attached)
		}
		return []*Plan{p}, nil
	}
	if len(attached) > 1 && !chosen.All {
		return nil, fmt.Errorf("claim %s is attached to %d nodes %v: name one with --node, or take it from all with --all-nodes", claim.Name, len(attached), attached)
	}
	var plans []*Plan
	for _, node := range attached {
		p, err := f.plan(ctx, claim, volume, node)
		if err != nil {
			return nil, err
		}
		plans = append(plans, p)
	}
	return plans, nil
}

// usersOf returns the nodes that have a volume. The node of a shared volume's server is the first,
// because a server whose I/O waits fences no client.
func (f finder) usersOf(volume handle.Handle) []string {
	var users []string
	if volume.Shared {
		users = f.nodesOf(volume.Plain())
	}
	for _, node := range slices.Sorted(slices.Values(f.nodesOf(volume))) {
		if !slices.Contains(users, node) {
			users = append(users, node)
		}
	}
	return users
}

// plan begins with one claim. On a dead node it adds the other claims of that claim's pods. A fence is for the whole
// node, so it also adds the other pods of those claims, and so on.
func (f finder) plan(ctx context.Context, claim client.ObjectKey, volume handle.Handle, node string) (*Plan, error) {
	object := &corev1.Node{}
	if err := f.reader.Get(ctx, client.ObjectKey{Name: node}, object); client.IgnoreNotFound(err) != nil {
		return nil, err
	}
	var pods corev1.PodList
	if err := f.reader.List(ctx, &pods, client.InNamespace(claim.Namespace), client.MatchingFields{"spec.nodeName": node}); err != nil {
		return nil, err
	}
	p := &Plan{Node: node, Dead: nodes.Unreachable(object)}
	if err := f.addVolume(ctx, p, claim.Name, volume); err != nil {
		return nil, err
	}
	for remaining := pods.Items; ; {
		i := slices.IndexFunc(remaining, p.affects)
		if i < 0 {
			return p, nil
		}
		pod := remaining[i]
		remaining = slices.Delete(remaining, i, i+1)
		p.Pods = append(p.Pods, pod)
		if p.Dead && !detach.Ended(&pod) {
			if err := f.addClaimsOf(ctx, p, pod); err != nil {
				return nil, err
			}
		}
	}
}

// addClaimsOf adds the volumes of a pod that need a fence, which are all but the ReadOnlyMany ones.
func (f finder) addClaimsOf(ctx context.Context, p *Plan, pod corev1.Pod) error {
	for _, claim := range claimsOf(pod) {
		if p.takes(claim) || slices.Contains(p.ForeignClaims, claim) {
			continue
		}
		pv, err := f.boundVolume(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: claim})
		if err != nil {
			return err
		}
		if pv == nil || isReadOnlyMany(pv) {
			continue
		}
		volume, ours := pvhandle.Attached(pv)
		if !ours {
			p.ForeignClaims = append(p.ForeignClaims, claim)
			continue
		}
		if err := f.addVolume(ctx, p, claim, volume); err != nil {
			return err
		}
	}
	return nil
}

func (f finder) addVolume(ctx context.Context, p *Plan, claim string, volume handle.Handle) error {
	v := Volume{Claim: claim, Handle: volume}
	if volume.Shared {
		server, err := f.serverPlan(ctx, volume, p.Node)
		if err != nil {
			return err
		}
		v.Server = server
	} else {
		mirror := &v1alpha1.VolumeMirror{}
		if err := f.reader.Get(ctx, client.ObjectKey{Name: volume.Name}, mirror); client.IgnoreNotFound(err) != nil {
			return err
		}
		if mirror.VolumeHandle() == volume {
			v.addOtherNode(mirror, p.Node)
		}
	}
	p.Volumes = append(p.Volumes, v)
	return nil
}

// serverPlan returns the plan for the claim of a shared volume's server. It is nil if the server is not on the node, or
// has no PersistentVolume any more.
func (f finder) serverPlan(ctx context.Context, volume handle.Handle, node string) (*Plan, error) {
	if !slices.Contains(f.nodesOf(volume.Plain()), node) {
		return nil, nil
	}
	pv := &corev1.PersistentVolume{}
	err := f.reader.Get(ctx, client.ObjectKey{Name: identity.NFSServerName(volume.Name, volume.UID)}, pv)
	if err != nil || pv.Spec.ClaimRef == nil {
		return nil, client.IgnoreNotFound(err)
	}
	claim := client.ObjectKey{Namespace: pv.Spec.ClaimRef.Namespace, Name: pv.Spec.ClaimRef.Name}
	return f.plan(ctx, claim, volume.Plain(), node)
}

// boundVolume returns the PersistentVolume of a claim. It is nil if the claim is missing or not bound.
func (f finder) boundVolume(ctx context.Context, key client.ObjectKey) (*corev1.PersistentVolume, error) {
	claim := &corev1.PersistentVolumeClaim{}
	if err := f.reader.Get(ctx, key, claim); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	if claim.Spec.VolumeName == "" {
		return nil, nil
	}
	pv := &corev1.PersistentVolume{}
	if err := f.reader.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, pv); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	return pv, nil
}

// nodesOf returns the nodes to which Kubernetes has attached a handle.
func (f finder) nodesOf(volume handle.Handle) (attached []string) {
	for _, a := range f.attachments {
		if a.Name == detach.AttachmentName(volume, a.Spec.NodeName) {
			attached = append(attached, a.Spec.NodeName)
		}
	}
	return attached
}

// takes reports whether the plan has the volume of a claim.
func (p *Plan) takes(claim string) bool {
	return slices.ContainsFunc(p.Volumes, func(v Volume) bool { return v.Claim == claim })
}

// affects reports whether a pod uses a volume of the plan.
func (p *Plan) affects(pod corev1.Pod) bool {
	return slices.ContainsFunc(claimsOf(pod), p.takes)
}

func claimsOf(pod corev1.Pod) (claims []string) {
	for _, v := range pod.Spec.Volumes {
		if claim := detach.ClaimOf(&pod, v); claim != "" {
			claims = append(claims, claim)
		}
	}
	return claims
}

func isReadOnlyMany(pv *corev1.PersistentVolume) bool {
	return slices.Equal(pv.Spec.AccessModes, []corev1.PersistentVolumeAccessMode{corev1.ReadOnlyMany})
}
