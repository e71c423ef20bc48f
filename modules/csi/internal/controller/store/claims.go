package store

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
)

// PersistentVolume returns the PersistentVolume with this handle, or nil. It usually has the volume's name.
func (s *Store) PersistentVolume(ctx context.Context, h handle.Handle) (*corev1.PersistentVolume, error) {
	handles := []string{h.String(), Shared(h).String()}
	matches := func(pv corev1.PersistentVolume) bool {
		return pv.Spec.CSI != nil && slices.Contains(handles, pv.Spec.CSI.VolumeHandle)
	}
	var named corev1.PersistentVolume
	if err := s.Live.Get(ctx, client.ObjectKey{Name: h.Name}, &named); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read PersistentVolume %s: %w", h.Name, err)
	}
	if matches(named) {
		return &named, nil
	}
	next := ""
	for {
		var page corev1.PersistentVolumeList
		if err := s.Live.List(ctx, &page, client.Limit(maxPage), client.Continue(next)); err != nil {
			return nil, fmt.Errorf("list PersistentVolumes: %w", err)
		}
		if i := slices.IndexFunc(page.Items, matches); i >= 0 {
			return &page.Items[i], nil
		}
		if page.Continue == "" {
			return nil, nil
		}
		next = page.Continue
	}
}

// claimUIDPattern matches the name that csi-provisioner gives a volume, which has the UID of its claim.
var claimUIDPattern = regexp.MustCompile(`^pvc-([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})$`)

// ClaimUID returns the UID of the claim for which csi-provisioner has requested the volume of this name.
func ClaimUID(volume string) (uid types.UID, known bool) {
	match := claimUIDPattern.FindStringSubmatch(volume)
	if match == nil {
		return "", false
	}
	return types.UID(match[1]), true
}

// RequestingClaim returns the claim "namespace/name" that has requested the volume of this name, or nil if the claim
// is gone. A later claim of the same name is another claim.
func (s *Store) RequestingClaim(ctx context.Context, key, volume string) (*corev1.PersistentVolumeClaim, error) {
	namespace, name, _ := strings.Cut(key, "/")
	claim := &corev1.PersistentVolumeClaim{}
	err := s.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, claim)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read PersistentVolumeClaim %s: %w", key, err)
	}
	if uid, known := ClaimUID(volume); known && uid != claim.UID {
		return nil, nil
	}
	return claim, nil
}

// RequestedBytes returns the size that the claim of a volume requests, or 0 if the volume has no claim.
func (s *Store) RequestedBytes(ctx context.Context, volume handle.Handle) (int64, error) {
	pv, err := s.PersistentVolume(ctx, volume)
	if err != nil {
		return 0, err
	}
	if pv == nil || pv.Spec.ClaimRef == nil {
		return 0, nil
	}
	key := client.ObjectKey{Namespace: pv.Spec.ClaimRef.Namespace, Name: pv.Spec.ClaimRef.Name}
	claim := &corev1.PersistentVolumeClaim{}
	if err := s.Live.Get(ctx, key, claim); client.IgnoreNotFound(err) != nil {
		return 0, fmt.Errorf("read PersistentVolumeClaim %s: %w", key, err)
	}
	return claim.Spec.Resources.Requests.Storage().Value(), nil
}
