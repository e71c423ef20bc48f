package export

import (
	"fmt"
	"net/netip"
	"strings"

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
func shareOf(v *v1alpha1.Volume, attachments []v1alpha1.NVMeVolumeAttachment) Share {
	e := v.Spec.NFSExport
	share := Share{
		ReadOnly:   e.AccessMode == v1alpha1.NFSReadOnly || v.GetAccessMode() == v1alpha1.ReadOnlyMany,
		RootSquash: e.RootSquash == nil || *e.RootSquash,
		Blank:      v.IsZeroed() && v.Status.ExportPath == "" && !v1alpha1.Restored(v),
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
func clientsOf(v *v1alpha1.Volume, a *v1alpha1.NVMeVolumeAttachment) (clients []Client, rule string) {
	for _, text := range a.Spec.ClientAddresses {
		address, err := netip.ParseAddr(text)
		if err != nil || !v.Spec.NFSExport.Covers(address) {
			return nil, fmt.Sprintf("clientAddresses has %q, which is no address in %s", text, strings.Join(v.Spec.NFSExport.CIDRs, ", "))
		}
		clients = append(clients, Client{Host: a.Spec.HostNQN, AttachmentID: a.Spec.AttachmentID, Address: address})
	}
	if len(clients) == 0 {
		return nil, "clientAddresses is empty; a dataset is exported to addresses"
	}
	return clients, ""
}
