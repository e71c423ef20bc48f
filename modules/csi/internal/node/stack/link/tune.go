package link

import (
	"errors"
	"fmt"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// tune corrects the settings of the devices below a queue, in the background. It does so again when those devices or the settings change.
func (q queue) tune(st *layer.State) {
	severalPaths := len(st.Paths) > 1
	if q.Tuner == nil || !q.isLeg && !severalPaths {
		return
	}
	devices := fmt.Sprint(st.Queue.Table)
	if q.skipsFlushes != nil {
		devices += fmt.Sprint(" ", *q.skipsFlushes)
	}
	for _, p := range st.Paths {
		devices += " " + p.Controller
	}
	if last, _ := q.tuned.Load(q.all); last == devices {
		return
	}
	queue, namespace := st.Queue.Number, st.Namespace.Number
	q.calls.Start("tune "+q.all, func() (err error) {
		q.tuned.Store(q.all, devices)
		if severalPaths {
			err = q.Tuner.UseAllPaths(namespace)
		}
		if q.skipsFlushes != nil {
			err = errors.Join(err, q.setFlushes(namespace, *q.skipsFlushes))
		}
		if q.isLeg {
			err = errors.Join(err, q.Tuner.Unthrottle(queue))
		}
		if err != nil {
			q.Log.Error(err, "a volume may be slower than it could be", "volume", q.ID)
		}
		return err
	})
}

// setFlushes has the next repair try again if flushes could not be switched on, because durability depends on them.
func (q queue) setFlushes(namespace blockdev.Number, skip bool) error {
	err := q.Tuner.SkipFlushes(namespace, q.Identity().UUID, skip)
	if err != nil && !skip {
		q.tuned.Delete(q.all)
	}
	return err
}
