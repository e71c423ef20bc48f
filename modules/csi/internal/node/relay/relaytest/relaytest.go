// Package relaytest has one VolumeMirror in memory, as the plugin of one node sees it.
package relaytest

import (
	"context"
	"errors"
	"strconv"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/relay"
)

// Objects stands in for kube.Client. Its watches are never behind.
type Objects struct {
	// Fault, when set, is asked before "get mirror" and "update mirror". An error is the call's answer. It is called without locks.
	Fault func(op string) error

	nodeID  string
	volume  handle.Handle
	mu      sync.Mutex
	object  *v1alpha1.VolumeMirror
	version int
}

var _ relay.Objects = (*Objects)(nil)

// New returns the objects of a node. The volume is raw and ReadWriteMany, and has this status.
func New(nodeID string, volume handle.Handle, status v1alpha1.VolumeMirrorStatus) *Objects {
	object := &v1alpha1.VolumeMirror{Status: status, Spec: v1alpha1.VolumeMirrorSpec{
		Replicas: 1, MinCurrentReplicas: 1, Partition: &v1alpha1.NVMePartitionSpec{AccessMode: v1alpha1.ReadWriteMany},
	}}
	object.Name, object.ResourceVersion = volume.Name, "0"
	return &Objects{nodeID: nodeID, volume: volume, object: object}
}

// Mirror returns a copy of the object.
func (f *Objects) Mirror() *v1alpha1.VolumeMirror {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.object.DeepCopy()
}

// Change is a write of another program.
func (f *Objects) Change(change func(*v1alpha1.VolumeMirror)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change(f.object)
	f.nextVersion()
}

func (f *Objects) nextVersion() {
	f.version++
	f.object.ResourceVersion = strconv.Itoa(f.version)
}

func (f *Objects) fault(op string) error {
	if f.Fault == nil {
		return nil
	}
	return f.Fault(op)
}

// Get implements relay.Objects.
func (f *Objects) Get(_ context.Context, h handle.Handle) (*v1alpha1.VolumeMirror, error) {
	if err := f.fault("get mirror"); err != nil || h != f.volume {
		return nil, err
	}
	return f.Mirror(), nil
}

// Update implements relay.Objects. It gives o the new resourceVersion, as a client does.
func (f *Objects) Update(_ context.Context, o *v1alpha1.VolumeMirror) error {
	if err := f.fault("update mirror"); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if o.ResourceVersion != f.object.ResourceVersion {
		return apierrors.NewConflict(schema.GroupResource{}, o.Name, errors.New("the object has been modified"))
	}
	f.object.Status = *o.Status.DeepCopy()
	f.nextVersion()
	o.ResourceVersion = f.object.ResourceVersion
	return nil
}

// Watched implements relay.Objects.
func (f *Objects) Watched(h handle.Handle) *v1alpha1.VolumeMirror { return f.Held()[h] }

// Held has the mirror if the node is its holder.
func (f *Objects) Held() map[handle.Handle]*v1alpha1.VolumeMirror {
	o := f.Mirror()
	return f.selected(o, o.Status.Holder)
}

// Seconded implements relay.Objects.
func (f *Objects) Seconded() map[handle.Handle]*v1alpha1.VolumeMirror {
	o := f.Mirror()
	return f.selected(o, o.Status.SecondNode)
}

func (f *Objects) selected(o *v1alpha1.VolumeMirror, user *v1alpha1.MirrorHolder) map[handle.Handle]*v1alpha1.VolumeMirror {
	all := map[handle.Handle]*v1alpha1.VolumeMirror{}
	if user != nil && user.NodeID == f.nodeID {
		all[f.volume] = o
	}
	return all
}
