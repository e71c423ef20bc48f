// Package nfspod says why Kubernetes does not run the server of a shared volume.
package nfspod

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Diagnose takes the name of the server's StatefulSet, and its pod or nil.
func Diagnose(ctx context.Context, reader client.Reader, server client.ObjectKey, pod *corev1.Pod) (string, error) {
	state, sufficient := stateOf(pod)
	if sufficient {
		return state, nil
	}
	about := client.MatchingFields{"involvedObject.name": server.Name, "type": corev1.EventTypeWarning}
	if pod != nil {
		about = client.MatchingFields{"involvedObject.uid": string(pod.UID), "type": corev1.EventTypeWarning}
	}
	var events corev1.EventList
	if err := reader.List(ctx, &events, client.InNamespace(server.Namespace), about); err != nil {
		return state, fmt.Errorf("list the events of %s: %w", server.Name, err)
	}
	if len(events.Items) == 0 {
		return state, nil
	}
	last := slices.MaxFunc(events.Items, func(a, b corev1.Event) int { return a.LastTimestamp.Compare(b.LastTimestamp.Time) })
	return state + ": " + last.Message, nil
}

// stateOf reports whether the pod's status is sufficient. Otherwise an event may have the cause.
func stateOf(pod *corev1.Pod) (_ string, sufficient bool) {
	if pod == nil {
		return "the pod is not created", false
	}
	if pod.DeletionTimestamp != nil {
		return "the pod is being deleted on node " + pod.Spec.NodeName, true
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return "the pod is not scheduled: " + c.Message, true
		}
	}
	for _, c := range pod.Status.ContainerStatuses {
		switch ended, waiting := c.LastTerminationState.Terminated, c.State.Waiting; {
		case waiting == nil:
			return "the pod is not ready on node " + pod.Spec.NodeName, true
		case ended != nil:
			return fmt.Sprintf("its program has ended with code %d (%s): %s", ended.ExitCode, ended.Reason, strings.TrimSpace(ended.Message)), true
		case waiting.Message != "":
			return waiting.Reason + ": " + waiting.Message, true
		}
	}
	return "the pod has not started on node " + pod.Spec.NodeName, false
}
