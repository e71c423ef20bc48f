package crashtest_test

import (
	"fmt"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs/zfstest"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// holesFlow asks for the holes of an attached volume, whose attachment still has the answer to an earlier request.
func holesFlow[V v1alpha1.Slice](name string, arrange func(*scenario.World), volume func(*scenario.World) V, want []v1alpha1.ByteRange) flow {
	return flow{
		name: name, arrange: arrange,
		action: func(w *scenario.World) {
			scenario.SetStatus(w, w.Node.Attachment(volume(w), scenario.Consumer), func(a *v1alpha1.NVMeVolumeAttachment) {
				a.Status.HolesRequest, a.Status.Holes = "now", &v1alpha1.Holes{Request: "earlier", Ranges: []v1alpha1.ByteRange{{Length: scenario.MiB}}}
			})
		},
		check: func(w *scenario.World) []string {
			a := w.Node.Attachment(volume(w), scenario.Consumer)
			if w.Reload(a); a.Status.Holes.Request != "now" || !slices.Equal(a.Status.Holes.Ranges, want) {
				return []string{fmt.Sprintf("the answer is %+v, want %v", a.Status.Holes, want)}
			}
			return nil
		},
	}
}

func thinHolesFlows() []flow {
	return []flow{
		holesFlow("holes", scenario.Attached, scenario.VolumeOf, []v1alpha1.ByteRange{{Length: scenario.VolumeSize}}),
		holesFlow("no-holes", func(w *scenario.World) { scenario.ThinWritten(w); scenario.Attach(w) }, scenario.VolumeOf, nil),
	}
}

func poolHolesFlows() []flow {
	answered := holesFlow("pool-holes", func(w *scenario.World) {
		scenario.WithPool(w)
		v := scenario.ZvolOf(w)
		v.Spec.Thin = true
		w.Create(v)
		attachZvol(w)
	}, scenario.ZvolOf, zfstest.StreamHoles)
	deleted := answered
	deleted.name, deleted.check, deleted.meanwhile = "pool-holes-deleted", scenario.ZvolGone, func(w *scenario.World) {
		w.Delete(w.Node.Attachment(scenario.ZvolOf(w), scenario.Consumer))
		w.Delete(scenario.ZvolOf(w))
	}
	return []flow{answered, deleted}
}
