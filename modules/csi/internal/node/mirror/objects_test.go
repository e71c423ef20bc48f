package mirror

import (
	"context"
	"reflect"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/legs"
	"github.com/distort-io/distort/modules/csi/internal/node/mirror/record"
)

func (p *process) Get(context.Context, handle.Handle) (o *v1alpha1.VolumeMirror, err error) {
	opening := !p.mirrors.node.volumes.stateOf(volumeHandle).Open()
	err = p.effect("", func() error {
		if p.apiDown {
			return errIO
		}
		if o = p.object.DeepCopy(); p.sabotage == crashHidden && opening {
			o.Status.Open = false
		} else if p.sabotage == staleHidden && opening {
			for _, r := range o.Status.In(v1alpha1.ReplicaStale) {
				r.State = v1alpha1.ReplicaCurrent
			}
		}
		return nil
	})
	return o, err
}

func (p *process) Update(_ context.Context, o *v1alpha1.VolumeMirror) error {
	what := "record"
	for _, r := range o.Status.Replicas {
		what += " " + string(r.State)
	}
	return p.effect(what, func() error {
		switch {
		case p.apiDown:
			return errIO
		case p.lateAnswer:
			p.late, p.lateAnswer = o.DeepCopy(), false
			return errIO
		case p.sabotage == staleNotRecorded && p.object.Status.Open && len(o.Status.In(v1alpha1.ReplicaCurrent)) < len(p.current()):
			return nil
		}
		return p.write(o)
	})
}

func (m *model) write(o *v1alpha1.VolumeMirror) error {
	if o.ResourceVersion != m.object.ResourceVersion {
		return apierrors.NewConflict(schema.GroupResource{}, o.Name, errIO)
	}
	o.ResourceVersion = m.next()
	m.object = o.DeepCopy()
	return nil
}

func (p *process) Leg(_ context.Context, _ *v1alpha1.VolumeMirror, r *v1alpha1.Replica) (record.Leg, error) {
	leg := record.Leg{Name: r.Name, UID: string(r.UID), Node: r.Node, AttachmentID: r.AttachmentID}
	leg.Traceparent = "00-" + traceOf(r.AttachmentID) + "-b7ad6b7169203331-01"
	err := p.look(func() error {
		if p.sabotage != lostCacheHidden {
			leg.WriteCache = p.replicas[r.Name].admittedWith
		}
		return nil
	})
	return leg, err
}

func (p *process) Holes(_ context.Context, leg record.Leg, since string) (found v1alpha1.Holes, err error) {
	err = p.look(func() error {
		r := p.replicas[leg.Name]
		for region := range regions {
			chunk := v1alpha1.ByteRange{Offset: int64(region) * record.ChunkSize, Length: record.ChunkSize}
			if !r.allocated[region] && r.data[region] == 0 {
				found.Ranges = append(found.Ranges, chunk)
			}
			if written := r.counters[since+r.cache]; written != nil && !written[region] {
				found.Unchanged = append(found.Unchanged, chunk)
			}
		}
		return nil
	})
	return found, err
}

func (p *process) Count(_ context.Context, leg record.Leg, request v1alpha1.CheckpointRequest) (bool, error) {
	return true, p.effect("", func() error {
		r := p.replicas[leg.Name]
		if p.apiDown || r.silent || r.admitted != leg.AttachmentID {
			return legs.ErrChanged
		}
		r.counters = map[string]*[regions]bool{request.Keep + r.cache: r.counters[request.Keep+r.cache], request.ID + r.cache: {}}
		return nil
	})
}

func (p *process) Held() map[handle.Handle]*v1alpha1.VolumeMirror {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.object.Status.Holder.ID != p.holder { // each holder stands for another node
		return map[handle.Handle]*v1alpha1.VolumeMirror{}
	}
	return map[handle.Handle]*v1alpha1.VolumeMirror{volumeHandle: p.object.DeepCopy()}
}

// manage does what distort-manager and the agents do: new attachments, and the start of a rebuild.
func (m *model) manage() {
	o := m.object.DeepCopy()
	for i := range o.Status.Replicas {
		r := &o.Status.Replicas[i]
		if stored := m.replicas[r.Name]; r.AttachmentID == "" && !stored.silent {
			r.AttachmentID, r.Granted = m.next(), true
			stored.admitted, stored.admittedWith = r.AttachmentID, stored.cache
		}
		rebuildable := r.State == v1alpha1.ReplicaStale && r.Granted && !m.replicas[r.Name].cut
		opened := !o.Status.Holder.Published || o.Status.Open && !o.Status.NeedsRestart
		if rebuildable && opened && len(o.Status.In(v1alpha1.ReplicaSyncing)) == 0 {
			r.Set(v1alpha1.ReplicaSyncing, "", time.Now())
		}
	}
	if !reflect.DeepEqual(o.Status.Replicas, m.object.Status.Replicas) {
		_ = m.write(o)
	}
}

func (p *process) Watched(h handle.Handle) *v1alpha1.VolumeMirror { return p.Held()[h] }
