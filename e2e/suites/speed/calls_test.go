package speed

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/driver"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	stagingPath = "/var/lib/kubelet/plugins/kubernetes.io/csi/" + v1alpha1.DriverName + "/speed/globalmount"
	callTimeout = 20 * time.Minute
)

func capability(raw bool) *csi.VolumeCapability {
	c := &csi.VolumeCapability{
		AccessType: &csi.VolumeCapability_Mount{Mount: &csi.VolumeCapability_MountVolume{}},
		AccessMode: &csi.VolumeCapability_AccessMode{Mode: csi.VolumeCapability_AccessMode_SINGLE_NODE_WRITER},
	}
	if raw {
		c.AccessType = &csi.VolumeCapability_Block{Block: &csi.VolumeCapability_BlockVolume{}}
	}
	return c
}

// caller is DISTORT's side. It calls the driver as the sidecars and kubelet do, without their queues and without a pod.
type caller struct {
	bench
	backend    suite.Backend
	controller csi.ControllerClient
	node       csi.NodeClient
	parameters map[string]string
	// claim is that of the first volume.
	claim   *world.Volume
	volumes []*csi.Volume
	names   int
}

func (w bench) newCaller(b suite.Backend) *caller {
	dial := func(socket driver.Socket) *grpc.ClientConn {
		conn, err := grpc.NewClient(driver.Target, driver.Options(w.T.Context(), suite.Guest(w.T, w.Lab, socket.Node), socket)...)
		w.Must(err)
		w.T.Cleanup(func() { _ = conn.Close() })
		return conn
	}
	socket, err := driver.Controller(w.T.Context(), w.Client())
	w.Must(err)
	c := &caller{
		bench: w, backend: b, parameters: b.Class("tcp", ""),
		controller: csi.NewControllerClient(dial(socket)), node: csi.NewNodeClient(dial(driver.Node(consumerNode))),
	}
	c.parameters["authentication"] = "off"
	w.On(consumerNode, "mkdir -p "+stagingPath)
	// A claim waits until the agent has started, and has the drive prepared.
	c.claim = w.Bound(w.Request(flow.Claim{Name: name, Size: "4Mi"}, c.parameters))
	c.volumes = []*csi.Volume{{VolumeId: w.Kubectl("get", "persistentvolume", c.claim.Volume, "-o", "jsonpath={.spec.csi.volumeHandle}")}}
	return c
}

// each makes a call for each of the last n volumes, as many at once as a burst has.
func (c *caller) each(n int, call func(ctx context.Context, i int) error) {
	c.T.Helper()
	ctx, cancel := context.WithTimeout(c.T.Context(), callTimeout)
	defer cancel()
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(largestBurst)
	for i := len(c.volumes) - n; i < len(c.volumes); i++ {
		group.Go(func() error { return call(ctx, i) })
	}
	c.Must(group.Wait())
}

func (c *caller) add(n int, bytes int64, raw bool, source *csi.VolumeContentSource) {
	c.names++
	c.volumes = append(c.volumes, make([]*csi.Volume, n)...)
	c.each(n, func(ctx context.Context, i int) error {
		request := &csi.CreateVolumeRequest{
			Name: fmt.Sprintf("pvc-speed-%d-%d", c.names, i), CapacityRange: &csi.CapacityRange{RequiredBytes: bytes},
			VolumeCapabilities: []*csi.VolumeCapability{capability(raw)}, Parameters: c.parameters, VolumeContentSource: source,
		}
		// ZFS frees the space of the last volume a little after its deletion.
		return c.Eventually(ctx, "there is capacity for "+request.GetName(), func(ctx context.Context) (string, error) {
			answer, err := c.controller.CreateVolume(ctx, request)
			if c.volumes[i] = answer.GetVolume(); status.Code(err) == codes.ResourceExhausted {
				return err.Error(), nil
			}
			return "", err
		})
	})
}

func (c *caller) create(n int, bytes int64) { c.add(n, bytes, false, nil) }

func (c *caller) fill(n int) {
	if !c.backend.OnPool && len(c.volumes)+n > crowd {
		c.Claim(layout.Drives()[1]) // a drive has at most 128 partitions
	}
	c.add(n, smallBytes, false, nil)
}

func (c *caller) clone(n int) {
	first := &csi.VolumeContentSource_VolumeSource{VolumeId: c.volumes[0].GetVolumeId()}
	c.add(n, smallBytes, false, &csi.VolumeContentSource{Type: &csi.VolumeContentSource_Volume{Volume: first}})
}

// remove returns when the volumes are erased, which may be after the calls.
func (c *caller) remove(n int) {
	c.each(n, func(ctx context.Context, i int) error {
		_, err := c.controller.DeleteVolume(ctx, &csi.DeleteVolumeRequest{VolumeId: c.volumes[i].GetVolumeId()})
		return err
	})
	c.volumes = c.volumes[:len(c.volumes)-n]
	kind := "NVMePartitionList"
	if c.backend.OnPool {
		kind = "VolumeList"
	}
	c.Must(c.Eventually(c.T.Context(), "the deleted volumes are gone", func(ctx context.Context) (string, error) {
		list := &metav1.PartialObjectMetadataList{}
		list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
		if err := c.Client().List(ctx, list); err != nil || len(list.Items) == len(c.volumes) {
			return "", err
		}
		return strconv.Itoa(len(list.Items)-len(c.volumes)) + " are left", nil
	}))
}

func (c *caller) attach(ctx context.Context, i int, raw bool) (*csi.ControllerPublishVolumeResponse, error) {
	return c.controller.ControllerPublishVolume(ctx, &csi.ControllerPublishVolumeRequest{
		VolumeId: c.volumes[i].GetVolumeId(), VolumeContext: c.volumes[i].GetVolumeContext(), NodeId: consumerNode, VolumeCapability: capability(raw),
	})
}

func (c *caller) detach(ctx context.Context, i int) error {
	_, err := c.controller.ControllerUnpublishVolume(ctx, &csi.ControllerUnpublishVolumeRequest{VolumeId: c.volumes[i].GetVolumeId(), NodeId: consumerNode})
	return err
}

func (c *caller) use() { c.stage(false) }

func (c *caller) useRaw() {
	c.add(1, largeBytes, true, nil)
	c.stage(true)
}

func (c *caller) stage(raw bool) {
	c.each(1, func(ctx context.Context, i int) error {
		attached, err := c.attach(ctx, i, raw)
		if err != nil {
			return err
		}
		_, err = c.node.NodeStageVolume(ctx, &csi.NodeStageVolumeRequest{
			VolumeId: c.volumes[i].GetVolumeId(), VolumeContext: c.volumes[i].GetVolumeContext(), PublishContext: attached.GetPublishContext(),
			StagingTargetPath: stagingPath, VolumeCapability: capability(raw),
		})
		return err
	})
}

func (c *caller) release() {
	c.each(1, func(ctx context.Context, i int) error {
		if _, err := c.node.NodeUnstageVolume(ctx, &csi.NodeUnstageVolumeRequest{VolumeId: c.volumes[i].GetVolumeId(), StagingTargetPath: stagingPath}); err != nil {
			return err
		}
		return c.detach(ctx, i)
	})
}

func (c *caller) withoutAgent(measure func()) {
	c.stopAgent()
	measure()
	c.Must(c.RunAgent(c.T.Context(), c.storage, true))
}

func (c *caller) restart() float64 {
	c.each(len(c.volumes), func(ctx context.Context, i int) error {
		_, err := c.attach(ctx, i, false)
		return err
	})
	c.reboot()
	if c.backend.OnPool {
		_, err := c.ImportPool(c.T.Context(), storageNode)
		c.Must(err)
	}
	c.On(storageNode, "udevadm settle --timeout 600")
	before := c.atRest(c.onStorage())
	c.Must(c.RunAgent(c.T.Context(), storageNode, true))
	// One shell waits, since its instructions count too.
	c.On(storageNode, fmt.Sprintf("n=%d; for try in $(seq 1200); do if %s; then exit; fi; sleep 1; done; exit 1", len(c.volumes), protocolOf(c.backend).servesAll))
	used := c.instructions(c.onStorage()) - before
	c.each(len(c.volumes), c.detach)
	return used
}

func (c *caller) clear() { c.Remove(c.claim) }
