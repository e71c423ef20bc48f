package gather

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/kube/pvhandle"
)

// followClients puts the attachments of a shared volume's clients in the place of its server's.
func (v *visit) followClients(ctx context.Context) {
	server, shared := v.s.ServerName()
	if !shared {
		return
	}
	var clients v1alpha1.NVMeVolumeAttachmentList
	v.list(ctx, explain.KindAttachment, "", &clients, client.InNamespace(v.g.Namespace), client.MatchingFields{FieldTargetNode: server})
	v.s.ServerAttachments, v.s.Attachments = v.s.Attachments, clients.Items
}

// Clients returns the attachments of the clients of each shared volume of an inventory, by the volume's plain handle. A volume
// without clients has an empty entry. If the attachments may not be read, the inventory says so.
func (g *Gatherer) Clients(ctx context.Context, i *Inventory) (map[handle.Handle][]v1alpha1.NVMeVolumeAttachment, error) {
	byVolume := map[handle.Handle][]v1alpha1.NVMeVolumeAttachment{}
	for j := range i.Volumes {
		if h, _ := pvhandle.Attached(&i.Volumes[j]); h.Shared {
			byVolume[h.Plain()] = nil
		}
	}
	if len(byVolume) == 0 {
		return nil, nil
	}
	var all v1alpha1.NVMeVolumeAttachmentList
	v := g.start("", client.ObjectKey{})
	v.list(ctx, explain.KindAttachment, "", &all, client.InNamespace(g.Namespace))
	i.Unreadable = append(i.Unreadable, v.s.Unreadable...)
	for _, a := range all.Items {
		if volume := a.VolumeHandle().Plain(); a.IsClient() {
			byVolume[volume] = append(byVolume[volume], a)
		}
	}
	return byVolume, v.err
}

// usersClaims leaves out the claims of NFS servers.
func usersClaims(all []corev1.PersistentVolumeClaim) []corev1.PersistentVolumeClaim {
	return slices.DeleteFunc(all, func(c corev1.PersistentVolumeClaim) bool { return c.Labels[v1alpha1.NFSServerLabel] != "" })
}
