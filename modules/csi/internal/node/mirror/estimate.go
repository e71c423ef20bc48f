package mirror

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// workload counts the chunks of a scan, without those that it skips.
type workload struct {
	began      time.Time
	done, left int
}

// estimate returns when the scan ends. That is the recorded time while it is right to a tenth of what is left,
// since each record causes work on several nodes. w and recorded may be nil.
func (w *workload) estimate(recorded *metav1.Time, now time.Time) *metav1.Time {
	if w == nil || w.done == 0 || w.left == 0 || now.Sub(w.began) < reportPause/2 {
		return recorded
	}
	rest := now.Sub(w.began) / time.Duration(w.done) * time.Duration(w.left)
	if recorded != nil && (recorded.Sub(now)-rest).Abs() < max(rest/10, reportPause) {
		return recorded
	}
	return &metav1.Time{Time: now.Add(rest)}
}
