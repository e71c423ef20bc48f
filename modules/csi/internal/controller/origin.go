package controller

import (
	"context"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/tracing"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// Origin reports which trace a call belongs to, as far as the cache knows. A call
// that is repeated joins the trace of the first one, which the object carries.
func (s *Server) Origin(ctx context.Context, call any) telemetry.Origin {
	switch r := call.(type) {
	case *csi.CreateVolumeRequest:
		o := telemetry.Origin{Volume: identity.VolumeName(r.GetName())}
		for _, f := range s.families {
			p := f.empty()
			if err := s.client.Get(ctx, f.key(o.Volume), p); err == nil && !v1alpha1.Deleting(p) {
				o.Earlier = tracing.Traceparent(p)
			}
		}
		return o
	case *csi.DeleteVolumeRequest:
		return s.laterOrigin(ctx, r.GetVolumeId(), tracing.End)
	case *csi.ControllerExpandVolumeRequest:
		want, err := request.ParseExpand(r, s.namespace)
		if p := s.knownVolume(ctx, r.GetVolumeId()); err == nil && p != nil {
			want, err = want.Of(p)
		}
		if err != nil {
			return telemetry.Origin{}
		}
		return s.laterOrigin(ctx, r.GetVolumeId(), tracing.Resize(want.Size))
	case *csi.ControllerPublishVolumeRequest:
		return s.publishOrigin(ctx, r)
	case *csi.ControllerUnpublishVolumeRequest:
		return s.unpublishOrigin(ctx, r)
	case *csi.CreateSnapshotRequest:
		if o := s.knownSnapshot(ctx, identity.VolumeName(r.GetName()), func(o *v1alpha1.Snapshot) bool { return !v1alpha1.Deleting(o) }); o != nil {
			return telemetry.Origin{Earlier: tracing.Traceparent(o)}
		}
	case *csi.DeleteSnapshotRequest:
		return s.deleteSnapshotOrigin(ctx, r.GetSnapshotId())
	}
	return telemetry.Origin{}
}

// laterOrigin is that of a later phase of a volume's life.
func (s *Server) laterOrigin(ctx context.Context, id string, phase tracing.Phase) telemetry.Origin {
	p := s.knownVolume(ctx, id)
	if p == nil {
		return telemetry.Origin{}
	}
	return telemetry.Origin{Volume: p.GetName(), TraceID: tracing.Derive(p.GetUID(), phase), Cause: tracing.Traceparent(p)}
}

func (s *Server) publishOrigin(ctx context.Context, r *csi.ControllerPublishVolumeRequest) telemetry.Origin {
	p := s.knownVolume(ctx, r.GetVolumeId())
	if p == nil {
		return telemetry.Origin{}
	}
	o := telemetry.Origin{Volume: p.GetName(), Cause: tracing.Traceparent(p)}
	if m := model.Of(p).Mirror; m != nil {
		if h := publishedTo(m); h != nil && h.NodeID == r.GetNodeId() && !h.Releasing {
			o.Earlier = tracing.Parent(m, tracing.Attach(h.ID))
		}
		return o
	}
	a := newAttachment()
	name, err := s.attachmentName(ctx, p, r.GetNodeId())
	if err == nil {
		err = s.client.Get(ctx, s.key(name), a)
	}
	if err == nil && a.Spec.NodeID == r.GetNodeId() && !v1alpha1.Deleting(a) {
		o.Earlier = tracing.Traceparent(a)
	}
	return o
}

func (s *Server) unpublishOrigin(ctx context.Context, r *csi.ControllerUnpublishVolumeRequest) telemetry.Origin {
	want, err := request.ParseUnpublish(r, s.namespace)
	if err != nil {
		return telemetry.Origin{}
	}
	o := telemetry.Origin{Volume: want.Volume.Name}
	if m, _ := readMirror(ctx, s.client, want.Volume); m != nil {
		if h := publishedTo(m); h != nil && (want.NodeID == "" || want.NodeID == h.NodeID) {
			o.TraceID, o.Cause = tracing.Derive(m.UID, tracing.Detach(h.ID)), tracing.Parent(m, tracing.Attach(h.ID))
		}
		return o
	}
	known, err := s.cachedAttachments(ctx, want.Volume.UID)
	if held := only(known, want); err == nil && len(held) > 0 {
		o.TraceID, o.Cause = tracing.Derive(held[0].UID, tracing.End), tracing.Traceparent(&held[0])
	}
	return o
}

func (s *Server) deleteSnapshotOrigin(ctx context.Context, id string) telemetry.Origin {
	h, err := request.ParseSnapshotID(id)
	if err != nil {
		return telemetry.Origin{}
	}
	o := s.knownSnapshot(ctx, h.Name, func(o *v1alpha1.Snapshot) bool { return snapshotHandle(o).UID == h.UID })
	if o == nil {
		return telemetry.Origin{}
	}
	uid := o.UID
	if h.Kind == handle.MirrorSnapshot {
		uid = types.UID(h.String()) // a repeated call may find another copy
	}
	return telemetry.Origin{TraceID: tracing.Derive(uid, tracing.End), Cause: tracing.Traceparent(o)}
}

// knownSnapshot is the Snapshot with this name or one of its copies, nil when the cache has none that is wanted.
func (s *Server) knownSnapshot(ctx context.Context, name string, wanted func(*v1alpha1.Snapshot) bool) *v1alpha1.Snapshot {
	if o := newSnapshot(); s.client.Get(ctx, client.ObjectKey{Name: name}, o) == nil && wanted(o) {
		return o
	}
	var copies v1alpha1.SnapshotList
	_ = s.client.List(ctx, &copies, client.MatchingFields{indexCopyOf: name}) // the call then begins a trace
	for i := range copies.Items {
		if o := &copies.Items[i]; wanted(o) {
			return o
		}
	}
	return nil
}

// knownVolume is the volume of an ID, nil when the cache does not have it.
func (s *Server) knownVolume(ctx context.Context, id string) v1alpha1.Slice {
	h, err := request.ParseVolumeID(id, s.namespace)
	if err != nil {
		return nil
	}
	if m, _ := readMirror(ctx, s.client, h); m != nil {
		return m
	}
	p, _ := s.read(ctx, s.client, h)
	return p
}
