package upgrade

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// imagesOf returns the references of the images in an artifact.
func imagesOf(t *testing.T, artifact string) []string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(artifact, prepare.ImageValues))
	suite.Must(t, err)
	var values struct {
		Images map[string]struct{ Repository, Digest string }
	}
	suite.Must(t, yaml.Unmarshal(text, &values))
	var references []string
	for _, image := range values.Images {
		references = append(references, image.Repository+"@"+image.Digest)
	}
	return references
}

// mustRun waits until the pods of Deployments run the images of one artifact, and those of
// DaemonSets the images of the other.
func (w *world) mustRun(t *testing.T, controllers, nodes string) {
	t.Helper()
	wanted := map[string][]string{"ReplicaSet": imagesOf(t, controllers), "DaemonSet": imagesOf(t, nodes)}
	suite.Must(t, w.Eventually(t.Context(), "the product's pods run their version", func(ctx context.Context) (string, error) {
		pods := &corev1.PodList{}
		if err := w.Client().List(ctx, pods, client.InNamespace(install.Namespace)); err != nil {
			return "", err
		}
		seen := map[string]bool{}
		for _, pod := range pods.Items {
			owner := metav1.GetControllerOf(&pod).Kind
			if wanted[owner] == nil {
				continue // the manager has created it, to guard a node against drains
			}
			seen[owner] = true
			if !slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return slices.Contains(wanted[owner], c.Image) }) {
				return fmt.Sprintf("pod %s runs none of %v", pod.Name, wanted[owner]), nil
			}
			if !flow.PodReady(&pod) {
				return "pod " + pod.Name + " is not ready", nil
			}
		}
		if len(seen) != len(wanted) {
			return fmt.Sprintf("there are only pods of %v", seen), nil
		}
		return "", nil
	}))
}

// mustBeProtected waits until the new controller has given deletion protection to every object
// that the released one created.
func (w *world) mustBeProtected(t *testing.T) {
	t.Helper()
	for _, kind := range []string{"NVMePartition", "Volume", "Snapshot", "NVMeVolumeAttachment"} {
		suite.Must(t, w.Eventually(t.Context(), "each "+kind+" is protected", func(ctx context.Context) (string, error) {
			list := &metav1.PartialObjectMetadataList{}
			list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind + "List"))
			if err := w.Client().List(ctx, list); err != nil || len(list.Items) == 0 {
				return "there is none", err
			}
			for _, o := range list.Items {
				if !v1alpha1.DeletionProtected(&o) {
					return o.Name + " is not", nil
				}
			}
			return "", nil
		}))
	}
}
