package explain

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// CloneFinalizer is the finalizer with which csi-provisioner keeps a claim until its clones are bound.
const CloneFinalizer = "provisioner.storage.kubernetes.io/cloning-protection"

// sourceDeletedText ends the error with which csi-provisioner refuses a clone whose source is being deleted.
const sourceDeletedText = " is currently being deleted"

func undeleteCommand(namespace, claim string) string {
	return fmt.Sprintf("kubectl distort undelete -n %s %s --apply", namespace, claim)
}

// heldForClone reports whether the claim was deleted, and stays for a clone that is not bound yet.
func heldForClone(c *corev1.PersistentVolumeClaim) bool {
	return c.DeletionTimestamp != nil && slices.Contains(c.Finalizers, CloneFinalizer)
}

func judgeHeldSource(c *corev1.PersistentVolumeClaim) Finding {
	evidence := claimEvidence(c, "DeletedDuringClone")
	evidence.Since = at(c.DeletionTimestamp.Time)
	f := broken(Owner{Component: User}, "the claim was deleted while it is being cloned. It stays until its clone is bound, and no new pod can use it", evidence)
	f.Next = undeleteCommand(c.Namespace, c.Name)
	return f
}

// sourceDeleted is the finding on a pending clone whose source was deleted, or nil.
func (s *Snapshot) sourceDeleted() *Finding {
	c := s.Claim
	event := s.latest(c.UID, func(e *corev1.Event) bool { return e.Reason == "ProvisioningFailed" })
	if c.Spec.DataSource == nil || event == nil || !strings.HasSuffix(event.Message, c.Spec.DataSource.Name+sourceDeletedText) {
		return nil
	}
	source := c.Spec.DataSource.Name
	f := brokenByEvent(Owner{Component: User}, event)
	f.Next = undeleteCommand(c.Namespace, source)
	if s.Mirror == nil || v1alpha1.Deleting(s.Mirror) {
		f.Message = fmt.Sprintf("its source %s was deleted and no copy is running, so the clone cannot be created", source)
		return &f
	}
	f.State = Waiting
	f.Message = fmt.Sprintf("its source %s was deleted during the copy. The claim is bound when the copy is complete, and the source is deleted then", source)
	return &f
}
