// Package upkeep trims thin volumes and verifies replicas by a schedule. It only asks; the nodes do the work.
//
// Each node takes part in a few jobs at a time, and in none during a rebuild. A job that cannot run at its time stays due.
package upkeep

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/binding"
	"github.com/distort-io/distort/modules/manager/internal/kube/attached"
	"github.com/distort-io/distort/modules/manager/internal/kube/scheduled"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
)

// ReasonTrimFailed is that of an event on the claim.
const ReasonTrimFailed = "TrimFailed"

// longestPause is how late a volume is noticed that is due and has just become fit.
const longestPause = time.Minute

// Reconciler has one request, which stands for the cluster.
type Reconciler struct {
	// Client reads from the cache.
	Client   client.Client
	Bindings *binding.Cache
	Recorder events.EventRecorder
	Clock    func() time.Time

	Trim, Verify Schedule
	// MaxPerNode is how many jobs one node takes part in at a time.
	MaxPerNode int

	started time.Time
	// warned has the time of the last warning about each volume whose verification is overdue.
	warned map[types.UID]time.Time
}

// progress changes when a job has ended, when a rebuild begins or ends, and when a volume has all its replicas again.
func progress(o client.Object) string {
	if m, is := o.(*v1alpha1.VolumeMirror); is {
		return fmt.Sprint(m.AwaitsVerification(), rebuilding(m), whole(model.Of(m)))
	}
	return answeredTrim(o.(*v1alpha1.NVMeVolumeAttachment)).Request
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	r.started = r.Clock()
	cluster := handler.EnqueueRequestsFromMapFunc(func(context.Context, client.Object) []ctrl.Request { return []ctrl.Request{{}} })
	changes := builder.WithPredicates(predicate.Funcs{
		CreateFunc: func(event.CreateEvent) bool { return false },
		UpdateFunc: func(e event.UpdateEvent) bool { return progress(e.ObjectOld) != progress(e.ObjectNew) },
		DeleteFunc: func(event.DeleteEvent) bool { return false },
	})
	first := source.Func(func(_ context.Context, queue workqueue.TypedRateLimitingInterface[ctrl.Request]) error {
		queue.Add(ctrl.Request{})
		return nil
	})
	return ctrl.NewControllerManagedBy(mgr).Named("upkeep").WatchesRawSource(first).
		Watches(&v1alpha1.VolumeMirror{}, cluster, changes).Watches(&v1alpha1.NVMeVolumeAttachment{}, cluster, changes).Complete(r)
}

// Reconcile implements reconcile.Reconciler. If the cache lacks a request, the same job is chosen again and its write is refused.
func (r *Reconciler) Reconcile(ctx context.Context, _ ctrl.Request) (ctrl.Result, error) {
	var mirrors v1alpha1.VolumeMirrorList
	if err := r.Client.List(ctx, &mirrors, client.UnsafeDisableDeepCopy); err != nil {
		return ctrl.Result{}, err
	}
	jobs, failures := r.trims(ctx)
	var verifications []job
	busy := sets.New[string]()
	for i := range mirrors.Items {
		m := &mirrors.Items[i]
		if rebuilding(m) {
			busy.Insert(nodesOf(model.Of(m), holderOf(m))...)
		}
		if !r.Verify.Never() {
			verifications = append(verifications, verification(m))
		}
	}
	now := r.Clock()
	verifications = r.plan(r.Verify, verifications)
	failures = append(failures, r.reportOverdue(ctx, verifications, now))
	start, withdraw, next := choose(append(r.plan(r.Trim, jobs), verifications...), busy, r.MaxPerNode, now)
	for _, j := range withdraw {
		failures = append(failures, write.Patch(ctx, r.Client, j.ask(""), j.object))
	}
	for _, j := range start {
		failures = append(failures, write.Patch(ctx, r.Client, j.ask(cmp.Or(j.unfinished, scheduled.Request(now))), j.object))
	}
	for _, err := range failures {
		if write.IgnoreLost(err) != nil { // the back-off after an error could grow beyond the next job
			log.FromContext(ctx).Error(err, "a volume is not trimmed or verified yet")
		} else if err != nil { // the change that has won need not wake this controller
			next = now.Add(time.Second)
		}
	}
	return ctrl.Result{RequeueAfter: next.Sub(now)}, nil
}

// choose returns the jobs to start and to withdraw, and when to choose again. The nodes in busy have a rebuild.
func choose(jobs []job, busy sets.Set[string], maxPerNode int, now time.Time) (start, withdraw []job, next time.Time) {
	load, occupied := map[string]int{}, sets.New[string]()
	occupy := func(j job) {
		for _, node := range j.nodes {
			load[node]++
		}
		occupied.Insert(j.volume.GetName())
	}
	var due []job
	next = now.Add(longestPause)
	for _, j := range jobs {
		switch may := j.fit && !busy.HasAny(j.nodes...); {
		case j.running && !may && !j.expiry.IsZero():
			withdraw = append(withdraw, j)
		case j.running && may && (j.expiry.IsZero() || now.Before(j.expiry)):
			occupy(j)
		case j.running, !may:
		case !j.due.After(now):
			due = append(due, j)
		case j.due.Before(next):
			next = j.due
		}
	}
	slices.SortStableFunc(due, func(a, b job) int {
		return cmp.Or(a.due.Compare(b.due), cmp.Compare(a.volume.GetName(), b.volume.GetName()))
	})
	for _, j := range due {
		if !occupied.Has(j.volume.GetName()) && !slices.ContainsFunc(j.nodes, func(node string) bool { return load[node] >= maxPerNode }) {
			occupy(j)
			start = append(start, j)
		}
	}
	return start, withdraw, next
}

// trims returns the jobs of the attached volumes, and records those that have ended.
func (r *Reconciler) trims(ctx context.Context) (jobs []job, failures []error) {
	if r.Trim.Never() {
		return nil, nil
	}
	var list v1alpha1.NVMeVolumeAttachmentList
	failures = []error{r.Client.List(ctx, &list, client.UnsafeDisableDeepCopy)}
	byVolume := map[string][]*v1alpha1.NVMeVolumeAttachment{}
	for i := range list.Items {
		if a := &list.Items[i]; !v1alpha1.Deleting(a) && !a.IsClient() {
			byVolume[attached.Name(a)] = append(byVolume[attached.Name(a)], a)
		}
	}
	for _, attachments := range byVolume {
		volume, err := attached.Volume(ctx, r.Client, attachments[0])
		if volume != nil && trimmable(volume) {
			j := trim(volume, attachments)
			jobs, err = append(jobs, j), r.record(ctx, volume, j.object.(*v1alpha1.NVMeVolumeAttachment))
		}
		failures = append(failures, err)
	}
	return jobs, failures
}

// record notes a new answer of an attachment on its volume.
func (r *Reconciler) record(ctx context.Context, base v1alpha1.Slice, a *v1alpha1.NVMeVolumeAttachment) error {
	answer := answeredTrim(a)
	if !scheduled.TimeOf(answer.Request).After(trimmed(base)) {
		return nil
	}
	volume := base.DeepCopyObject().(v1alpha1.Slice)
	v1alpha1.SetTimeIn(volume, TrimmedAnnotation, scheduled.TimeOf(answer.Request))
	if err := write.Patch(ctx, r.Client, volume, base); err != nil || answer.Error == "" {
		return err
	}
	claims, err := r.Bindings.Claims(ctx, volume)
	for _, claim := range claims {
		r.Recorder.Eventf(claim, nil, corev1.EventTypeWarning, ReasonTrimFailed, "Trim", "Node %s did not trim the volume: %s", a.Spec.NodeID, answer.Error)
	}
	return err
}
