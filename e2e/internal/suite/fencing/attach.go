package fencing

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// attach does what Kubernetes does before a pod may start on the node.
func (s *stage) attach(ctx context.Context, node string) {
	s.t.Helper()
	va := s.attachment(node)
	s.must(client.IgnoreAlreadyExists(s.flow.Client().Create(ctx, va)))
	s.must(s.flow.Eventually(ctx, "the volume is attached to "+node, func(ctx context.Context) (string, error) {
		if err := s.flow.Client().Get(ctx, client.ObjectKeyFromObject(va), va); err != nil {
			return "", err
		}
		if e := va.Status.AttachError; e != nil && !va.Status.Attached {
			return e.Message, nil
		}
		if !va.Status.Attached {
			return "no answer yet", nil
		}
		return "", nil
	}))
	s.held(ctx, node)
}

// attachIsRefused asks for an attachment and waits for the refusal.
func (s *stage) attachIsRefused(ctx context.Context, node, because string) {
	s.t.Helper()
	va := s.attachment(node)
	s.must(s.flow.Client().Create(ctx, va))
	s.must(s.flow.Eventually(ctx, "the volume is not attached to "+node, func(ctx context.Context) (string, error) {
		if err := s.flow.Client().Get(ctx, client.ObjectKeyFromObject(va), va); err != nil {
			return "", err
		}
		switch e := va.Status.AttachError; {
		case va.Status.Attached:
			return "", fmt.Errorf("it was attached to %s", node)
		case e == nil:
			return "no answer yet", nil
		case !strings.Contains(e.Message, because):
			return e.Message, nil
		}
		return "", nil
	}))
}

// detach does what Kubernetes does for a node that does not answer: it does not
// ask the node.
func (s *stage) detach(ctx context.Context, node string) {
	s.t.Helper()
	s.askDetach(ctx, node)
	s.waitDetached(ctx, node)
}

func (s *stage) askDetach(ctx context.Context, node string) {
	s.t.Helper()
	s.must(client.IgnoreNotFound(s.flow.Client().Delete(ctx, s.attachment(node))))
}

func (s *stage) waitDetached(ctx context.Context, node string) {
	s.t.Helper()
	va := s.attachment(node)
	s.must(s.flow.Eventually(ctx, "the volume is detached from "+node, func(ctx context.Context) (string, error) {
		err := s.flow.Client().Get(ctx, client.ObjectKeyFromObject(va), va)
		switch {
		case apierrors.IsNotFound(err):
			return "", nil
		case err != nil:
			return "", err
		case va.Status.DetachError != nil:
			return va.Status.DetachError.Message, nil
		}
		return "no answer yet", nil
	}))
}

func (s *stage) attachment(node string) *storagev1.VolumeAttachment {
	return &storagev1.VolumeAttachment{
		ObjectMeta: metav1.ObjectMeta{Name: "e2e-" + s.bound.Volume + "-" + node},
		Spec: storagev1.VolumeAttachmentSpec{
			Attacher: v1alpha1.DriverName, NodeName: node,
			Source: storagev1.VolumeAttachmentSource{PersistentVolumeName: &s.bound.Volume},
		},
	}
}

// held is the product's own object for an attachment.
func (s *stage) held(ctx context.Context, node string) *v1alpha1.NVMeVolumeAttachment {
	s.t.Helper()
	list := &v1alpha1.NVMeVolumeAttachmentList{}
	s.must(s.flow.Client().List(ctx, list, client.InNamespace(v1alpha1.DefaultNamespace)))
	for i, a := range list.Items {
		if a.Spec.VolumeRef.UID == s.bound.Object().GetUID() && a.Spec.NodeID == node {
			s.last[node] = &list.Items[i]
			return s.last[node]
		}
	}
	s.t.Fatalf("no NVMeVolumeAttachment of %s to %s", s.bound.Volume, node)
	return nil
}

// wantEvidence waits for the Event on the volume that keeps the evidence of an
// attachment that is gone, and checks that it is the only one.
func (s *stage) wantEvidence(ctx context.Context, of *v1alpha1.NVMeVolumeAttachment) {
	s.t.Helper()
	var notes []string
	s.must(s.flow.Eventually(ctx, "an Event has the evidence of attachment "+of.Spec.AttachmentID, func(ctx context.Context) (string, error) {
		events := &corev1.EventList{}
		err := s.flow.Client().List(ctx, events, client.MatchingFields{"involvedObject.uid": string(s.bound.Object().GetUID())})
		if err != nil {
			return "", err
		}
		notes = nil
		for _, e := range events.Items {
			if e.Reason == v1alpha1.ReasonRevoked && strings.Contains(e.Message, of.Spec.AttachmentID) {
				notes = append(notes, e.Message)
			}
		}
		if len(notes) == 0 {
			return fmt.Sprintf("none among %d", len(events.Items)), nil
		}
		return "", nil
	}))
	if len(notes) != 1 {
		s.t.Errorf("%d Events about the end of attachment %s: %q", len(notes), of.Spec.AttachmentID, notes)
	}
	for _, part := range []string{"Node " + of.Spec.NodeID + " was fenced", storage + " saw in ", of.Status.HostNQN} {
		if !strings.Contains(notes[0], part) {
			s.t.Errorf("the evidence does not say %q: %s", part, notes[0])
		}
	}
}
