package app_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/app"
	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
)

// night is a cluster whose node "dead" has just become unreachable. Its pod has a volume on the nodes a and b.
type night struct {
	nodes      map[string]*corev1.Node
	pods       []*corev1.Pod
	volume     *v1alpha1.VolumeMirror
	attachment *storagev1.VolumeAttachment
	persistent *corev1.PersistentVolume
	// pinned creates the pods with their nodeName, as a controller does whose template has one.
	pinned bool
}

// schedule creates a pod without its node, and binds it to that node as the scheduler does.
func schedule(t *testing.T, pod *corev1.Pod) {
	t.Helper()
	binding := &corev1.Binding{Target: corev1.ObjectReference{Kind: "Node", Name: pod.Spec.NodeName}}
	pod.Spec.NodeName = ""
	create(t, pod)
	binding.Name = pod.Name
	if err := server.client.SubResource("binding").Create(t.Context(), pod, binding); err != nil {
		t.Fatalf("bind pod %s: %v", pod.Name, err)
	}
	get(t, pod)
}

func (n *night) mark(node string, status corev1.ConditionStatus, ago time.Duration) {
	n.nodes[node].Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: status, LastTransitionTime: metav1.NewTime(time.Now().Add(-ago))}}
}

// addRivals puts a pod on each of the nodes that the first pod must not run beside.
func (n *night) addRivals(nodes ...string) {
	rivals := map[string]string{"app": "rival"}
	n.pods[0].Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
		{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: rivals}},
	}}}
	for _, node := range nodes {
		n.pods = append(n.pods, &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "rival-" + node, Labels: rivals},
			Spec:       corev1.PodSpec{NodeName: node, Containers: []corev1.Container{{Name: "app", Image: "app"}}},
		})
	}
}

// spread makes the first pod one of the rivals, which are spread over the nodes and need not avoid each other.
func (n *night) spread(change func(*corev1.TopologySpreadConstraint), nodes ...string) {
	n.addRivals(nodes...)
	p := n.pods[0]
	selector := p.Spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution[0].LabelSelector
	p.Labels, p.Spec.Affinity = selector.MatchLabels, nil
	p.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{MaxSkew: 1, TopologyKey: corev1.LabelHostname, WhenUnsatisfiable: corev1.DoNotSchedule, LabelSelector: selector}}
	change(&p.Spec.TopologySpreadConstraints[0])
}

// later is a clock by which what was just created is old enough.
func later() time.Time { return time.Now().Add(15 * time.Second) }

func withFailover(o *app.Options) { o.PodFailover = true }

func unwrapped(next http.RoundTripper) http.RoundTripper { return next }

func newNight(t *testing.T, change func(*night)) *night {
	n := &night{nodes: map[string]*corev1.Node{}, volume: exported(t, "a", "b")}
	for _, name := range []string{"a", "b", "c", "d", "dead"} {
		n.nodes[name] = &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelHostname: name}}}
		n.mark(name, corev1.ConditionTrue, time.Hour)
	}
	h := n.volume.VolumeHandle()
	n.mark("dead", corev1.ConditionUnknown, -3*time.Second)
	n.nodes["dead"].Status.VolumesInUse = []corev1.UniqueVolumeName{"other", corev1.UniqueVolumeName(detach.InUsePrefix + h.String())}
	n.pods = []*corev1.Pod{{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "app", OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "StatefulSet", Name: "app", UID: "set", Controller: new(true)}}},
		Spec: corev1.PodSpec{NodeName: "dead", Containers: []corev1.Container{{Name: "app", Image: "app", VolumeMounts: []corev1.VolumeMount{{Name: "host", MountPath: "/host", ReadOnly: true}}}}, Volumes: []corev1.Volume{
			{Name: "data", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data"}}},
			{Name: "host", VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/etc"}}},
		}},
	}}
	n.attachment = &storagev1.VolumeAttachment{
		ObjectMeta: metav1.ObjectMeta{Name: detach.AttachmentName(h, "dead")},
		Spec:       storagev1.VolumeAttachmentSpec{Attacher: v1alpha1.DriverName, NodeName: "dead", Source: storagev1.VolumeAttachmentSource{PersistentVolumeName: new("pv")}},
	}
	pv := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "pv"}, Spec: corev1.PersistentVolumeSpec{
		Capacity: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("8Mi")}, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		ClaimRef:               &corev1.ObjectReference{Namespace: namespace, Name: "data"},
		PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: h.String()}},
	}}
	n.persistent = pv
	change(n)
	for _, p := range n.pods {
		if n.pinned {
			create(t, p)
		} else {
			schedule(t, p)
		}
	}
	for _, node := range n.nodes {
		create(t, node)
		node.Spec.Taints = nil // the API server has added the one for a node that is not ready
		if err := server.client.Update(t.Context(), node); err != nil {
			t.Fatal(err)
		}
	}
	create(t, n.attachment, pv)
	alter(t, pv, func(pv *corev1.PersistentVolume) { pv.Status.Phase = corev1.VolumeBound })
	n.hold(t, &v1alpha1.MirrorHolder{NodeID: "dead", ID: firstUID, Published: true})
	return n
}

func (n *night) hold(t *testing.T, h *v1alpha1.MirrorHolder) {
	alter(t, n.volume, func(m *v1alpha1.VolumeMirror) { m.SetHolder(h, time.Now()) })
}

func nodeIsReleased(ctx context.Context) error {
	node := &corev1.Node{}
	if err := server.client.Get(ctx, client.ObjectKey{Name: "dead"}, node); err != nil || fmt.Sprint(node.Status.VolumesInUse, node.Annotations) != "[other] map[]" {
		return errors.Join(err, fmt.Errorf("the node has %v in use, and the annotations %v", node.Status.VolumesInUse, node.Annotations))
	}
	return nil
}

// failoverFlows begin when the node is fenced, since no attacher runs.
func failoverFlows() (flows []flow) {
	for _, within := range []string{"controller/failover/", "kube/detach/"} {
		flows = append(flows, flow{
			name: "pod failover", failsOver: true, within: within,
			found: func(t *testing.T) {
				n := newNight(t, func(n *night) {
					n.mark("dead", corev1.ConditionUnknown, time.Minute)
					n.pods[0].Finalizers = []string{"batch.kubernetes.io/job-tracking"}
				})
				n.hold(t, nil)
				alter(t, n.nodes["dead"], func(node *corev1.Node) {
					node.Annotations = map[string]string{"storage.distort.io/failing-over": string(n.pods[0].UID)}
				})
			},
			done: all(nodeIsReleased, func(ctx context.Context) error {
				pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "app"}}
				if err := terminating(pod)(ctx); err != nil || pod.Status.Phase == corev1.PodFailed {
					return err
				}
				return errors.New("a Job would wait for the pod to fail")
			}),
		})
	}
	return flows
}

func terminating(pod *corev1.Pod) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := server.client.Get(ctx, client.ObjectKeyFromObject(pod), pod); err != nil || pod.DeletionTimestamp != nil {
			return err
		}
		return errors.New("it is not being deleted")
	}
}

func TestAPodIsDeletedOnlyAfterItsFence(t *testing.T) {
	for _, returns := range []bool{false, true} {
		t.Run(fmt.Sprint("the node returns: ", returns), func(t *testing.T) {
			empty(t)
			n := newNight(t, func(n *night) { n.addRivals("a", "b", "c") })
			stop := manageWith(t, later, unwrapped, withFailover)
			eventually(t, "the fence is asked for", gone(n.attachment))
			stop()
			if get(t, n.pods[0]); n.pods[0].DeletionTimestamp != nil || nodeIsReleased(t.Context()) == nil {
				t.Fatal("the pod or its volume was given up before the fence")
			}
			done := all(gone(n.pods[0]), nodeIsReleased)
			if n.hold(t, nil); returns {
				alter(t, n.nodes["dead"], func(node *corev1.Node) { node.Status.Conditions[0].Status = corev1.ConditionTrue })
				done = terminating(n.pods[0])
			}
			manageWith(t, later, unwrapped, withFailover)
			eventually(t, "the next manager has finished", done)
		})
	}
}

func TestPodsThatHaveAPlace(t *testing.T) {
	for name, change := range map[string]func(*night){
		"its replacement waits on the only free node": func(n *night) {
			n.addRivals("a", "b", "c", "d")
			n.pods[4].Spec.Volumes = n.pods[0].Spec.Volumes
		},
		"the spread has a free node": func(n *night) { n.spread(func(*corev1.TopologySpreadConstraint) {}, "a", "b", "c") },
		"the spread allows a skew": func(n *night) {
			n.spread(func(c *corev1.TopologySpreadConstraint) { c.MaxSkew = 2 }, "a", "b", "c", "d")
		},
		"the spread is only preferred": func(n *night) {
			n.spread(func(c *corev1.TopologySpreadConstraint) { c.WhenUnsatisfiable = corev1.ScheduleAnyway }, "a", "b", "c", "d")
		},
		"the spread leaves out tainted nodes": func(n *night) {
			n.spread(func(c *corev1.TopologySpreadConstraint) { c.NodeTaintsPolicy = new(corev1.NodeInclusionPolicyHonor) }, "a", "b", "c", "d")
		},
	} {
		t.Run(name, func(t *testing.T) {
			empty(t)
			n := newNight(t, change)
			manageWith(t, later, unwrapped, withFailover)
			eventually(t, "the fence is asked for", gone(n.attachment))
		})
	}
}

// skipped checks that a pod has the event PodFailoverSkipped with a text.
func skipped(pod *corev1.Pod, why string) func(context.Context) error {
	return func(ctx context.Context) error {
		var events eventsv1.EventList
		if err := server.client.List(ctx, &events, client.MatchingFields{"regarding.uid": string(pod.UID), "reason": "PodFailoverSkipped"}); err != nil {
			return err
		}
		var notes []string
		for _, e := range events.Items {
			if strings.Contains(e.Note, why) {
				return nil
			}
			notes = append(notes, e.Note)
		}
		return fmt.Errorf("the events say %q, and not %q", notes, why)
	}
}

func TestPodsThatStay(t *testing.T) {
	for name, c := range map[string]struct {
		why    string
		change func(*night)
	}{
		"no controller":        {"no controller", func(n *night) { n.pods[0].OwnerReferences = nil }},
		"opted out":            {"opted out", func(n *night) { n.pods[0].Labels = map[string]string{v1alpha1.PodFailoverAnnotation: "False"} }},
		"a misspelled opt-out": {"must be true or false", func(n *night) { n.pods[0].Annotations = map[string]string{v1alpha1.PodFailoverAnnotation: "never"} }},
		"a foreign volume":     {"cannot fence", func(n *night) { n.pods[0].Spec.Containers[0].VolumeMounts[0].ReadOnly = false }},
		"it tolerates every taint": {"tolerates the taint", func(n *night) {
			n.pods[0].Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
		}},
		"pinned by a node selector": {"node selector", func(n *night) { n.pods[0].Spec.NodeSelector = n.nodes["dead"].Labels }},
		"pinned by nodeName":        {"spec.nodeName", func(n *night) { n.pinned = true }},
		"pinned by an operator": {"spec.nodeName", func(n *night) {
			n.pinned = true
			owner := &n.pods[0].OwnerReferences[0]
			owner.APIVersion, owner.Kind = "example.com/v1", "Database"
		}},
		"a replacement":       {"unreachable already", func(n *night) { n.mark("dead", corev1.ConditionUnknown, time.Minute) }},
		"no replica is alive": {"no current replica", func(n *night) { n.mark("a", corev1.ConditionUnknown, 0); delete(n.nodes, "b") }},
		"most nodes are lost": {"most nodes", func(n *night) { n.mark("c", corev1.ConditionUnknown, 0); n.mark("d", corev1.ConditionUnknown, 0) }},
		"most have just returned": {"most nodes", func(n *night) {
			n.mark("c", corev1.ConditionTrue, -10*time.Second)
			n.mark("d", corev1.ConditionTrue, -10*time.Second)
		}},
		"its volume is out of the others' reach": {"network domain", func(n *night) {
			n.persistent.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
				MatchExpressions: []corev1.NodeSelectorRequirement{{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{"dead"}}},
			}}}}
		}},
		"it avoids a pod on each other node": {"anti-affinity", func(n *night) { n.addRivals("a", "b", "c", "d") }},
		"its spread still counts the node":   {"topology spread", func(n *night) { n.spread(func(*corev1.TopologySpreadConstraint) {}, "a", "b", "c", "d") }},
		"its volume is shared with one that stays": {"shares a volume", func(n *night) {
			n.pods = append(n.pods, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "bare"}, Spec: n.pods[0].Spec})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			empty(t)
			n := newNight(t, c.change)
			// Otherwise each pod would stay at first, until the manager has set this condition.
			alter(t, n.volume, func(m *v1alpha1.VolumeMirror) {
				meta.SetStatusCondition(&m.Status.Conditions, condition(v1alpha1.ConditionExported, metav1.ConditionTrue, v1alpha1.ReasonExported, "exported"))
			})
			manageWith(t, later, unwrapped, withFailover)
			eventually(t, "the pod says why it stays", skipped(n.pods[0], c.why))
			settles(t, "nothing else has happened", func(ctx context.Context) error {
				if gone(n.attachment)(ctx) == nil || nodeIsReleased(ctx) == nil {
					return errors.New("the volume was taken from the node")
				}
				return nil
			})
		})
	}
}

func TestAScheduledPodMovesAlsoAfterOthersHaveWrittenIt(t *testing.T) {
	for name, write := range map[string]func(context.Context, *corev1.Pod) error{
		"an update of the whole pod": func(ctx context.Context, pod *corev1.Pod) error {
			pod.Labels = map[string]string{"role": "primary"}
			return server.client.Update(ctx, pod)
		},
		"an apply after its managedFields were cleared": func(ctx context.Context, pod *corev1.Pod) error {
			pod.ManagedFields = []metav1.ManagedFieldsEntry{{}}
			if err := server.client.Update(ctx, pod); err != nil {
				return err
			}
			labelled := applycorev1.Pod(pod.Name, pod.Namespace).WithLabels(map[string]string{"role": "primary"})
			return server.client.Apply(ctx, labelled, client.FieldOwner("operator"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			empty(t)
			n := newNight(t, func(*night) {})
			if err := write(t.Context(), n.pods[0]); err != nil {
				t.Fatal(err)
			}
			manageWith(t, later, unwrapped, withFailover)
			eventually(t, "the fence is asked for", gone(n.attachment))
		})
	}
}

func TestTheAnnotationReleasesAVolumeWithoutPodFailover(t *testing.T) {
	empty(t)
	n := newNight(t, func(*night) {})
	metav1.SetMetaDataAnnotation(&n.volume.ObjectMeta, v1alpha1.ForceDetachAnnotation, "dead")
	if err := server.client.Update(t.Context(), n.volume); err != nil {
		t.Fatal(err)
	}
	manage(t, func(o *app.Options) { o.WatchNodes = true })
	eventually(t, "the volume is released", nodeIsReleased)
	get(t, n.pods[0])
}

func TestPodsOfAFailedVolumeAreRestartedThreeTimes(t *testing.T) {
	empty(t)
	n := newNight(t, func(n *night) { n.mark("dead", corev1.ConditionTrue, time.Hour) })
	var pods []*corev1.Pod
	began := time.Now().Add(-time.Hour)
	for i := range time.Duration(4) {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "app-", OwnerReferences: n.pods[0].OwnerReferences}, Spec: n.pods[0].Spec}
		create(t, pod)
		alter(t, pod, func(p *corev1.Pod) {
			p.Status.Phase, p.Status.StartTime = corev1.PodRunning, &metav1.Time{Time: began.Add(i * time.Minute)}
		})
		pods = append(pods, pod)
	}
	manage(t, withFailover)
	for i, pod := range pods {
		if terminating(pod)(t.Context()) == nil {
			t.Fatalf("pod %d was deleted for a failure before its start", i)
		}
		alter(t, n.volume, func(m *v1alpha1.VolumeMirror) {
			m.Status.LastStageFailure = &v1alpha1.StageFailure{Message: "lost", Time: metav1.NewTime(pod.Status.StartTime.Add(time.Second))}
		})
		if i < 3 {
			eventually(t, "the pod is deleted", terminating(pod))
		} else {
			eventually(t, "the pod stays", told(pod, "PodFailoverSkipped"))
		}
	}
}
