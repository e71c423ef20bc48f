package controller

import (
	"context"
	"fmt"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// restoreSizeAnnotation on a Snapshot is the request in bytes of its volume's claim. A volume is often larger than
// that, and Kubernetes restores no snapshot into a claim that asks for less than the size which the driver reports.
const restoreSizeAnnotation = "storage.distort.io/restore-size"

// restoreSize is the least that a claim must ask for to be restored from a snapshot.
func restoreSize(o *v1alpha1.Snapshot) int64 {
	size := max(0, o.Status.Size-v1alpha1.Security{Encrypted: o.Spec.Encrypted}.Overhead())
	if requested, err := strconv.ParseInt(o.Annotations[restoreSizeAnnotation], 10, 64); err == nil && requested > 0 {
		return min(size, requested)
	}
	return size
}

// saveRestoreSize annotates a new Snapshot, unless neither it nor its source was requested through Kubernetes.
func (s *Server) saveRestoreSize(ctx context.Context, o *v1alpha1.Snapshot, source v1alpha1.Slice) error {
	if o.Annotations[v1alpha1.RequestedByAnnotation] == "" && source.GetAnnotations()[v1alpha1.RequestedByAnnotation] == "" {
		return nil
	}
	requested, err := s.requestedBytes(ctx, sourceHandle(o))
	if requested > 0 {
		metav1.SetMetaDataAnnotation(&o.ObjectMeta, restoreSizeAnnotation, strconv.FormatInt(requested, 10))
	}
	return err
}

// requestedBytes is what the claim of a volume asks for, or 0 without one.
func (s *Server) requestedBytes(ctx context.Context, volume handle.Handle) (int64, error) {
	pv, err := s.persistentVolume(ctx, volume)
	if pv == nil || pv.Spec.ClaimRef == nil {
		return 0, err
	}
	claim, key := &corev1.PersistentVolumeClaim{}, client.ObjectKey{Namespace: pv.Spec.ClaimRef.Namespace, Name: pv.Spec.ClaimRef.Name}
	if err := s.live.Get(ctx, key, claim); client.IgnoreNotFound(err) != nil {
		return 0, fmt.Errorf("read PersistentVolumeClaim %s: %w", key, err)
	}
	return claim.Spec.Resources.Requests.Storage().Value(), nil
}

// padToSource enlarges a request that asks for as much as the claim of its source did, as far as its limit allows.
func (s *Server) padToSource(ctx context.Context, want *request.CreateVolume, source content, limit int64) (err error) {
	least, header := source.restoreSize, want.Security.Overhead()
	if least == 0 && want.RequestedBy != "" {
		least, err = s.requestedBytes(ctx, want.Source.Handle)
	}
	if least > 0 && want.Size-header >= least && (limit == 0 || source.size-header <= limit) {
		want.PadTo(source.size)
	}
	return err
}
