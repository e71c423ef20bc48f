package export

import (
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Inadmissible says why the attachment can never admit its host to the volume,
// or "". The names are a rule of access and no mere convention: because a
// single-writer volume has one name for its attachment, a second host cannot be
// asked for while the first one is there, and an attachment with
// another name would go around that. A volume that many nodes read has one writer
// until its journal is replayed, and none after that.
func Inadmissible(s v1alpha1.Slice, a *v1alpha1.NVMeVolumeAttachment) string {
	alone, shared := identity.AttachmentName(string(v1alpha1.OriginalUID(s))), identity.SharedAttachmentName(string(v1alpha1.OriginalUID(s)), a.Spec.NodeID)
	mode, name, also := s.GetAccessMode(), alone, alone
	switch {
	case mode == v1alpha1.ReadOnlyMany && (s.GetFilesystemStatus().Recovered() || s.GetAccessType() == v1alpha1.AccessBlock):
		name = shared
	case isOfHolder(s, a):
	case v1alpha1.AttachesSideBySide(s):
		name, also = shared, shared
	}
	switch {
	case v1alpha1.Predates(a, s):
		return "the attachment was restored from a backup with its volume, and admits nobody"
	case a.Name != name && a.Name != also:
		return fmt.Sprintf("the attachment is named %q; that of a %s volume to node %q must be named %q", a.Name, mode, a.Spec.NodeID, name)
	case s.GetNamespace() != "" && a.Namespace != s.GetNamespace():
		return fmt.Sprintf("the attachment is in namespace %q; it must be in the volume's, %q", a.Namespace, s.GetNamespace())
	case a.Spec.HostNQN != identity.HostNQN(a.Spec.NodeID):
		return fmt.Sprintf("hostNQN %q is not that of node %q, %q", a.Spec.HostNQN, a.Spec.NodeID, identity.HostNQN(a.Spec.NodeID))
	case datasetOf(s) != nil:
		_, rule := clientsOf(datasetOf(s), a)
		return rule
	}
	return ""
}

// isOfHolder reports whether the attachment is that of a mirror's holder to a replica of a ReadWriteMany volume. Such a
// replica has one host like any other, since a second node goes through the holder.
func isOfHolder(s v1alpha1.Slice, a *v1alpha1.NVMeVolumeAttachment) bool {
	_, ofMirror := v1alpha1.ReplicaOf(a)
	return ofMirror && s.GetAccessMode() == v1alpha1.ReadWriteMany && a.Name == identity.AttachmentName(string(v1alpha1.OriginalUID(s)))
}

// Admitted reports whether the attachment admits its host now. One without our
// finalizer does not: its host could not be fenced before it goes.
func Admitted(s v1alpha1.Slice, a *v1alpha1.NVMeVolumeAttachment) bool {
	return !v1alpha1.Deleting(a) && controllerutil.ContainsFinalizer(a, v1alpha1.AccessFinalizer) &&
		objects.Refers(a, s) && Inadmissible(s, a) == ""
}

// HostOf is whom the attachment admits to the volume, which is nil when its object is gone.
//
// An attachment that an agent without unique NQNs has answered keeps the node's NQN: the
// node may be connected by it. The kernel fences by removing a subsystem, so there each
// node of a shared volume has its own.
func HostOf(s v1alpha1.Slice, a *v1alpha1.NVMeVolumeAttachment) Host {
	answeredWithout := a.Status.ObservedAttachmentID != "" && a.Status.HostNQN == ""
	if !a.Spec.UniqueNQNs || answeredWithout || len(a.Spec.ClientAddresses) > 0 {
		return Host{NQN: a.Spec.HostNQN}
	}
	host := Host{NQN: identity.AttachmentHostNQN(a.Spec.NodeID, a.Spec.AttachmentID), Dedicated: a.Status.SubsystemNQN != ""}
	if s != nil {
		mode := s.GetAccessMode()
		hasManyHosts := mode == v1alpha1.ReadWriteMany && !isOfHolder(s, a) || mode == v1alpha1.ReadOnlyMany
		host.Dedicated = s.GetTargetBackend() == v1alpha1.BackendKernel && hasManyHosts
	}
	return host
}

// Hosts are the NQNs of the hosts that the volume's live attachments admit, and of those of
// them that have a subsystem of their own, both sorted.
func Hosts(s v1alpha1.Slice, attachments []v1alpha1.NVMeVolumeAttachment) (all, dedicated []string) {
	for i := range attachments {
		if !Admitted(s, &attachments[i]) {
			continue
		}
		host := HostOf(s, &attachments[i])
		all = append(all, host.NQN)
		if host.Dedicated {
			dedicated = append(dedicated, host.NQN)
		}
	}
	slices.Sort(all)
	slices.Sort(dedicated)
	return slices.Compact(all), dedicated
}
