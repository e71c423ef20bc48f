// Package pvhandle reads the handles of PersistentVolumes.
//
// A shared volume has two. The user's has the shared handle, and that of its NFS server has the plain one.
package pvhandle

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Of is the plain handle of the volume that a PersistentVolume gives to its user. It is false for one of another
// driver, and for that of an NFS server.
func Of(pv *corev1.PersistentVolume) (handle.Handle, bool) {
	h, ours := Attached(pv)
	if !ours || OfServer(pv) {
		return handle.Handle{}, false
	}
	return h.Plain(), true
}

// Attached is the handle by which Kubernetes attaches a PersistentVolume. It is false for nil, and for one of another driver.
func Attached(pv *corev1.PersistentVolume) (handle.Handle, bool) {
	if pv == nil || pv.Spec.CSI == nil || pv.Spec.CSI.Driver != v1alpha1.DriverName {
		return handle.Handle{}, false
	}
	h, err := handle.Parse(pv.Spec.CSI.VolumeHandle)
	return h, err == nil
}

// OfServer reports whether a PersistentVolume is that of an NFS server, which users do not see.
func OfServer(pv *corev1.PersistentVolume) bool {
	return pv.Spec.CSI != nil && pv.Spec.CSI.VolumeAttributes[v1alpha1.NFSServerLabel] != ""
}
