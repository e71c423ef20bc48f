package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/await"
)

const dataDir = "/data"

func idle() corev1.PodSpec {
	return corev1.PodSpec{Containers: []corev1.Container{{Command: []string{"sleep", "86400"}}}}
}

// start creates claims and their pods at once, and returns the pods when all have reached a phase.
func (b *Benchmark) start(ctx context.Context, class string, count int, spec corev1.PodSpec, phase corev1.PodPhase) ([]corev1.Pod, error) {
	var creating errgroup.Group
	for range count {
		creating.Go(func() error { return b.create(ctx, class, *spec.DeepCopy()) })
	}
	if err := creating.Wait(); err != nil {
		return nil, err
	}
	var pods []corev1.Pod
	err := b.waiter.Eventually(ctx, "the pods are "+string(phase), func(ctx context.Context) (string, error) {
		list, err := b.Client.CoreV1().Pods(b.namespace).List(ctx, metav1.ListOptions{})
		if err != nil {
			return "", err
		}
		if pods = list.Items; len(pods) != count {
			return "", fmt.Errorf("%d of %d were deleted", count-len(pods), count)
		}
		return b.behind(ctx, pods, phase)
	})
	if errors.Is(err, await.ErrStalled) {
		err = fmt.Errorf("%w%s", err, b.warnings(ctx))
	}
	return pods, err
}

// behind names the pods that have not reached a phase.
func (b *Benchmark) behind(ctx context.Context, pods []corev1.Pod, phase corev1.PodPhase) (string, error) {
	var states []string
	for _, pod := range pods {
		if pod.Status.Phase == corev1.PodFailed {
			log, err := b.log(ctx, pod.Name)
			return "", errors.Join(fmt.Errorf("pod %s has failed: %s%s", pod.Name, pod.Status.Message, log), err)
		}
		if err := await.NeverStarts(&pod); err != nil {
			return "", err
		}
		if pod.Status.Phase != phase {
			states = append(states, pod.Name+" is "+string(pod.Status.Phase))
		}
	}
	return strings.Join(states, ", "), nil
}

func (b *Benchmark) create(ctx context.Context, class string, spec corev1.PodSpec) error {
	claim, err := b.Client.CoreV1().PersistentVolumeClaims(b.namespace).Create(ctx, &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{GenerateName: "data-"},
		Spec: corev1.PersistentVolumeClaimSpec{
			StorageClassName: &class, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: b.Size}},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("create a claim: %w", err)
	}
	main := &spec.Containers[0]
	main.Name, main.Image, main.ImagePullPolicy = "main", b.Image, corev1.PullIfNotPresent
	main.VolumeMounts = []corev1.VolumeMount{{Name: "data", MountPath: dataDir}}
	spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name}}}}
	spec.RestartPolicy, spec.TerminationGracePeriodSeconds, spec.AutomountServiceAccountToken = corev1.RestartPolicyNever, new(int64(1)), new(false)
	if _, err := b.Client.CoreV1().Pods(b.namespace).Create(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: claim.Name}, Spec: spec}, metav1.CreateOptions{}); err != nil {
		return fmt.Errorf("create a pod: %w", err)
	}
	return nil
}

func (b *Benchmark) log(ctx context.Context, pod string) ([]byte, error) {
	return b.Client.CoreV1().Pods(b.namespace).GetLogs(pod, &corev1.PodLogOptions{}).DoRaw(ctx)
}

// warnings has a line for each reason of the namespace's warnings, which are deleted with it.
func (b *Benchmark) warnings(ctx context.Context) string {
	events, err := b.Client.CoreV1().Events(b.namespace).List(ctx, metav1.ListOptions{FieldSelector: "type=Warning"})
	if err != nil {
		return "\nlist the warnings: " + err.Error()
	}
	lines := map[string]string{}
	for _, e := range events.Items {
		lines[e.Reason] = "\n" + e.Reason + ": " + e.Message
	}
	return strings.Join(slices.Sorted(maps.Values(lines)), "")
}

// removeVolumes deletes all pods and claims, and waits until their volumes are gone.
func (b *Benchmark) removeVolumes(ctx context.Context) error {
	core, all := b.Client.CoreV1(), metav1.ListOptions{}
	if err := errors.Join(core.Pods(b.namespace).DeleteCollection(ctx, metav1.DeleteOptions{}, all),
		core.PersistentVolumeClaims(b.namespace).DeleteCollection(ctx, metav1.DeleteOptions{}, all)); err != nil {
		return err
	}
	return b.waiter.Eventually(ctx, "the volumes are deleted", func(ctx context.Context) (string, error) {
		list, err := core.PersistentVolumes().List(ctx, all)
		if err != nil {
			return "", err
		}
		var left []string
		for _, pv := range list.Items {
			if pv.Spec.ClaimRef != nil && pv.Spec.ClaimRef.Namespace == b.namespace {
				left, err = append(left, pv.Name), errors.Join(err, b.doNotRetain(ctx, &pv))
			}
		}
		return strings.Join(left, ", "), err
	})
}

// doNotRetain has a volume deleted although its class retains volumes.
func (b *Benchmark) doNotRetain(ctx context.Context, pv *corev1.PersistentVolume) error {
	if pv.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimDelete {
		return nil
	}
	// Provisioners name a volume after its claim's UID.
	if !strings.HasSuffix(pv.Name, string(pv.Spec.ClaimRef.UID)) {
		return fmt.Errorf("PersistentVolume %s is kept: its name does not show that it was created for the benchmark", pv.Name)
	}
	_, err := b.Client.CoreV1().PersistentVolumes().Patch(ctx, pv.Name, types.MergePatchType, []byte(`{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}`), metav1.PatchOptions{})
	return client.IgnoreNotFound(err)
}
