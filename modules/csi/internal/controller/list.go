package controller

import (
	"context"
	"fmt"
	"slices"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// maxPage bounds the entries of a page whose caller does not: at a few hundred
// bytes each they stay well below the 4 MiB of a gRPC message.
const maxPage = 4000

// ListVolumes lists the volumes that have been made, oldest first, with the
// nodes that they are published to.
func (s *Server) ListVolumes(ctx context.Context, r *csi.ListVolumesRequest) (*csi.ListVolumesResponse, error) {
	page, err := request.ParsePage(r.GetMaxEntries(), r.GetStartingToken())
	if err != nil {
		return nil, toStatus(err)
	}
	listed, next, err := s.list(ctx, page, func(v1alpha1.Slice) (bool, error) { return true, nil })
	if err != nil {
		return nil, toStatus(err)
	}
	response := &csi.ListVolumesResponse{NextToken: next}
	for i, p := range listed {
		volume, nodes, err := s.describe(ctx, p)
		if err != nil {
			return nil, toStatus(err)
		}
		entries := []*csi.ListVolumesResponse_Entry{listEntry(volume, nodes)}
		// external-attacher repeats the publish of each node that is not listed under the ID of its PersistentVolume.
		shared, clients, err := shares{s}.describe(ctx, p, volume)
		if err != nil {
			return nil, toStatus(err)
		}
		if len(clients) > 0 {
			entries = append(entries, listEntry(shared, clients))
		}
		if page.Max == 1 {
			entries = entries[len(entries)-1:] // a token cannot point between the two IDs of a volume
		}
		if overflows := page.Max > 0 && len(response.Entries)+len(entries) > page.Max; overflows {
			response.NextToken = position(listed[i-1]).String()
			break
		}
		response.Entries = append(response.Entries, entries...)
	}
	return response, nil
}

func listEntry(volume *csi.Volume, nodes []string) *csi.ListVolumesResponse_Entry {
	return &csi.ListVolumesResponse_Entry{Volume: volume, Status: &csi.ListVolumesResponse_VolumeStatus{PublishedNodeIds: nodes}}
}

// ControllerGetVolume describes one volume as ListVolumes does.
func (s *Server) ControllerGetVolume(ctx context.Context, r *csi.ControllerGetVolumeRequest) (*csi.ControllerGetVolumeResponse, error) {
	p, err := s.volumeOf(ctx, r.GetVolumeId())
	if err != nil {
		return nil, toStatus(err)
	}
	volume, nodes, err := s.describe(ctx, p)
	if err == nil && request.IsShared(r.GetVolumeId()) {
		volume, nodes, err = shares{s}.describe(ctx, p, volume)
	}
	if err != nil {
		return nil, toStatus(err)
	}
	return &csi.ControllerGetVolumeResponse{
		Volume: volume, Status: &csi.ControllerGetVolumeResponse_VolumeStatus{PublishedNodeIds: nodes},
	}, nil
}

// list cuts a page out of the volumes that are wanted and have been made; one
// that is still being made was never told to anybody. The objects are the
// cache's own and must not be changed.
func (s *Server) list(ctx context.Context, page request.Page, wanted func(v1alpha1.Slice) (bool, error)) (listed []v1alpha1.Slice, next string, err error) {
	all, err := s.all(ctx)
	if err != nil {
		return nil, "", err
	}
	for _, p := range all {
		if !p.IsCarved() || model.Of(p).Filling() || v1alpha1.OnlySnapshotsRemain(p) || position(p).Compare(page.After) <= 0 {
			continue
		}
		switch ok, err := wanted(p); {
		case err != nil:
			return nil, "", err
		case ok:
			listed = append(listed, p)
		}
	}
	slices.SortFunc(listed, func(a, b v1alpha1.Slice) int { return position(a).Compare(position(b)) })
	most := maxPage
	if page.Max > 0 {
		most = min(most, page.Max)
	}
	if len(listed) > most {
		listed = listed[:most]
		next = position(listed[most-1]).String()
	}
	return listed, next, nil
}

// all lists the volumes of all kinds, in no order. A replica is no volume of its own.
func (s *Server) all(ctx context.Context) (all []v1alpha1.Slice, err error) {
	for _, list := range []client.ObjectList{&v1alpha1.NVMePartitionList{}, &v1alpha1.VolumeList{}, &v1alpha1.VolumeMirrorList{}} {
		// The cache has only the partitions of the driver's namespace.
		if err = s.client.List(ctx, list, client.UnsafeDisableDeepCopy); err == nil {
			err = meta.EachListItem(list, func(o runtime.Object) error {
				if _, replica := v1alpha1.ReplicaOf(o.(v1alpha1.Slice)); !replica {
					all = append(all, o.(v1alpha1.Slice))
				}
				return nil
			})
		}
		if err != nil {
			return nil, fmt.Errorf("list volumes: %w", err)
		}
	}
	return all, nil
}

func position(p v1alpha1.Slice) request.Position {
	return request.Position{Created: p.GetCreationTimestamp().Unix(), Name: p.GetName()}
}

// describe reports what a volume is and which nodes have, get or lose access.
func (s *Server) describe(ctx context.Context, p v1alpha1.Slice) (volume *csi.Volume, nodes []string, err error) {
	domains, err := s.inventory.Domains(ctx, p)
	if err != nil {
		return nil, nil, err
	}
	nodes, err = s.publishedNodes(ctx, p)
	return s.described(p, domains), nodes, err
}

// described is a volume as the driver describes it to its callers.
func (s *Server) described(p v1alpha1.Slice, domains eligibility.Domains) *csi.Volume {
	volume := &csi.Volume{VolumeId: model.HandleOf(p).String(), CapacityBytes: capacityOf(p)}
	for _, domain := range domains {
		volume.AccessibleTopology = append(volume.AccessibleTopology, &csi.Topology{Segments: map[string]string{s.defaults.TopologyKey: string(domain)}})
	}
	return volume
}

// capacityOf is how many bytes the volume's user has.
func capacityOf(p v1alpha1.Slice) int64 {
	return max(0, p.GetActualSize()-v1alpha1.SecurityOf(p).Overhead())
}
