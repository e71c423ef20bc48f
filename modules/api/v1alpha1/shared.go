package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
)

// A shared volume is a block volume whose filesystem several nodes mount through an NFS server. The volume's own
// object has one writer, which is the server's pod. Each client node has an NVMeVolumeAttachment with spec.sharedVolume.
const (
	// KindSharedVolume is the kind in the volumeRef of a client's attachment. No object has this kind.
	KindSharedVolume VolumeKind = "SharedVolume"
	// NFSServerLabel selects the objects that serve one shared volume. A volume attribute with this key and the value
	// `true` marks the PersistentVolume of the server's pod.
	//
	//   - Label on: the StatefulSet, pod, Service, PersistentVolumeClaim and PersistentVolume of a shared volume's NFS
	//     server
	//   - Set by: distort-manager
	//   - Value: the server's name
	NFSServerLabel = "storage.distort.io/nfs-server"
	// FeatureSharedVolumes: the node's plugin can be a client of shared volumes, and can stage one for its server.
	FeatureSharedVolumes = "shared-volumes"
	// FeatureNoNFSServer: the node's kernel has no module nfsd, so it cannot run the server of a shared volume.
	FeatureNoNFSServer = "no-nfs-server"
	// ReasonServerNotReady (retryable) of the condition AccessReady: the server of a shared volume has not admitted the
	// client, and the message says why. It is also the reason of an event on the claim. Written by distort-manager.
	ReasonServerNotReady = "ServerNotReady"
	// ExpandRequestAnnotation asks the node of a shared volume's NFS server to expand the filesystem, since kubelet does
	// not.
	//
	//   - Annotation on: NVMeVolumeAttachment
	//   - Set by: distort-csi
	//   - Value: a size in bytes, a slash, and a text that differs for each request
	ExpandRequestAnnotation = "storage.distort.io/expand-request"
)

// NFSServerStatus is what the server of a shared volume last said of itself.
type NFSServerStatus struct {
	// Node is where the server runs.
	// +kubebuilder:validation:MaxLength=253
	Node string `json:"node"`
	// Since is when it began or ceased to serve.
	Since metav1.Time `json:"since"`
	// Error says why it does not serve. It is absent while it does.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Error string `json:"error,omitempty"`
}

// Expansion answers ExpandRequestAnnotation.
type Expansion struct {
	// Request is the one that it answers.
	// +kubebuilder:validation:MaxLength=64
	Request string `json:"request"`
	// Error is absent if the filesystem was expanded.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Error string `json:"error,omitempty"`
}

// AttachedUID is the UID in the volumeRef of the attachments that a handle gets. Their names derive from it.
func AttachedUID(h handle.Handle) string {
	if h.Shared {
		return identity.SharedUID(h.UID)
	}
	return h.UID
}

// IsClient reports whether the attachment admits a client to the server of a shared volume.
func (a *NVMeVolumeAttachment) IsClient() bool { return a.Spec.SharedVolume != "" }

// VolumeHandle is the handle by which Kubernetes and the node know the attachment's volume.
func (a *NVMeVolumeAttachment) VolumeHandle() handle.Handle {
	if a.IsClient() {
		shared, _ := handle.Parse(a.Spec.SharedVolume) // distort-csi has written it
		return shared
	}
	if mirror, replica := ReplicaOf(a); replica {
		return mirror
	}
	ref := a.Spec.VolumeRef
	return handle.Handle{Kind: handle.Kind(ref.Kind), Namespace: ref.Namespace, Name: ref.Name, UID: string(ref.UID)}
}
