package controller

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
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// maxClientAddresses is the limit of the API.
const maxClientAddresses = 8

// clientAddresses are those of the node to which a dataset is to be exported; other
// volumes have none. The Node is read past the cache, which holds no nodes.
func (s *Server) clientAddresses(ctx context.Context, p v1alpha1.Slice, nodeID string) ([]string, error) {
	export := model.StorageOf(p).NFSExport
	if export == nil {
		return nil, nil
	}
	node := &corev1.Node{}
	if err := s.live.Get(ctx, client.ObjectKey{Name: nodeID}, node); err != nil {
		return nil, fmt.Errorf("read the addresses of node %s: %w", nodeID, err)
	}
	var out []string
	for _, text := range addressesOf(node) {
		address, err := netip.ParseAddr(strings.TrimSpace(text))
		if err != nil {
			return nil, refusef(errState, "annotation %s, or an InternalIP, of the node has %q, which is no address", v1alpha1.NFSAddressesAnnotation, text)
		}
		if export.Covers(address) && !slices.Contains(out, address.String()) {
			out = append(out, address.String())
		}
	}
	if len(out) == 0 || len(out) > maxClientAddresses {
		return nil, refusef(errState, "%d of the node's addresses %v are in %s %v, want 1 to %d; its annotation %s names others",
			len(out), addressesOf(node), request.ParameterNFSCIDRs, export.CIDRs, maxClientAddresses, v1alpha1.NFSAddressesAnnotation)
	}
	return out, nil
}

func addressesOf(node *corev1.Node) []string {
	if list := node.Annotations[v1alpha1.NFSAddressesAnnotation]; list != "" {
		return strings.Split(list, ",")
	}
	var out []string
	for _, a := range node.Status.Addresses {
		if a.Type == corev1.NodeInternalIP {
			out = append(out, a.Address)
		}
	}
	return out
}
