package volume

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Samples publishes the free space of this node's pools; pool.Reporter implements it.
type Samples interface {
	// Next is the generation of the first sample of the pool that is sure to contain what exists
	// now; false when that is not known yet.
	Next(guid v1alpha1.PoolGUID) (int64, bool)
	// Publish publishes a sample of each pool that contains what exists now.
	Publish(ctx context.Context) error
}

// onPool is the kind Volume.
type onPool struct{ *Reconciler }

func pooled(v v1alpha1.Slice) *v1alpha1.Volume { return v.(*v1alpha1.Volume) }

func (*onPool) validate(v v1alpha1.Slice) error {
	switch spec := pooled(v).Spec; {
	case spec.Type != v1alpha1.VolumeBlock && spec.Type != v1alpha1.VolumeFilesystem:
		return fmt.Errorf("type %q is %w", spec.Type, storage.ErrUnsupported)
	case spec.Provenance != v1alpha1.ProvenanceDynamic && spec.Adopts == nil:
		return fmt.Errorf("provenance %q without adopts is %w", spec.Provenance, storage.ErrUnsupported)
	case spec.SourceVolume != nil && spec.SourceVolume.Kind != v1alpha1.KindVolume:
		return fmt.Errorf("source of kind %s is %w (it has %s)", spec.SourceVolume.Kind, storage.ErrUnsupported, v1alpha1.KindVolume)
	}
	return nil
}

func (*onPool) provisionRules() []reconcileutil.Rule {
	return []reconcileutil.Rule{
		{Is: storage.ErrUnsupported, Reason: v1alpha1.ReasonUnsupported, Retry: reconcileutil.Terminal},
		{Is: storage.ErrMissing, Reason: v1alpha1.ReasonPoolUnavailable, Retry: reconcileutil.Poll},
		{Is: storage.ErrNotOwned, Reason: v1alpha1.ReasonPoolNotOwned, Retry: reconcileutil.Poll},
		{Is: storage.ErrUnavailable, Reason: v1alpha1.ReasonPoolUnavailable, Retry: reconcileutil.Poll},
		{Is: storage.ErrKeyMissing, Reason: v1alpha1.ReasonKeyMissing, Retry: reconcileutil.Poll},
		{Is: storage.ErrKeyRefused, Reason: v1alpha1.ReasonKeyRefused, Retry: reconcileutil.Poll},
		{Is: storage.ErrInvalid, Retry: reconcileutil.Terminal},
		// Space in a pool becomes free without an event.
		{Is: storage.ErrNoSpace, Reason: v1alpha1.ReasonNoSpace, Retry: reconcileutil.Poll},
		{Is: storage.ErrForeign, Reason: v1alpha1.ReasonDatasetRefused, Retry: reconcileutil.Terminal},
		{Is: storage.ErrImportNotFound, Reason: v1alpha1.ReasonDatasetNotFound, Retry: reconcileutil.Poll},
		{Is: storage.ErrImportType, Reason: v1alpha1.ReasonDatasetTypeMismatch, Retry: reconcileutil.Terminal},
		{Is: storage.ErrImportTaken, Reason: v1alpha1.ReasonAlreadyAdopted, Retry: reconcileutil.Terminal},
	}
}

func (*onPool) expandRules() []reconcileutil.Rule {
	return []reconcileutil.Rule{{Is: storage.ErrNoSpace, Reason: v1alpha1.ReasonGrowthNoSpace, Retry: reconcileutil.Poll}}
}

// authorize has nothing to do: the driver checks in each call that this node owns the pool.
func (*onPool) authorize(context.Context, *scope) *reconcileutil.Failure { return nil }

// expanded publishes a sample that contains the expansion, so that placement never counts that
// space as free.
func (k *onPool) expanded(ctx context.Context) error { return k.Samples.Publish(ctx) }

func (k *onPool) keepsData(volume v1alpha1.Slice) bool {
	v := pooled(volume)
	if v.IsImported() && !v.IsCarved() {
		return true // the dataset with that name was never this volume's
	}
	if v.Spec.DeletionPolicy == v1alpha1.DeletionRetain {
		k.Recorder.Eventf(v, nil, corev1.EventTypeNormal, "DataRetained", "Delete", "Dataset %s of pool %s was kept", v.Status.DatasetPath, v.Spec.PoolGUID)
		return true
	}
	return false
}

var volumeStates = map[progress]v1alpha1.VolumeState{
	pending: v1alpha1.VolumePending, created: v1alpha1.VolumeReady, exported: v1alpha1.VolumeReadyToPublish, failed: v1alpha1.VolumeError,
}

func (k *onPool) record(s *scope, volume v1alpha1.Slice) {
	v, d := pooled(volume), s.device
	st, uid := &v.Status, string(v1alpha1.OriginalUID(v))
	if v1alpha1.Deleting(v) {
		st.State = v1alpha1.VolumeDeleting
		return
	}
	st.State = volumeStates[s.progress()]
	if d.ID != "" {
		st.DatasetPath, st.DatasetGUID = d.Name, d.ID
		// An expansion is reported only after its sample. The capacity of an imported filesystem
		// changes with every write to its pool, so it is recorded once.
		if st.ActualCapacity == 0 || !v.IsImported() && (s.expansion == nil || s.expansion.failure == nil) {
			st.ActualCapacity, st.SizeText = d.SizeBytes, capacity.Text(d.SizeBytes)
		}
		if d.Attributes == v.GetAttributes() {
			st.Compression = v.Spec.Compression
		}
		if next, known := k.Samples.Next(v.Spec.PoolGUID); known && st.AccountedGeneration == 0 {
			st.AccountedGeneration = next
		}
	}
	if s.exported == nil {
		return
	}
	st.Portals = s.exported.Portals
	if v.Spec.Type == v1alpha1.VolumeFilesystem {
		st.ExportPath, st.NFSServer = identity.ExportPath(uid), nfsServer(v.Spec.NFSExport, st.Portals)
		return
	}
	st.TargetNQN, st.DeviceGUID = identity.VolumeNQN(identity.ExternalID(uid)), identity.NamespaceUUID(uid)
	st.PortalHost, st.PortalPort = st.Portals[0].Address, st.Portals[0].Port
}

// nfsServer is the first address in the networks of the clients, or else the first.
func nfsServer(e *v1alpha1.NFSExport, portals []v1alpha1.Portal) string {
	at := slices.IndexFunc(portals, func(p v1alpha1.Portal) bool {
		address, err := netip.ParseAddr(p.Address)
		return err == nil && e.Covers(address)
	})
	return portals[max(at, 0)].Address
}

// release first sets the state Destroyed if other finalizers keep the object, so that its capacity
// counts as free.
func (k *onPool) release(ctx context.Context, v v1alpha1.Slice) error {
	if len(v.GetFinalizers()) > 1 {
		destroyed := pooled(v).DeepCopy()
		destroyed.Status.State = v1alpha1.VolumeDestroyed
		if err := k.writer.PatchStatus(ctx, k.Client, v, destroyed); err != nil {
			return err
		}
		v = destroyed
	}
	return k.writer.RemoveFinalizer(ctx, k.Client, v, v1alpha1.SliceFinalizer)
}
