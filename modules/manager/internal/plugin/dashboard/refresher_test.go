package dashboard

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/plugin/dashboard/cache"
	"github.com/distort-io/distort/modules/manager/internal/plugin/top"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// twoNodes is a cluster without volumes. The plugin of node "live" counts 100 writes a second, and that of node "dead" never answers.
type twoNodes struct {
	unreachable atomic.Bool
	requests    atomic.Int64
}

func (c *twoNodes) list(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	c.requests.Add(1)
	if c.unreachable.Load() {
		return errors.New("connection refused")
	}
	if pods, isPods := list.(*corev1.PodList); isPods {
		labels := map[string]string{explain.NameLabel: explain.NameValue, explain.ComponentLabel: string(explain.CSINode)}
		for _, node := range []string{"dead", "live"} {
			pods.Items = append(pods.Items, corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: node, Labels: labels}, Spec: corev1.PodSpec{NodeName: node}})
		}
	}
	return nil
}

func (c *twoNodes) watch(context.Context, client.ObjectList, ...client.ListOption) (watch.Interface, error) {
	changes := watch.NewFake()
	time.AfterFunc(time.Minute, changes.Stop)
	return changes, nil
}

func (c *twoNodes) ReadPod(ctx context.Context, pod *corev1.Pod) (top.Sample, error) {
	c.requests.Add(1)
	if pod.Name == "dead" {
		select {
		case <-ctx.Done():
		case <-time.After(10 * time.Second):
		}
		return top.Sample{}, errors.New("no answer")
	}
	const metrics = "# TYPE distort_csi_volume_operations_total counter\ndistort_csi_volume_operations_total{volume=\"v\",operation=\"write\"} %d\n"
	return top.Parse(strings.NewReader(fmt.Sprintf(metrics, 100*time.Now().Unix())), time.Now())
}

func (c *twoNodes) start(t *testing.T) *refresher {
	objects := cache.New(cache.Source{List: c.list, Watch: c.watch}, "")
	r := newRefresher(objects, Options{Gatherer: gather.Gatherer{Now: time.Now}, Plugins: c})
	go objects.Run(t.Context())
	go r.run(t.Context())
	synctest.Wait()
	return r
}

// look asks each second, as a browser does, and returns the last status.
func look(r *refresher, seconds int) status {
	for range seconds {
		r.latest()
		<-time.After(time.Second)
		synctest.Wait()
	}
	_, last := r.latest()
	return last
}

func TestTheDataStayAndAreStaleWhileTheAPIServerIsUnreachable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := &twoNodes{}
		r := cluster.start(t)
		if got := look(r, 2); got.Stale || got.Time == nil {
			t.Fatalf("at first the status is %+v", got)
		}
		cluster.unreachable.Store(true)
		got := look(r, 30)
		if !got.Stale || got.Error != "connection refused" || time.Since(*got.Time) < 30*time.Second {
			t.Errorf("during the outage the status is %+v", got)
		}
		cluster.unreachable.Store(false)
		if got := look(r, 2); got.Stale || got.Error != "" {
			t.Errorf("after the outage the status is %+v", got)
		}
	})
}

func TestNothingIsReadWhileNoBrowserLooks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := &twoNodes{}
		r := cluster.start(t)
		look(r, 5)
		<-time.After(time.Minute)
		before := cluster.requests.Load()
		<-time.After(time.Hour)
		if more := cluster.requests.Load() - before; more > 0 {
			t.Errorf("%d requests were sent", more)
		}
		if loads := r.sampler.loads(); len(loads) > 0 {
			t.Errorf("rates of an hour ago still count: %+v", loads)
		}
		if _, got := r.latest(); !got.Stale {
			t.Errorf("data of an hour ago have the status %+v", got)
		}
	})
}

func TestADeadNodeDoesNotHoldUpTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := (&twoNodes{}).start(t)
		look(r, 4)
		if loads := r.sampler.loads(); len(loads) != 1 || loads[0].Write.OperationsPerSecond != 100 {
			t.Errorf("after four seconds the rates are %+v", loads)
		}
		if got := look(r, 10); fmt.Sprint(got.IOErrors) != "[node dead: no answer]" {
			t.Errorf("the status is %+v", got)
		}
	})
}
