package flow

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/remotecommand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/await"
)

const (
	// DataDir is where a pod sees its volume.
	DataDir = "/data"
	// DevicePath is where a pod sees a raw volume.
	DevicePath = "/dev/data"

	containerName = "main"
	volumeName    = "data"
)

// Pod describes a pod that holds a volume and waits for commands.
type Pod struct {
	Name, Image string
	// Claim is the PersistentVolumeClaim it mounts.
	Claim string
	// HostPath is a directory of the node that it mounts in place of a claim.
	HostPath string
	// Node is where it must run; empty means anywhere.
	Node string
	// Block is for a claim of a raw device.
	Block bool
	// ReadOnly asks for the claim read-only.
	ReadOnly bool
	// User is who runs in it, and the fsGroup of its volume; zero is root.
	User int64
	// Command runs in place of the wait for commands, once: the pod ends with it.
	Command []string
	// CPU is what it requests; empty means 200m, so that four pods fit on a guest.
	CPU string
	// Change has the last word on the pod, or on the template of a StatefulSet. It may be nil.
	Change func(*metav1.ObjectMeta, *corev1.PodSpec)
}

// Started is how long after its creation a pod reached each state.
type Started struct {
	// Node is where it was scheduled.
	Node string
	// Scheduled, and Running: all volumes mounted and the container started.
	Scheduled, Running time.Duration
}

// StartPod makes a pod and waits until it runs.
func (f *Flow) StartPod(ctx context.Context, pod Pod) (Started, error) {
	since := time.Now()
	if err := f.CreatePod(ctx, pod); err != nil {
		return Started{}, err
	}
	var started Started
	err := f.Eventually(ctx, "pod "+pod.Name+" runs", func(ctx context.Context) (string, error) {
		got := &corev1.Pod{}
		if err := f.client.Get(ctx, client.ObjectKey{Namespace: f.Namespace, Name: pod.Name}, got); err != nil {
			return "", err
		}
		if started.Scheduled == 0 && got.Spec.NodeName != "" {
			started.Scheduled, started.Node = time.Since(since), got.Spec.NodeName
		}
		if got.Status.Phase == corev1.PodRunning {
			started.Running = time.Since(since)
			return "", nil
		}
		if got.Status.Phase == corev1.PodFailed {
			log, err := f.Log(ctx, pod.Name)
			return "", errors.Join(fmt.Errorf("it has failed: %s", log), err)
		}
		return podState(got), await.NeverStarts(got)
	})
	return started, err
}

// CreatePod makes a pod without waiting for it.
func (f *Flow) CreatePod(ctx context.Context, pod Pod) error {
	object := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: pod.Name, Namespace: f.Namespace}, Spec: pod.spec()}
	if pod.Node != "" {
		object.Spec.NodeSelector = map[string]string{corev1.LabelHostname: pod.Node}
	}
	if pod.Change != nil {
		pod.Change(&object.ObjectMeta, &object.Spec)
	}
	if err := f.client.Create(ctx, object); err != nil {
		return fmt.Errorf("make pod %s: %w", pod.Name, err)
	}
	return nil
}

// CreateMovablePod creates a pod that pod failover may delete, and that nobody replaces: its claim is its controller.
// It is bound to its node as a scheduler does it, because pod failover leaves a pod alone that names or selects its node.
func (f *Flow) CreateMovablePod(ctx context.Context, pod Pod) error {
	claim := &corev1.PersistentVolumeClaim{}
	if err := f.client.Get(ctx, client.ObjectKey{Namespace: f.Namespace, Name: pod.Claim}, claim); err != nil {
		return fmt.Errorf("find the claim of pod %s: %w", pod.Name, err)
	}
	owner := metav1.NewControllerRef(claim, corev1.SchemeGroupVersion.WithKind("PersistentVolumeClaim"))
	object := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: pod.Name, Namespace: f.Namespace, OwnerReferences: []metav1.OwnerReference{*owner}},
		Spec:       pod.spec(),
	}
	object.Spec.SchedulerName = "the-test"
	if err := f.client.Create(ctx, object); err != nil {
		return fmt.Errorf("create pod %s: %w", pod.Name, err)
	}
	binding := &corev1.Binding{ObjectMeta: metav1.ObjectMeta{Name: pod.Name}, Target: corev1.ObjectReference{Kind: "Node", Name: pod.Node}}
	if err := f.client.SubResource("binding").Create(ctx, object, binding); err != nil {
		return fmt.Errorf("bind pod %s to %s: %w", pod.Name, pod.Node, err)
	}
	return nil
}

func (p Pod) spec() corev1.PodSpec {
	grace := int64(1)
	container := corev1.Container{
		Name: containerName, Image: p.Image, ImagePullPolicy: corev1.PullNever,
		Command: []string{"sleep", "2147483647"},
		// Without a request a pod gets what kubelet and containerd leave of an
		// emulated CPU, which on a busy host is next to nothing.
		Resources: corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cmp.Or(p.CPU, "200m"))}},
	}
	if p.Block {
		container.VolumeDevices = []corev1.VolumeDevice{{Name: volumeName, DevicePath: DevicePath}}
	} else if p.Claim != "" || p.HostPath != "" {
		container.VolumeMounts = []corev1.VolumeMount{{Name: volumeName, MountPath: DataDir}}
	}
	spec := corev1.PodSpec{Containers: []corev1.Container{container}, TerminationGracePeriodSeconds: &grace, DNSPolicy: corev1.DNSDefault}
	if p.Command != nil {
		spec.Containers[0].Command, spec.RestartPolicy = p.Command, corev1.RestartPolicyNever
	}
	if p.User != 0 {
		spec.SecurityContext = &corev1.PodSecurityContext{RunAsUser: &p.User, RunAsGroup: &p.User, FSGroup: &p.User}
	}
	if p.Claim != "" {
		spec.Volumes = []corev1.Volume{{Name: volumeName, VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: p.Claim, ReadOnly: p.ReadOnly},
		}}}
	}
	if p.HostPath != "" {
		spec.Volumes = []corev1.Volume{{Name: volumeName, VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: p.HostPath}}}}
	}
	return spec
}

// WaitRestarted waits until a pod runs again after its node was rebooted.
func (f *Flow) WaitRestarted(ctx context.Context, name string) error {
	return f.Eventually(ctx, "pod "+name+" runs again", func(ctx context.Context) (string, error) {
		got := &corev1.Pod{}
		if err := f.client.Get(ctx, client.ObjectKey{Namespace: f.Namespace, Name: name}, got); err != nil {
			return "", err
		}
		for _, status := range got.Status.ContainerStatuses {
			if status.RestartCount > 0 && status.Ready {
				return "", nil
			}
		}
		return podState(got), nil
	})
}

// DeletePod deletes a pod and waits until it is gone.
func (f *Flow) DeletePod(ctx context.Context, name string) error {
	return f.deleteAndWait(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: f.Namespace}})
}

// streamTimeout is what the API server answers when a busy node has not opened the streams of
// a command within 30 seconds. The command has then not started.
const streamTimeout = "Internal error occurred: Timeout occurred"

const execAttempts = 4

// Exec runs a command in a pod and returns its standard output.
func (f *Flow) Exec(ctx context.Context, pod string, args ...string) (out string, err error) {
	for range execAttempts {
		if out, err = f.execOnce(ctx, pod, args); err == nil || !strings.Contains(err.Error(), streamTimeout) {
			break
		}
	}
	return out, err
}

func (f *Flow) execOnce(ctx context.Context, pod string, args []string) (string, error) {
	url := f.set.CoreV1().RESTClient().Post().Resource("pods").Namespace(f.Namespace).Name(pod).SubResource("exec").
		VersionedParams(&corev1.PodExecOptions{Container: containerName, Command: args, Stdout: true, Stderr: true}, scheme.ParameterCodec).URL()
	executor, err := remotecommand.NewWebSocketExecutor(f.config, "GET", url.String())
	if err != nil {
		return "", fmt.Errorf("in pod %s: %w", pod, err)
	}
	var out, errOut bytes.Buffer
	if err := executor.StreamWithContext(ctx, remotecommand.StreamOptions{Stdout: &out, Stderr: &errOut}); err != nil {
		return out.String(), fmt.Errorf("in pod %s: %s: %w: %s", pod, strings.Join(args, " "), err, strings.TrimSpace(errOut.String()))
	}
	return out.String(), nil
}

// Log returns what a pod has printed.
func (f *Flow) Log(ctx context.Context, pod string) (string, error) {
	text, err := f.set.CoreV1().Pods(f.Namespace).GetLogs(pod, &corev1.PodLogOptions{Container: containerName}).DoRaw(ctx)
	if err != nil {
		return "", fmt.Errorf("log of pod %s: %w", pod, err)
	}
	return string(text), nil
}

// WriteFile fills a file of a pod's volume with random data, forces it to the
// device and returns its checksum.
func (f *Flow) WriteFile(ctx context.Context, pod, path string, mebibytes int) (string, error) {
	if _, err := f.Exec(ctx, pod, "dd", "if=/dev/urandom", "of="+path, "bs=1M", fmt.Sprintf("count=%d", mebibytes), "conv=fsync"); err != nil {
		return "", err
	}
	return f.Checksum(ctx, pod, path)
}

// Checksum returns the SHA-256 of a file in a pod.
func (f *Flow) Checksum(ctx context.Context, pod, path string) (string, error) {
	out, err := f.Exec(ctx, pod, "sha256sum", path)
	if err != nil {
		return "", err
	}
	sum, _, ok := strings.Cut(out, " ")
	if !ok || len(sum) != 64 {
		return "", fmt.Errorf("in pod %s: sha256sum %s printed %q", pod, path, out)
	}
	return sum, nil
}

// FilesystemMiB returns the size of the filesystem of a pod's volume in MiB.
func (f *Flow) FilesystemMiB(ctx context.Context, pod string) (int, error) {
	out, err := f.Exec(ctx, pod, "stat", "-f", "-c", "%b %S", DataDir)
	if err != nil {
		return 0, err
	}
	var blocks, size int
	if _, err := fmt.Sscan(out, &blocks, &size); err != nil {
		return 0, fmt.Errorf("in pod %s: stat -f printed %q: %w", pod, out, err)
	}
	return blocks * size >> 20, nil
}

// DropCaches makes a node forget file data, so that the next read comes from
// the device.
func (f *Flow) DropCaches(ctx context.Context, node string) error {
	guest, err := f.lab.Guest(node)
	if err != nil {
		return err
	}
	_, err = guest.Pipe(ctx, strings.NewReader("3"), "tee", "/proc/sys/vm/drop_caches")
	return err
}

// podState says in one line what keeps a pod from running.
func podState(pod *corev1.Pod) string {
	parts := []string{"phase " + string(pod.Status.Phase)}
	for _, condition := range pod.Status.Conditions {
		if condition.Status != corev1.ConditionTrue {
			parts = append(parts, fmt.Sprintf("%s=%s %s %s", condition.Type, condition.Status, condition.Reason, condition.Message))
		}
	}
	for _, status := range pod.Status.ContainerStatuses {
		if waiting := status.State.Waiting; waiting != nil {
			parts = append(parts, fmt.Sprintf("container %s waits: %s %s", status.Name, waiting.Reason, waiting.Message))
		}
	}
	return strings.Join(parts, ", ")
}
