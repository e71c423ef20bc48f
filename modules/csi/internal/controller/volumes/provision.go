package volumes

import (
	"context"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/inventory"
	"github.com/distort-io/distort/modules/csi/internal/controller/noderequest"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/snapshots"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// Provisioner creates volumes: empty ones, restores and clones.
type Provisioner struct {
	store     *store.Store
	inventory *inventory.Inventory
	creator   creator
	copier    copier
}

// NewProvisioner returns a Provisioner. The argument authentication applies to volumes that name none.
func NewProvisioner(s *store.Store, inv *inventory.Inventory, nodes *noderequest.Sender, authentication v1alpha1.Authentication) *Provisioner {
	objects := creator{store: s, inventory: inv, authentication: authentication}
	return &Provisioner{
		store:     s,
		inventory: inv,
		creator:   objects,
		copier: copier{
			store:          s,
			inventory:      inv,
			nodes:          nodes,
			creator:        objects,
			sources:        sources{store: s, snapshots: snapshots.NewCatalog(s)},
			mirrors:        mirrors{store: s, authentication: authentication},
			authentication: authentication,
		},
	}
}

// Create creates the volume of a request, or finds the one that an earlier call has created, and waits until it is exported.
// The argument limit is the request's limit_bytes.
func (p *Provisioner) Create(ctx context.Context, want request.CreateVolume, limit int64) (Description, error) {
	v, err := p.provision(ctx, want, limit)
	if err != nil {
		return Description{}, fmt.Errorf("create volume %q: %w", want.Name, err)
	}
	domains, err := p.inventory.Promise(ctx, v, want.Topology)
	if err != nil {
		return Description{}, err
	}
	// Kubernetes would take an empty list for all domains.
	if len(domains) == 0 {
		return Description{}, refusal.Newf(refusal.ErrNotYet, "no network domain reaches all replicas of volume %q; see spec.reachableFrom of their StorageNodes", want.Name)
	}
	if !domains.Meet(want.Topology) {
		return Description{}, refusal.Newf(refusal.ErrConflict, "volume %q is reachable from the network domains %v, requested are %v", want.Name, domains, want.Topology.Requisite)
	}
	description := Description{Handle: model.HandleOf(v), Bytes: store.UsableBytes(v), Domains: domains}
	if want.Shared {
		description.Handle = store.Shared(description.Handle)
		p.warnOfPlainText(ctx, want)
	}
	return description, nil
}

func (p *Provisioner) provision(ctx context.Context, want request.CreateVolume, limit int64) (v1alpha1.Slice, error) {
	if err := p.resolvePlacement(ctx, &want); err != nil {
		return nil, err
	}
	existing, err := p.findExisting(ctx, want)
	if err != nil {
		return nil, err
	}
	if err := p.cancelAbandonedCopy(ctx, want, existing); err != nil {
		return nil, err
	}
	if existing != nil {
		return p.creator.resume(ctx, want, existing)
	}
	if want.Source != nil {
		return p.copier.create(ctx, want, limit)
	}
	return p.creator.create(ctx, want)
}

// resolvePlacement completes the rules of a class that depend on the claim. It reads the claim from the API
// server, because a cache may not have its selected node yet.
func (p *Provisioner) resolvePlacement(ctx context.Context, want *request.CreateVolume) error {
	namespace, name, named := strings.Cut(want.RequestedBy, "/")
	if !named || !want.Placement.NeedsClaim() {
		return nil
	}
	claim := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "PersistentVolumeClaim"}}
	// The provisioner repeats its call for a deleted claim, to learn which volume it has to delete.
	if err := p.store.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, claim); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read PersistentVolumeClaim %s for its placement: %w", want.RequestedBy, err)
	}
	want.Rules = want.Placement.ForClaim(namespace, claim.Labels, claim.Annotations)
	return nil
}

// findExisting returns the volume that has the request's name, or nil. The kind of a copy's object does not follow
// from its request, so for a copy only the API server is believed that there is none.
func (p *Provisioner) findExisting(ctx context.Context, want request.CreateVolume) (v1alpha1.Slice, error) {
	var reader client.Reader = p.store.Client
	if want.Source != nil {
		reader = p.store.Live
	}
	for _, kind := range p.store.VolumeKinds {
		v, err := kind.Get(ctx, reader, want.ObjectName)
		if apierrors.IsNotFound(err) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("read %s %s: %w", kind.Name, want.ObjectName, err)
		}
		if !v1alpha1.Deleting(v) && !store.IsOrigin(v) {
			return v, nil
		}
	}
	return nil, nil
}

// warnOfPlainText tells the claim of a shared volume that the encryption of its class ends at the NFS server.
func (p *Provisioner) warnOfPlainText(ctx context.Context, want request.CreateVolume) {
	if want.Security.TLS || want.Security.Encrypted {
		p.store.Warn(ctx, store.Claim(want.RequestedBy), "NFSInPlainText",
			"The class encrypts the volume up to its NFS server. Between the server and the pods, only the pod network can encrypt the data")
	}
}
