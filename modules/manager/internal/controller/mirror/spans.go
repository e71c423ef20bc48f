package mirror

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/telemetry"
)

// traceEnded makes a span of the time in which the volume was degraded or migrated, when that is over.
func (r *Reconciler) traceEnded(p *plan, base *v1alpha1.VolumeMirror) {
	if r.Tracer == nil {
		return
	}
	ended := func(name string, was *metav1.Condition) {
		w := in(p.VolumeMirror, phaseOf(was))
		w.Name, w.Began, w.Changes = name, was.LastTransitionTime.Time, []string{was.Message}
		r.Tracer.Did(w)
	}
	if was := degradation(base); was != nil && meta.IsStatusConditionTrue(p.Status.Conditions, v1alpha1.ConditionReplicated) {
		ended("heal", was)
	}
	if was := migration(base); was != nil && migration(p.VolumeMirror) == nil {
		ended("migrate", was)
	}
}

// traced returns the client for the effects of a plan.
func (r *Reconciler) traced(p *plan, base *v1alpha1.VolumeMirror) client.Client {
	if r.Tracer == nil {
		return r.Client
	}
	return tracingClient{r.Client, r.Tracer, operations{p, base}}
}

// tracingClient makes a span of each write that gives an agent work. The same write puts the span on the object, so
// that the agent's spans are below it.
type tracingClient struct {
	client.Client
	tracer     *telemetry.Tracer
	operations operations
}

// Create implements client.Client.
func (c tracingClient) Create(ctx context.Context, o client.Object, options ...client.CreateOption) error {
	create := func() error { return c.Client.Create(ctx, o, options...) }
	switch r, attachment := c.replicaOf(o); {
	case r == nil, tracing.Traceparent(o) != "": // the first replicas have the context of CreateVolume
		return create()
	case attachment:
		return c.write("attach replica", c.operations.ofAttach(r), r, o, tracing.Begin, create)
	default:
		return c.write("add replica", c.operations.ofReplica(r), r, o, tracing.Begin, create)
	}
}

// Patch implements client.Client. A deletion begins with the patch that confirms it.
func (c tracingClient) Patch(ctx context.Context, o client.Object, changes client.Patch, options ...client.PatchOption) error {
	patch := func() error { return c.Client.Patch(ctx, o, changes, options...) }
	r, attachment := c.replicaOf(o)
	confirmed := o.GetAnnotations()[v1alpha1.ConfirmDeleteAnnotation] == string(o.GetUID())
	switch v, stored := o.(v1alpha1.Slice); {
	case r == nil, tracing.Parent(o, tracing.End) != "":
	case confirmed && attachment:
		return c.write("detach replica", c.operations.ofDetach(r), r, o, tracing.End, patch)
	case confirmed && r.State == v1alpha1.ReplicaRemoving:
		return c.write("remove replica", c.operations.ofReplica(r), r, o, tracing.End, patch)
	case stored && v.GetSize() > c.operations.facts[r.Name].volume.GetSize():
		return c.write("expand replica", c.operations.ofExpansion(v.GetSize()), r, o, tracing.Resize(v.GetSize()), patch)
	}
	return patch()
}

// replicaOf returns the replica that an object stores or attaches, or nil.
func (c tracingClient) replicaOf(o client.Object) (r *v1alpha1.Replica, attachment bool) {
	switch o := o.(type) {
	case *v1alpha1.VolumeMirror: // it has the name of its origin
		return nil, false
	case *v1alpha1.NVMeVolumeAttachment:
		return c.operations.Status.Replica(o.Spec.VolumeRef.Name), true
	}
	return c.operations.Status.Replica(o.GetName()), false
}

// write begins a phase of an object of a replica.
func (c tracingClient) write(name string, w telemetry.Work, r *v1alpha1.Replica, o client.Object, phase tracing.Phase, do func() error) error {
	w.Name, w.Place, w.Changes = name, r.Node, []string{"replica " + r.Name}
	return c.tracer.Write(w, func(traceparent string) error {
		tracing.SetParent(o, phase, traceparent)
		return do()
	})
}
