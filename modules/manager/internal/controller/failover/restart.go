package failover

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
)

const (
	// A volume's pods are restarted for at most maxRestarts failures in a row. A failure begins a new row when it
	// comes steadyTime after the one before.
	maxRestarts = 3
	steadyTime  = 30 * time.Minute
)

// restarts is a row of failures of one volume.
type restarts struct {
	// last has the time of the last one that was dealt with, by node.
	last   map[string]time.Time
	latest time.Time
	count  int
}

// restartFailed deletes the pods that have lost a volume on this node, once new ones can get it.
func (v *visit) restartFailed(ctx context.Context) error {
	var pods []pod
	for volume, h := range v.held {
		row := v.restarts[volume]
		if h.failure == nil || row.last[v.node.Name].Equal(h.failure.Time.Time) {
			continue
		}
		if v.unserved(ctx, volume) != "" {
			v.again = pause
			continue
		}
		if pods == nil {
			var err error
			if pods, err = v.listPods(ctx); err != nil {
				return err
			}
		}
		row.note(h.failure.Time.Time)
		for _, p := range pods {
			if p.uses(volume) && !detach.Ended(p.Pod) && p.DeletionTimestamp == nil && p.mountedBy(h.failure.Time) {
				if err := v.restart(ctx, p, volume, row); err != nil {
					return err
				}
			}
		}
		row.last[v.node.Name] = h.failure.Time.Time
		v.restarts[volume] = row
	}
	return nil
}

// note counts a failure, unless it is the same one on another node of a shared volume.
func (r *restarts) note(at time.Time) {
	const together = 15 * time.Second
	if r.last == nil {
		r.last = map[string]time.Time{}
	}
	switch since := at.Sub(r.latest); {
	case since > steadyTime:
		r.latest, r.count = at, 1
	case since > together:
		r.latest, r.count = at, r.count+1
	}
}

func (v *visit) restart(ctx context.Context, p pod, volume handle.Handle, row restarts) error {
	why := p.protected()
	if why == "" && row.count > maxRestarts {
		why = fmt.Sprintf("the volume has failed %d times in a row", row.count)
	}
	if why != "" {
		v.Recorder.Eventf(p.Pod, nil, corev1.EventTypeWarning, "PodFailoverSkipped", "Restart", "Volume %s has failed, and the pod is not restarted: %s", volume.Name, why)
		return nil
	}
	if err := detach.DeletePod(ctx, v.Client, p.Pod, false); err != nil {
		return err
	}
	v.Recorder.Eventf(p.Pod, nil, corev1.EventTypeWarning, "PodRestarted", "Restart", "The pod was deleted, because volume %s has failed: %s", volume.Name, v.held[volume].failure.Message)
	return nil
}

// mountedBy reports whether the pod had its volumes at a time of its node's clock. One that got them later has working ones.
func (p pod) mountedBy(t metav1.Time) bool {
	// kubelet creates the sandbox after the mounts, and reports it some seconds later.
	const reportDelay = 10 * time.Second
	if p.Status.StartTime == nil || p.Status.StartTime.After(t.Time) {
		return false
	}
	for _, c := range p.Status.Conditions {
		if c.Type == corev1.PodReadyToStartContainers {
			return c.Status == corev1.ConditionTrue && !c.LastTransitionTime.After(t.Add(reportDelay))
		}
	}
	return p.Status.Phase == corev1.PodRunning
}
