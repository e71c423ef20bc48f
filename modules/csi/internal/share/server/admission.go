package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/share"
	"github.com/distort-io/distort/modules/csi/internal/share/throttle"
)

// Attachments are those of the volume's clients.
type Attachments interface {
	// Watch calls changed after each change, until ctx ends.
	Watch(ctx context.Context, changed func())
	// List must not come from a cache, which might show a client that an earlier server has fenced.
	List(context.Context) ([]v1alpha1.NVMeVolumeAttachment, error)
	// SetStatus writes the status if it differs. Like Release, it does nothing to an attachment that has changed since it was listed.
	SetStatus(context.Context, *v1alpha1.NVMeVolumeAttachment, v1alpha1.NVMeVolumeAttachmentStatus) error
	// Release removes the finalizer.
	Release(context.Context, *v1alpha1.NVMeVolumeAttachment) error
}

// admission keeps the exports equal to the attachments, and answers those.
type admission struct {
	attachments Attachments
	log         logr.Logger
	due         chan struct{}
	limits      writeLimits
	// exported is closed when the exports were complete for the first time.
	exported     chan struct{}
	markExported func()

	mutex sync.Mutex
	// parts are zero until the volume is open, and status is nil until the server has served or failed.
	parts  Parts
	status *v1alpha1.NFSServerStatus
	// clients are the names of those that have an export.
	clients []string
}

func newAdmission(attachments Attachments, log logr.Logger) *admission {
	exported := make(chan struct{})
	return &admission{
		attachments: attachments, log: log, due: make(chan struct{}, 1), limits: writeLimits{limiter: throttle.NewLimiter()},
		exported: exported, markExported: sync.OnceFunc(func() { close(exported) }),
	}
}

func (a *admission) wake() {
	select {
	case a.due <- struct{}{}:
	default:
	}
}

// awaitExports returns the names of the clients, or false if ctx ends first. Only its first call needs the API server.
func (a *admission) awaitExports(ctx context.Context, parts Parts) ([]string, bool) {
	a.mutex.Lock()
	a.parts = parts
	a.mutex.Unlock()
	a.wake()
	select {
	case <-ctx.Done():
		return nil, false
	case <-a.exported:
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	return a.clients, true
}

// setStatus reports whether the status says something new, as each start does.
func (a *admission) setStatus(status v1alpha1.NFSServerStatus) bool {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if status.Error != "" && a.status != nil && a.status.Error == status.Error {
		return false
	}
	a.status = &status
	a.wake()
	return true
}

func (a *admission) run(ctx context.Context) {
	go a.attachments.Watch(ctx, a.wake)
	var retry <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-a.due:
		case <-retry:
		}
		retry = nil
		if err := a.reconcile(ctx); err != nil && ctx.Err() == nil {
			a.log.Error(err, "the attachments are not answered yet")
			retry = time.After(retryPause)
		}
	}
}

func (a *admission) reconcile(ctx context.Context) error {
	all, err := a.attachments.List(ctx)
	if err != nil {
		return err
	}
	a.mutex.Lock()
	parts, status := a.parts, a.status
	a.mutex.Unlock()
	var living, ending []*v1alpha1.NVMeVolumeAttachment
	for i := range all {
		if v1alpha1.Deleting(&all[i]) {
			ending = append(ending, &all[i])
		} else {
			living = append(living, &all[i])
		}
	}
	a.limits.follow(living)
	if parts.NFS == nil {
		return a.answerAll(ctx, living, status, nil)
	}
	clients, err := export(parts, living)
	if err != nil {
		return err
	}
	a.mutex.Lock()
	a.clients = clients
	a.mutex.Unlock()
	a.markExported()
	// The answers come first, because the rest waits for a volume that has stalled.
	unanswered := a.answerAll(ctx, living, status, parts.Key)
	if err := parts.NFS.Expire(clients); err != nil {
		return errors.Join(unanswered, err)
	}
	return errors.Join(unanswered, a.release(ctx, parts.Disk, ending, status))
}

// export returns the names of the clients. An attachment whose key is of no use gets no export.
func export(parts Parts, living []*v1alpha1.NVMeVolumeAttachment) (clients []string, _ error) {
	var exports []share.Export
	for _, attachment := range living {
		if e, err := exportOf(attachment, parts.Key); err == nil {
			exports = append(exports, e)
			clients = append(clients, share.ClientName(attachment.Spec.NodeID))
		}
	}
	return clients, parts.NFS.Export(exports)
}

// errNoKeyYet is for a node that has published no key. It adds one to the attachment when it stages the volume.
var errNoKeyYet = errors.New("the node has not given its key yet")

func usesKeys(attachment *v1alpha1.NVMeVolumeAttachment) bool {
	asked := attachment.Spec.Authentication
	return attachment.HostPublicKey() != "" || asked == v1alpha1.AuthenticationPreferred || asked == v1alpha1.AuthenticationRequired
}

func exportOf(attachment *v1alpha1.NVMeVolumeAttachment, key *nodekey.Key) (_ share.Export, err error) {
	var secrets nodekey.Secrets
	if hostKey := attachment.HostPublicKey(); hostKey != "" {
		secrets, err = key.AsTarget(string(hostKey), attachment.Spec.AttachmentID)
	} else if usesKeys(attachment) {
		err = errNoKeyYet
	}
	return share.ExportOf(string(attachment.Spec.VolumeRef.UID), attachment.Spec.AttachmentID, secrets), err
}

// answerAll grants access if the server serves. The key is nil before the volume is open.
func (a *admission) answerAll(ctx context.Context, living []*v1alpha1.NVMeVolumeAttachment, server *v1alpha1.NFSServerStatus, key *nodekey.Key) (failures error) {
	if server == nil {
		return nil
	}
	for _, attachment := range living {
		status := attachment.Status.DeepCopy()
		status.Server = server
		if server.Error == "" && key != nil {
			grant(status, attachment, key)
		}
		failures = errors.Join(failures, a.attachments.SetStatus(ctx, attachment, *status))
	}
	return failures
}

func grant(status *v1alpha1.NVMeVolumeAttachmentStatus, attachment *v1alpha1.NVMeVolumeAttachment, key *nodekey.Key) {
	ready := metav1.Condition{
		Type: v1alpha1.ConditionAccessReady, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonGranted,
		Message: "the NFS server has an export for this attachment", ObservedGeneration: attachment.Generation,
	}
	if _, err := exportOf(attachment, key); errors.Is(err, errNoKeyYet) {
		ready.Message = "the NFS server adds an export when the node gives its key"
	} else if err != nil {
		ready.Status, ready.Reason, ready.Message = metav1.ConditionFalse, v1alpha1.ReasonGrantFailed, err.Error()
	}
	meta.SetStatusCondition(&status.Conditions, ready)
	status.ObservedAttachmentID = attachment.Spec.AttachmentID
	status.ObservedHostPublicKey, status.TargetPublicKey = attachment.HostPublicKey(), ""
	if usesKeys(attachment) {
		status.TargetPublicKey = v1alpha1.PublicKey(key.Public())
	}
}

// release lets go the attachments whose clients are unexported and expired. A write first proves that no other server has
// the volume. A later one will list the attachments, and see that these have ended.
func (a *admission) release(ctx context.Context, disk Disk, ending []*v1alpha1.NVMeVolumeAttachment, server *v1alpha1.NFSServerStatus) (failures error) {
	if len(ending) == 0 || server == nil {
		return nil
	}
	if err := disk.Write(); err != nil {
		return fmt.Errorf("prove that this server has the volume: %w", err)
	}
	for _, attachment := range ending {
		status := attachment.Status.DeepCopy()
		status.Revocation = cmp.Or(status.Revocation, &v1alpha1.RevocationEvidence{
			Observed: "the attachment has no export, and its client has no session", Source: "nfsd", ObservedAt: metav1.Now(), Agent: server.Node,
		})
		err := a.attachments.SetStatus(ctx, attachment, *status)
		if err == nil {
			a.log.Info("a client is fenced", "node", attachment.Spec.NodeID)
			err = a.attachments.Release(ctx, attachment)
		}
		failures = errors.Join(failures, err)
	}
	return failures
}
