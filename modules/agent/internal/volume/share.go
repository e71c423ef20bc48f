package volume

import (
	"context"
	"fmt"
	"net/netip"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/nfs"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// datasetOf is the volume if it is exported over NFS, else nil.
func datasetOf(s v1alpha1.Slice) *v1alpha1.Volume {
	if v, ok := s.(*v1alpha1.Volume); ok && v.Spec.NFSExport != nil {
		return v
	}
	return nil
}

// shareOf is how the live attachments have a dataset exported.
func shareOf(v *v1alpha1.Volume, attachments []v1alpha1.NVMeVolumeAttachment) export.Share {
	e := v.Spec.NFSExport
	share := export.Share{
		ReadOnly:   e.AccessMode == v1alpha1.NFSReadOnly || v.GetAccessMode() == v1alpha1.ReadOnlyMany,
		RootSquash: e.RootSquash == nil || *e.RootSquash,
		Blank:      v.IsZeroed() && v.Status.ExportPath == "",
	}
	for i := range attachments {
		if a := &attachments[i]; Admitted(v, a) {
			clients, _ := clientsOf(v, a) // or it would not be admitted
			share.Clients = append(share.Clients, clients...)
		}
	}
	return share
}

// clientsOf is whom an attachment admits to a dataset, or which rule it breaks.
func clientsOf(v *v1alpha1.Volume, a *v1alpha1.NVMeVolumeAttachment) (clients []export.Client, rule string) {
	for _, text := range a.Spec.ClientAddresses {
		address, err := netip.ParseAddr(text)
		if err != nil || !v.Spec.NFSExport.Covers(address) {
			return nil, fmt.Sprintf("clientAddresses has %q, which is no address in %s", text, strings.Join(v.Spec.NFSExport.CIDRs, ", "))
		}
		clients = append(clients, export.Client{Host: a.Spec.HostNQN, AttachmentID: a.Spec.AttachmentID, Address: address})
	}
	if len(clients) == 0 {
		return nil, "clientAddresses is empty; a dataset is exported to addresses"
	}
	return clients, ""
}

// WithNFS adds to a node's portals those of its nfsd, which listens on all addresses of
// TCP while it runs.
func WithNFS(portals Portals, server *nfs.Server) Portals { return nfsPortals{portals, server} }

type nfsPortals struct {
	others Portals
	server *nfs.Server
}

func (n nfsPortals) On(ctx context.Context, t v1alpha1.Transport) ([]v1alpha1.Portal, error) {
	if t != v1alpha1.TransportNFS {
		return n.others.On(ctx, t)
	}
	if running, err := n.server.Running(); err != nil || !running {
		return nil, err
	}
	all, err := n.others.On(ctx, v1alpha1.TransportTCP)
	for i := range all {
		all[i].Port = nfs.Port
	}
	return all, err
}
