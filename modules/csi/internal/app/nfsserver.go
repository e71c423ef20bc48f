package app

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/systemd"
	"github.com/distort-io/distort/modules/csi/internal/node/listwatch"
	"github.com/distort-io/distort/modules/csi/internal/node/nodeshutdown"
	"github.com/distort-io/distort/modules/csi/internal/share/layout"
	"github.com/distort-io/distort/modules/csi/internal/share/nfsd"
	"github.com/distort-io/distort/modules/csi/internal/share/server"
)

// Where the server's pod has its volume, and a directory of the image that it may cover. kubectl drain would refuse a pod with an emptyDir.
const (
	serverVolumeDir  = "/volume"
	serverScratchDir = "/var/lib/nfs"
)

// runNFSServer serves a shared volume until ctx ends.
func runNFSServer(ctx context.Context, o Options, config *rest.Config, log logr.Logger) error {
	pod, err := os.Hostname()
	if err != nil {
		return err
	}
	name := strings.TrimSuffix(pod, "-0") // of the StatefulSet
	scheme, err := newScheme()
	if err != nil {
		return err
	}
	// Discovery would lengthen each failover.
	mapper := meta.NewDefaultRESTMapper(nil)
	mapper.Add(v1alpha1.GroupVersion.WithKind("NVMeVolumeAttachment"), meta.RESTScopeNamespace)
	config.QPS = -1
	c, err := client.New(config, client.Options{Scheme: scheme, Mapper: mapper})
	if err != nil {
		return err
	}
	changes, err := listwatch.Clients(config, scheme, o.Namespace, name)
	if err != nil {
		return err
	}
	s := server.Server{
		Node: o.NodeID, Log: log,
		Attachments: server.Kube{Client: c, Changes: changes, Namespace: o.Namespace, Server: name},
		Open:        (&serverParts{name: name, threads: o.NFSThreads, log: log}).open,
	}
	s.Run(outlastClients(ctx, log))
	return nil
}

// outlastClients returns a context that ends after ctx, when the pods of a host that shuts down have saved their data.
func outlastClients(ctx context.Context, log logr.Logger) context.Context {
	const hostRunDir = "/proc/1/root/run"
	serving, stop := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() {
		defer stop()
		if err := nodeshutdown.AwaitClients(serving, systemd.Dir(filepath.Join(hostRunDir, "systemd")), hostRunDir); err != nil {
			log.Error(err, "the server may end before its clients on this node")
		}
	})
	return serving
}

// serverParts keeps what an earlier attempt has opened, so that nothing is mounted twice.
type serverParts struct {
	name    string
	threads int
	log     logr.Logger
	kernel  *nfsd.Server
}

func (p *serverParts) open(ctx context.Context) (none server.Parts, _ error) {
	if p.kernel == nil {
		dirs, err := layout.Prepare(serverVolumeDir, p.name)
		if err != nil {
			return none, err
		}
		if p.kernel, err = nfsd.Open(ctx, nfsd.Options{Dirs: dirs, Scratch: serverScratchDir, Threads: p.threads, Log: p.log}); err != nil {
			return none, err
		}
	}
	key, err := nodekey.Open(filepath.Join(p.kernel.StateDir(), "server.key"))
	if err != nil {
		return none, err
	}
	disk, err := server.OpenDisk(p.kernel.StateDir())
	return server.Parts{NFS: p.kernel, Disk: disk, Key: key}, err
}
