// Package attachment tells a node whether one of its NVMeVolumeAttachments has ended.
package attachment

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Reader implements node.Attachments.
type Reader struct {
	// Client reads from the API server.
	Client            client.Reader
	Namespace, NodeID string
}

// Ended implements node.Attachments. An attachment that is being deleted has not ended.
func (r Reader) Ended(ctx context.Context, volumeUID, attachmentID string) (bool, error) {
	for _, name := range []string{identity.AttachmentName(volumeUID), identity.SharedAttachmentName(volumeUID, r.NodeID)} {
		var a v1alpha1.NVMeVolumeAttachment
		switch err := r.Client.Get(ctx, client.ObjectKey{Namespace: r.Namespace, Name: name}, &a); {
		case client.IgnoreNotFound(err) != nil:
			return false, fmt.Errorf("read NVMeVolumeAttachment %s: %w", name, err)
		case err == nil && a.Spec.AttachmentID == attachmentID:
			return false, nil
		}
	}
	return true, nil
}
