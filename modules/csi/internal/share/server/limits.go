package server

import (
	"maps"
	"strconv"
	"time"

	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/share/throttle"
)

// A client that has died never ends its lift, so each has a time limit.
const (
	// maxFlushLift is how long the CSI controller waits for a flush.
	maxFlushLift    = 30 * time.Second
	maxShutdownLift = 10 * time.Minute
)

// writeLimits keeps a limiter equal to the limits that the clients' attachments name. It lifts them while a client flushes
// for a snapshot or shuts down, which would otherwise take as long as the limits need for that client's page cache.
type writeLimits struct {
	limiter *throttle.Limiter
	// ends has the time limit of each lift that was open the last time.
	ends map[lift]time.Time
}

// lift is one request of one client.
type lift struct {
	attachmentID, request string
	longest               time.Duration
}

func (w *writeLimits) follow(living []*v1alpha1.NVMeVolumeAttachment) {
	if len(living) == 0 {
		return
	}
	var limits v1alpha1.IOLimits
	var lifts []lift
	for _, attachment := range living {
		if named, annotated := attachment.IOLimits(); annotated {
			limits = named
		}
		if request, open := openFlush(attachment); open {
			lifts = append(lifts, lift{attachment.Spec.AttachmentID, request, maxFlushLift})
		}
		if attachment.Status.IOLimitsLifted {
			lifts = append(lifts, lift{attachment.Spec.AttachmentID, "shutdown", maxShutdownLift})
		}
	}
	w.limiter.Set(limits)
	w.liftFor(lifts)
}

func (w *writeLimits) liftFor(lifts []lift) {
	ends := map[lift]time.Time{}
	var last time.Time
	for _, open := range lifts {
		end, known := w.ends[open]
		if !known {
			end = time.Now().Add(open.longest)
		}
		ends[open] = end
		if end.After(last) {
			last = end
		}
	}
	if !maps.Equal(ends, w.ends) {
		w.limiter.LiftUntil(last)
	}
	w.ends = ends
}

func openFlush(attachment *v1alpha1.NVMeVolumeAttachment) (request string, open bool) {
	request = attachment.Annotations[v1alpha1.FlushRequestAnnotation]
	number, err := strconv.ParseInt(request, 10, 64)
	return request, err == nil && number > ptr.Deref(attachment.Status.Flush, v1alpha1.Flush{}).Request
}
