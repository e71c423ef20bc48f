package safety

import (
	"context"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestDeletingObjectsCRDsOrTheNamespaceLeavesDataAndIOAlone(t *testing.T) {
	w, ctx := open(t), t.Context()
	drive := layout.Drives()[0]
	w.claim(drive)
	v := w.provision("swept", "tcp", "ext4", "64Mi")
	w.start(nodeA, v)
	w.keepWriting(v)
	var attachments v1alpha1.NVMeVolumeAttachmentList
	w.must(w.Client().List(ctx, &attachments))
	attachment := &attachments.Items[0]

	t.Log("the CRDs of volumes and attachments are deleted under the running programs")
	var definitions []client.Object
	for _, plural := range []string{"nvmepartitions", "nvmevolumeattachments"} {
		definition := &unstructured.Unstructured{}
		definition.SetAPIVersion("apiextensions.k8s.io/v1")
		definition.SetKind("CustomResourceDefinition")
		definition.SetName(plural + "." + v1alpha1.GroupVersion.Group)
		w.must(w.Client().Delete(ctx, definition))
		definitions = append(definitions, definition)
	}
	w.must(flow.Eventually(ctx, "both objects say that they are retained", patience, func(ctx context.Context) (string, error) {
		for _, o := range []client.Object{v.partition, attachment} {
			if err := w.Client().Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
				return "", err
			}
		}
		for _, conditions := range [][]metav1.Condition{v.partition.Status.Conditions, attachment.Status.Conditions} {
			if !meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionRetained) {
				return fmt.Sprint(conditions), nil
			}
		}
		return "", nil
	}))
	w.mustWriteOn(v)

	t.Log("the chart is uninstalled, and its namespace deleted")
	suite.Upgrade(t, w.lab, install.Chart{Values: []string{"uninstallGuard=false"}})
	w.must(w.lab.Uninstall(ctx))
	system := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.DefaultNamespace}}
	w.must(w.Client().Delete(ctx, system))
	w.must(flow.Eventually(ctx, "the namespace waits for finalizers", patience, func(ctx context.Context) (string, error) {
		err := w.Client().Get(ctx, client.ObjectKeyFromObject(system), system)
		for _, c := range system.Status.Conditions {
			if c.Type == corev1.NamespaceFinalizersRemaining && c.Status == corev1.ConditionTrue {
				return "", err
			}
		}
		return fmt.Sprint(system.Status.Conditions), err
	}))
	w.mustWriteOn(v)

	t.Log("finalizers are taken away, and DISTORT is installed again")
	claim := &v1alpha1.NVMeDeviceClaim{ObjectMeta: metav1.ObjectMeta{Namespace: system.Name, Name: flow.DriveClaimName(drive)}}
	for _, o := range []client.Object{attachment, v.partition, claim} {
		w.must(w.Client().Patch(ctx, o, client.RawPatch(client.Merge.Type(), []byte(`{"metadata":{"finalizers":null}}`))))
	}
	w.must(flow.Eventually(ctx, "namespace and CRDs are gone", patience, func(ctx context.Context) (string, error) {
		for _, o := range append(definitions, system) {
			if err := w.Client().Get(ctx, client.ObjectKeyFromObject(o), o); !apierrors.IsNotFound(err) {
				return o.GetName() + " is there", err
			}
		}
		return "", nil
	}))
	suite.Upgrade(t, w.lab, install.Chart{})
	w.mustWriteOn(v)

	// Export and partition are orphans now, which DISTORT never removes.
	w.must(w.DeletePod(ctx, v.name))
	w.waitAttached(nodeA, 0)
	w.on(storage, `cd /sys/kernel/config/nvmet; rm ports/*/subsystems/* subsystems/*/allowed_hosts/*; rmdir subsystems/*/namespaces/1 subsystems/* hosts/* ports/*
udevadm settle; sfdisk -q --delete `+drivePath(drive))
	w.finish(v)
}
