package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/disk"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/gate"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/pace"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/policy"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/spans"
)

// volume is one mirror. Its lock must be held to use the fields from layout on, and to change the file.
type volume struct {
	node   *node
	handle handle.Handle
	log    logr.Logger
	lock   chan struct{}
	users  int

	file *record.File
	gate *gate.Gate
	pace pace.Tracker
	jobs jobs
	// idle is true if the last repair has succeeded, and has left nothing to do.
	idle atomic.Bool

	layout      *gate.Layout
	checkpoints checkpoints
	spans       spans.Notes
	// idleVersion is the resourceVersion of the object for which the last reconcile has left nothing to do, or empty.
	idleVersion string
	// mayBeSuspended is true from the plugin's start until it has checked that the last plugin left no drain unfinished.
	mayBeSuspended bool
}

func newVolume(n *node, h handle.Handle, file *record.File) *volume {
	v := &volume{node: n, handle: h, log: n.Log.WithValues("volume", h.Name), lock: make(chan struct{}, 1), file: file}
	v.gate = gate.New(n.devices, file, v.log)
	v.layout = gate.NewLayout(v.gate)
	v.jobs = jobs{volume: h.Name, ended: n.Changed}
	v.checkpoints = checkpoints{v: v}
	v.spans = spans.Notes{Tracer: n.Tracer, Volume: h.Name}
	return v
}

// get reads the volume's object from the API server. It fails unless this node holds the volume by that ID.
func (v *volume) get(ctx context.Context, holder string) (*v1alpha1.VolumeMirror, error) {
	o, err := v.node.Objects.Get(ctx, v.handle)
	if err == nil && !policy.HeldBy(o, v.node.NodeID, holder) {
		err = fmt.Errorf("%w: node %s does not hold volume %s by the ID %s any more", ErrNotHolder, v.node.NodeID, v.handle.Name, holder)
	}
	return o, err
}

// update changes the latest status, as long as this node holds the volume.
func (v *volume) update(ctx context.Context, change func(*v1alpha1.VolumeMirrorStatus)) error {
	return retryChanges(func() error {
		o, err := v.get(ctx, v.file.Load().Holder)
		if err != nil {
			return err
		}
		change(&o.Status)
		return v.node.Objects.Update(ctx, o)
	})
}

// retryChanges calls do again while the object or a device changes under it, but only a few times.
func retryChanges(do func() error) (err error) {
	const attempts = 8
	for range attempts {
		err = do()
		if !apierrors.IsConflict(err) && !errors.Is(err, legs.ErrChanged) {
			break
		}
	}
	return err
}

// observe reads the devices of a state, and the links of its members.
func (v *volume) observe(s *record.State) (members []policy.Member, devices gate.Devices, err error) {
	devices, err = v.node.devices.Devices(s)
	if err != nil {
		return nil, nil, err
	}
	for _, leg := range s.Members {
		m, err := v.observeLeg(leg, devices)
		if err != nil {
			return nil, nil, err
		}
		members = append(members, m)
	}
	return members, devices, nil
}

// observeLeg counts a leg that is too slow as away.
func (v *volume) observeLeg(leg record.Leg, devices gate.Devices) (policy.Member, error) {
	link, err := v.node.Links.Observe(leg)
	return policy.Member{
		Leg: leg, Queue: link.Queue, Away: cmp.Or(link.Away, v.pace.Slow(leg)), Refuses: link.Refuses, Health: devices.Health(link.Queue.Number),
	}, err
}

// converge completes the devices of the state.
func (v *volume) converge(ctx context.Context) error {
	_, err := v.layout.Converge(ctx, gate.Whole)
	return err
}

// flush makes all writes durable on all members that a gate has acknowledged.
func (v *volume) flush(ctx context.Context, gateDevice devmapper.Device) error {
	return disk.Use(ctx, v.node.Disks, gateDevice.Path, disk.Disk.Sync)
}

// checkServes returns ErrAway if a volume has too few members for writing.
func checkServes(s *record.State) error {
	if !s.Serves() {
		return fmt.Errorf("%w: %d are current, and the class demands %d for writing", ErrAway, len(s.Members), s.MinCurrent)
	}
	return nil
}
