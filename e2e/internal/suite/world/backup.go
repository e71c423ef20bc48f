package world

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
)

// Lose removes an object without anything that its deletion would cause. It leaves in o what a backup tool would create again.
func (w *World) Lose(o client.Object) {
	w.T.Helper()
	ctx, key := w.T.Context(), client.ObjectKeyFromObject(o)
	w.Must(w.Client().Get(ctx, key, o))
	w.Must(w.Client().Delete(ctx, o))
	release := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
	w.Must(client.IgnoreNotFound(w.Client().Patch(ctx, o.DeepCopyObject().(client.Object), release)))
	o.SetUID("")
	o.SetResourceVersion("")
	o.SetManagedFields(nil)
	delete(o.GetAnnotations(), "pv.kubernetes.io/bind-completed")
	delete(o.GetAnnotations(), "pv.kubernetes.io/bound-by-controller")
}

// Unbind loses the PersistentVolume and the claim of a detached volume, and returns them.
func (w *World) Unbind(v *Volume) (*corev1.PersistentVolume, *corev1.PersistentVolumeClaim) {
	w.T.Helper()
	pv := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: v.Volume}}
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: v.Claim}}
	w.Lose(pv)
	w.Lose(claim)
	return pv, claim
}

// LoseCluster cuts all power and wipes etcd, and installs DISTORT again with the same values. No drive is claimed then.
func (w *World) LoseCluster(wipeDrives bool) {
	w.T.Helper()
	ctx := w.T.Context()
	w.Must(w.Lab.Rebuild(ctx))
	if wipeDrives {
		for _, node := range w.stores {
			for _, serial := range node.Drives[:w.perNode] {
				w.On(node.Name, "blkdiscard --force --zeroout "+DrivePath(serial))
			}
		}
		w.drives, w.perNode = nil, 0
	}
	w.Must(w.Lab.ServeSnapshots(ctx))
	suite.Upgrade(w.T, w.Lab, install.Chart{Values: w.values})
}

// UntilDistort waits for the plugin to print a text so many times.
func (w *World) UntilDistort(text string, times int, args ...string) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), "kubectl distort "+args[0]+" prints "+text, func(ctx context.Context) (string, error) {
		var out strings.Builder
		if err := w.Lab.Plugin(ctx, &out, args...); strings.Count(out.String(), text) == times {
			return "", err
		}
		return "it prints " + out.String(), nil
	}))
}

// Kubectl runs kubectl.
func (w *World) Kubectl(args ...string) string {
	w.T.Helper()
	state, err := w.Lab.State()
	w.Must(err)
	out, err := command.Runner{}.With("KUBECONFIG="+w.Lab.Kubeconfig()).Output(w.T.Context(), filepath.Join(state.Artifacts[prepare.StepKubernetes], "kubectl"), args...)
	w.Must(err)
	return strings.TrimSpace(out)
}

// UntilKubectl waits for kubectl to print this.
func (w *World) UntilKubectl(want string, args ...string) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), fmt.Sprintf("kubectl %s prints %q", strings.Join(args, " "), want), func(context.Context) (string, error) {
		if got := w.Kubectl(args...); got != want {
			return fmt.Sprintf("it prints %q", got), nil
		}
		return "", nil
	}))
}
