package attach

import (
	"cmp"
	"context"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

// admission decides whether a node may get one more volume, and how it authenticates.
type admission struct {
	store *store.Store
	// authentication applies to volumes that name none.
	authentication v1alpha1.Authentication
	newID          func() string
}

// checkSlot refuses one more volume on a node that has as many as it takes (max_volumes_per_node of NodeGetInfo).
// The scheduler keeps count too, but not for a pod that names its node.
func (a admission) checkSlot(ctx context.Context, node *store.Node) error {
	if node.MaxVolumes == nil {
		return nil
	}
	count, err := a.store.CountVolumesOn(ctx, node.ID)
	if err != nil {
		return err
	}
	if limit := int(*node.MaxVolumes); count >= limit {
		return refusal.Newf(refusal.ErrNoCapacity, "node %s has %d volumes of at most %d (CSINode)", node.ID, count, limit)
	}
	return nil
}

// credentials say how a host authenticates.
type credentials struct {
	authentication v1alpha1.Authentication
	// hostKey is empty if the host does not authenticate.
	hostKey v1alpha1.PublicKey
}

func (a admission) credentialsFor(v v1alpha1.Slice, node *store.Node) credentials {
	c := credentials{authentication: cmp.Or(v1alpha1.SecurityOf(v).Authentication, a.authentication)}
	if c.authentication != v1alpha1.AuthenticationOff && node.UniqueNQNs {
		c.hostKey = node.PublicKey
	}
	return c
}

// check refuses a node without a key if authentication is required.
func (c credentials) check(node *store.Node) error {
	if c.authentication != v1alpha1.AuthenticationRequired || c.hostKey != "" {
		return nil
	}
	return refusal.Newf(refusal.ErrState, "authentication is required, and node %s has published no key (annotation %s of its CSINode): "+
		"it needs Linux 6.0 or later with CONFIG_NVME_HOST_AUTH (CONFIG_NVME_AUTH before Linux 6.7), and a plugin that knows authentication", node.ID, v1alpha1.PublicKeyAnnotation)
}

func (c credentials) addTo(spec *v1alpha1.NVMeVolumeAttachmentSpec) {
	spec.Authentication = c.authentication
	spec.HostPublicKey = c.hostKey
}
