package pools

import (
	"context"
	"fmt"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/driver"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The driver is asked for several values directly, and then through Kubernetes.
func recompressed(t *testing.T, w *world) {
	ctx := t.Context()
	// First, because csi-resizer does not retry a claim whose class was not in its cache yet.
	attributes := createAttributesClass(t, w)
	was := w.write(t, source)
	volume, err := w.PoolVolume(ctx, source)
	suite.Must(t, err)
	pv := &corev1.PersistentVolume{}
	suite.Must(t, w.Client().Get(ctx, client.ObjectKey{Name: volume.Name}, pv))

	socket, err := driver.Controller(ctx, w.Client())
	suite.Must(t, err)
	conn, err := grpc.NewClient(driver.Target, driver.Options(ctx, suite.Guest(t, w.lab, socket.Node), socket)...)
	suite.Must(t, err)
	defer conn.Close()
	modify := func(parameters map[string]string) error {
		_, err := csi.NewControllerClient(conn).ControllerModifyVolume(ctx, &csi.ControllerModifyVolumeRequest{
			VolumeId: pv.Spec.CSI.VolumeHandle, MutableParameters: parameters,
		})
		return err
	}
	// ZFS may print a default level as the word without it.
	for compression, word := range map[string]string{"zstd-3": "zstd", "gzip-6": "gzip", "zstd-fast-1": "zstd-fast", "lz4": "lz4", "off": "off"} {
		suite.Must(t, modify(map[string]string{"compression": compression}))
		got, err := zpool.Property(ctx, w.storage, "compression", volume.Status.DatasetPath)
		suite.Must(t, err)
		if got != compression && got != word {
			t.Errorf("ZFS says %q after %s", got, compression)
		}
		now, err := w.PoolVolume(ctx, source)
		suite.Must(t, err)
		if now.Status.Compression != compression {
			t.Errorf("the Volume says %q after %s", now.Status.Compression, compression)
		}
	}
	if err := modify(map[string]string{"blocksize": "4096"}); status.Code(err) != codes.InvalidArgument {
		t.Errorf("a block size that is to change: %v", err)
	}
	if attributes != nil {
		byAttributesClass(t, w, attributes, volume.Status.DatasetPath)
	}
	w.mustHave(t, source, first, was)
}

// createAttributesClass returns nil where Kubernetes has none.
func createAttributesClass(t *testing.T, w *world) *storagev1.VolumeAttributesClass {
	attributes := &storagev1.VolumeAttributesClass{
		ObjectMeta: metav1.ObjectMeta{Name: "e2e-pools"}, DriverName: v1alpha1.DriverName, Parameters: map[string]string{"compression": "zstd-7"},
	}
	err := w.Client().Create(t.Context(), attributes)
	if meta.IsNoMatchError(err) {
		t.Log("this Kubernetes has no VolumeAttributesClasses")
		return nil
	}
	suite.Must(t, err)
	return attributes
}

func byAttributesClass(t *testing.T, w *world, attributes *storagev1.VolumeAttributesClass, dataset string) {
	ctx := t.Context()
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: source}}
	suite.Must(t, w.Client().Patch(ctx, claim, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"volumeAttributesClassName":"e2e-pools"}}`))))
	suite.Must(t, w.Eventually(ctx, "the claim has its attributes class", func(ctx context.Context) (string, error) {
		if err := w.Client().Get(ctx, client.ObjectKeyFromObject(claim), claim); err != nil || claim.Status.CurrentVolumeAttributesClassName != nil {
			return "", err
		}
		return fmt.Sprintf("status %+v", claim.Status.ModifyVolumeStatus), nil
	}))
	if got, err := zpool.Property(ctx, w.storage, "compression", dataset); err != nil || got != "zstd-7" {
		t.Errorf("ZFS says %q, %v; want zstd-7", got, err)
	}
	// It goes with the last volume that has it.
	suite.Must(t, w.Client().Delete(ctx, attributes))
}
