package chart

import (
	"context"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// sharing allows shared volumes, with each value that adds a field to a server's pod.
var sharing = []string{
	"--set", "sharedVolumes.enabled=true,sharedVolumes.threads=4,sharedVolumes.nodeSelector.nfs=here,csiNode.nodeSelector.plugin=here",
	"--set", "sharedVolumes.tolerations[0].key=nfs,sharedVolumes.tolerations[0].operator=Exists,images.pullSecrets[0].name=mirror",
}

const serverName = "nfs-pvc-1-abcdef"

func serverTemplates(t *testing.T, values ...string) []corev1.PodTemplate {
	return slices.DeleteFunc(typed[corev1.PodTemplate](t, render(t, values...), "PodTemplate"), func(p corev1.PodTemplate) bool { return p.Name != "distort-nfs-server" })
}

func TestServersRunOnlyIfAllowedAndWhereThePluginIs(t *testing.T) {
	if found := serverTemplates(t); len(found) > 0 {
		t.Errorf("the defaults have %+v", found)
	}
	pod := serverTemplates(t, sharing...)[0].Template.Spec
	if !labels.Equals(pod.NodeSelector, labels.Merge(pod.NodeSelector, labels.Set{"nfs": "here", "plugin": "here"})) {
		t.Errorf("the servers run on %v", pod.NodeSelector)
	}
	if args := pod.Containers[0].Args; !slices.Contains(args, "--nfs-threads=4") {
		t.Errorf("the servers have the arguments %v", args)
	}
	if got := privilegesOf(workload{"server", pod}, pod.Containers[0]); got != (privileges{"server: server", "root", "all: privileged", "PIDs", "none"}) {
		t.Errorf("the servers have %+v", got)
	}
}

// serverObjects are those of modules/manager/internal/controller/nfsserver/objects.go.
type serverObjects struct {
	service *corev1.Service
	claim   *corev1.PersistentVolumeClaim
	volume  *corev1.PersistentVolume
	set     *appsv1.StatefulSet
}

func newServerObjects(t *testing.T) serverObjects {
	selector := labels.Set{v1alpha1.NFSServerLabel: serverName}
	own := func(namespace string) metav1.ObjectMeta {
		return metav1.ObjectMeta{
			Namespace: namespace, Name: serverName, Labels: labels.Merge(selector, labels.Set{"velero.io/exclude-from-backup": "true"}),
			Annotations: map[string]string{"storage.distort.io/shared-volume": "shared-volume::pvc-1:" + uid},
		}
	}
	pod := serverTemplates(t, sharing...)[0].Template
	pod.Labels, pod.Annotations = labels.Merge(pod.Labels, own("").Labels), own("").Annotations
	pod.Spec.Volumes[0].PersistentVolumeClaim.ClaimName = serverName
	modes, size := []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
	return serverObjects{
		&corev1.Service{ObjectMeta: own(namespace), Spec: corev1.ServiceSpec{Selector: selector, Ports: []corev1.ServicePort{{Name: "nfs", Port: 2049}}, PublishNotReadyAddresses: true}},
		&corev1.PersistentVolumeClaim{ObjectMeta: own(namespace), Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: modes, StorageClassName: new(""), Selector: &metav1.LabelSelector{MatchLabels: selector}, Resources: corev1.VolumeResourceRequirements{Requests: size},
		}},
		&corev1.PersistentVolume{ObjectMeta: own(""), Spec: corev1.PersistentVolumeSpec{
			AccessModes: modes, Capacity: size, PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimRetain, ClaimRef: &corev1.ObjectReference{Namespace: namespace, Name: serverName},
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: "volume::pvc-1:" + uid}},
		}},
		&appsv1.StatefulSet{ObjectMeta: own(namespace), Spec: appsv1.StatefulSetSpec{
			Replicas: new(int32(1)), Selector: &metav1.LabelSelector{MatchLabels: selector}, ServiceName: serverName, Template: pod,
			UpdateStrategy: appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType},
		}},
	}
}

// TestSharedVolumes allows them in the installed release until it ends.
func TestSharedVolumes(t *testing.T) {
	installed(t)
	ask(t, "manager", authorizationv1.ResourceAttributes{Verb: "create", Group: "apps", Resource: "statefulsets", Namespace: namespace}, false)
	ask(t, "manager", authorizationv1.ResourceAttributes{Verb: "create", Resource: "persistentvolumes"}, false)
	if _, err := helm(t.Context(), append([]string{"upgrade", release, chartDir()}, sharing...)...); err != nil {
		t.Fatal(err)
	}
	forbid := func() error {
		_, err := helm(context.WithoutCancel(t.Context()), "upgrade", release, chartDir(), "--reset-values")
		return err
	}
	t.Cleanup(func() { own(t, "forbid them again", forbid()) })

	t.Run("the pod is pinned", testServerPodIsPinned)
	t.Run("the other objects are pinned", testServerObjectsArePinned)
	t.Run("the manager writes those of servers only", testManagerWritesServersOnly)
	t.Run("a server answers its own clients", testServerAnswersItsOwnClients)
	t.Run("they stay allowed while one exists", func(t *testing.T) {
		made(t, newServerObjects(t).service)
		if err := forbid(); err == nil || !strings.Contains(err.Error(), "Service "+serverName+" belongs to a shared volume") {
			t.Errorf("helm upgrade: %v", err)
		}
	})
}

func createdBy(c client.Client, o client.Object) func(context.Context) error {
	return func(ctx context.Context) error {
		return c.Create(ctx, o.DeepCopyObject().(client.Object), client.DryRunAll)
	}
}

func testServerPodIsPinned(t *testing.T) {
	c := on(t, "manager", "")
	secret := &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: "any"}, Key: "key"}}
	command := &corev1.ExecAction{Command: []string{"sh"}}
	type pod = corev1.PodTemplateSpec
	type container = corev1.Container
	for name, change := range map[string]func(*pod, *container){
		"another image":       func(_ *pod, c *container) { c.Image = "other" },
		"a command":           func(_ *pod, c *container) { c.Command = command.Command },
		"another argument":    func(_ *pod, c *container) { c.Args = append(c.Args, "--mode=node") },
		"another variable":    func(_ *pod, c *container) { c.Env = append(c.Env, corev1.EnvVar{Name: "PATH", Value: "/volume"}) },
		"a secret as node":    func(_ *pod, c *container) { c.Env[0].ValueFrom = secret },
		"a secret as timeout": func(_ *pod, c *container) { c.Env[1].Value, c.Env[1].ValueFrom = "", secret },
		"a probe's command":   func(_ *pod, c *container) { c.ReadinessProbe.ProbeHandler = corev1.ProbeHandler{Exec: command} },
		"a hook": func(_ *pod, c *container) {
			c.Lifecycle = &corev1.Lifecycle{PostStart: &corev1.LifecycleHandler{Exec: command}}
		},
		"another mount path": func(_ *pod, c *container) { c.VolumeMounts[0].MountPath = "/usr" },
		"mount propagation": func(_ *pod, c *container) {
			c.VolumeMounts[0].MountPropagation = new(corev1.MountPropagationBidirectional)
		},
		"a host port": func(_ *pod, c *container) { c.Ports[0].HostPort = 2049 },
		"a host path": func(p *pod, _ *container) {
			p.Spec.Volumes[0].VolumeSource = corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/"}}
		},
		"another claim":      func(p *pod, _ *container) { p.Spec.Volumes[0].PersistentVolumeClaim.ClaimName = "other" },
		"another account":    func(p *pod, _ *container) { p.Spec.ServiceAccountName = "distort-agent" },
		"the host's network": func(p *pod, _ *container) { p.Spec.HostNetwork = true },
		"a second container": func(p *pod, _ *container) {
			p.Spec.Containers = append(p.Spec.Containers, container{Name: "other", Image: "other"})
		},
		"an init container": func(p *pod, _ *container) { p.Spec.InitContainers = []container{{Name: "other", Image: "other"}} },
		"an annotation":     func(p *pod, _ *container) { p.Annotations["example.com/inject"] = "true" },
		"another component": func(p *pod, _ *container) { p.Labels["app.kubernetes.io/component"] = "agent" },
	} {
		t.Run(name, func(t *testing.T) {
			set := newServerObjects(t).set
			change(&set.Spec.Template, &set.Spec.Template.Spec.Containers[0])
			denied(t, "distort-manager-nfs-pods", createdBy(c, set))
		})
	}
	own(t, "the chart's pod", createdBy(c, newServerObjects(t).set)(t.Context()))

	existing := made(t, newServerObjects(t).set)
	patch := func(p client.Patch) func(context.Context) error {
		return func(ctx context.Context) error { return c.Patch(ctx, existing.DeepCopy(), p, client.DryRunAll) }
	}
	denied(t, "distort-manager-nfs-pods", patch(set("/spec/template/spec/containers/0/image", "other")))
	denied(t, "distort-manager-nfs-pods", patch(set("/spec/replicas", 2)))
	own(t, "a new template", patch(set("/spec/template/spec/nodeSelector/nfs", "there"))(t.Context()))
}

func testServerObjectsArePinned(t *testing.T) {
	c := on(t, "manager", "")
	refuse := func(policy string, change func(serverObjects) client.Object) {
		t.Helper()
		denied(t, "distort-manager-nfs-"+policy, createdBy(c, change(newServerObjects(t))))
	}
	type objects = serverObjects
	refuse("objects", func(o objects) client.Object { o.service.Labels = nil; return o.service })
	refuse("services", func(o objects) client.Object { o.service.Spec.Type = corev1.ServiceTypeNodePort; return o.service })
	refuse("services", func(o objects) client.Object { o.service.Spec.ExternalIPs = []string{"192.0.2.1"}; return o.service })
	refuse("services", func(o objects) client.Object { o.service.Spec.Selector = labels.Set{"a": "b"}; return o.service })
	refuse("claims", func(o objects) client.Object { o.claim.Spec.VolumeName = "other"; return o.claim })
	refuse("claims", func(o objects) client.Object { o.claim.Spec.StorageClassName = new("other"); return o.claim })
	refuse("claims", func(o objects) client.Object { o.claim.Spec.Selector = nil; return o.claim })
	refuse("volumes", func(o objects) client.Object { o.volume.Spec.CSI.Driver = "other.example"; return o.volume })
	refuse("volumes", func(o objects) client.Object { o.volume.Spec.ClaimRef.Namespace = "default"; return o.volume })
	refuse("volumes", func(o objects) client.Object {
		o.volume.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete
		return o.volume
	})
	refuse("volumes", func(o objects) client.Object {
		o.volume.Spec.PersistentVolumeSource = corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/"}}
		return o.volume
	})
	o := newServerObjects(t)
	for what, object := range map[string]client.Object{"the Service": o.service, "the claim": o.claim, "the PersistentVolume": o.volume} {
		own(t, what, createdBy(c, object)(t.Context()))
	}
}

func testManagerWritesServersOnly(t *testing.T) {
	c, o, others := on(t, "manager", ""), newServerObjects(t), newServerObjects(t)
	remove := func(object client.Object) func(context.Context) error {
		made(t, object)
		return func(ctx context.Context) error { return c.Delete(ctx, object, client.DryRunAll) }
	}
	for _, object := range []client.Object{others.service, others.claim, others.volume, others.set} {
		object.SetName("other")
		denied(t, "distort-manager-nfs-objects", remove(object))
	}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: serverName + "-0"},
		Spec:       corev1.PodSpec{ServiceAccountName: "distort-nfs-server", Containers: []corev1.Container{{Name: "main", Image: "any"}}},
	}
	denied(t, "distort-manager-guards", func(ctx context.Context) error {
		named := pod.DeepCopy()
		named.Spec = typed[corev1.PodTemplate](t, render(t), "PodTemplate")[0].Template.Spec
		return createdBy(c, named)(ctx)
	})
	for _, object := range []client.Object{o.service, o.claim, o.volume, o.set, pod} {
		own(t, "delete an object of a server", await(t.Context(), "the manager may", remove(object)))
	}
}

func testServerAnswersItsOwnClients(t *testing.T) {
	config := rest.CopyConfig(here.config)
	config.Impersonate = rest.ImpersonationConfig{
		UserName: "system:serviceaccount:" + namespace + ":distort-nfs-server", Extra: map[string][]string{"authentication.kubernetes.io/pod-name": {serverName + "-0"}},
	}
	c, err := client.New(config, client.Options{Scheme: scheme(), Mapper: here.admin.RESTMapper()})
	if err != nil {
		t.Fatal(err)
	}
	clientOf := func(server string) *v1alpha1.NVMeVolumeAttachment {
		a := attachmentOf(server, "node-c", "client-of-"+server)
		a.Finalizers, a.Spec.SharedVolume, a.Spec.VolumeRef = []string{v1alpha1.AccessFinalizer}, "shared-volume::pvc-1:"+uid, v1alpha1.VolumeReference{Kind: v1alpha1.KindSharedVolume, Name: server, UID: uid}
		return made(t, a)
	}
	answer := func(by client.Client, a *v1alpha1.NVMeVolumeAttachment, status v1alpha1.NVMeVolumeAttachmentStatus) func(context.Context) error {
		return func(ctx context.Context) error {
			return by.Status().Patch(ctx, a.DeepCopy(), set("/status", status), client.DryRunAll)
		}
	}
	const policy = "distort-nfs-server-attachments"
	mine, serves := clientOf(serverName), v1alpha1.NVMeVolumeAttachmentStatus{Server: &v1alpha1.NFSServerStatus{Node: "node-a", Since: metav1.Now()}}
	denied(t, policy, answer(c, clientOf("nfs-other"), serves))
	denied(t, policy, answer(c, made(t, attachmentOf(serverName, "node-c", "no-client")), serves))
	denied(t, policy, answer(on(t, "nfs-server", ""), mine, serves))
	denied(t, policy, answer(c, mine, v1alpha1.NVMeVolumeAttachmentStatus{Portals: []v1alpha1.Portal{{Transport: v1alpha1.TransportTCP, Address: "192.0.2.1", Port: 2049}}}))
	denied(t, policy, func(ctx context.Context) error {
		return c.Patch(ctx, mine.DeepCopy(), set("/metadata/annotations", map[string]string{"a": "b"}), client.DryRunAll)
	})
	own(t, "answer its client", answer(c, mine, serves)(t.Context()))
	own(t, "release its client", c.Patch(t.Context(), mine.DeepCopy(), set("/metadata/finalizers", []string{}), client.DryRunAll))
}
