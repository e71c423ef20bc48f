package top

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
)

// Names has what the nodes do not know of their volumes.
type Names struct {
	claims   map[string]string
	replicas map[string][]v1alpha1.Replica
	// served has the names of the shared volumes by those of their servers, under which clients count their I/O.
	served map[string]string
	// relays are by the names of the volumes that have a second node.
	relays map[string]relay
}

// relay is the way of a second node to a replicated volume.
type relay struct{ second, holder string }

// ReadNames lists the PersistentVolumes and the VolumeMirrors.
func ReadNames(ctx context.Context, reader client.Reader) (Names, error) {
	var volumes corev1.PersistentVolumeList
	var mirrors v1alpha1.VolumeMirrorList
	for _, list := range []client.ObjectList{&volumes, &mirrors} {
		if err := reader.List(ctx, list); err != nil {
			return Names{}, fmt.Errorf("list the volumes: %w", err)
		}
	}
	n := Names{claims: map[string]string{}, replicas: map[string][]v1alpha1.Replica{}, served: map[string]string{}, relays: map[string]relay{}}
	for i := range volumes.Items {
		pv := &volumes.Items[i]
		if h, ours := pvhandle.Of(pv); ours && pv.Spec.ClaimRef != nil && pv.Status.Phase == corev1.VolumeBound {
			n.claims[h.Name] = pv.Spec.ClaimRef.Namespace + "/" + pv.Spec.ClaimRef.Name
		}
		if h, _ := pvhandle.Attached(pv); h.Shared {
			n.served[identity.NFSServerName(h.Name, h.UID)] = h.Name
		}
	}
	for _, m := range mirrors.Items {
		n.replicas[m.Name] = m.Status.Replicas
		if holder, second := m.Status.Holder, m.Status.SecondNode; holder != nil && second != nil {
			n.relays[m.Name] = relay{second: second.NodeID, holder: holder.NodeID}
		}
	}
	return n, nil
}

// GroupClients puts the clients of each shared volume below it. A volume whose server was not read gets an entry without a node.
func (n Names) GroupClients(all []Volume) []Volume {
	isClient := func(v Volume) bool { return n.served[v.Name] != "" }
	grouped := slices.DeleteFunc(slices.Clone(all), isClient)
	for _, v := range all {
		if !isClient(v) {
			continue
		}
		i := slices.IndexFunc(grouped, func(server Volume) bool { return server.Name == n.served[v.Name] })
		if i < 0 {
			i = len(grouped)
			grouped = append(grouped, Volume{Name: n.served[v.Name]})
		}
		grouped[i].Clients = append(grouped[i].Clients, Client{Node: v.Node, Load: v.Load})
	}
	return grouped
}

// Describe adds a volume's claim, the nodes and states of its replicas, and the replicas that get no I/O.
// A second node gets its holder instead. One that counts I/O of replicas has become the holder since the names were read.
func (n Names) Describe(v *Volume) {
	v.Claim = n.claims[v.Name]
	relay, found := n.relays[v.Name]
	if found && relay.second == v.Node && len(v.Replicas) == 0 {
		v.Via = relay.holder
		return
	}
	for _, r := range n.replicas[v.Name] {
		i := slices.IndexFunc(v.Replicas, func(counted Replica) bool { return counted.Name == r.Name })
		if i < 0 {
			i, v.Replicas = len(v.Replicas), append(v.Replicas, Replica{Name: r.Name})
		}
		v.Replicas[i].Node, v.Replicas[i].State = r.Node, string(r.State)
	}
	slices.SortFunc(v.Replicas, func(a, b Replica) int { return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Name, b.Name)) })
}
