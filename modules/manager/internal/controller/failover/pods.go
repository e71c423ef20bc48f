package failover

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/detach"
)

// pod is one that uses volumes of DISTORT.
type pod struct {
	*corev1.Pod
	// written are those of its volumes that need a fence, which is all but the ReadOnlyMany ones.
	volumes, written []handle.Handle
	// persistent are the names of their PersistentVolumes.
	persistent []string
	// foreign names a writable volume that DISTORT cannot fence, or is empty.
	foreign string
}

func (p pod) uses(volume handle.Handle) bool { return slices.Contains(p.volumes, volume) }

func used(pods []pod, volume handle.Handle) bool {
	return slices.ContainsFunc(pods, func(p pod) bool { return p.uses(volume) && !detach.Ended(p.Pod) })
}

func (v *visit) listPods(ctx context.Context) (found []pod, _ error) {
	var all corev1.PodList
	if err := v.Live.List(ctx, &all, client.MatchingFields{"spec.nodeName": v.node.Name}); err != nil {
		return nil, fmt.Errorf("list the pods: %w", err)
	}
	for i := range all.Items {
		p := pod{Pod: &all.Items[i]}
		for _, volume := range p.Spec.Volumes {
			bound, err := v.Bindings.OfClaim(ctx, p.Namespace+"/"+detach.ClaimOf(p.Pod, volume))
			if err != nil {
				return nil, err
			}
			for _, record := range bound {
				p.volumes, p.persistent = append(p.volumes, record.Attached), append(p.persistent, record.Name)
				if s := v.volume(ctx, record.Attached); s == nil || s.GetAccessMode() != v1alpha1.ReadOnlyMany {
					p.written = append(p.written, record.Attached)
				}
			}
			if len(bound) == 0 && outlivesPod(volume) && writes(p.Pod, volume) {
				p.foreign = volume.Name
			}
		}
		if len(p.volumes) > 0 {
			found = append(found, p)
		}
	}
	return found, nil
}

func outlivesPod(v corev1.Volume) bool {
	return v.EmptyDir == nil && v.ConfigMap == nil && v.Secret == nil && v.Projected == nil && v.DownwardAPI == nil && v.Image == nil
}

// writes reports whether a container of the pod can write to the volume.
func writes(p *corev1.Pod, v corev1.Volume) bool {
	if v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ReadOnly || v.CSI != nil && ptr.Deref(v.CSI.ReadOnly, false) || v.NFS != nil && v.NFS.ReadOnly {
		return false
	}
	return slices.ContainsFunc(slices.Concat(p.Spec.InitContainers, p.Spec.Containers), func(c corev1.Container) bool {
		return slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == v.Name && !m.ReadOnly }) ||
			slices.ContainsFunc(c.VolumeDevices, func(d corev1.VolumeDevice) bool { return d.Name == v.Name })
	})
}

// protected says why a pod is never deleted, or is empty.
func (p pod) protected() string {
	for _, value := range []string{p.Annotations[v1alpha1.PodFailoverAnnotation], p.Labels[v1alpha1.PodFailoverAnnotation]} {
		switch strings.ToLower(strings.TrimSpace(value)) {
		case "", "true", "yes", "on", "1", "enabled":
		case "false", "no", "off", "0", "disabled":
			return "it has opted out by " + v1alpha1.PodFailoverAnnotation
		default:
			return fmt.Sprintf("its %s is %q, and must be true or false", v1alpha1.PodFailoverAnnotation, value)
		}
	}
	if metav1.GetControllerOf(p) == nil {
		return "no controller would replace it"
	}
	return ""
}
