package world

import (
	"fmt"
	"slices"
	"strings"
	"syscall"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Attachment returns the one of a volume that a pod uses.
func (w *World) Attachment(v *Volume) *v1alpha1.NVMeVolumeAttachment {
	w.T.Helper()
	list := &v1alpha1.NVMeVolumeAttachmentList{}
	w.Must(w.Client().List(w.T.Context(), list, client.InNamespace(v1alpha1.DefaultNamespace)))
	for i, a := range list.Items {
		if a.Spec.VolumeRef.UID == v.Object().GetUID() {
			return &list.Items[i]
		}
	}
	w.T.Fatalf("%s is not attached", v.Claim)
	return nil
}

// MustAuthenticate checks the reason of the condition Authenticated of a volume's attachment.
func (w *World) MustAuthenticate(v *Volume, reason string) {
	w.T.Helper()
	conditions := w.Attachment(v).Status.Conditions
	if c := meta.FindStatusCondition(conditions, v1alpha1.ConditionAuthenticated); c == nil || c.Reason != reason {
		w.T.Errorf("the attachment of %s has %s, want %s", v.Claim, flow.Conditions(conditions), reason)
	}
}

// ConnectAs has a guest connect to a volume under the NQN of its attachment, and disconnect again.
func (w *World) ConnectAs(node string, v *Volume, portal v1alpha1.Portal, secrets nodekey.Secrets) error {
	w.T.Helper()
	host, nqn := w.Attachment(v).Status.HostNQN, v.Partition.Status.NQN
	options := fmt.Sprintf("nqn=%s,hostnqn=%s,hostid=%s,transport=%s,traddr=%s,trsvcid=%d,nr_io_queues=1%s",
		nqn, host, identity.HostIDOf(host), portal.Transport, portal.Address, portal.Port, suite.SecretOptions(secrets))
	_, err := suite.Guest(w.T, w.Lab, node).Pipe(w.T.Context(), strings.NewReader(options), "dd", "of=/dev/nvme-fabrics", "bs=4k", "iflag=fullblock")
	if err == nil {
		w.On(node, suite.Disconnect(nqn))
	}
	return err
}

// MustAdmit checks that a guest with these secrets gets the volume.
func (w *World) MustAdmit(node string, v *Volume, secrets nodekey.Secrets) {
	w.T.Helper()
	if err := w.ConnectAs(node, v, v.Partition.Status.Portals[0], secrets); err != nil {
		w.T.Errorf("%s does not get %s: %v", node, v.Claim, err)
	}
}

// MustRefuse checks that it does not, and what its kernel answers. That is EIO where the target closes
// the connection before its refusal of a wrong key is out.
func (w *World) MustRefuse(node string, v *Volume, secrets nodekey.Secrets) {
	w.T.Helper()
	want := []syscall.Errno{syscall.EKEYREJECTED, syscall.EIO}
	if secrets.IsZero() {
		want = []syscall.Errno{syscall.ENOKEY}
	}
	err := w.ConnectAs(node, v, v.Partition.Status.Portals[0], secrets)
	if err == nil || !slices.ContainsFunc(want, func(e syscall.Errno) bool { return strings.Contains(strings.ToLower(err.Error()), e.Error()) }) {
		w.T.Errorf("%s connects to %s: %v, want %v", node, v.Claim, err, want)
	}
}
