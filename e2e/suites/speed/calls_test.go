package speed

import (
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/driver"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	stagingPath = "/var/lib/kubelet/plugins/kubernetes.io/csi/" + v1alpha1.DriverName + "/speed/globalmount"
	smallBytes  = 4 << 20
	// callTimeout is for a tebibyte that has to be zeroed first.
	callTimeout = 10 * time.Minute
)

var filesystem = &csi.VolumeCapability{
	AccessType: &csi.VolumeCapability_Mount{Mount: &csi.VolumeCapability_MountVolume{FsType: "ext4"}},
	AccessMode: &csi.VolumeCapability_AccessMode{Mode: csi.VolumeCapability_AccessMode_SINGLE_NODE_WRITER},
}

// caller calls the driver as the sidecars and kubelet do, without their queues and without a pod.
type caller struct {
	*world
	controller csi.ControllerClient
	node       csi.NodeClient
	clock      clock
	parameters map[string]string
	names      int
	// source is what new volumes are copies of, or nil.
	source *csi.VolumeContentSource
	// others are the IDs of the volumes that stay on the drive.
	others []string
}

func (w *world) newCaller(kind client.ObjectList, parameters map[string]string) *caller {
	dial := func(socket driver.Socket) *grpc.ClientConn {
		conn, err := grpc.NewClient(driver.Target, driver.Options(w.t.Context(), suite.Guest(w.t, w.lab, socket.Node), socket)...)
		suite.Must(w.t, err)
		w.t.Cleanup(func() { _ = conn.Close() })
		return conn
	}
	socket, err := driver.Controller(w.t.Context(), w.Client())
	suite.Must(w.t, err)
	w.sh(w.consumer, `mkdir -p "$1"`, stagingPath)
	parameters["authentication"] = "off"
	return &caller{
		world: w, parameters: parameters, clock: w.startClock(kind),
		controller: csi.NewControllerClient(dial(socket)), node: csi.NewNodeClient(dial(driver.Node(consumerNode))),
	}
}

// together makes the calls at once, and returns the seconds until the last has answered.
func (w *world) together(n int, call func(ctx context.Context, i int) error) float64 {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), callTimeout)
	defer cancel()
	errs, began := make([]error, n), time.Now()
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { errs[i] = call(ctx, i) })
	}
	all.Wait()
	took := time.Since(began).Seconds()
	for _, err := range errs {
		suite.Must(w.t, err)
	}
	return took
}

// create returns the volumes, the seconds of the calls, and those of the agent for the last volume.
func (c *caller) create(n int, bytes int64) (volumes []*csi.Volume, calls, agent float64) {
	volumes = make([]*csi.Volume, n)
	calls = c.together(n, func(ctx context.Context, i int) error {
		answer, err := c.controller.CreateVolume(ctx, &csi.CreateVolumeRequest{
			Name: "pvc-speed-" + strconv.Itoa(c.names+i), CapacityRange: &csi.CapacityRange{RequiredBytes: bytes},
			VolumeCapabilities:  []*csi.VolumeCapability{filesystem},
			Parameters:          c.parameters,
			VolumeContentSource: c.source,
		})
		volumes[i] = answer.GetVolume()
		return err
	})
	c.names += n
	for range n {
		agent = c.next(c.clock.created)
	}
	return volumes, calls, agent
}

// remove is like create. It returns when the volumes are erased.
func (c *caller) remove(ids ...string) (calls, agent float64) {
	calls = c.together(len(ids), func(ctx context.Context, i int) error {
		_, err := c.controller.DeleteVolume(ctx, &csi.DeleteVolumeRequest{VolumeId: ids[i]})
		return err
	})
	for range ids {
		agent = c.next(c.clock.deleted)
	}
	return calls, agent
}

// add creates volumes that stay, all at once.
func (c *caller) add(n int) {
	volumes, _, _ := c.create(n, smallBytes)
	for _, v := range volumes {
		c.others = append(c.others, v.GetVolumeId())
	}
}

// life takes one volume through the steps.
func (c *caller) life(bytes int64, all costs) {
	measure := func(step string, do func() float64) { c.measure(all, step, do) }
	one := func(call func(context.Context) error) func() float64 {
		return func() float64 { return c.together(1, func(ctx context.Context, _ int) error { return call(ctx) }) }
	}
	var volume *csi.Volume
	measure(created, func() float64 {
		volumes, call, agent := c.create(1, bytes)
		volume = volumes[0]
		all.add(createCall, call, 0)
		return agent
	})
	id, published := volume.GetVolumeId(), map[string]string{}
	measure(attached, one(func(ctx context.Context) error {
		answer, err := c.controller.ControllerPublishVolume(ctx, &csi.ControllerPublishVolumeRequest{
			VolumeId: id, NodeId: consumerNode, VolumeCapability: filesystem, VolumeContext: volume.GetVolumeContext(),
		})
		published = answer.GetPublishContext()
		return err
	}))
	stage := one(func(ctx context.Context) error {
		_, err := c.node.NodeStageVolume(ctx, &csi.NodeStageVolumeRequest{
			VolumeId: id, StagingTargetPath: stagingPath, VolumeCapability: filesystem, VolumeContext: volume.GetVolumeContext(), PublishContext: published,
		})
		return err
	})
	unstage := one(func(ctx context.Context) error {
		_, err := c.node.NodeUnstageVolume(ctx, &csi.NodeUnstageVolumeRequest{VolumeId: id, StagingTargetPath: stagingPath})
		return err
	})
	measure(firstStaged, stage)
	measure(unstaged, unstage)
	measure(stagedAgain, stage)
	unstage()
	one(func(ctx context.Context) error {
		_, err := c.controller.ControllerUnpublishVolume(ctx, &csi.ControllerUnpublishVolumeRequest{VolumeId: id, NodeId: consumerNode})
		return err
	})()
	measure(deleted, func() float64 {
		call, agent := c.remove(id)
		all.add(deleteCall, call, 0)
		return agent
	})
}
