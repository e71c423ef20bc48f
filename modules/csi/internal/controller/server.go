package controller

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/container-storage-interface/spec/lib/go/csi"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/attach"
	"github.com/distort-io/distort/modules/csi/internal/controller/inventory"
	"github.com/distort-io/distort/modules/csi/internal/controller/noderequest"
	"github.com/distort-io/distort/modules/csi/internal/controller/origin"
	"github.com/distort-io/distort/modules/csi/internal/controller/protection"
	"github.com/distort-io/distort/modules/csi/internal/controller/snapshots"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/controller/unbound"
	"github.com/distort-io/distort/modules/csi/internal/controller/volumes"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// Options configure a Server. Every field is required but Authentication, SharedVolumes and NewAttachmentID.
type Options struct {
	// Namespace holds the objects of volumes and attachments that have one.
	Namespace string
	// Defaults apply where a request says nothing.
	Defaults request.Defaults
	// DefaultDomain is the network domain of a storage node that no StorageNode
	// describes.
	DefaultDomain v1alpha1.DomainName
	// Authentication applies to volumes that name none; empty means preferred.
	Authentication v1alpha1.Authentication
	// SharedVolumes is true if distort-manager runs NFS servers.
	SharedVolumes bool
	// Cache holds the informers of NVMePartition, Volume, VolumeMirror, NVMeVolumeAttachment,
	// CSINode and of the inventory; CacheOptions says how to create it.
	Cache cache.Cache
	// Client reads from Cache and writes to the API server; Live reads from the
	// API server.
	Client client.Client
	Live   client.Reader
	// NewAttachmentID returns a random UUID; nil means the usual generator.
	NewAttachmentID func() string
}

func (o Options) validate() error {
	present := []bool{
		o.Namespace != "", o.Defaults.Backend != "", o.Defaults.TopologyKey != "", o.DefaultDomain != "",
		o.Cache != nil, o.Client != nil, o.Live != nil,
	}
	if slices.Contains(present, false) {
		return errors.New("controller service: namespace, defaults, default domain, cache, client and live reader are required")
	}
	return nil
}

// Server implements csi.ControllerServer and csi.GroupControllerServer.
type Server struct {
	csi.UnimplementedControllerServer
	csi.UnimplementedGroupControllerServer

	namespace     string
	defaults      request.Defaults
	sharedVolumes bool

	locks      *store.Locks
	store      *store.Store
	inventory  *inventory.Inventory
	protection *protection.Guard
	nodes      *noderequest.Sender
	origins    *origin.Finder

	provisioner *volumes.Provisioner
	deleter     *volumes.Deleter
	expander    *volumes.Expander
	modifier    *volumes.Modifier
	sweeper     *unbound.Sweeper
	volumes     *volumes.Catalog
	attacher    *attach.Attacher
	snapshotter *snapshots.Snapshotter
	groups      *snapshots.Groups
	snapshots   snapshots.Catalog
}

var (
	_ csi.ControllerServer      = (*Server)(nil)
	_ csi.GroupControllerServer = (*Server)(nil)
)

// New registers what the service needs with the cache, which the caller starts.
func New(ctx context.Context, o Options) (*Server, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	o.Defaults.Namespace = o.Namespace
	if o.Authentication == "" {
		o.Authentication = v1alpha1.AuthenticationPreferred
	}
	if o.NewAttachmentID == nil {
		o.NewAttachmentID = store.NewUUID
	}
	guard, err := protection.New(ctx, o.Cache, o.Client, o.Live, o.Namespace)
	if err != nil {
		return nil, err
	}
	objects, err := store.New(ctx, store.Options{Namespace: o.Namespace, Cache: o.Cache, Client: o.Client, Live: o.Live, Protection: guard})
	if err != nil {
		return nil, err
	}
	inv, err := inventory.New(ctx, o.Cache, o.Client, o.DefaultDomain)
	if err != nil {
		return nil, err
	}
	locks := &store.Locks{}
	nodes := noderequest.NewSender(objects)
	return &Server{
		namespace:     o.Namespace,
		defaults:      o.Defaults,
		sharedVolumes: o.SharedVolumes,

		locks:      locks,
		store:      objects,
		inventory:  inv,
		protection: guard,
		nodes:      nodes,
		origins:    origin.NewFinder(objects),

		provisioner: volumes.NewProvisioner(objects, inv, nodes, o.Authentication),
		deleter:     volumes.NewDeleter(objects),
		expander:    volumes.NewExpander(objects, inv, o.Authentication),
		modifier:    volumes.NewModifier(objects, o.Authentication),
		sweeper:     unbound.NewSweeper(objects, inv, o.Defaults),
		volumes:     volumes.NewCatalog(objects, inv),
		attacher:    attach.New(objects, attach.Options{Authentication: o.Authentication, SharedVolumes: o.SharedVolumes, NewAttachmentID: o.NewAttachmentID}),
		snapshotter: snapshots.NewSnapshotter(objects, nodes),
		groups:      snapshots.NewGroups(objects, nodes, locks),
		snapshots:   snapshots.NewCatalog(objects),
	}, nil
}

// Run does the work that no call asks for, until the context of New ends.
func (s *Server) Run(ctx context.Context) {
	var running sync.WaitGroup
	running.Go(func() { s.protection.Run(ctx) })
	running.Go(func() { s.sweeper.Run(ctx) })
	running.Wait()
}

// Origin reports to which trace a call belongs, as far as the cache knows.
func (s *Server) Origin(ctx context.Context, call any) telemetry.Origin {
	return s.origins.Of(ctx, call)
}

// CacheOptions returns the options of a cache that sees what the service needs.
// Of the namespaced objects of volumes, it sees only those in the driver's namespace.
func CacheOptions(scheme *runtime.Scheme, namespace string) cache.Options {
	byObject := inventory.ByObject()
	byObject[&corev1.PersistentVolumeClaim{}] = unbound.ClaimCache()
	return cache.Options{
		Scheme:            scheme,
		DefaultNamespaces: map[string]cache.Config{namespace: {}},
		ByObject:          byObject,
		DefaultTransform:  cache.TransformStripManagedFields(),
	}
}
