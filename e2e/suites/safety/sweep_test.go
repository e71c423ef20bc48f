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
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestDeletingObjectsCRDsOrTheNamespaceLeavesDataAndIOAlone(t *testing.T) {
	w, ctx := open(t), t.Context()
	drive := layout.Drives()[0]
	w.Claim(drive)
	v := w.Create(suite.Partition, "swept", "tcp", "ext4", "64Mi")
	w.Start(nodeA, v)
	w.KeepWriting(v)
	var attachments v1alpha1.NVMeVolumeAttachmentList
	w.Must(w.Client().List(ctx, &attachments))
	attachment := &attachments.Items[0]

	t.Log("the CRDs of volumes and attachments are deleted under the running programs")
	var definitions []client.Object
	for _, plural := range []string{"nvmepartitions", "nvmevolumeattachments"} {
		definition := &unstructured.Unstructured{}
		definition.SetAPIVersion("apiextensions.k8s.io/v1")
		definition.SetKind("CustomResourceDefinition")
		definition.SetName(plural + "." + v1alpha1.GroupVersion.Group)
		w.Must(w.Client().Delete(ctx, definition))
		definitions = append(definitions, definition)
	}
	w.Must(w.Eventually(ctx, "both objects say that they are retained", func(ctx context.Context) (string, error) {
		for _, o := range []client.Object{v.Partition, attachment} {
			if err := w.Client().Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
				return "", err
			}
		}
		for _, conditions := range [][]metav1.Condition{v.Partition.Status.Conditions, attachment.Status.Conditions} {
			if !meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionRetained) {
				return fmt.Sprint(conditions), nil
			}
		}
		return "", nil
	}))
	w.MustWriteOn(v)

	t.Log("the chart is uninstalled, and its namespace deleted")
	suite.Upgrade(t, w.Lab, install.Chart{Values: []string{"uninstallGuard=false"}})
	w.Must(w.Lab.Uninstall(ctx))
	system := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: v1alpha1.DefaultNamespace}}
	w.Must(w.Client().Delete(ctx, system))
	w.Must(w.Eventually(ctx, "the namespace waits for finalizers", func(ctx context.Context) (string, error) {
		err := w.Client().Get(ctx, client.ObjectKeyFromObject(system), system)
		for _, c := range system.Status.Conditions {
			if c.Type == corev1.NamespaceFinalizersRemaining && c.Status == corev1.ConditionTrue {
				return "", err
			}
		}
		return fmt.Sprint(system.Status.Conditions), err
	}))
	w.MustWriteOn(v)

	t.Log("finalizers are taken away, and DISTORT is installed again")
	claim := &v1alpha1.NVMeDeviceClaim{ObjectMeta: metav1.ObjectMeta{Namespace: system.Name, Name: flow.DriveClaimName(drive)}}
	for _, o := range []client.Object{attachment, v.Partition, claim} {
		w.Must(w.Client().Patch(ctx, o, client.RawPatch(client.Merge.Type(), []byte(`{"metadata":{"finalizers":null}}`))))
	}
	w.Must(w.Eventually(ctx, "namespace and CRDs are gone", func(ctx context.Context) (string, error) {
		for _, o := range append(definitions, system) {
			if err := w.Client().Get(ctx, client.ObjectKeyFromObject(o), o); !apierrors.IsNotFound(err) {
				return o.GetName() + " is there", err
			}
		}
		return "", nil
	}))
	suite.Upgrade(t, w.Lab, install.Chart{})
	w.MustWriteOn(v)

	// Export and partition are orphans now, which DISTORT never removes.
	w.Must(w.DeletePod(ctx, v.Name))
	w.waitAttached(nodeA, 0)
	w.On(storage, `cd /sys/kernel/config/nvmet; rm ports/*/subsystems/* subsystems/*/allowed_hosts/*; rmdir subsystems/*/namespaces/1 subsystems/* hosts/* ports/*
udevadm settle; sfdisk -q --delete `+world.DrivePath(drive))
	w.Finish(v)
}
