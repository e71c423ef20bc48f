package resync

import (
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ReportPause is the least time between two records of a job's progress. Each record causes work on several nodes.
const ReportPause = 10 * time.Second

// Meter shows how far a job has got. Its zero value is ready, and it may be read while the job runs.
type Meter struct {
	offset atomic.Int64
	// workload is nil until the job has made a step.
	workload atomic.Pointer[workload]
}

// workload counts the chunks of a scan, without those that the scan skips.
type workload struct {
	began      time.Time
	done, left int
}

// Percent returns the share of a volume that the job has passed. It counts in steps of five, and stays below a hundred.
func (m *Meter) Percent(size int64) int32 {
	return int32(min(100*m.offset.Load()/max(1, size), 99) / 5 * 5)
}

// Estimate returns when the job ends. It returns the recorded estimate, which may be nil, for as long as that is right
// to a tenth of the time that is left.
func (m *Meter) Estimate(recorded *metav1.Time, now time.Time) *metav1.Time {
	w := m.workload.Load()
	if w == nil || w.done == 0 || w.left == 0 {
		return recorded
	}
	elapsed := now.Sub(w.began)
	if elapsed < ReportPause/2 {
		return recorded
	}
	remaining := elapsed / time.Duration(w.done) * time.Duration(w.left)
	if recorded != nil && (recorded.Sub(now)-remaining).Abs() < max(remaining/10, ReportPause) {
		return recorded
	}
	return &metav1.Time{Time: now.Add(remaining)}
}
