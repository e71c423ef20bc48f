// Package medium is what volumes and snapshots carry on their drive or pool, so that they can be
// used again without their objects: a name and a label.
package medium

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Name is the name on the medium of an NVMePartition, Volume or Snapshot.
func Name(o metav1.Object) string {
	if name, _ := Recovered(o); name != "" {
		return name
	}
	uid := string(v1alpha1.OriginalUID(o))
	if _, ok := o.(*v1alpha1.Snapshot); ok {
		return identity.SnapshotID(uid)
	}
	return identity.ExternalID(uid)
}

// Recovered returns name and ID of the orphan that the object was created for, or nothing. An orphan
// whose UID is lost has a name that does not follow from its object's.
func Recovered(o metav1.Object) (name, id string) {
	text := o.GetAnnotations()[v1alpha1.RecoveredAnnotation]
	if text == "" || !v1alpha1.Restored(o) {
		return "", ""
	}
	name, id, _ = strings.Cut(text, "/")
	return name, id
}
