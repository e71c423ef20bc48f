package mirror

import (
	"slices"
	"strings"
	"testing"

	"go.opentelemetry.io/otel/codes"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/distort-io/distort/modules/csi/internal/node/mirror/spans"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// traceOf is the trace in which the manager of the model has created an attachment.
func traceOf(attachmentID string) string {
	return strings.Repeat("a", 32-len(attachmentID)) + attachmentID
}

// recorded are the spans of a plugin.
type recorded struct {
	*tracetest.InMemoryExporter
	m *model
}

// record gives the model a plugin that makes spans.
func (m *model) record() recorded {
	r := recorded{tracetest.NewInMemoryExporter(), m}
	m.tracer = telemetry.New(sdktrace.WithSyncer(r))
	m.restart()
	m.heal()
	m.history = nil
	return r
}

func (m *model) restart() {
	m.plugin.kill()
	m.pass(effectTime)
	m.start(m.plugin.kernel)
}

func (r recorded) named(name string) tracetest.SpanStubs {
	return slices.DeleteFunc(r.GetSpans(), func(s tracetest.SpanStub) bool { return s.Name != name })
}

// await returns the first span of this name that has this status, and demands these steps below it.
func (r recorded) await(name string, status codes.Code, steps ...string) (found tracetest.SpanStub) {
	r.m.until("there is a span "+name, func() bool {
		all := r.named(name)
		i := slices.IndexFunc(all, func(s tracetest.SpanStub) bool { return s.Status.Code == status })
		if i >= 0 {
			found = all[i]
		}
		return i >= 0
	})
	var got []string
	for _, s := range r.GetSpans() {
		if s.Parent.SpanID() == found.SpanContext.SpanID() {
			got = append(got, s.Name)
		}
	}
	r.m.expect(slices.Equal(got, steps), "%s has the steps %q, want %q", name, got, steps)
	return found
}

func TestAFailoverAndARebuildAreSpans(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		made := m.record()
		a.cut = true
		m.request(write, 0)
		m.awaitOnly(b)
		m.expect(m.did("record") == 1, "the failover took %d writes", m.did("record"))
		failover := made.await("failover", codes.Unset, spans.StepChoose, spans.StepRecord, spans.StepSwitch)
		m.expect(!failover.Parent.IsValid() && failover.EndTime.After(failover.StartTime), "the failover is %+v", failover)

		m.heal()
		rebuild := made.await("rebuild", codes.Unset, spans.StepConnect, spans.StepCopy)
		want := traceOf(m.object.Status.Replica("a").AttachmentID)
		m.expect(rebuild.SpanContext.TraceID().String() == want, "the rebuild is in trace %s, and its attachment in %s", rebuild.SpanContext.TraceID(), want)
		m.expect(len(made.GetSpans()) == 7, "there are %d spans", len(made.GetSpans()))
	})
}

func TestAttemptsAtAFailoverAreOneTrace(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, _ *replica) {
		made := m.record()
		m.until("the plugin has nothing to do", m.plugin.mirrors.node.volumes.list()[0].idle.Load)
		a.cut, m.apiDown = true, true
		m.request(write, 0)
		first := made.await("failover", codes.Error, spans.StepChoose, spans.StepRecord)
		m.apiDown = false
		last := made.await("failover", codes.Unset, spans.StepChoose, spans.StepRecord, spans.StepSwitch)
		m.expect(last.Parent.SpanID() == first.SpanContext.SpanID(), "the last attempt is not below the first")
	})
}

func TestARebuildThatFailsSaysWhy(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		made := m.record()
		a.cut = true
		m.request(write, 0)
		m.awaitOnly(b)
		m.mend(a)
		m.until("it has joined", func() bool { return m.state().Joined() })
		m.pass(2 * effectTime)
		a.cut = true
		status := made.await("rebuild", codes.Error, spans.StepConnect, spans.StepCopy).Status
		m.expect(strings.HasPrefix(status.Description, "its rebuild has failed: "), "its status is %+v", status)
		m.expect(len(made.named("failover")) == 1, "there are %d failovers", len(made.named("failover")))
	})
}

func TestTheNextPluginGoesOnInTheTraceOfARebuild(t *testing.T) {
	scenario(t, 2, 1, func(m *model, a, b *replica) {
		made := m.record()
		a.cut = true
		m.request(write, 0)
		m.awaitOnly(b)
		m.mend(a)
		m.until("it has joined", func() bool { return m.state().Joined() })
		m.restart()
		rebuild := made.await("rebuild", codes.Unset, spans.StepCopy)
		want := traceOf(m.object.Status.Replica("a").AttachmentID)
		m.expect(rebuild.SpanContext.TraceID().String() == want, "the rebuild is in trace %s, and its attachment in %s", rebuild.SpanContext.TraceID(), want)
	})
}

func TestTheEndOfAMigrationIsInItsTraceAndIsNoFailover(t *testing.T) {
	scenario(t, 2, 1, func(m *model, _, _ *replica) {
		made, status := m.record(), &m.object.Status
		m.object.Spec.Replicas, status.Replica("a").Leaving, status.Replica("b").Replaces, m.object.ResourceVersion = 1, true, "a", m.next()
		want := traceOf(status.Replica("b").AttachmentID)
		got := made.await("switchover", codes.Unset, spans.StepChoose, spans.StepRecord, spans.StepSwitch).SpanContext.TraceID().String()
		m.expect(got == want && len(made.named("failover")) == 0, "it is in trace %s, want %s; %d failovers", got, want, len(made.named("failover")))
	})
}
