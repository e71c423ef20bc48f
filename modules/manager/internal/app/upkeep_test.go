package app_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/controller/upkeep"
	"github.com/distort-io/distort/modules/manager/internal/kube/scheduled"
)

// objectIs reads an object again, and checks it.
func objectIs[T client.Object](o T, what string, is func(T) bool) func(context.Context) error {
	return func(ctx context.Context) error {
		now := o.DeepCopyObject().(T)
		if err := server.client.Get(ctx, client.ObjectKeyFromObject(o), now); err != nil || is(now) {
			return err
		}
		return fmt.Errorf("want that %s %s: %+v", o.GetName(), what, now)
	}
}

// attachedThin creates the thin partition "p" with the attachment "a".
func attachedThin(t *testing.T, limits v1alpha1.IOLimits, trim *v1alpha1.Trim) {
	t.Helper()
	p, a := partition("p", 2), attachment("a", "a")
	p.Spec.VolumeManager, p.Spec.IOLimits = v1alpha1.VolumeManagerLVMThin, limits
	p.Spec.AccessType, p.Spec.Filesystem = v1alpha1.AccessMount, v1alpha1.Ext4
	create(t, p)
	a.Spec.VolumeRef.Name, a.Spec.VolumeRef.UID = p.Name, p.UID
	create(t, a)
	alter(t, a, func(a *v1alpha1.NVMeVolumeAttachment) { a.Status.Trim = trim })
}

func upkeepFlows() []flow {
	limits, request := v1alpha1.IOLimits{WriteIOPS: 20}, scheduled.Request(time.Now())
	return slices.Concat(within("iolimits", flow{
		name:  "limit",
		found: func(t *testing.T) { attachedThin(t, limits, nil) },
		done: objectIs(attachment("a", "a"), "has the limits", func(a *v1alpha1.NVMeVolumeAttachment) bool {
			got, _ := a.IOLimits()
			return got == limits
		}),
	}), within("upkeep", flow{
		name: "verify", schedule: "@every 1s",
		found: func(t *testing.T) { exported(t, "a", "b") },
		done:  objectIs(mirror(2), "is asked to verify", func(m *v1alpha1.VolumeMirror) bool { return !scheduled.TimeOf(m.Spec.Verify).IsZero() }),
	}, flow{
		name: "stop verifying", schedule: "@yearly",
		found: func(t *testing.T) {
			m := exported(t, "a")
			alter(t, m, func(m *v1alpha1.VolumeMirror) { m.Status.Replicas[1].State = v1alpha1.ReplicaStale })
			m.Spec.Verify = request
			if err := server.client.Update(t.Context(), m); err != nil {
				t.Fatal(err)
			}
		},
		done: objectIs(mirror(2), "has no request", func(m *v1alpha1.VolumeMirror) bool { return m.Spec.Verify == "" }),
	}, flow{
		name: "trimmed", schedule: "@yearly",
		found: func(t *testing.T) { attachedThin(t, v1alpha1.IOLimits{}, &v1alpha1.Trim{Request: request}) },
		done: objectIs(partition("p", 2), "has the time of its trim", func(p *v1alpha1.NVMePartition) bool {
			return v1alpha1.TimeIn(p, upkeep.TrimmedAnnotation).Equal(scheduled.TimeOf(request))
		}),
	}))
}
