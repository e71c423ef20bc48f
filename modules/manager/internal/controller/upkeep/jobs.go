package upkeep

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/scheduled"
)

// TrimmedAnnotation records when the volume's last trim was requested, so that the schedule outlasts the volume's
// attachments.
//
//   - Annotation on: NVMePartition, Volume, VolumeMirror
//   - Set by: distort-manager
//   - Value: a time in RFC 3339
const TrimmedAnnotation = "storage.distort.io/trimmed"

const (
	// A job that takes longer goes on, but holds up no other. Its node may be dead, or its plugin too old.
	trimPatience   = time.Hour
	verifyPatience = 12 * time.Hour
	// retryPause follows a verification that was not completed.
	retryPause = 6 * time.Hour
)

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

// job is the next or the present trim or verification of one volume.
type job struct {
	volume v1alpha1.Slice
	// nodes are those that it keeps busy.
	nodes []string
	// fit: the volume has all its replicas.
	fit bool
	// last is when the volume last had one, and asked when the schedule last asked for one. Either may be zero.
	last, asked time.Time
	due         time.Time
	// running: a request has no answer yet. It holds its place on the nodes until expiry, which is zero for an administrator's.
	running bool
	expiry  time.Time
	// unfinished is the request of the schedule that was withdrawn with a part of its work done, or empty.
	unfinished string
	// object carries the request. ask returns a copy of it with another one, or without one for "".
	object client.Object
	ask    func(request string) client.Object
}

func nodesOf(v model.Volume, user string) []string {
	nodes := []string{user}
	for _, r := range v.Replicas {
		nodes = append(nodes, r.Node)
	}
	slices.Sort(nodes)
	return slices.DeleteFunc(slices.Compact(nodes), func(node string) bool { return node == "" })
}

func holderOf(m *v1alpha1.VolumeMirror) string {
	if m.Status.Holder == nil {
		return ""
	}
	return m.Status.Holder.NodeID
}

func whole(v model.Volume) bool {
	return v.Mirror == nil || meta.IsStatusConditionTrue(v.Mirror.Status.Conditions, v1alpha1.ConditionReplicated) && len(v.Current()) == len(v.Replicas)
}

// rebuilding reports whether a replica of the mirror is being copied, as also in a migration.
func rebuilding(m *v1alpha1.VolumeMirror) bool {
	return slices.ContainsFunc(m.Status.In(v1alpha1.ReplicaSyncing), func(r *v1alpha1.Replica) bool { return r.Unreadable == nil })
}

// plan sets when the jobs of one task are due. A volume's first one counts from the manager's start, so that an upgrade starts
// none. It counts from the volume's creation if others show that the schedule has run since then.
func (r *Reconciler) plan(s Schedule, jobs []job) []job {
	var ran time.Time
	for _, j := range jobs {
		ran = latest(ran, j.asked)
	}
	for i := range jobs {
		j := &jobs[i]
		due := s.times.Next(latest(j.last, j.volume.GetCreationTimestamp().Time))
		if j.last.IsZero() && due.After(ran) {
			due = latest(due, s.times.Next(r.started))
		}
		if j.due.IsZero() || due.Before(j.due) {
			j.due = due
		}
	}
	return jobs
}

func verification(m *v1alpha1.VolumeMirror) job {
	v, last := model.Of(m), cmp.Or(m.Status.Verification, &v1alpha1.Verification{})
	j := job{
		volume: m, object: m, nodes: nodesOf(v, holderOf(m)), fit: whole(v) && len(v.Replicas) > 1 && !v1alpha1.Deleting(m), running: m.AwaitsVerification(),
		ask: func(request string) client.Object {
			changed := m.DeepCopy()
			changed.Spec.Verify = cmp.Or(request, last.Request)
			return changed
		},
	}
	j.last = latest(last.Time.Time, scheduled.TimeOf(last.Request)) // the node's clock may be behind
	if last.Error != "" {
		j.due = j.last.Add(retryPause)
	}
	j.asked = scheduled.TimeOf(m.Spec.Verify)
	if !j.asked.IsZero() {
		j.expiry = j.asked.Add(verifyPatience)
	}
	if p := m.Status.VerificationProgress; p != nil && scheduled.TimeOf(p.Found.Request).After(scheduled.TimeOf(last.Request)) {
		j.unfinished = p.Found.Request // the holder goes on only for the same request
		j.due = scheduled.TimeOf(j.unfinished)
		if m.Spec.Verify == j.unfinished {
			j.expiry = latest(j.expiry, p.Found.Time.Add(verifyPatience)) // it has lately shown that its node works
		}
	}
	return j
}

// trimmable reports whether a trim would give space back. NFS needs none, and what is in a raw volume is not known.
func trimmable(volume v1alpha1.Slice) bool {
	v := model.Of(volume)
	return (backend.Of(volume).Thin || model.StorageOf(volume).Thin) && volume.GetAccessType() == v1alpha1.AccessMount && (v.Mirror == nil || v.Holder != nil) &&
		volume.GetTransport() != v1alpha1.TransportNFS && volume.GetAccessMode() != v1alpha1.ReadOnlyMany && !volume.IsImported()
}

func trimmed(volume v1alpha1.Slice) time.Time { return v1alpha1.TimeIn(volume, TrimmedAnnotation) }

func answeredTrim(a *v1alpha1.NVMeVolumeAttachment) v1alpha1.Trim {
	return *cmp.Or(a.Status.Trim, &v1alpha1.Trim{})
}

// trim takes the attachments of a volume. The one with the latest request goes on carrying them.
func trim(volume v1alpha1.Slice, attachments []*v1alpha1.NVMeVolumeAttachment) job {
	last := trimmed(volume)
	for _, a := range attachments {
		last = latest(last, scheduled.TimeOf(answeredTrim(a).Request))
	}
	a := slices.MaxFunc(attachments, func(a, b *v1alpha1.NVMeVolumeAttachment) int {
		return cmp.Or(cmp.Compare(a.Annotations[v1alpha1.TrimRequestAnnotation], b.Annotations[v1alpha1.TrimRequestAnnotation]), cmp.Compare(a.Name, b.Name))
	})
	v, request := model.Of(volume), a.Annotations[v1alpha1.TrimRequestAnnotation]
	return job{
		volume: volume, object: a, nodes: nodesOf(v, a.Spec.NodeID), last: last, asked: latest(last, scheduled.TimeOf(request)),
		fit:     whole(v) && meta.IsStatusConditionTrue(a.Status.Conditions, v1alpha1.ConditionAccessReady),
		running: request != "" && request != answeredTrim(a).Request, expiry: scheduled.TimeOf(request).Add(trimPatience),
		ask: func(request string) client.Object {
			changed := a.DeepCopy()
			metav1.SetMetaDataAnnotation(&changed.ObjectMeta, v1alpha1.TrimRequestAnnotation, request)
			if request == "" {
				delete(changed.Annotations, v1alpha1.TrimRequestAnnotation)
			}
			return changed
		},
	}
}
