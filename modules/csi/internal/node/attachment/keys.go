package attachment

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
)

// Keys implements link.KeyExchange. Its client reads from the API server.
type Keys struct{ Client client.Client }

// Exchange implements link.KeyExchange.
func (k Keys) Exchange(ctx context.Context, ref formatonce.AttachmentRef, own string) (target string, known bool, err error) {
	var a v1alpha1.NVMeVolumeAttachment
	if err := k.Client.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, &a); err != nil {
		return "", false, fmt.Errorf("read NVMeVolumeAttachment %s: %w", ref.Name, err)
	}
	if string(a.UID) != ref.UID {
		return "", false, fmt.Errorf("NVMeVolumeAttachment %s is another one now", ref.Name)
	}
	changes := map[string]any{}
	switch {
	case own == "" && a.Spec.Authentication != v1alpha1.AuthenticationPreferred:
		return "", false, fmt.Errorf("NVMeVolumeAttachment %s requires authentication", ref.Name)
	case a.Status.HostCannotAuthenticate != (own == ""):
		changes["hostCannotAuthenticate"] = own == ""
	}
	if own != "" && a.Status.TargetPublicKey != "" && string(a.HostPublicKey()) != own {
		changes["hostPublicKey"] = own
	}
	if len(changes) > 0 {
		if err := patchStatus(ctx, k.Client, ref, changes); err != nil {
			return "", false, err
		}
	}
	return string(a.Status.TargetPublicKey), string(a.Status.ObservedHostPublicKey) == own, nil
}
