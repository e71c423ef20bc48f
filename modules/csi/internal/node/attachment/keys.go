package attachment

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
)

// Keys implements node.KeyExchange. Its client reads from the API server.
type Keys struct{ Client client.Client }

// Exchange implements node.KeyExchange.
func (k Keys) Exchange(ctx context.Context, ref formatonce.AttachmentRef, own string) (target string, known bool, err error) {
	var a v1alpha1.NVMeVolumeAttachment
	if err := k.Client.Get(ctx, client.ObjectKey{Namespace: ref.Namespace, Name: ref.Name}, &a); err != nil {
		return "", false, fmt.Errorf("read NVMeVolumeAttachment %s: %w", ref.Name, err)
	}
	if string(a.UID) != ref.UID {
		return "", false, fmt.Errorf("NVMeVolumeAttachment %s is another one now", ref.Name)
	}
	if a.Status.TargetPublicKey != "" && string(a.HostPublicKey()) != own {
		patch := fmt.Appendf(nil, `[{"op":"test","path":"/metadata/uid","value":%q},{"op":"add","path":"/status/hostPublicKey","value":%q}]`, ref.UID, own)
		if err := k.Client.Status().Patch(ctx, &a, client.RawPatch(types.JSONPatchType, patch)); err != nil {
			return "", false, fmt.Errorf("write this node's new key to NVMeVolumeAttachment %s: %w", ref.Name, err)
		}
	}
	return string(a.Status.TargetPublicKey), string(a.Status.ObservedHostPublicKey) == own, nil
}
