package flow

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// leaderTimeout is several of the lab's lease durations.
const leaderTimeout = 5 * time.Minute

// leases are those of the controllers that every installation has: manager, provisioner,
// attacher and resizer.
var leases = []string{"distort-manager", "storage-distort-io", "external-attacher-leader-storage-distort-io", "external-resizer-storage-distort-io"}

// WaitLeaders waits until the controllers work again after an upgrade. A new pod is ready
// at once, but does nothing until the Lease of the one that it replaced has expired.
func (f *Flow) WaitLeaders(ctx context.Context) error {
	var oldOnesGone time.Time
	return Eventually(ctx, "the controllers hold their Leases", leaderTimeout, func(ctx context.Context) (string, error) {
		pods, err := f.controllers(ctx)
		if err != nil {
			return "", err
		}
		for _, pod := range pods {
			if pod.DeletionTimestamp != nil {
				return "pod " + pod.Name + " is still being deleted", nil
			}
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
