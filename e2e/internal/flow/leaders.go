package flow

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// leases are those of the controllers that every installation has: manager, provisioner,
// attacher and resizer.
var leases = []string{"distort-manager", "storage-distort-io", "external-attacher-leader-storage-distort-io", "external-resizer-storage-distort-io"}

// WaitLeaders waits until the controllers work again after an upgrade. A new pod is ready
// at once, but does nothing while the one that it replaced has the Lease.
func (f *Flow) WaitLeaders(ctx context.Context) error {
	var oldOnesGone time.Time
	return f.Eventually(ctx, "the controllers hold their Leases", func(ctx context.Context) (string, error) {
		pods, err := f.controllers(ctx)
		if err != nil {
			return "", err
		}
		for _, pod := range pods {
			if pod.DeletionTimestamp != nil {
				return "pod " + pod.Name + " is still being deleted", nil
			}
		}
		if err := f.releaseLeases(ctx, pods); err != nil {
			return "", err
		}
		if oldOnesGone.IsZero() {
			oldOnesGone = time.Now()
		}
		for _, name := range leases {
			lease, err := f.set.CoordinationV1().Leases(v1alpha1.DefaultNamespace).Get(ctx, name, metav1.GetOptions{})
			if err != nil {
				return err.Error(), nil //nolint:nilerr // the first leader creates it
			}
			if renewed := lease.Spec.RenewTime; renewed == nil || renewed.Time.Before(oldOnesGone) {
				return "nobody has renewed Lease " + name, nil
			}
		}
		return "", nil
	})
}

// releaseLeases deletes the Leases of controller pods that no longer exist. The sidecars do
// not release theirs, and the manager cannot when its role is deleted with it; in the lab
// a Lease takes minutes to expire.
func (f *Flow) releaseLeases(ctx context.Context, pods []corev1.Pod) error {
	api := f.set.CoordinationV1().Leases(v1alpha1.DefaultNamespace)
	list, err := api.List(ctx, metav1.ListOptions{})
	if err != nil {
		return fmt.Errorf("list Leases: %w", err)
	}
	for _, lease := range list.Items {
		// The manager adds an ID to its pod's name. An agent's Lease is held by its node.
		holder, _, _ := strings.Cut(ptr.Deref(lease.Spec.HolderIdentity, ""), "_")
		controller := strings.HasPrefix(holder, "distort-manager-") || strings.HasPrefix(holder, "distort-csi-controller-")
		if !controller || slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.Name == holder }) {
			continue
		}
		err := api.Delete(ctx, lease.Name, *metav1.NewRVDeletionPrecondition(lease.ResourceVersion))
		if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
			return fmt.Errorf("delete Lease %s: %w", lease.Name, err)
		}
	}
	return nil
}
