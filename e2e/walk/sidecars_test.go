package walk

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/walk"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

var capability = &csi.VolumeCapability{
	AccessType: &csi.VolumeCapability_Mount{Mount: &csi.VolumeCapability_MountVolume{FsType: "ext4"}},
	AccessMode: &csi.VolumeCapability_AccessMode{Mode: csi.VolumeCapability_AccessMode_SINGLE_NODE_WRITER},
}

// callTimeout only decides how soon a call says what it waits for.
const callTimeout = 20 * time.Second

// call repeats a request as the sidecars do, until it succeeds or has an error with the refusal in it.
func call[Request, Response any](c *cluster, rpc func(context.Context, *Request, ...grpc.CallOption) (*Response, error), r *Request, refusal string) (answer *Response) {
	c.t.Helper()
	c.until(fmt.Sprintf("%T is answered", r), func(ctx context.Context) (_ string, err error) {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		switch answer, err = rpc(ctx, r); {
		case err == nil, refusal != "" && strings.Contains(err.Error(), refusal):
			return "", nil
		case slices.Contains([]codes.Code{codes.InvalidArgument, codes.OutOfRange, codes.AlreadyExists, codes.NotFound, codes.Internal}, status.Code(err)):
			return "", err
		}
		return replicaSuffix.ReplaceAllString(err.Error(), ""), nil
	})
	return answer
}

// replicaSuffix is new with each attempt, and must not count as progress.
var replicaSuffix = regexp.MustCompile(`-r[0-9a-f]{16}`)

func (c *cluster) Create(v *walk.Volume, r walk.Request) {
	request := &csi.CreateVolumeRequest{
		Name: v.Name, Parameters: r.Parameters, CapacityRange: &csi.CapacityRange{RequiredBytes: v.MiB << 20}, VolumeCapabilities: []*csi.VolumeCapability{capability},
	}
	if r.Snapshot != nil {
		request.VolumeContentSource = &csi.VolumeContentSource{Type: &csi.VolumeContentSource_Snapshot{Snapshot: &csi.VolumeContentSource_SnapshotSource{SnapshotId: c.snapshots[r.Snapshot.Name]}}}
	} else if r.Clone != nil {
		request.VolumeContentSource = &csi.VolumeContentSource{Type: &csi.VolumeContentSource_Volume{Volume: &csi.VolumeContentSource_VolumeSource{VolumeId: r.Clone.Handle.String()}}}
	}
	created := call(c, c.controller.CreateVolume, request, r.Refusal).GetVolume()
	if created == nil {
		return
	}
	var err error
	if v.Handle, err = handle.Parse(created.GetVolumeId()); err != nil || r.Refusal != "" || created.GetCapacityBytes() != v.MiB<<20 {
		c.t.Fatalf("created %v, %v; want %d MiB and the refusal %q", created, err, v.MiB, r.Refusal)
	}
	pv := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: v.Name}, Spec: corev1.PersistentVolumeSpec{
		Capacity:    corev1.ResourceList{corev1.ResourceStorage: *resource.NewQuantity(v.MiB<<20, resource.BinarySI)},
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}, ClaimRef: &corev1.ObjectReference{Namespace: "default", Name: v.Name, UID: "claim"},
		PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: created.GetVolumeId()}},
	}}
	c.create(pv)
	pv.Status.Phase = corev1.VolumeBound
	c.must(c.API.Status().Update(c.t.Context(), pv))
}

func (c *cluster) Delete(v *walk.Volume) {
	call(c, c.controller.DeleteVolume, &csi.DeleteVolumeRequest{VolumeId: v.Handle.String()}, "")
	pv := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: v.Name}}
	c.must(c.API.Patch(c.t.Context(), pv, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))))
	c.must(c.API.Delete(c.t.Context(), pv))
}

func (c *cluster) Expand(v *walk.Volume, mib int64) bool {
	request := &csi.ControllerExpandVolumeRequest{VolumeId: v.Handle.String(), CapacityRange: &csi.CapacityRange{RequiredBytes: mib << 20}}
	expanded := call(c, c.controller.ControllerExpandVolume, request, "no capacity") != nil
	c.use(v, grow)
	return expanded
}

func (c *cluster) SetReplicas(v *walk.Volume, replicas int) {
	call(c, c.controller.ControllerModifyVolume, &csi.ControllerModifyVolumeRequest{VolumeId: v.Handle.String(), MutableParameters: map[string]string{"replicas": strconv.Itoa(replicas)}}, "")
}

func (c *cluster) Snapshot(s *walk.Snapshot, of *walk.Volume, refusal string) {
	s.Object = "snapshot-" + s.Name + "-of-" + of.Name
	taken := call(c, c.controller.CreateSnapshot, &csi.CreateSnapshotRequest{Name: s.Object, SourceVolumeId: of.Handle.String()}, refusal)
	if c.snapshots[s.Name] = taken.GetSnapshot().GetSnapshotId(); taken != nil && refusal != "" {
		c.t.Fatalf("took %v; want the refusal %q", taken, refusal)
	}
	c.noteSnapshots()
}

func (c *cluster) DeleteSnapshot(s *walk.Snapshot) {
	call(c, c.controller.DeleteSnapshot, &csi.DeleteSnapshotRequest{SnapshotId: c.snapshots[s.Name]}, "")
}

func (c *cluster) Start(v *walk.Volume) {
	call(c, c.controller.ControllerPublishVolume, &csi.ControllerPublishVolumeRequest{VolumeId: v.Handle.String(), NodeId: v.Node, VolumeCapability: capability}, "")
	c.stage(v)
}

func (c *cluster) Stop(v *walk.Volume) {
	c.unstage(v)
	call(c, c.controller.ControllerUnpublishVolume, &csi.ControllerUnpublishVolumeRequest{VolumeId: v.Handle.String(), NodeId: v.Node}, "")
}
