package stack

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// ReportFailure has an event on the claim say why a stack has failed. An attachment that has ended takes no report.
func (h *Host) ReportFailure(ctx context.Context, v layer.Volume, message string) error {
	s, err := h.Open(v)
	if err != nil || !s.found {
		return err
	}
	failure := v1alpha1.StageFailure{Message: fmt.Sprintf("%.*s", v1alpha1.MaxStageFailure, message), Time: metav1.Now()}
	if s.replicated {
		return h.mirrors.ReportFailure(ctx, v.Handle(), s.record.AttachmentID, failure)
	}
	a, err := h.Attachments.Get(ctx, v.UID, s.record.AttachmentID)
	if err != nil || a.Ended {
		return err
	}
	return h.Attachments.ReportFailure(ctx, a.Ref, failure)
}

// reportWarning is for a stack that works. It must not count as a failure, after which the manager may delete the pods.
func (s *Stack) reportWarning(ctx context.Context, message string) error {
	warning := v1alpha1.StageWarning{Message: message, Time: metav1.Now()}
	if s.replicated {
		return s.mirrors.ReportWarning(ctx, s.Handle(), s.record.AttachmentID, warning)
	}
	a, err := s.Attachments.Get(ctx, s.UID, s.record.AttachmentID)
	if err != nil || a.Ended {
		return err
	}
	return s.Attachments.ReportWarning(ctx, a.Ref, warning)
}
