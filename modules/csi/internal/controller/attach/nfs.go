package attach

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

// maxClientAddresses is the limit of the API.
const maxClientAddresses = 8

// nfsTransport is the transport of a dataset, which its storage node exports to the addresses of a node.
type nfsTransport struct {
	// live reads the Node, since the cache holds no nodes.
	live client.Reader
}

func (t nfsTransport) completeAttachment(ctx context.Context, spec *v1alpha1.NVMeVolumeAttachmentSpec, v v1alpha1.Slice, node *store.Node) error {
	object := &corev1.Node{}
	if err := t.live.Get(ctx, client.ObjectKey{Name: node.ID}, object); err != nil {
		return fmt.Errorf("read the addresses of node %s: %w", node.ID, err)
	}
	export := model.StorageOf(v).NFSExport
	candidates := addressesOf(object)
	var covered []string
	for _, text := range candidates {
		address, err := netip.ParseAddr(strings.TrimSpace(text))
		if err != nil {
			return refusal.Newf(refusal.ErrState, "annotation %s, or an InternalIP, of the node has %q, which is no address", v1alpha1.NFSAddressesAnnotation, text)
		}
		if export.Covers(address) && !slices.Contains(covered, address.String()) {
			covered = append(covered, address.String())
		}
	}
	if len(covered) == 0 || len(covered) > maxClientAddresses {
		return refusal.Newf(refusal.ErrState, "%d of the node's addresses %v are in %s %v, want 1 to %d; its annotation %s names others",
			len(covered), candidates, request.ParameterNFSCIDRs, export.CIDRs, maxClientAddresses, v1alpha1.NFSAddressesAnnotation)
	}
	spec.ClientAddresses = covered
	return nil
}

func (nfsTransport) completeContext(c *publishcontext.Context, v v1alpha1.Slice, _ *v1alpha1.NVMeVolumeAttachment) error {
	server, err := netip.ParseAddr(model.StorageOf(v).NFSServer)
	if err != nil {
		return refusal.Newf(refusal.ErrNotYet, "nfsServer of Volume %s: %v", v.GetName(), err)
	}
	c.NFSServer = server
	return nil
}

// addressesOf returns the addresses in a node's annotation, or else its internal addresses.
func addressesOf(node *corev1.Node) []string {
	if list := node.Annotations[v1alpha1.NFSAddressesAnnotation]; list != "" {
		return strings.Split(list, ",")
	}
	var addresses []string
	for _, a := range node.Status.Addresses {
		if a.Type == corev1.NodeInternalIP {
			addresses = append(addresses, a.Address)
		}
	}
	return addresses
}
