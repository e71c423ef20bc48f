// Package origin finds the trace to which a call of the Controller service belongs. A call that is repeated joins
// the trace of the first one, which the object carries. Only the cache is read, and after an error a call begins a new trace.
package origin

import (
	"context"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/attach"
	"github.com/distort-io/distort/modules/csi/internal/controller/snapshots"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// Finder finds the origins of calls.
type Finder struct{ store *store.Store }

// NewFinder returns a Finder.
func NewFinder(s *store.Store) *Finder { return &Finder{store: s} }

// Of returns the origin of a CSI request. It is empty for a request that continues no trace.
func (f *Finder) Of(ctx context.Context, call any) telemetry.Origin {
	switch r := call.(type) {
	case *csi.CreateVolumeRequest:
		return f.ofCreateVolume(ctx, r)
	case *csi.DeleteVolumeRequest:
		return f.ofDeleteVolume(ctx, r)
	case *csi.ControllerExpandVolumeRequest:
		return f.ofExpand(ctx, r)
	case *csi.ControllerPublishVolumeRequest:
		return f.ofPublish(ctx, r)
	case *csi.ControllerUnpublishVolumeRequest:
		return f.ofUnpublish(ctx, r)
	case *csi.CreateSnapshotRequest:
		return f.ofCreateSnapshot(ctx, r)
	case *csi.DeleteSnapshotRequest:
		return f.ofDeleteSnapshot(ctx, r)
	}
	return telemetry.Origin{}
}

func (f *Finder) ofCreateVolume(ctx context.Context, r *csi.CreateVolumeRequest) telemetry.Origin {
	o := telemetry.Origin{Volume: identity.VolumeName(r.GetName())}
	for _, kind := range f.store.VolumeKinds {
		v, err := kind.Get(ctx, f.store.Client, o.Volume)
		if err == nil && !v1alpha1.Deleting(v) {
			o.Earlier = tracing.Traceparent(v)
		}
	}
	return o
}

func (f *Finder) ofDeleteVolume(ctx context.Context, r *csi.DeleteVolumeRequest) telemetry.Origin {
	v := f.cachedVolume(ctx, r.GetVolumeId())
	if v == nil {
		return telemetry.Origin{}
	}
	return ofPhase(v, tracing.End)
}

func (f *Finder) ofExpand(ctx context.Context, r *csi.ControllerExpandVolumeRequest) telemetry.Origin {
	v := f.cachedVolume(ctx, r.GetVolumeId())
	if v == nil {
		return telemetry.Origin{}
	}
	want, err := request.ParseExpand(r, f.store.Namespace)
	if err != nil {
		return telemetry.Origin{}
	}
	want, err = want.Of(v)
	if err != nil {
		return telemetry.Origin{}
	}
	return ofPhase(v, tracing.Resize(want.Size))
}

// ofPhase returns the origin of a phase of a volume's life after its creation.
func ofPhase(v v1alpha1.Slice, phase tracing.Phase) telemetry.Origin {
	return telemetry.Origin{Volume: v.GetName(), TraceID: tracing.Derive(v.GetUID(), phase), Cause: tracing.Traceparent(v)}
}

func (f *Finder) ofPublish(ctx context.Context, r *csi.ControllerPublishVolumeRequest) telemetry.Origin {
	v := f.cachedVolume(ctx, r.GetVolumeId())
	if v == nil {
		return telemetry.Origin{}
	}
	o := telemetry.Origin{Volume: v.GetName(), Cause: tracing.Traceparent(v)}
	if m, mirrored := v.(*v1alpha1.VolumeMirror); mirrored {
		holder := holderOn(m, r.GetNodeId())
		if holder != nil && !holder.Releasing {
			o.Earlier = tracing.Parent(m, tracing.Attach(holder.ID))
		}
		return o
	}
	name, err := attach.AttachmentName(ctx, f.store, v, r.GetNodeId())
	if err != nil {
		return o
	}
	a, err := f.store.Attachments.Get(ctx, f.store.Client, name)
	if err != nil {
		return o
	}
	if a.Spec.NodeID == r.GetNodeId() && !v1alpha1.Deleting(a) {
		o.Earlier = tracing.Traceparent(a)
	}
	return o
}

func (f *Finder) ofUnpublish(ctx context.Context, r *csi.ControllerUnpublishVolumeRequest) telemetry.Origin {
	want, err := request.ParseUnpublish(r, f.store.Namespace)
	if err != nil {
		return telemetry.Origin{}
	}
	o := telemetry.Origin{Volume: want.Volume.Name}
	if m, _ := store.ReadMirror(ctx, f.store.Client, want.Volume); m != nil {
		holder := model.Of(m).Holder
		if want.NodeID != "" {
			holder = holderOn(m, want.NodeID)
		}
		if holder != nil {
			o.TraceID = tracing.Derive(m.UID, tracing.Detach(holder.ID))
			o.Cause = tracing.Parent(m, tracing.Attach(holder.ID))
		}
		return o
	}
	all, _ := f.store.AttachmentsOf(ctx, want.Volume.UID)
	if matching := attach.Matching(all, want); len(matching) > 0 {
		o.TraceID = tracing.Derive(matching[0].UID, tracing.End)
		o.Cause = tracing.Traceparent(&matching[0])
	}
	return o
}

// holderOn returns the mirror's holder if that is this node, and otherwise nil.
func holderOn(m *v1alpha1.VolumeMirror, nodeID string) *v1alpha1.MirrorHolder {
	holder := model.Of(m).Holder
	if holder == nil || holder.NodeID != nodeID {
		return nil
	}
	return holder
}

func (f *Finder) ofCreateSnapshot(ctx context.Context, r *csi.CreateSnapshotRequest) telemetry.Origin {
	notDeleted := func(o *v1alpha1.Snapshot) bool { return !v1alpha1.Deleting(o) }
	o := f.cachedSnapshot(ctx, identity.VolumeName(r.GetName()), notDeleted)
	if o == nil {
		return telemetry.Origin{}
	}
	return telemetry.Origin{Earlier: tracing.Traceparent(o)}
}

func (f *Finder) ofDeleteSnapshot(ctx context.Context, r *csi.DeleteSnapshotRequest) telemetry.Origin {
	h, err := request.ParseSnapshotID(r.GetSnapshotId())
	if err != nil {
		return telemetry.Origin{}
	}
	o := f.cachedSnapshot(ctx, h.Name, func(o *v1alpha1.Snapshot) bool { return snapshots.HandleOf(o).UID == h.UID })
	if o == nil {
		return telemetry.Origin{}
	}
	uid := o.UID
	if h.Kind == handle.MirrorSnapshot {
		uid = types.UID(h.String()) // A repeated call may find another copy.
	}
	return telemetry.Origin{TraceID: tracing.Derive(uid, tracing.End), Cause: tracing.Traceparent(o)}
}

// cachedSnapshot returns the Snapshot with this name or one of its copies, or nil if the cache has none that is wanted.
func (f *Finder) cachedSnapshot(ctx context.Context, name string, wanted func(*v1alpha1.Snapshot) bool) *v1alpha1.Snapshot {
	o, err := f.store.Snapshots.Get(ctx, f.store.Client, name)
	if err == nil && wanted(o) {
		return o
	}
	copies, _ := f.store.CachedCopies(ctx, name)
	for i := range copies {
		if wanted(&copies[i]) {
			return &copies[i]
		}
	}
	return nil
}

// cachedVolume returns the volume with this ID, or nil if the cache does not have it.
func (f *Finder) cachedVolume(ctx context.Context, id string) v1alpha1.Slice {
	h, err := request.ParseVolumeID(id, f.store.Namespace)
	if err != nil {
		return nil
	}
	if m, _ := store.ReadMirror(ctx, f.store.Client, h); m != nil {
		return m
	}
	v, _ := f.store.ReadVolume(ctx, f.store.Client, h)
	return v
}
