package standin

import (
	"context"
	"encoding/json"
	"net"
	"slices"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	registration "k8s.io/kubelet/pkg/apis/pluginregistration/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	registrationSocket = kubeletDir + "/plugins_registry/" + v1alpha1.DriverName + "-reg.sock"
	// callTimeout is kubelet's.
	callTimeout = 2 * time.Minute
)

// plugin is a node plugin that is registered.
type plugin struct {
	csi.NodeClient
	capabilities []csi.NodeServiceCapability_RPC_Type
}

func (p *plugin) can(what csi.NodeServiceCapability_RPC_Type) bool {
	return slices.Contains(p.capabilities, what)
}

// connect returns a connection to a socket of the node that lasts as long as ctx.
func (n *node) connect(ctx context.Context, socket string) (*grpc.ClientConn, error) {
	conn, err := grpc.NewClient("passthrough:///localhost", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(context.Context, string) (net.Conn, error) { return n.Guest.Dial(ctx, "unix", socket), nil }),
		grpc.WithUnaryInterceptor(func(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
			ctx, cancel := context.WithTimeout(ctx, callTimeout)
			defer cancel()
			return invoke(ctx, method, request, reply, conn, options...)
		}))
	if err == nil {
		context.AfterFunc(ctx, func() { conn.Close() })
	}
	return conn, err
}

// servePlugin registers the plugin of a container, for as long as that runs.
func (n *node) servePlugin(life context.Context) {
	var registered *plugin
	for ; registered == nil && life.Err() == nil; pause(life, probePause) {
		attempt, cancel := context.WithCancel(life)
		if conn, err := n.connect(attempt, registrationSocket); err == nil {
			server := registration.NewRegistrationClient(conn)
			// It fails until the plugin listens.
			if info, err := server.GetInfo(attempt, &registration.InfoRequest{}); err == nil {
				retry(life, "register the plugin of "+n.Name, func() (err error) {
					if registered, err = n.registerPlugin(life, info); err == nil {
						_, err = server.NotifyRegistrationStatus(life, &registration.RegistrationStatus{PluginRegistered: true})
					}
					return err
				})
				n.change(func() { n.plugin = registered })
			}
		}
		cancel()
	}
	<-life.Done()
	n.change(func() {
		if n.plugin == registered {
			n.plugin = nil
		}
	})
}

// registerPlugin writes what the plugin says of its node into Node and CSINode.
func (n *node) registerPlugin(life context.Context, info *registration.PluginInfo) (*plugin, error) {
	conn, err := n.connect(life, info.GetEndpoint())
	if err != nil {
		return nil, err
	}
	p := &plugin{NodeClient: csi.NewNodeClient(conn)}
	capabilities, err := p.NodeGetCapabilities(life, &csi.NodeGetCapabilitiesRequest{})
	if err != nil {
		return nil, err
	}
	for _, c := range capabilities.GetCapabilities() {
		p.capabilities = append(p.capabilities, c.GetRpc().GetType())
	}
	about, err := p.NodeGetInfo(life, &csi.NodeGetInfoRequest{})
	if err != nil {
		return nil, err
	}
	driver := storagev1.CSINodeDriver{Name: info.GetName(), NodeID: about.GetNodeId()}
	if most := about.GetMaxVolumesPerNode(); most > 0 {
		driver.Allocatable = &storagev1.VolumeNodeResources{Count: new(int32(most))}
	}
	labels := about.GetAccessibleTopology().GetSegments()
	for key := range labels {
		driver.TopologyKeys = append(driver.TopologyKeys, key)
	}
	slices.Sort(driver.TopologyKeys)
	patch, err := json.Marshal(metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Labels: labels}})
	if err != nil {
		return nil, err
	}
	if _, err := n.Client.CoreV1().Nodes().Patch(life, n.Name, types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		return nil, err
	}
	return p, n.listDriver(life, driver)
}

// listDriver makes the driver the only one of the CSINode. An entry cannot be changed, only replaced.
func (n *node) listDriver(ctx context.Context, driver storagev1.CSINodeDriver) error {
	api := n.Client.StorageV1().CSINodes()
	object, err := api.Get(ctx, n.Name, metav1.GetOptions{})
	if err != nil || equality.Semantic.DeepEqual(object.Spec.Drivers, []storagev1.CSINodeDriver{driver}) {
		return err
	}
	for _, drivers := range [][]storagev1.CSINodeDriver{nil, {driver}} {
		object.Spec.Drivers = drivers
		if object, err = api.Update(ctx, object, metav1.UpdateOptions{}); err != nil {
			return err
		}
	}
	return nil
}

// awaitPlugin returns the plugin once it is registered.
func (n *node) awaitPlugin(ctx context.Context) (p *plugin, err error) {
	err = n.until(ctx, func() bool { p = n.plugin; return p != nil })
	return p, err
}
