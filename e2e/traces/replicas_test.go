package traces

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/e2e/internal/measure/otlp"
	"github.com/distort-io/distort/e2e/internal/measure/programs"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// counts are numbers of spans, by name.
type counts map[string]int

// operations checks the spans of one operation after the other.
type operations struct {
	*system
	// checked is how many spans belong to earlier operations, and traces has the trace of each of those.
	checked int
	traces  map[string]string
}

func startOperations(t *testing.T) *operations {
	s := &system{t: t, receiver: otlp.NewReceiver()}
	overGRPC, overHTTP := programs.Receive(t, s.receiver)
	s.start(overGRPC, overHTTP).addStorageNodes(overGRPC)
	return &operations{system: s, traces: map[string]string{}}
}

// fresh returns the spans since the last operation, without those that repeat a step of an earlier one. A controller
// repeats its steps if its last write has met a conflict, or if its cache was behind, and so after its operation has ended.
func (o *operations) fresh(all []otlp.Span) []otlp.Span {
	repeats := func(s otlp.Span) bool {
		return slices.ContainsFunc(all[:o.checked], func(earlier otlp.Span) bool { return earlier.TraceID == s.TraceID && earlier.Name == s.Name })
	}
	return slices.DeleteFunc(slices.Clone(all[o.checked:]), repeats)
}

// oneTrace waits for at least these spans. All fresh ones must be one new trace, without orphans.
func (o *operations) oneTrace(name string, want counts) {
	o.t.Helper()
	ctx, cancel := context.WithTimeout(o.t.Context(), 30*time.Second)
	defer cancel()
	var missing counts
	var traces []otlp.Trace
	seen := o.checked
	_, err := o.receiver.Wait(ctx, func(all []otlp.Span) bool {
		fresh := o.fresh(all)
		missing, traces, seen = maps.Clone(want), otlp.Traces(fresh), len(all)
		for _, s := range fresh {
			if !s.Failed {
				missing[path.Base(s.Name)]--
			}
		}
		maps.DeleteFunc(missing, func(_ string, n int) bool { return n <= 0 })
		return len(missing) == 0 && !slices.ContainsFunc(traces, func(t otlp.Trace) bool { return len(t.Orphans) > 0 })
	})
	o.checked = seen
	if err != nil || len(traces) != 1 {
		var got strings.Builder
		for _, trace := range traces {
			trace.Walk(func(s *otlp.Span, depth int) {
				got.WriteString("\n" + trace.ID + strings.Repeat("  ", depth+1) + s.Name)
			})
		}
		o.t.Errorf("%s: want one trace without orphans; got %d, which lack %v:%s", name, len(traces), missing, &got)
		return
	}
	for earlier, id := range o.traces {
		if id == traces[0].ID {
			o.t.Errorf("%s is in the trace of %s", name, earlier)
		}
	}
	o.traces[name] = traces[0].ID
}

// wantListed demands that kubectl distort trace names the traces of these operations, without Jaeger.
func (o *operations) wantListed(names ...string) {
	o.t.Helper()
	got := o.Kubectl("trace", "data", "-n", namespace)
	for _, name := range names {
		if o.traces[name] == "" || !strings.Contains(got, "  trace "+o.traces[name]) {
			o.t.Errorf("kubectl distort trace lacks the trace %q of %s:\n%s", o.traces[name], name, got)
		}
	}
}

func TestEachOperationOnAReplicatedVolumeIsOneTrace(t *testing.T) {
	o := startOperations(t)
	controller := csi.NewControllerClient(o.csi)
	id, err := o.createThin(volumeName, thinVolume("2"), nil)
	must(t, err)
	o.bind("data", id)
	o.oneTrace("create", counts{"CreateVolume": 1, "place": 2, "carve": 2, "export": 2})

	o.publish(id)
	o.oneTrace("attach", counts{"ControllerPublishVolume": 1, "grant": 2})
	o.wantListed("create", "attach")
	o.record(volumeName, func(s *v1alpha1.VolumeMirrorStatus) { s.Open = true })

	o.expand(id)
	o.oneTrace("expand", counts{"ControllerExpandVolume": 1, "grow": 2})

	o.failOver(volumeName)
	o.rebuild(volumeName)
	o.oneTrace("rebuild under a pod", counts{"heal": 1, "revoke": 1, "grant": 1})

	o.record(volumeName, func(s *v1alpha1.VolumeMirrorStatus) { s.Open = false })
	o.unpublish(id)
	o.oneTrace("detach", counts{"ControllerUnpublishVolume": 1, "revoke": 2})

	o.publish(id)
	o.oneTrace("second attach", counts{"ControllerPublishVolume": 1, "grant": 2})
	o.unpublish(id)
	o.oneTrace("second detach", counts{"ControllerUnpublishVolume": 1, "revoke": 2})

	var snapshot *csi.CreateSnapshotResponse
	for range 2 { // the sidecar repeats the call
		snapshot, err = controller.CreateSnapshot(t.Context(), &csi.CreateSnapshotRequest{Name: "snapshot-1", SourceVolumeId: id})
		must(t, err)
	}
	o.oneTrace("snapshot", counts{"CreateSnapshot": 2, "snapshot": 2})
	_, err = controller.DeleteSnapshot(t.Context(), &csi.DeleteSnapshotRequest{SnapshotId: snapshot.GetSnapshot().GetSnapshotId()})
	must(t, err)
	o.oneTrace("delete the snapshot", counts{"DeleteSnapshot": 1, "destroy snapshot": 2})

	o.deleteVolume(id)
	o.oneTrace("delete", counts{"DeleteVolume": 1, "unexport": 2, "uncarve": 2})
}

func TestEachOperationOnAMigratedVolumeIsOneTrace(t *testing.T) {
	o := startOperations(t)
	id, err := o.createThin(volumeName, thinVolume("1"), nil)
	must(t, err)
	o.bind("data", id)
	o.oneTrace("create", counts{"CreateVolume": 1, "place": 1, "carve": 1, "export": 1})
	o.publish(id)
	o.oneTrace("attach", counts{"ControllerPublishVolume": 1, "grant": 1})

	o.migrate(true)
	o.oneTrace("migration under a pod", counts{"migrate": 1, "place": 1, "carve": 1, "export": 1, "grant": 1, "revoke": 1, "unexport": 1, "uncarve": 1})
	o.wantListed("create", "migration under a pod")

	o.record(volumeName, func(s *v1alpha1.VolumeMirrorStatus) { s.Open = false })
	o.unpublish(id)
	o.oneTrace("detach", counts{"ControllerUnpublishVolume": 1, "revoke": 1})
	o.expand(id)
	o.oneTrace("expand", counts{"ControllerExpandVolume": 1, "grow": 1})

	o.migrate(false)
	o.oneTrace("migration without a pod", counts{"migrate": 1, "place": 1, "carve": 1, "export": 1, "grant": 2, "revoke": 2, "unexport": 1, "uncarve": 1})

	o.deleteVolume(id)
	o.oneTrace("delete", counts{"DeleteVolume": 1, "unexport": 1, "uncarve": 1})
}
