package app

import (
	"net"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/controller/report"
	"github.com/distort-io/distort/modules/agent/internal/endpoint"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/export/nfs"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvm"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvol"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvol/spdkdrive"
	"github.com/distort-io/distort/modules/agent/internal/storage/zfs"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk"
)

// Backends are the node as the controllers see it.
type Backends struct {
	Hardware inventory.Drives
	Prober   report.Prober
	Drivers  storage.Registry
	Exports  export.Backends
	Portals  export.Portals
	// Endpoints chooses the addresses of Portals.
	Endpoints *endpoint.Selector
}

// NewBackends registers the storage drivers and the targets that the host has. secrets reads
// without a cache.
func NewBackends(host Host, o Options, cache, secrets client.Reader) (Backends, error) {
	kernel := export.NewKernel(host.Target).WithKeyring(host.Keyring).WithCounters(host.Counters).WithLocalDevices(host.LocalDevices)
	b := Backends{Hardware: host.Hardware, Prober: host.Media, Drivers: storage.Registry{}, Exports: export.NewBackends(kernel)}
	if s := host.SPDK; s != nil {
		drives, err := spdkdrive.New(spdkdrive.Config{Kernel: s.Kernel, Bus: s.Bus, Prober: host.Media, Client: s.Client, Known: objects.KnownDrives(cache)})
		if err != nil {
			return Backends{}, err
		}
		b.Hardware, b.Prober = drives, drives
		if host.Caches != nil {
			host.Caches.SPDK = drives
		}
		b.Exports[v1alpha1.BackendSPDK] = export.NewSPDK(spdk.New(s.Client, spdk.WithKeyDir(s.KeyDir)))
		b.Drivers[backend.Lvol] = lvol.NewDriver(cache, drives)
	}
	b.Drivers[backend.GPT] = gpt.NewDriver(cache, b.Hardware, host.Manager)
	if host.LVM != nil {
		b.Drivers[backend.LVM], b.Drivers[backend.LVMThin] = lvm.NewDriver(cache, b.Hardware, host.LVM), lvm.NewThin(cache, b.Hardware, host.LVM)
	}
	b.Drivers[backend.ZFS] = &zfs.Driver{Owner: zfs.Owner{Client: cache, NodeName: o.NodeName, ZFS: host.ZFS}, Secrets: secrets, Namespace: o.Namespace}

	b.Endpoints = endpoint.New(cache, o.NodeName, host.Hardware, net.DefaultResolver)
	b.Portals = export.WithTLS(export.NewHostPortals(b.Endpoints, o.TCPPort, o.RDMAPort), o.TLSPort)
	if host.NFS != nil {
		b.Exports[host.NFS.Name()], b.Portals = host.NFS, nfs.WithPortals(b.Portals, export.NewHostPortals(endpoint.NFS{Selector: b.Endpoints}, nfs.Port, o.RDMAPort), host.NFS)
	}
	return b, nil
}
