package app_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/app"
	"github.com/distort-io/distort/modules/manager/internal/controller/stagefailure"
)

// The shared volume of these tests has no object, as after a migration, unless a test creates one.
var (
	sharedVolume = handle.Handle{Kind: handle.NVMePartition, Namespace: namespace, Name: provisioned, UID: firstUID, Shared: true}
	serverName   = identity.NFSServerName(provisioned, firstUID)
)

func withServers(o *app.Options) { o.NFSServerTemplate = "nfs-server" }

func serverTemplate(image string) *corev1.PodTemplate {
	return &corev1.PodTemplate{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "nfs-server"}, Template: corev1.PodTemplateSpec{Spec: corev1.PodSpec{
		Containers: []corev1.Container{{Name: "server", Image: image}},
		Volumes:    []corev1.Volume{{Name: "volume", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "any"}}}},
	}}}
}

// serverMeta is what the manager gives each object of the server.
func serverMeta() metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace: namespace, Name: serverName, Labels: map[string]string{v1alpha1.NFSServerLabel: serverName, "velero.io/exclude-from-backup": "true"},
		Annotations: map[string]string{"storage.distort.io/shared-volume": sharedVolume.String()},
	}
}

func serverService() *corev1.Service { return &corev1.Service{ObjectMeta: serverMeta()} }

func serverSet() *appsv1.StatefulSet { return &appsv1.StatefulSet{ObjectMeta: serverMeta()} }

func serverClaim() *corev1.PersistentVolumeClaim {
	return &corev1.PersistentVolumeClaim{ObjectMeta: serverMeta()}
}

func serverVolume() *corev1.PersistentVolume {
	return &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: serverName}}
}

func serverPod() *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: serverMeta(), Spec: serverTemplate("old").Template.Spec}
	pod.Name, pod.Spec.NodeName = serverName+"-0", "a"
	return pod
}

// clientOn is the attachment of a client, and has the name of its node.
func clientOn(node string) *v1alpha1.NVMeVolumeAttachment {
	a := attachment(node, serverName)
	a.Spec.NodeID, a.Spec.SharedVolume = node, sharedVolume.String()
	a.Spec.VolumeRef = v1alpha1.VolumeReference{Kind: v1alpha1.KindSharedVolume, Name: serverName, UID: types.UID(v1alpha1.AttachedUID(sharedVolume))}
	return a
}

// share creates the template and the user's PersistentVolume, which is bound to a claim with a new UID.
func share(t *testing.T) *corev1.PersistentVolume {
	pv := persistentVolume(provisioned, sharedVolume.String())
	pv.Spec.AccessModes, pv.Spec.MountOptions = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteMany}, []string{"noatime"}
	pv.Spec.ClaimRef = &corev1.ObjectReference{APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: "default", Name: "data", UID: uuid.NewUUID()}
	source := pv.Spec.CSI
	source.FSType, source.VolumeAttributes, source.NodeStageSecretRef = "xfs", map[string]string{"ctrl-loss-tmo": "30"}, &corev1.SecretReference{Namespace: "default", Name: "luks"}
	create(t, serverTemplate("old"), pv)
	alter(t, pv, func(pv *corev1.PersistentVolume) { pv.Status.Phase = corev1.VolumeBound })
	return pv
}

// has checks that the object exists, and that holds is true of it.
func has[T client.Object](object T, holds func(T) bool) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := server.client.Get(ctx, client.ObjectKeyFromObject(object), object); err != nil || holds(object) {
			return err
		}
		return fmt.Errorf("it is %+v", object)
	}
}

func exists(object client.Object) func(context.Context) error {
	return has(object, func(o client.Object) bool { return o.GetDeletionTimestamp() == nil })
}

// deleted is for an object that a finalizer of Kubernetes keeps.
func deleted(object client.Object) func(context.Context) error {
	return has(object, func(o client.Object) bool { return o.GetDeletionTimestamp() != nil })
}

func finalize(t *testing.T, object client.Object) {
	t.Helper()
	if err := server.client.Patch(t.Context(), object, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))); err != nil {
		t.Fatal(err)
	}
}

// hasAddress checks that a client has that of the Service.
func hasAddress(node string) func(context.Context) error {
	service := serverService()
	return all(exists(service), func(ctx context.Context) error {
		return has(clientOn(node), func(a *v1alpha1.NVMeVolumeAttachment) bool {
			return cmp.Equal(a.Status.Portals, []v1alpha1.Portal{{Transport: v1alpha1.TransportTCP, Address: service.Spec.ClusterIP, Port: 2049}})
		})(ctx)
	})
}

func runs(image string) func(context.Context) error {
	return func(ctx context.Context) error {
		return has(serverSet(), func(s *appsv1.StatefulSet) bool { return s.Spec.Template.Spec.Containers[0].Image == image })(ctx)
	}
}

// bindServer does what Kubernetes does to the server's claim, and waits for the StatefulSet.
func bindServer(t *testing.T) {
	t.Helper()
	eventually(t, "the server's PersistentVolume", exists(serverVolume()))
	if err := server.client.Patch(t.Context(), serverClaim(), client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"volumeName":%q}}`, serverName))); err != nil {
		t.Fatal(err)
	}
	alter(t, serverClaim(), func(c *corev1.PersistentVolumeClaim) { c.Status.Phase = corev1.ClaimBound })
	eventually(t, "the StatefulSet", exists(serverSet()))
}

// startServer creates a pod that is ready.
func startServer(t *testing.T) {
	t.Helper()
	create(t, serverPod())
	alter(t, serverPod(), func(p *corev1.Pod) {
		p.Status.StartTime, p.Status.Conditions = new(metav1.Now()), []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "server", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	})
}

// attachServer creates the attachment by which node a has the volume itself.
func attachServer(t *testing.T) *v1alpha1.NVMeVolumeAttachment {
	a := attachment(identity.AttachmentName(firstUID), "storage")
	a.Finalizers, a.Spec.NodeID = nil, "a"
	create(t, a)
	return a
}

// warned checks that the claim of a PersistentVolume has an event that says something.
func warned(pv *corev1.PersistentVolume, reason, says string) func(context.Context) error {
	return func(ctx context.Context) error {
		var events eventsv1.EventList
		err := server.client.List(ctx, &events, client.MatchingFields{"regarding.uid": string(pv.Spec.ClaimRef.UID), "reason": reason})
		var notes []string
		for _, e := range events.Items {
			notes = append(notes, e.Note)
		}
		if err == nil && !strings.Contains(strings.Join(notes, "\n"), says) {
			err = fmt.Errorf("the events %s say %q, and not %q", reason, notes, says)
		}
		return err
	}
}

func TestASharedVolumeHasAServerWhileItHasClients(t *testing.T) {
	empty(t)
	user := share(t)
	counted, _ := manage(t, withServers)
	create(t, clientOn("b"))
	pv, claim, set := serverVolume(), serverClaim(), serverSet()
	eventually(t, "the first client", all(hasAddress("b"), exists(pv), exists(claim)))
	if early := counted.to("statefulsets"); len(early) > 0 {
		t.Errorf("before the claim is bound: %v", early)
	}
	want := user.Spec.CSI.DeepCopy()
	want.VolumeHandle, want.VolumeAttributes[v1alpha1.NFSServerLabel] = sharedVolume.Plain().String(), "true"
	if diff := cmp.Diff(want, pv.Spec.CSI); diff != "" {
		t.Errorf("the source of the server's PersistentVolume (-want +got):\n%s", diff)
	}
	if s := pv.Spec; s.ClaimRef.UID != claim.UID || s.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain || !cmp.Equal(s.MountOptions, user.Spec.MountOptions) {
		t.Errorf("the server's PersistentVolume has %+v", s)
	}
	bindServer(t)
	get(t, set)
	if s := set.Spec; s.Template.Spec.Volumes[0].PersistentVolumeClaim.ClaimName != serverName || s.UpdateStrategy.Type != appsv1.OnDeleteStatefulSetStrategyType {
		t.Errorf("the StatefulSet has %+v", s)
	}
	for _, labels := range []map[string]string{pv.Labels, claim.Labels, set.Labels, set.Spec.Template.Labels} {
		if !cmp.Equal(labels, serverMeta().Labels) {
			t.Errorf("an object has the labels %v", labels)
		}
	}

	// The client is held until the volume is detached, because no server has fenced it.
	own := attachServer(t)
	remove(t, clientOn("b"))
	eventually(t, "no client", all(gone(serverSet()), deleted(serverClaim()), deleted(serverVolume())))
	create(t, clientOn("c")) // the answer to it shows that the former reconcile has ended
	eventually(t, "a further client", hasAddress("c"))
	get(t, clientOn("b"))
	remove(t, own)
	remove(t, clientOn("c"))
	eventually(t, "the detach", all(gone(clientOn("b")), gone(clientOn("c")), exists(serverService())))

	remove(t, user)
	finalize(t, user)
	eventually(t, "no PersistentVolume", gone(serverService()))
}

func TestTheClientsOfASharedVolumeGetItsLimits(t *testing.T) {
	empty(t)
	share(t)
	manage(t, withServers)
	volume, limits := partition(provisioned, 1), v1alpha1.IOLimits{WriteIOPS: 20}
	volume.Spec.IOLimits = limits
	create(t, clientOn("b"), volume)
	eventually(t, "the client has the limits", has(clientOn("b"), func(a *v1alpha1.NVMeVolumeAttachment) bool {
		got, _ := a.IOLimits()
		return got == limits
	}))
}

func TestDeletedObjectsOfAServerAreReplaced(t *testing.T) {
	empty(t)
	share(t)
	create(t, clientOn("b"))
	manage(t, withServers)
	bindServer(t)
	eventually(t, "the address", hasAddress("b"))

	remove(t, serverService())
	remove(t, serverSet())
	eventually(t, "the former address", all(hasAddress("b"), exists(serverSet())))

	for _, pair := range [][2]client.Object{{serverClaim(), serverVolume()}, {serverVolume(), serverClaim()}} {
		remove(t, pair[0])
		finalize(t, pair[0])
		eventually(t, "its counterpart", deleted(pair[1]))
		finalize(t, pair[1])
		pv, claim := serverVolume(), serverClaim()
		eventually(t, "a new pair", all(exists(claim), has(pv, func(pv *corev1.PersistentVolume) bool { return pv.Spec.ClaimRef.UID == claim.UID })))
		bindServer(t)
	}
}

func TestAServerThatDoesNotServeSaysWhyOnTheClaim(t *testing.T) {
	empty(t)
	user := share(t)
	remove(t, serverTemplate(""))
	create(t, clientOn("b"))
	manageWith(t, func() time.Time { return time.Now().Add(time.Minute) }, unwrapped, withServers)
	says := func(text string) {
		t.Helper()
		eventually(t, text, all(warned(user, v1alpha1.ReasonServerNotReady, text), accessOf("b", metav1.ConditionFalse, v1alpha1.ReasonServerNotReady, text)))
	}
	says("read PodTemplate")
	create(t, serverTemplate("old"))
	says("the pod is not created")
	bindServer(t)
	startServer(t)
	alter(t, clientOn("b"), func(a *v1alpha1.NVMeVolumeAttachment) {
		a.Status.Server = &v1alpha1.NFSServerStatus{Node: "a", Since: metav1.Now(), Error: "the kernel has no nfsd"}
		a.Status.LastStageFailure = &v1alpha1.StageFailure{Time: metav1.Now(), Message: "its export is gone"}
	})
	says("the kernel has no nfsd")
	eventually(t, "the client's failure", warned(user, stagefailure.Reason, "on node b"))

	own := attachServer(t)
	alter(t, own, func(a *v1alpha1.NVMeVolumeAttachment) {
		a.Status.LastStageFailure = &v1alpha1.StageFailure{Time: metav1.NewTime(time.Now().Add(time.Second)), Message: "its filesystem has shut down"}
	})
	eventually(t, "the pod whose volume has failed", terminating(serverPod()))
}

func TestARefusedServiceIsReportedAlthoughTheServerRuns(t *testing.T) {
	empty(t)
	user := share(t)
	startServer(t)
	create(t, clientOn("b"))
	manageOver(t, func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/services") {
				return nil, errors.New("no address is free")
			}
			return next.RoundTrip(r)
		})
	}, withServers)
	eventually(t, "the warning", warned(user, v1alpha1.ReasonServerNotReady, "no address is free"))
}

func TestANewTemplateReplacesOnlyAPodThatHasNotStarted(t *testing.T) {
	empty(t)
	share(t)
	create(t, clientOn("b"))
	counted, _ := manage(t, withServers)
	bindServer(t)
	startServer(t)
	if err := server.client.Update(t.Context(), serverTemplate("new")); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the new template", runs("new"))
	alter(t, serverSet(), func(s *appsv1.StatefulSet) {
		s.Status.ObservedGeneration, s.Status.UpdateRevision = s.Generation, "new"
	})
	// The answer to a further client shows that the server has been reconciled since.
	create(t, clientOn("c"))
	eventually(t, "a further client", hasAddress("c"))
	if deletions := counted.to("/pods/"); len(deletions) > 0 {
		t.Fatalf("a server that runs was restarted: %v", deletions)
	}
	alter(t, serverPod(), func(p *corev1.Pod) { p.Status.ContainerStatuses = nil })
	eventually(t, "the pod that does not start", terminating(serverPod()))
}

// restoredServer creates the objects of a server as a backup has them: the claim and its PersistentVolume are not bound.
func restoredServer(t *testing.T) {
	service, set, claim, pv := serverService(), serverSet(), serverClaim(), persistentVolume(serverName, sharedVolume.Plain().String())
	service.Spec.Ports = []corev1.ServicePort{{Port: 2049}}
	set.Spec.Selector, set.Spec.Template = &metav1.LabelSelector{MatchLabels: set.Labels}, serverTemplate("former").Template
	set.Spec.Template.Labels = set.Labels
	claim.Spec.AccessModes, claim.Spec.Resources.Requests, claim.Spec.VolumeName = pv.Spec.AccessModes, pv.Spec.Capacity, serverName
	pv.Labels, pv.Annotations, pv.Spec.CSI.VolumeAttributes = set.Labels, set.Annotations, map[string]string{v1alpha1.NFSServerLabel: "true"}
	create(t, service, set, claim, pv)
}

func serverFlows() []flow {
	return []flow{
		{
			name: "first client of a shared volume", shares: true,
			found: func(t *testing.T) { share(t); create(t, clientOn("b")) },
			done: func(ctx context.Context) error {
				return all(hasAddress("b"), exists(serverClaim()), exists(serverVolume()))(ctx)
			},
		},
		{
			name: "NFS server that outlived its binding", shares: true,
			found: func(t *testing.T) { share(t); restoredServer(t); create(t, clientOn("b")) },
			done:  func(ctx context.Context) error { return all(runs("old"), deleted(serverVolume()))(ctx) },
		},
		{
			name: "restored NFS server", shares: true,
			found: func(t *testing.T) {
				volume := partition(provisioned, 1)
				volume.Annotations = map[string]string{v1alpha1.HandleAnnotation: sharedVolume.Plain().String()}
				share(t)
				restoredServer(t)
				create(t, volume, clientOn("b"))
			},
			done: func(ctx context.Context) error {
				return all(gone(clientOn("b")), gone(serverSet()), deleted(serverClaim()), deleted(serverVolume()), exists(persistentVolume(provisioned, "")))(ctx)
			},
		},
	}
}
