package flow

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// WaitEvent waits until an Event about an object of the flow's namespace, of DISTORT's or of none, has
// that reason and a message with all of the parts, and returns the message.
func (f *Flow) WaitEvent(ctx context.Context, kind, name, reason string, parts ...string) (message string, err error) {
	what := fmt.Sprintf("Event %s about %s %s says %q", reason, kind, name, parts)
	selector := metav1.ListOptions{FieldSelector: "involvedObject.kind=" + kind + ",involvedObject.name=" + name}
	err = f.Eventually(ctx, what, func(ctx context.Context) (string, error) {
		events, err := f.set.CoreV1().Events(metav1.NamespaceAll).List(ctx, selector)
		if err != nil {
			return "", err
		}
		var seen []string
		for _, event := range events.Items {
			if in := event.InvolvedObject.Namespace; in != "" && in != f.Namespace && in != v1alpha1.DefaultNamespace {
				continue
			}
			if event.Reason == reason && containsAll(event.Message, parts) {
				message = event.Message
				return "", nil
			}
			seen = append(seen, describeEvent(event))
		}
		return "Events so far: " + strings.Join(seen, "; "), nil
	})
	return message, err
}

func containsAll(text string, parts []string) bool {
	for _, part := range parts {
		if !strings.Contains(text, part) {
			return false
		}
	}
	return true
}

func describeEvent(event corev1.Event) string { return event.Reason + ": " + event.Message }
