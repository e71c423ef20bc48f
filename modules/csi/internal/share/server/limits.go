package server

import (
	"slices"
	"strconv"
	"time"

	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/share/throttle"
)

// maxLift is how long the CSI controller waits for a flush. A node that is dead never answers.
const maxLift = 30 * time.Second

// writeLimits keeps a limiter equal to the limits that the clients' attachments name. It lifts them while a client
// flushes for a snapshot, which would otherwise take as long as the limits need for that client's page cache.
type writeLimits struct {
	limiter *throttle.Limiter
	// flushes names the requests that had no answer the last time.
	flushes []string
}

func (w *writeLimits) follow(living []*v1alpha1.NVMeVolumeAttachment) {
	if len(living) == 0 {
		return
	}
	var limits v1alpha1.IOLimits
	var flushes []string
	for _, attachment := range living {
		if named, annotated := attachment.IOLimits(); annotated {
			limits = named
		}
		if request, open := openFlush(attachment); open {
			flushes = append(flushes, attachment.Spec.AttachmentID+"/"+request)
		}
	}
	w.limiter.Set(limits)
	isNew := func(flush string) bool { return !slices.Contains(w.flushes, flush) }
	if slices.ContainsFunc(flushes, isNew) {
		w.limiter.LiftUntil(time.Now().Add(maxLift))
	} else if len(flushes) == 0 && len(w.flushes) > 0 {
		w.limiter.LiftUntil(time.Time{})
	}
	w.flushes = flushes
}

func openFlush(attachment *v1alpha1.NVMeVolumeAttachment) (request string, open bool) {
	request = attachment.Annotations[v1alpha1.FlushRequestAnnotation]
	number, err := strconv.ParseInt(request, 10, 64)
	return request, err == nil && number > ptr.Deref(attachment.Status.Flush, v1alpha1.Flush{}).Request
}
