package install

import (
	"context"
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/distort-io/distort/e2e/internal/await"
)

// rolledOut is the check that every workload of the release runs its current pods, ready. Helm's own
// wait has a fixed time, which no value suits on every machine.
func rolledOut(set kubernetes.Interface) await.Check {
	return func(ctx context.Context) (string, error) {
		pods, err := set.CoreV1().Pods(Namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			return "", err
		}
		for i := range pods.Items {
			if err := await.NeverStarts(&pods.Items[i]); err != nil {
				return "", err
			}
		}
		deployments, err := set.AppsV1().Deployments(Namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			return "", err
		}
		var missing []string
		for _, d := range deployments.Items {
			if s, want := d.Status, *d.Spec.Replicas; s.ObservedGeneration < d.Generation || s.Replicas != want || s.UpdatedReplicas != want || s.ReadyReplicas != want {
				missing = append(missing, fmt.Sprintf("%s has %d pods, %d updated, %d ready", d.Name, s.Replicas, s.UpdatedReplicas, s.ReadyReplicas))
			}
		}
		daemonSets, err := set.AppsV1().DaemonSets(Namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			return "", err
		}
		for _, d := range daemonSets.Items {
			s, want := d.Status, d.Status.DesiredNumberScheduled
			outdated := d.Spec.UpdateStrategy.Type == appsv1.RollingUpdateDaemonSetStrategyType && s.UpdatedNumberScheduled != want
			if s.ObservedGeneration < d.Generation || outdated || s.NumberReady != want {
				missing = append(missing, fmt.Sprintf("%s wants %d pods, %d updated, %d ready", d.Name, want, s.UpdatedNumberScheduled, s.NumberReady))
			}
		}
		return strings.Join(missing, "; "), nil
	}
}
