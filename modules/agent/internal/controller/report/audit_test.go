package report

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// withBackend is a partition on drive B whose volume is recorded.
func withBackend(name string) *v1alpha1.NVMePartition {
	p := &v1alpha1.NVMePartition{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: name, UID: types.UID("uid-" + name)}}
	p.Spec.NodeName, p.Spec.ParentDeviceSerialNumber, p.Spec.TargetBackend = node, "B", v1alpha1.BackendKernel
	p.Status.Backend = &v1alpha1.BackendIdentity{PartitionUUID: identity.PartitionUUID(string(p.UID))}
	return p
}

func volumeOf(p *v1alpha1.NVMePartition) drive.Volume {
	return drive.Volume{UUID: identity.PartitionUUID(string(p.UID)), Name: identity.ExternalID(string(p.UID))}
}

func TestTableIsComparedWithTheObjectsBothWays(t *testing.T) {
	a, b := withBackend("a"), withBackend("b")
	unrecorded := withBackend("c")
	unrecorded.Status.Backend = nil
	orphan := drive.Volume{UUID: "aaaaaaaa-0000-4000-8000-000000000001", Name: "vol-x"}
	for name, c := range map[string]struct {
		table    drive.Contents
		status   metav1.ConditionStatus
		reason   string
		mentions []string
	}{
		"they agree":              {drive.Contents{Volumes: []drive.Volume{volumeOf(a), volumeOf(b)}}, metav1.ConditionTrue, v1alpha1.ReasonAuditClean, nil},
		"one is about to be made": {drive.Contents{Volumes: []drive.Volume{volumeOf(a), volumeOf(b), volumeOf(unrecorded)}}, metav1.ConditionTrue, v1alpha1.ReasonAuditClean, nil},
		"a volume of nobody": {drive.Contents{Volumes: []drive.Volume{volumeOf(a), volumeOf(b), orphan}}, metav1.ConditionFalse, v1alpha1.ReasonStrangersFound,
			[]string{orphan.UUID, "vol-x", "left alone"}},
		"an entry of somebody else": {drive.Contents{Volumes: []drive.Volume{volumeOf(a), volumeOf(b)}, Others: []string{"number 9, UUID x"}}, metav1.ConditionFalse, v1alpha1.ReasonStrangersFound,
			[]string{"number 9, UUID x"}},
		"one is lost": {drive.Contents{Volumes: []drive.Volume{volumeOf(b)}}, metav1.ConditionFalse, v1alpha1.ReasonPartsMissing, []string{"n/a", volumeOf(a).UUID}},
		"one is lost and one is too much": {drive.Contents{Volumes: []drive.Volume{volumeOf(b), orphan}}, metav1.ConditionFalse, v1alpha1.ReasonPartsMissing,
			[]string{"n/a", orphan.UUID}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, a.DeepCopy(), b.DeepCopy(), unrecorded.DeepCopy())
			w.tables["B"] = c.table
			w.report(t)
			for _, text := range append(c.mentions, "") {
				want(t, w.device(t, "B").Status.Conditions, v1alpha1.ConditionAudited, c.status, c.reason, text)
			}
			if got := w.report(t); len(got) != 0 {
				t.Errorf("the second look writes %v", got)
			}
		})
	}
}

func TestAnOrphanIsReportedWhenARestoredObjectTakesThePlaceOfItsOwn(t *testing.T) {
	lost, restored := withBackend("lost"), withBackend("restored")
	restored.Status.Backend = nil
	w := newWorld(t, lost)
	w.tables["B"] = drive.Contents{Volumes: []drive.Volume{volumeOf(lost)}}
	w.report(t)
	if err := errors.Join(w.Client.Delete(t.Context(), lost), w.Client.Create(t.Context(), restored)); err != nil {
		t.Fatal(err)
	}
	w.report(t)
	want(t, w.device(t, "B").Status.Conditions, v1alpha1.ConditionAudited, metav1.ConditionFalse, v1alpha1.ReasonStrangersFound, volumeOf(lost).UUID)
}

// A node with many drives does not read all its partitions for each of them.
func TestALookReadsAPartitionWithItsOwnDriveAndOnceMore(t *testing.T) {
	var objects []client.Object
	for i := range 30 {
		objects = append(objects, withBackend(fmt.Sprintf("p-%d", i)))
	}
	w := newWorld(t, objects...)
	for i := range 10 {
		serial := fmt.Sprintf("C%d", i)
		w.scan.Drives = append(w.scan.Drives, testDrive(serial, uint32(3+i)))
		w.found[serial] = media.Finding{Verdict: media.Distort}
	}
	w.report(t)
	if len(w.listed) != 12 || w.read > 3*len(objects) {
		t.Errorf("%d partitions were read for %d tables, want at most %d: before and after the table of their drive, and for the node", w.read, len(w.listed), 3*len(objects))
	}
}

func TestAuditMessageIsBounded(t *testing.T) {
	var orphans []string
	for i := range 1000 {
		orphans = append(orphans, fmt.Sprintf("orphan-%04d", i))
	}
	w := newWorld(t)
	w.audited = orphans
	w.report(t)
	want(t, w.node(t).Status.Conditions, v1alpha1.ConditionTargetAudited, metav1.ConditionFalse, v1alpha1.ReasonStrangersFound, "orphan-0000; ")
	want(t, w.node(t).Status.Conditions, v1alpha1.ConditionTargetAudited, metav1.ConditionFalse, v1alpha1.ReasonStrangersFound, "and 995 more")
}

func TestTargetIsAuditedOnceItWasChecked(t *testing.T) {
	broken := withBackend("broken")
	broken.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionExported, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonExportFailed}}
	w := newWorld(t, broken)
	w.report(t)
	for _, c := range w.node(t).Status.Conditions {
		if c.Type == v1alpha1.ConditionTargetAudited {
			t.Errorf("%+v before anybody looked", c)
		}
	}
	w.audited = []string{}
	w.report(t)
	want(t, w.node(t).Status.Conditions, v1alpha1.ConditionTargetAudited, metav1.ConditionFalse, v1alpha1.ReasonPartsMissing, "export of n/broken")
}

// What could not be checked is said, so that a clean audit is not taken for more
// than it is.
func TestTargetAuditSaysWhatItCannotSee(t *testing.T) {
	const blind = "live controllers are not observable on this kernel"
	w := newWorld(t)
	w.audited, w.unseen = []string{}, blind
	w.report(t)
	want(t, w.node(t).Status.Conditions, v1alpha1.ConditionTargetAudited, metav1.ConditionTrue, v1alpha1.ReasonAuditClean, blind)
	w.audited = []string{"an orphan"}
	w.report(t)
	want(t, w.node(t).Status.Conditions, v1alpha1.ConditionTargetAudited, metav1.ConditionFalse, v1alpha1.ReasonStrangersFound, "an orphan; "+blind)
	if got := w.report(t); len(got) != 0 {
		t.Errorf("another scan writes %v", got)
	}
}

// As long as its first table were not seen, all of the drive would be called free and
// all of its partitions missing.
func TestABlankDriveIsProbedAgainOnceItHasATable(t *testing.T) {
	w := newWorld(t)
	probes := func() int {
		return len(slices.DeleteFunc(slices.Clone(w.probed), func(s string) bool { return s != "A" }))
	}
	for _, c := range []struct {
		changes uint64
		want    int
	}{{0, 1}, {0, 1}, {1, 2}, {1, 2}} {
		w.changes = c.changes
		w.report(t)
		if got := probes(); got != c.want {
			t.Errorf("after %d changes probed %d times, want %d", c.changes, got, c.want)
		}
	}
}

// Writes for the table are those of the report, and it is read only when it may
// have changed.
func TestTableIsReadWhenItChangedOrTheMediumWasProbed(t *testing.T) {
	w := newWorld(t)
	w.tables["B"] = drive.Contents{LargestFree: 100}
	w.report(t)
	w.claim("B")
	w.listed = nil
	if got := w.device(t, "B").Status.LargestFreeExtent; got != 100 {
		t.Errorf("largest free extent = %d", got)
	}
	if got := w.device(t, "A").Status.LargestFreeExtent; got != 1<<30 {
		t.Errorf("largest free extent of a blank drive = %d", got)
	}
	count := func() int {
		return len(slices.DeleteFunc(slices.Clone(w.listed), func(s string) bool { return s != "B" }))
	}
	for range 4 {
		w.clock = w.clock.Add(45 * time.Second)
		w.report(t)
	}
	if count() != 1 {
		t.Errorf("the table of an idle drive was read %d times in three minutes", count())
	}
	w.tables["B"] = drive.Contents{LargestFree: 60}
	w.changes = 8 // eight volumes were made since
	if diff := cmp.Diff([]string{"patch status " + identity.DeviceName(node, "B")}, w.report(t)); diff != "" {
		t.Errorf("writes (-want +got):\n%s", diff)
	}
	if got := w.device(t, "B").Status.LargestFreeExtent; got != 60 || count() != 2 {
		t.Errorf("largest free extent = %d after %d readings", got, count())
	}
	w.listErr, w.changes = errors.New("no answer"), 9
	if got := w.report(t); len(got) != 0 {
		t.Errorf("a table that cannot be read was answered with %v", got)
	}
	if got := w.device(t, "B").Status.LargestFreeExtent; got != 60 {
		t.Errorf("largest free extent = %d, want what was seen last", got)
	}
}

func TestOrphansCountAgainstThePartitionLimit(t *testing.T) {
	w := newWorld(t)
	w.tables["B"] = drive.Contents{Entries: 128, Volumes: []drive.Volume{{UUID: "orphan"}}, Others: []string{"number 2"}}
	w.report(t)
	if limit := w.device(t, "B").Status.PartitionLimit; limit == nil || *limit != 126 {
		t.Errorf("partition limit %v, want 126", limit)
	}
}

func timeout(serial string) media.Finding {
	err := fmt.Errorf("run blkid on %s: %w", serial, context.DeadlineExceeded)
	return media.Finding{Verdict: media.Unreadable, Err: err, Message: "the drive cannot be probed: " + err.Error()}
}

// Unknown is not No: under load a probe may not come to its end.
func TestProbeThatTimesOutKeepsTheVerdict(t *testing.T) {
	w := newWorld(t)
	w.report(t)
	good := w.found["B"]
	w.found["A"], w.found["B"] = timeout("A"), timeout("B")
	writes := 0
	for range 16 {
		w.clock = w.clock.Add(6 * time.Minute)
		w.report(t)
		for _, write := range w.writes {
			if strings.HasSuffix(write, identity.DeviceName(node, "B")) {
				writes++
			}
		}
		want(t, w.device(t, "A").Status.Conditions, v1alpha1.ConditionMediaUsable, metav1.ConditionTrue, v1alpha1.ReasonBlank, "blank")
		want(t, w.device(t, "B").Status.Conditions, v1alpha1.ConditionMediaUsable, metav1.ConditionTrue, v1alpha1.ReasonOwnLabel, "ours")
	}
	want(t, w.device(t, "B").Status.Conditions, v1alpha1.ConditionMediaUsable, metav1.ConditionTrue, v1alpha1.ReasonOwnLabel, "at least 16 probes in a row timed out")
	if writes != 4 { // 2, 4, 8, 16
		t.Errorf("%d writes for 16 probes that timed out, want 4", writes)
	}

	t.Run("and the next agent takes it over", func(t *testing.T) {
		again, err := New(w.Config)
		if err != nil {
			t.Fatal(err)
		}
		w.Reporter = again
		w.report(t)
		want(t, w.device(t, "B").Status.Conditions, v1alpha1.ConditionMediaUsable, metav1.ConditionTrue, v1alpha1.ReasonOwnLabel, "ours")
	})
	t.Run("a probe that answers ends it", func(t *testing.T) {
		w.found["B"] = good
		w.clock = w.clock.Add(6 * time.Minute)
		w.report(t)
		for _, c := range w.device(t, "B").Status.Conditions {
			if c.Type == v1alpha1.ConditionMediaUsable && c.Message != good.Message {
				t.Errorf("message = %q", c.Message)
			}
		}
	})
	t.Run("an error is an answer", func(t *testing.T) {
		err := errors.New("input/output error")
		w.found["B"] = media.Finding{Verdict: media.Unreadable, Err: err, Message: err.Error()}
		w.clock = w.clock.Add(6 * time.Minute)
		w.report(t)
		want(t, w.device(t, "B").Status.Conditions, v1alpha1.ConditionMediaUsable, metav1.ConditionFalse, v1alpha1.ReasonProbeFailed, "input/output error")
	})
	t.Run("and a bad verdict is not kept", func(t *testing.T) {
		w.found["B"] = timeout("B")
		w.clock = w.clock.Add(6 * time.Minute)
		w.report(t)
		want(t, w.device(t, "B").Status.Conditions, v1alpha1.ConditionMediaUsable, metav1.ConditionFalse, v1alpha1.ReasonProbeFailed, "deadline")
	})
	t.Run("nor that of another drive with the serial number", func(t *testing.T) {
		w.scan.Drives[0].Dev.Minor = 77
		w.found["A"] = timeout("A")
		w.report(t)
		want(t, w.device(t, "A").Status.Conditions, v1alpha1.ConditionMediaUsable, metav1.ConditionFalse, v1alpha1.ReasonProbeFailed, "deadline")
	})
}
