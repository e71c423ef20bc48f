package upkeep

import (
	"testing"
	"time"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/scheduled"
)

func TestAVerificationThatYieldsToARebuildGoesOnWithItsRequest(t *testing.T) {
	large, other := mirror("large", "1", "2"), mirror("other", "2", "3")
	other.Status.Replicas[1].State = v1alpha1.ReplicaStale
	c := newCluster(t, large, other)
	c.after(12*time.Hour, "large")
	var request string
	c.change(large, func() {
		request = large.Spec.Verify
		large.Status.VerificationProgress = &v1alpha1.VerificationProgress{Offset: 1 << 30, Found: v1alpha1.Verification{Request: request}}
	})
	c.change(other, func() { other.Status.Replicas[1].State = v1alpha1.ReplicaSyncing })
	c.after(time.Minute)
	c.change(other, func() { other.Status.Replicas[1].State = v1alpha1.ReplicaStale })
	c.started = c.now // the next manager goes on with it
	c.after(time.Minute, "large")
	c.change(large, func() {
		if large.Spec.Verify != request {
			t.Errorf("the request is %q, and the progress is that of %q", large.Spec.Verify, request)
		}
	})
}

func TestAVerificationIsOverdueWhenTheNextOneIsDue(t *testing.T) {
	weekly, err := ParseSchedule("@weekly")
	if err != nil {
		t.Fatal(err)
	}
	m := mirror("large", "1", "2")
	m.Spec.Replicas, m.Status.Size = 2, 4<<30
	m.Status.VerificationProgress = &v1alpha1.VerificationProgress{Offset: 1 << 30, Found: v1alpha1.Verification{Request: "scheduled-2027-01-03T00:00:00Z"}}
	j := verification(m)
	const week = 7 * 24 * time.Hour
	if overdue(weekly, j, j.due.Add(week-time.Hour)) || !overdue(weekly, j, j.due.Add(week+time.Hour)) {
		t.Errorf("one that was due at %s is not overdue after exactly a week", j.due)
	}
	const want = "The comparison of the replicas was due at 2027-01-03T00:00:00Z; 25% is done, and it waits for rebuilds, clones or other comparisons on its nodes"
	if got := describeOverdue(j); got != want {
		t.Errorf("the event says: %s", got)
	}
}

func TestAnOldVerificationKeepsItsPlaceWhileItMakesProgress(t *testing.T) {
	now := time.Now()
	m := mirror("large", "1", "2")
	m.Spec.Verify = scheduled.Request(now.Add(-2 * verifyPatience))
	m.Status.VerificationProgress = &v1alpha1.VerificationProgress{Found: v1alpha1.Verification{Request: m.Spec.Verify}}
	for ago, keeps := range map[time.Duration]bool{time.Minute: true, verifyPatience + time.Minute: false} {
		m.Status.VerificationProgress.Found.Time.Time = now.Add(-ago)
		if expiry := verification(m).expiry; expiry.After(now) != keeps {
			t.Errorf("with its last progress %s ago, it keeps its place until %s", ago, expiry)
		}
	}
}
