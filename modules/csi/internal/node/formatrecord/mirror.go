package formatrecord

import (
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
)

// carrier returns an empty object with the name of the one that has the record, and the paths at which
// it has the reference's UID and the node. A replicated volume has its record in its VolumeMirror.
func carrier(ref formatonce.AttachmentRef) (o client.Object, kind, uidPath, nodePath string) {
	if ref.Mirror {
		m := &v1alpha1.VolumeMirror{}
		m.Name = ref.Name
		return m, "VolumeMirror", "/status/holder/id", "/status/holder/nodeID"
	}
	a := &v1alpha1.NVMeVolumeAttachment{}
	a.Namespace, a.Name = ref.Namespace, ref.Name
	return a, "NVMeVolumeAttachment", "/metadata/uid", "/spec/nodeID"
}

// recordOf returns the record of a carrier, if that is still this node's.
func (r *Recorder) recordOf(o client.Object, ref formatonce.AttachmentRef) (*v1alpha1.FilesystemStatus, error) {
	m, replicated := o.(*v1alpha1.VolumeMirror)
	if !replicated {
		a := o.(*v1alpha1.NVMeVolumeAttachment)
		return a.Status.Filesystem, r.check(a, ref)
	}
	has := func(h *v1alpha1.MirrorHolder) bool { return h.Stays() && h.ID == ref.UID && h.NodeID == r.nodeID }
	if !has(m.Status.Holder) && !has(m.Status.SecondNode) {
		return nil, fmt.Errorf("%w: node %s is no longer holder %s of VolumeMirror %s", ErrNotOurs, r.nodeID, ref.UID, m.Name)
	}
	return m.Status.Filesystem, nil
}
