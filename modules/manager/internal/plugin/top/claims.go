package top

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
)

// Names has what the nodes do not know of their volumes.
type Names struct {
	claims   map[string]string
	replicas map[string][]v1alpha1.Replica
}

// ReadNames lists the PersistentVolumes and the VolumeMirrors.
func ReadNames(ctx context.Context, reader client.Reader) (Names, error) {
	var volumes corev1.PersistentVolumeList
	var mirrors v1alpha1.VolumeMirrorList
	for _, list := range []client.ObjectList{&volumes, &mirrors} {
		if err := reader.List(ctx, list); err != nil {
			return Names{}, fmt.Errorf("list the volumes: %w", err)
		}
	}
	n := Names{claims: map[string]string{}, replicas: map[string][]v1alpha1.Replica{}}
	for i := range volumes.Items {
		pv := &volumes.Items[i]
		if h, ours := binding.HandleOf(pv); ours && pv.Spec.ClaimRef != nil && pv.Status.Phase == corev1.VolumeBound {
			n.claims[h.Name] = pv.Spec.ClaimRef.Namespace + "/" + pv.Spec.ClaimRef.Name
		}
	}
	for _, m := range mirrors.Items {
		n.replicas[m.Name] = m.Status.Replicas
	}
	return n, nil
}

// Describe adds a volume's claim, the nodes and states of its replicas, and the replicas that get no I/O.
func (n Names) Describe(v *Volume) {
	v.Claim = n.claims[v.Name]
	for _, r := range n.replicas[v.Name] {
		i := slices.IndexFunc(v.Replicas, func(counted Replica) bool { return counted.Name == r.Name })
		if i < 0 {
			i, v.Replicas = len(v.Replicas), append(v.Replicas, Replica{Name: r.Name})
		}
		v.Replicas[i].Node, v.Replicas[i].State = r.Node, string(r.State)
	}
	slices.SortFunc(v.Replicas, func(a, b Replica) int { return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Name, b.Name)) })
}
