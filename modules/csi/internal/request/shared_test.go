package request_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

func parseCreate(parameters class, all ...*capability) (request.CreateVolume, error) {
	return request.ParseCreateVolume(valid(func(r *create) { r.Parameters, r.VolumeCapabilities = parameters, all }), defaults)
}

func TestOnlyAFilesystemForManyOnABlockClassIsShared(t *testing.T) {
	for name, c := range map[string]struct {
		parameters class
		asked      []*capability
		shared     bool
		mode       v1alpha1.AccessMode
	}{
		"many writers":           {nil, []*capability{mount(writers, "")}, true, v1alpha1.ReadWriteOnce},
		"among other modes":      {nil, []*capability{mount(writer, ""), mount(writers, "")}, true, v1alpha1.ReadWriteOnce},
		"options of both mounts": {nil, []*capability{mount(writers, "xfs", "nconnect=4,logbufs=8")}, true, v1alpha1.ReadWriteOnce},
		"replicas":               {class{"replicas": "2"}, []*capability{mount(writers, "")}, true, v1alpha1.ReadWriteOnce},
		"one writer":             {nil, []*capability{mount(multiWriter, "")}, false, v1alpha1.ReadWriteOnce},
		"raw":                    {class{"allow-multi-writer": "true"}, []*capability{block(writers)}, false, v1alpha1.ReadWriteMany},
		"a dataset": {
			class{"target-backend": "zfs", "transport": "nfs", "nfs-export-cidrs": "10.0.0.0/8"}, []*capability{mount(writers, "")}, false, v1alpha1.ReadWriteMany,
		},
	} {
		if got, err := parseCreate(c.parameters, c.asked...); err != nil || got.Shared != c.shared || got.Access.Mode != c.mode {
			t.Errorf("%s: shared: %t, access %+v, %v; want %t and %s", name, got.Shared, got.Access, err, c.shared, c.mode)
		}
	}
}

func TestASharedVolumeIsRefusedWhatOneOfItsMountsCannotDo(t *testing.T) {
	for says, c := range map[string]*capability{
		"mounts are hard":      mount(writers, "", "soft"),
		"NFS 4.0":              mount(writers, "", "vers=4.0"),
		"not allowed for ext4": mount(writers, "", "logbufs=8"),
		`filesystem "nfs"`:     mount(writers, "nfs"),
	} {
		if _, err := parseCreate(nil, c); !errors.Is(err, request.ErrInvalid) || !strings.Contains(err.Error(), says) {
			t.Errorf("got %v, want ErrInvalid that says %q", err, says)
		}
	}
}

func TestOnlyAnUnpublishKeepsTheSharedHandle(t *testing.T) {
	for id, shared := range map[string]bool{ours.String(): false, "shared-" + ours.String(): true} {
		want := request.Publish{Volume: ours, NodeID: "node", Shared: shared, Access: request.Access{Type: v1alpha1.AccessMount, Mode: v1alpha1.ReadWriteMany}}
		if shared {
			want.Access.Mode = v1alpha1.ReadWriteOnce
		}
		publish, err := request.ParsePublish(&csi.ControllerPublishVolumeRequest{VolumeId: id, NodeId: "node", VolumeCapability: mount(writers, "")}, namespace)
		if err != nil || publish != want {
			t.Errorf("publish of %s: %+v, %v, want %+v", id, publish, err, want)
		}
		unpublish, err := request.ParseUnpublish(&csi.ControllerUnpublishVolumeRequest{VolumeId: id}, namespace)
		if err != nil || unpublish.Volume.String() != id {
			t.Errorf("unpublish of %s: %+v, %v", id, unpublish, err)
		}
	}
}
