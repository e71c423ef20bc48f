package upkeep

import (
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var created = metav1.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// cluster begins at noon, and its schedules are at each midnight.
type cluster struct {
	*Reconciler
	t   *testing.T
	now time.Time
}

func newCluster(t *testing.T, objects ...client.Object) *cluster {
	c, scheme := &cluster{t: t, now: time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)}, runtime.NewScheme()
	daily, err := ParseSchedule("@daily")
	c.must(err)
	c.must(v1alpha1.AddToScheme(scheme))
	c.Reconciler = &Reconciler{
		Client: fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).Build(), Clock: func() time.Time { return c.now },
		Trim: daily, Verify: daily, MaxPerNode: 2, started: c.now,
	}
	return c
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// after reconciles that much later, and checks which objects then have a request without an answer.
func (c *cluster) after(d time.Duration, want ...string) {
	c.t.Helper()
	c.now = c.now.Add(d)
	_, err := c.Reconcile(c.t.Context(), ctrl.Request{})
	c.must(err)
	var mirrors v1alpha1.VolumeMirrorList
	var attachments v1alpha1.NVMeVolumeAttachmentList
	c.must(c.Client.List(c.t.Context(), &mirrors))
	c.must(c.Client.List(c.t.Context(), &attachments))
	var got []string
	for _, m := range mirrors.Items {
		if m.AwaitsVerification() {
			got = append(got, m.Name)
		}
	}
	for _, a := range attachments.Items {
		if request := a.Annotations[v1alpha1.TrimRequestAnnotation]; request != "" && request != answeredTrim(&a).Request {
			got = append(got, a.Name)
		}
	}
	if !slices.Equal(got, want) {
		c.t.Errorf("at %s these are asked: %v, want %v", c.now, got, want)
	}
}

func (c *cluster) change(o client.Object, do func()) {
	c.t.Helper()
	c.must(c.Client.Get(c.t.Context(), client.ObjectKeyFromObject(o), o))
	do()
	c.must(c.Client.Update(c.t.Context(), o))
}

func (c *cluster) verified(m *v1alpha1.VolumeMirror, failure string) {
	c.change(m, func() {
		// The clock of its node is behind.
		m.Status.Verification = &v1alpha1.Verification{Request: m.Spec.Verify, Time: metav1.NewTime(c.now.Add(-time.Hour)), Error: failure}
	})
}

func mirror(name string, nodes ...string) *v1alpha1.VolumeMirror {
	m := &v1alpha1.VolumeMirror{ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: created}, Spec: v1alpha1.VolumeMirrorSpec{Partition: &v1alpha1.NVMePartitionSpec{}}}
	m.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReplicated, Status: metav1.ConditionTrue}}
	for _, node := range nodes {
		m.Status.Replicas = append(m.Status.Replicas, v1alpha1.Replica{Name: name + node, Node: node, State: v1alpha1.ReplicaCurrent})
	}
	return m
}

func TestEachNodeVerifiesAFewVolumesAtATime(t *testing.T) {
	a, b, third, far := mirror("a", "1", "2"), mirror("b", "1", "3"), mirror("c", "1", "4"), mirror("far", "5", "6")
	c := newCluster(t, a, b, third, far, mirror("single", "7"))
	c.after(11 * time.Hour)
	c.after(time.Hour, "a", "b", "far")
	c.verified(a, "")
	c.verified(far, "a replica was lost")
	c.started = c.now // the next manager goes on with the round
	c.after(time.Minute, "b", "c")
	c.verified(b, "")
	c.verified(third, "")
	c.after(time.Minute)
	c.after(retryPause, "far")
	c.after(18*time.Hour, "a", "b", "far")
	c.after(verifyPatience, "a", "b", "c", "far")
}

func TestNoJobOfTheScheduleRunsBesideARebuild(t *testing.T) {
	near, asked, rebuilt := mirror("near", "1", "2"), mirror("asked", "1", "2"), mirror("rebuilt", "2", "3")
	asked.Spec.Verify, rebuilt.Status.Replicas[1].State = "by hand", v1alpha1.ReplicaStale
	c := newCluster(t, near, asked, rebuilt, mirror("far", "4", "5"))
	c.after(12*time.Hour, "asked", "far", "near")
	c.change(rebuilt, func() { rebuilt.Status.Replicas[1].State = v1alpha1.ReplicaSyncing })
	c.after(time.Minute, "asked", "far")
	c.after(time.Minute, "asked", "far")
	c.change(rebuilt, func() { rebuilt.Status.Replicas[1].State = v1alpha1.ReplicaCurrent })
	c.after(time.Minute, "asked", "far", "near")
}

func attachment(name string, to v1alpha1.Slice) *v1alpha1.NVMeVolumeAttachment {
	a := &v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: v1alpha1.NVMeVolumeAttachmentSpec{VolumeRef: to.GetReference()}}
	a.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAccessReady, Status: metav1.ConditionTrue}}
	return a
}

func TestAThinFilesystemIsTrimmedOnceForEachTime(t *testing.T) {
	var objects []client.Object
	for name, spec := range map[string]v1alpha1.VolumeSpec{
		"thin": {Thin: true, FSType: "ext4"}, "thick": {FSType: "ext4"}, "raw": {Thin: true, Type: v1alpha1.VolumeBlock},
		"dataset": {Thin: true, Type: v1alpha1.VolumeFilesystem, Transport: "nfs"}, "read": {Thin: true, FSType: "xfs", AccessMode: v1alpha1.ReadOnlyMany},
	} {
		v := &v1alpha1.Volume{ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: created}, Spec: spec}
		objects = append(objects, v, attachment(name, v))
	}
	c := newCluster(t, objects...)
	c.after(time.Hour)
	c.after(11*time.Hour, "thin")
	a := attachment("thin", &v1alpha1.Volume{})
	c.change(a, func() { a.Status.Trim = &v1alpha1.Trim{Request: a.Annotations[v1alpha1.TrimRequestAnnotation]} })
	c.after(time.Minute)
	c.must(c.Client.Delete(t.Context(), a))
	c.must(c.Client.Create(t.Context(), attachment("moved", &v1alpha1.Volume{ObjectMeta: metav1.ObjectMeta{Name: "thin"}})))
	c.after(time.Hour)
	c.started = c.now.Add(30 * time.Hour) // the manager was down at midnight
	c.after(30*time.Hour, "moved")
}

func TestSchedules(t *testing.T) {
	monday := time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	for text, want := range map[string]time.Duration{
		" 0  2 * * SUN ": 134 * time.Hour, "@every 90m": 90 * time.Minute, "CRON_TZ=Europe/Berlin 0 14 * * *": time.Hour, "TZ=Asia/Tokyo @daily": 3 * time.Hour,
	} {
		if s, err := ParseSchedule(text); err != nil || s.times.Next(monday).Sub(monday) != want {
			t.Errorf("%q: %+v, %v", text, s, err)
		}
	}
	for _, text := range []string{"weekly", "0 25 * * *", "0 0 30 2 *", "TZ=UTC", "CRON_TZ=Nowhere @daily"} {
		if _, err := ParseSchedule(text); err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
