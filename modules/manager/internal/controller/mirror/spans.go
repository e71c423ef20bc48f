package mirror

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/mirror/view"
	"github.com/distort-io/distort/modules/manager/internal/telemetry"
)

// traceEnded creates a span for the time in which the volume was degraded or migrated, when that time is over.
// The tracer may be nil.
func traceEnded(tracer *telemetry.Tracer, m, before *v1alpha1.VolumeMirror) {
	if tracer == nil {
		return
	}
	ended := func(name string, was *metav1.Condition) {
		w := workIn(m, phaseOf(was))
		w.Name = name
		w.Began = was.LastTransitionTime.Time
		w.Changes = []string{was.Message}
		tracer.Did(w)
	}
	if was := degradation(before); was != nil && meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionReplicated) {
		ended("heal", was)
	}
	if was := migration(before); was != nil && migration(m) == nil {
		ended("migrate", was)
	}
}

// traced returns the client for the effects of a decision. The tracer may be nil.
func traced(c client.Client, tracer *telemetry.Tracer, o operations) client.Client {
	if tracer == nil {
		return c
	}
	return tracingClient{Client: c, tracer: tracer, operations: o}
}

// tracingClient creates a span for each write that gives an agent work. The same write puts the span on the object, so
// that the agent's spans are below it.
type tracingClient struct {
	client.Client
	tracer     *telemetry.Tracer
	operations operations
}

// Create implements client.Client.
func (c tracingClient) Create(ctx context.Context, o client.Object, options ...client.CreateOption) error {
	create := func() error { return c.Client.Create(ctx, o, options...) }
	r, listed := c.replicaOf(o)
	switch {
	case !listed:
		return create()
	case tracing.Traceparent(o) != "":
		// The first replicas have the context of CreateVolume.
		return create()
	case isAttachment(o):
		return c.write("attach replica", c.operations.ofAttach(r), r, o, tracing.Begin, create)
	}
	return c.write("add replica", c.operations.ofReplica(r), r, o, tracing.Begin, create)
}

// Patch implements client.Client. A deletion begins with the patch that confirms it.
func (c tracingClient) Patch(ctx context.Context, o client.Object, changes client.Patch, options ...client.PatchOption) error {
	patch := func() error { return c.Client.Patch(ctx, o, changes, options...) }
	r, listed := c.replicaOf(o)
	if !listed || tracing.Parent(o, tracing.End) != "" {
		return patch()
	}
	confirmed := o.GetAnnotations()[v1alpha1.ConfirmDeleteAnnotation] == string(o.GetUID())
	replica, isReplica := o.(v1alpha1.Slice)
	switch {
	case confirmed && isAttachment(o):
		return c.write("detach replica", c.operations.ofDetach(r), r, o, tracing.End, patch)
	case confirmed && r.Removing():
		return c.write("remove replica", c.operations.ofReplica(r), r, o, tracing.End, patch)
	case isReplica && replica.GetSize() > r.Facts().Object.GetSize():
		size := replica.GetSize()
		return c.write("expand replica", c.operations.ofExpansion(size), r, o, tracing.Resize(size), patch)
	}
	return patch()
}

// replicaOf returns the replica that an object stores or attaches.
func (c tracingClient) replicaOf(o client.Object) (r view.Replica, listed bool) {
	switch o := o.(type) {
	case *v1alpha1.VolumeMirror:
		// The mirror is no replica, although it has the name of its origin.
		return view.Replica{}, false
	case *v1alpha1.NVMeVolumeAttachment:
		return c.operations.volume.Replica(o.Spec.VolumeRef.Name)
	}
	return c.operations.volume.Replica(o.GetName())
}

func isAttachment(o client.Object) bool {
	_, is := o.(*v1alpha1.NVMeVolumeAttachment)
	return is
}

// write calls do in a span of the work, and makes that span the parent of a phase of the object.
func (c tracingClient) write(name string, w telemetry.Work, r view.Replica, o client.Object, phase tracing.Phase, do func() error) error {
	w.Name = name
	w.Place = r.Status.Node
	w.Changes = []string{"replica " + r.Status.Name}
	return c.tracer.Write(w, func(traceparent string) error {
		tracing.SetParent(o, phase, traceparent)
		return do()
	})
}
