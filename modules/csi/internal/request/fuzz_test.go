package request_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/protobuf/proto"

	"github.com/distort-io/distort/modules/csi/internal/request"
)

// parse reads bytes as a request of some call; what is none has no error.
func parse[R any, P interface {
	*R
	proto.Message
}, T any](wire []byte, parser func(P, string) (T, error)) (err error) {
	if r := P(new(R)); proto.Unmarshal(wire, r) == nil {
		_, err = parser(r, "ns")
	}
	return err
}

func FuzzEveryRefusalIsShortAndHasAKind(f *testing.F) {
	const volume = "partition:ns:pvc-1:11111111-0000-4000-8000-000000000001"
	for _, r := range []proto.Message{
		&csi.ControllerPublishVolumeRequest{VolumeId: volume, NodeId: "node", VolumeCapability: mount(writer, "ext4")},
		&csi.ControllerModifyVolumeRequest{VolumeId: volume, MutableParameters: map[string]string{"compression": "lz4"}},
		&csi.CreateSnapshotRequest{SourceVolumeId: volume, Name: "s"},
		&csi.CreateVolumeGroupSnapshotRequest{SourceVolumeIds: []string{volume}, Name: "g"},
		&csi.ListSnapshotsRequest{SourceVolumeId: volume, MaxEntries: 1},
	} {
		wire, err := proto.Marshal(r)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(wire)
	}
	kinds := []error{request.ErrInvalid, request.ErrBadClass, request.ErrOutOfRange, request.ErrNoVolume, request.ErrNoSnapshot, request.ErrBadToken}
	f.Fuzz(func(t *testing.T, wire []byte) {
		for _, err := range []error{
			parse(wire, request.ParsePublish), parse(wire, request.ParseUnpublish), parse(wire, request.ParseValidate), parse(wire, request.ParseModify),
			parse(wire, request.ParseCreateSnapshot), parse(wire, request.ParseCreateGroupSnapshot), parse(wire, request.ParseListSnapshots),
			parse(wire, func(r *csi.GetCapacityRequest, _ string) (request.Capacity, error) {
				return request.ParseCapacity(r, defaults)
			}),
		} {
			if err != nil && (len(err.Error()) > 4096 || !slices.ContainsFunc(kinds, func(kind error) bool { return errors.Is(err, kind) })) {
				t.Errorf("refused with %v", err)
			}
		}
	})
}
