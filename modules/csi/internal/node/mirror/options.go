package mirror

import (
	"context"
	"errors"
	"time"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/extents"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// Errors that callers branch on.
var (
	// ErrAway: the volume does not serve I/O now.
	ErrAway = legs.ErrAway
	// ErrNotHolder: this node does not hold the volume, or not by that ID.
	ErrNotHolder = errors.New("not the holder")
)

// Objects are the mirrors in the control plane. kube.Client is the real implementation.
type Objects interface {
	// Get reads from the API server, and returns nil if there is no such mirror.
	Get(context.Context, handle.Handle) (*v1alpha1.VolumeMirror, error)
	// Update writes the status, unless the mirror has changed since it was read.
	Update(context.Context, *v1alpha1.VolumeMirror) error
	// Leg reads the attachment of a replica.
	Leg(context.Context, *v1alpha1.VolumeMirror, *v1alpha1.Replica) (record.Leg, error)
	// Holes asks the storage node for the unallocated ranges of a replica, and waits for the answer. With the ID of a
	// checkpoint in since, the answer also has the ranges that were not written since then. An older agent never answers.
	Holes(ctx context.Context, leg record.Leg, since string) (v1alpha1.Holes, error)
	// Count has the storage node begin new counters of the writes to a replica, and reports whether it can.
	Count(context.Context, record.Leg, v1alpha1.CheckpointRequest) (bool, error)
	// Held returns the mirrors that this node holds, as far as a watch has shown. It returns nil before the watch has
	// begun. Callers must not modify the mirrors.
	Held() map[handle.Handle]*v1alpha1.VolumeMirror
	// Watched returns one of the mirrors that Held returns, or nil.
	Watched(handle.Handle) *v1alpha1.VolumeMirror
}

// noObjects are the Objects of a node that cannot mirror. Nothing else is asked about a mirror that does not exist.
type noObjects struct{ Objects }

func (noObjects) Get(context.Context, handle.Handle) (*v1alpha1.VolumeMirror, error) { return nil, nil }
func (noObjects) Watched(handle.Handle) *v1alpha1.VolumeMirror                       { return nil }
func (noObjects) Held() map[handle.Handle]*v1alpha1.VolumeMirror                     { return nil }

// Contents knows what is above the mirror of a volume that pods use. Its calls may wait for the volume's I/O.
type Contents interface {
	// Flush writes out the page cache.
	Flush(context.Context, handle.Handle) error
	// Files visits the ranges that are known to have data, with offsets from the start of the replicas. A raw volume has none.
	Files(context.Context, handle.Handle, func(extents.Extent)) error
}

// Options configure Mirrors. The fields up to Disks are required, unless Objects is nil: the node then holds no mirror.
type Options struct {
	NodeID  string
	Store   record.Store
	Objects Objects
	Links   legs.Links
	Mapper  devmapper.Mapper
	Disks   disk.Host
	// Contents may be nil.
	Contents Contents
	// Timeout is how long one call waits for a device or a connection. 0 means 15 s.
	Timeout time.Duration
	// Rate is how many bytes of volumes all rebuilds and verifications may get through in a second. 0 means any.
	Rate int64
	// Changed is called when a job has ended or has progress to record, so that Repair has work.
	Changed func()
	Log     logr.Logger
	// Tracer makes spans of failovers and rebuilds. nil makes none.
	Tracer *telemetry.Tracer
}
