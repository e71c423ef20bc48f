package replicas

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/write"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Damaged returns the replicas that a repair from the named one overwrites, or why there can be no such repair.
func Damaged(m *v1alpha1.VolumeMirror, from string) (names []string, _ error) {
	source, last := m.Status.Replica(from), cmp.Or(m.Status.Verification, &v1alpha1.Verification{})
	switch {
	case source == nil || source.Guest:
		return nil, fmt.Errorf("replica %q: must be one that kubectl distort repair %s lists", from, m.Name)
	case source.State != v1alpha1.ReplicaCurrent || source.AwaySince != nil || source.Leaving:
		return nil, fmt.Errorf("replica %s: must be current and available, and stay with the volume", from)
	case last.DifferentBytes+last.DiscardedBytes == 0:
		return nil, fmt.Errorf("no difference between the replicas is known; see kubectl distort verify %s", m.Name)
	case len(m.Status.In(v1alpha1.ReplicaCurrent)) < len(m.Status.Replicas):
		return nil, errors.New("a replica is not current; wait until it is rebuilt or removed")
	}
	for _, r := range m.Status.Replicas {
		agrees := last.Outlier != "" && last.Outlier != from && last.Outlier != r.Name && last.DiscardedBytes == 0 &&
			slices.Contains(last.Replicas, from) && slices.Contains(last.Replicas, r.Name)
		if r.Name != from && !agrees {
			names = append(names, r.Name)
		}
	}
	return names, nil
}

// Repair has the replicas that differ from the named one rebuilt from it, and all compared again afterwards. It returns their names.
func Repair(ctx context.Context, c client.Client, m *v1alpha1.VolumeMirror, from string, now time.Time) (names []string, err error) {
	if _, err := Damaged(m, from); err != nil {
		return nil, fmt.Errorf("%w; nothing was changed", err)
	}
	err = retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		base := &v1alpha1.VolumeMirror{}
		if err := c.Get(ctx, client.ObjectKeyFromObject(m), base); err != nil {
			return err
		}
		if names, err = Damaged(base, from); err != nil {
			return err
		}
		m = base.DeepCopy()
		for _, name := range names {
			r := m.Status.Replica(name)
			r.Set(v1alpha1.ReplicaStale, "an administrator has it repaired from replica "+from, now)
			r.Damaged = true
		}
		m.Status.Verification = nil
		m.Status.VerificationProgress = nil
		m.Summarize()
		return write.Status(ctx, c, m, base)
	})
	if err != nil {
		return nil, fmt.Errorf("change %s: %w", admin.Name(m), err)
	}
	return names, admin.Change(ctx, c, m, func() { m.Spec.Verify = string(uuid.NewUUID()) })
}
