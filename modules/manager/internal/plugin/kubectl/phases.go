package kubectl

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/plugin/jaeger"
)

// phase is one trace.
type phase struct {
	Name    string `json:"name"`
	TraceID string `json:"traceID"`
	// Trace is what Jaeger has, Missing why it has nothing.
	Trace   *jaeger.Trace `json:"trace,omitempty"`
	Missing string        `json:"missing,omitempty"`
}

// volumeOf is the object that stands for the whole volume, or nil.
func volumeOf(s explain.Snapshot) v1alpha1.Slice {
	if s.Mirror != nil {
		return s.Mirror
	}
	return s.Slice()
}

func listed(phases []phase, traceID string) bool {
	return slices.ContainsFunc(phases, func(p phase) bool { return p.TraceID == traceID })
}

// phasesOf are the phases that the objects of a volume know of.
func phasesOf(s explain.Snapshot) []phase {
	var phases []phase
	add := func(name string, o metav1.Object, p tracing.Phase) {
		if id := tracing.ID(o, p); id != "" && !listed(phases, id) {
			phases = append(phases, phase{Name: name, TraceID: id})
		}
	}
	volume := volumeOf(s)
	if volume == nil {
		return nil
	}
	add("provision", volume, tracing.Begin)
	if m := s.Mirror; m != nil {
		if replica := s.Slice(); replica != nil {
			add("add replica "+replica.GetName(), replica, tracing.Begin)
		}
		if h := m.Status.Holder; h != nil && tracing.Parent(m, tracing.Attach(h.ID)) != "" {
			add("attach to "+h.NodeID, m, tracing.Attach(h.ID))
		}
	}
	for _, attachment := range slices.Concat(s.ServerAttachments, s.Attachments) {
		a := &attachment
		add("attach to "+a.Spec.NodeID, a, tracing.Begin)
		if v1alpha1.Deleting(a) {
			add("detach from "+a.Spec.NodeID, a, tracing.End)
		}
	}
	if v1alpha1.Deleting(volume) {
		add("delete", volume, tracing.End)
	}
	return phases
}

// ask fills in what Jaeger has, and adds the operations of which no object knows any more.
func (h *history) ask(ctx context.Context, s explain.Snapshot, source *jaeger.Client) error {
	for i := range h.Phases {
		trace, err := source.Trace(ctx, h.Phases[i].TraceID)
		switch {
		case errors.Is(err, jaeger.ErrNotFound):
			h.Phases[i].Missing = "Jaeger does not have it: it was not sampled, is too old, or comes later"
		case err != nil:
			return err
		default:
			h.Phases[i].Trace = &trace
			// A replica or its attachment does not say for which operation it was created.
			if name := operationOf(trace); name == "rebuild" || name == "migration" {
				h.Phases[i].Name = name
			}
		}
	}
	since := volumeOf(s).GetCreationTimestamp().Time
	if pv := s.Volume; pv != nil && pv.CreationTimestamp.Time.Before(since) {
		since = pv.CreationTimestamp.Time // a migrated volume is older than its mirror
	}
	for _, service := range services {
		found, err := source.Find(ctx, service.name, "distort.volume", volumeOf(s).GetName(), since, s.Now)
		if err != nil {
			return err
		}
		for _, trace := range found {
			if !listed(h.Phases, trace.ID) {
				h.Phases = append(h.Phases, phase{Name: cmp.Or(operationOf(trace), service.other), TraceID: trace.ID, Trace: &trace})
			}
		}
	}
	begin := func(p phase) time.Time {
		if p.Trace == nil {
			return s.Now
		}
		at, _ := p.Trace.Begin()
		return at
	}
	slices.SortStableFunc(h.Phases, func(a, b phase) int { return begin(a).Compare(begin(b)) })
	return nil
}

// services name the volume in their spans. other is what a trace of theirs is called that is none of the operations.
var services = []struct{ name, other string }{
	{"distort-csi-controller", "in the controller"}, {"distort-manager", "change of the replicas"}, {"distort-csi-node", "on a node"},
}

// operations are what a trace is called that has a root span of this name.
var operations = map[string]string{
	"CreateVolume": "provision", "ControllerPublishVolume": "attach", "ControllerExpandVolume": "expand", "ControllerUnpublishVolume": "detach",
	"DeleteVolume": "delete", "failover": "failover", "heal": "rebuild", "migrate": "migration",
}

// operationOf is empty for a trace without such a span.
func operationOf(t jaeger.Trace) (name string) {
	for _, root := range t.Roots {
		name = cmp.Or(name, operations[path.Base(root.Name)])
	}
	return name
}
