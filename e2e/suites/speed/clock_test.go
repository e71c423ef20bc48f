package speed

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// clock times the agent's work by a watch of one kind of volume, in seconds: from placed to
// exported, and from deleted to gone.
type clock struct{ created, deleted chan float64 }

func (w *world) startClock(kind client.ObjectList) clock {
	config, err := w.lab.Config()
	suite.Must(w.t, err)
	config.Timeout = 0
	api, err := client.NewWithWatch(config, client.Options{Scheme: w.Client().Scheme()})
	suite.Must(w.t, err)
	events, err := api.Watch(w.t.Context(), kind)
	suite.Must(w.t, err)
	const backlog = 100
	c := clock{make(chan float64, backlog), make(chan float64, backlog)}
	go func() {
		defer close(c.created)
		defer close(c.deleted)
		placed, deleting, exported := map[types.UID]time.Time{}, map[types.UID]time.Time{}, map[types.UID]bool{}
		for event := range events.ResultChan() {
			v, ok := event.Object.(v1alpha1.Slice)
			if !ok {
				return
			}
			switch uid := v.GetUID(); {
			case event.Type == watch.Deleted:
				c.deleted <- time.Since(deleting[uid]).Seconds()
			case v.GetDeletionTimestamp() != nil && deleting[uid].IsZero():
				deleting[uid] = time.Now()
			case v.GetTargetNode() != "" && placed[uid].IsZero():
				placed[uid] = time.Now()
			case meta.IsStatusConditionTrue(v.GetConditions(), v1alpha1.ConditionExported) && !exported[uid]:
				exported[uid] = true
				c.created <- time.Since(placed[uid]).Seconds()
			}
		}
	}()
	return c
}

// next returns the time of a creation or deletion that has ended.
func (w *world) next(times <-chan float64) float64 {
	took, ok := <-times
	if !ok {
		w.t.Fatal("the watch of the volumes has ended")
	}
	return took
}
