package nfspod_test

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/nfspod"
)

// events lists by fields, as the API server does.
type events struct {
	client.Reader
	all []corev1.Event
}

func (r events) List(_ context.Context, list client.ObjectList, options ...client.ListOption) error {
	selector, found := (&client.ListOptions{}).ApplyOptions(options).FieldSelector, list.(*corev1.EventList)
	for _, e := range r.all {
		if selector.Matches(fields.Set{"involvedObject.name": e.InvolvedObject.Name, "involvedObject.uid": string(e.InvolvedObject.UID), "type": e.Type}) {
			found.Items = append(found.Items, e)
		}
	}
	return nil
}

func TestTheCauseComesFromThePodOrItsLastWarning(t *testing.T) {
	event := func(about corev1.ObjectReference, kind, message string, second int64) corev1.Event {
		return corev1.Event{InvolvedObject: about, Type: kind, Message: message, LastTimestamp: metav1.NewTime(time.Unix(second, 0))}
	}
	present := corev1.ObjectReference{Name: "nfs-0", UID: "present"}
	reader := events{all: []corev1.Event{
		event(corev1.ObjectReference{Name: "nfs"}, corev1.EventTypeWarning, "violates PodSecurity", 1),
		event(present, corev1.EventTypeWarning, "mount failed", 3), event(present, corev1.EventTypeWarning, "attach failed", 2),
		event(present, corev1.EventTypeNormal, "pulled", 4), event(corev1.ObjectReference{Name: "nfs-0", UID: "former"}, corev1.EventTypeWarning, "evicted", 5),
	}}
	pod := func(change func(*corev1.Pod)) *corev1.Pod {
		p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{UID: "present"}, Spec: corev1.PodSpec{NodeName: "a"}}
		change(p)
		return p
	}
	container := func(waiting *corev1.ContainerStateWaiting, ended *corev1.ContainerStateTerminated) *corev1.Pod {
		return pod(func(p *corev1.Pod) {
			p.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: waiting}, LastTerminationState: corev1.ContainerState{Terminated: ended}}}
		})
	}
	for want, pod := range map[string]*corev1.Pod{
		"the pod is not created: violates PodSecurity": nil,
		"the pod is being deleted on node a":           pod(func(p *corev1.Pod) { p.DeletionTimestamp = new(metav1.Now()) }),
		"the pod is not scheduled: no node fits": pod(func(p *corev1.Pod) {
			p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "no node fits"}}
		}),
		"the pod has not started on node a":               pod(func(p *corev1.Pod) { p.UID = "without events" }),
		"the pod has not started on node a: mount failed": container(&corev1.ContainerStateWaiting{Reason: "ContainerCreating"}, nil),
		"ErrImagePull: not found":                         container(&corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: "not found"}, nil),
		"the pod is not ready on node a":                  container(nil, nil),
		"its program has ended with code 1 (Error): no nfsd": container(
			&corev1.ContainerStateWaiting{Message: "back-off"}, &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", Message: "no nfsd\n"}),
	} {
		if got, err := nfspod.Diagnose(t.Context(), reader, client.ObjectKey{Name: "nfs"}, pod); got != want || err != nil {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}
