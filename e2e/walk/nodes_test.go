package walk

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/measure/programs"
	"github.com/distort-io/distort/e2e/internal/walk"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// nodes stand in for the node plugins, and for the data on the devices. They follow what the objects say, so a
// wrong object gives wrong data.
type nodes struct {
	mu sync.Mutex
	// data is by the UID in the handle of a replica or snapshot.
	data map[types.UID]filesystem
	// staged is the name of the volume that a pod uses.
	staged, down string
	// held keeps all copies unfinished.
	held bool
}

// filesystem is zero on a blank device.
type filesystem struct {
	uuid  string
	bytes int64
	// files are separated by blanks.
	files string
}

func (n *nodes) setDown(node string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.down = node
}

func (c *cluster) HoldCopies() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.held = true
}

// ReleaseCopies finishes the copies that are held, since no event would make their holders look again.
func (c *cluster) ReleaseCopies() {
	c.until("the copies are released", func(ctx context.Context) (string, error) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.held = false
		var mirrors v1alpha1.VolumeMirrorList
		if err := c.API.List(ctx, &mirrors); err != nil {
			return "", err
		}
		for i := range mirrors.Items {
			err := client.IgnoreNotFound(c.hold(ctx, &mirrors.Items[i]))
			if apierrors.IsConflict(err) {
				return err.Error(), nil
			}
			if err != nil {
				return "", err
			}
		}
		return "", nil
	})
}

// runHolders does what the holder of each mirror does, until the test ends.
func (c *cluster) runHolders() {
	c.data = map[types.UID]filesystem{}
	var running sync.WaitGroup
	c.t.Cleanup(running.Wait)
	running.Go(func() {
		for ctx := c.t.Context(); ctx.Err() == nil; {
			if err := c.watchMirrors(ctx); err != nil && ctx.Err() == nil {
				c.t.Errorf("a holder has failed: %v", err)
				return
			}
		}
	})
}

func (c *cluster) watchMirrors(ctx context.Context) error {
	events, err := c.API.Watch(ctx, &v1alpha1.VolumeMirrorList{})
	if err != nil {
		return err
	}
	defer events.Stop()
	for event := range events.ResultChan() {
		if m, ok := event.Object.(*v1alpha1.VolumeMirror); ok {
			c.mu.Lock()
			err := c.hold(ctx, m)
			c.mu.Unlock()
			if client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
				return err
			}
		}
	}
	return nil
}

// hold opens or closes a mirror, gives replicas up, and rebuilds them.
func (c *cluster) hold(ctx context.Context, m *v1alpha1.VolumeMirror) error {
	h, before := m.Status.Holder, m.Status.DeepCopy()
	reached := slices.DeleteFunc(m.Status.In(v1alpha1.ReplicaCurrent), func(r *v1alpha1.Replica) bool { return !r.Granted || r.Node == c.down || r.Leaving })
	if h == nil || h.Releasing || h.NodeID == c.down || len(reached) == 0 {
		return nil
	}
	m.Status.Open = h.Published && c.staged == m.Name
	for _, r := range m.Status.In(v1alpha1.ReplicaCurrent) {
		if m.Status.Open && !slices.Contains(reached, r) {
			r.Set(v1alpha1.ReplicaStale, "its holder has given it up", time.Now())
		}
	}
	copied := map[types.UID]filesystem{}
	for _, r := range m.Status.In(v1alpha1.ReplicaSyncing) {
		source, err := c.content(ctx, *reached[0])
		if err != nil {
			return err
		}
		if c.held {
			r.Progress = 50
			continue
		}
		if source.bytes > m.Status.Size {
			source.files = "truncated"
		}
		copied[r.UID] = source
		r.Set(v1alpha1.ReplicaCurrent, "", time.Now())
	}
	if reflect.DeepEqual(&m.Status, before) {
		return nil
	}
	m.Summarize()
	err := c.API.Status().Update(ctx, m)
	if err == nil {
		maps.Copy(c.data, copied)
	}
	return err
}

// stored reads the NVMePartition or Volume with this name.
func (c *cluster) stored(ctx context.Context, name string) (o v1alpha1.Slice, err error) {
	for _, o = range []v1alpha1.Slice{&v1alpha1.NVMePartition{}, &v1alpha1.Volume{}} {
		if err = c.API.Get(ctx, client.ObjectKey{Namespace: programs.Namespace, Name: name}, o); !apierrors.IsNotFound(err) {
			break
		}
	}
	return o, err
}

// content is that of a replica. A clone is first read in the step that creates it, before its source changes.
func (c *cluster) content(ctx context.Context, r v1alpha1.Replica) (filesystem, error) {
	if known, ok := c.data[r.UID]; ok {
		return known, nil
	}
	o, err := c.stored(ctx, r.Name)
	if from := o.GetSource(); from.Snapshot != nil {
		c.data[r.UID] = c.data[from.Snapshot.UID]
	} else if from.Volume != nil {
		c.data[r.UID] = c.data[from.Volume.UID]
	}
	return c.data[r.UID], err
}

func (c *cluster) noteSnapshots() {
	var all v1alpha1.SnapshotList
	c.must(c.API.List(c.t.Context(), &all))
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range all.Items {
		if _, known := c.data[v1alpha1.OriginalUID(&s)]; !known {
			c.data[v1alpha1.OriginalUID(&s)] = c.data[s.Spec.Source.UID]
		}
	}
}

// use lets a pod read and change the filesystem on all current replicas, which must be equal.
func (c *cluster) use(v *walk.Volume, do func(v1alpha1.Slice, *filesystem) error) {
	c.t.Helper()
	c.until("the pod of "+v.Name+" uses its volume", func(ctx context.Context) (string, error) {
		c.mu.Lock()
		defer c.mu.Unlock()
		err := c.access(ctx, v, do)
		if apierrors.IsConflict(err) {
			return err.Error(), nil
		}
		return "", err
	})
}

func (c *cluster) access(ctx context.Context, v *walk.Volume, do func(v1alpha1.Slice, *filesystem) error) error {
	m := &v1alpha1.VolumeMirror{}
	o, err := v1alpha1.Slice(m), c.API.Get(ctx, client.ObjectKey{Name: v.Handle.Name}, m)
	if apierrors.IsNotFound(err) || m.AwaitsOrigin() {
		o, err = c.stored(ctx, v.Handle.Name)
	} else if err == nil {
		err = c.hold(ctx, m)
	}
	var all []filesystem
	for _, r := range model.Of(o).Current() {
		has, failure := c.content(ctx, r)
		all, err = append(all, has), cmp.Or(err, failure)
	}
	if all = slices.Compact(all); err != nil || len(all) != 1 {
		return cmp.Or(err, fmt.Errorf("the current replicas have %+v", all))
	}
	if err := do(o, &all[0]); err != nil {
		return err
	}
	for _, r := range model.Of(o).Current() {
		c.data[r.UID] = all[0]
	}
	return nil
}

func (c *cluster) setStaged(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.staged = name
}

// stage formats a blank volume, and mounts only the filesystem that is recorded.
func (c *cluster) stage(v *walk.Volume) {
	c.setStaged(v.Handle.Name)
	c.use(v, func(o v1alpha1.Slice, has *filesystem) error {
		switch record := o.GetFilesystemStatus(); {
		case record == nil && has.uuid == "":
			has.uuid = identity.FilesystemUUID(v.Handle.UID)
			return cmp.Or(grow(o, has), c.recordFormat(o, has.uuid))
		case record == nil, has.uuid == "", record.UUID != has.uuid && record.UUID != v1alpha1.AnyFilesystemUUID:
			return fmt.Errorf("the recorded filesystem is %+v, and the device has %q", record, has.uuid)
		}
		return grow(o, has)
	})
}

func (c *cluster) recordFormat(o v1alpha1.Slice, uuid string) error {
	carrier := client.Object(o)
	if model.Of(o).Mirror == nil {
		carrier = &v1alpha1.NVMeVolumeAttachment{ObjectMeta: metav1.ObjectMeta{Namespace: programs.Namespace, Name: identity.AttachmentName(string(o.GetUID()))}}
	}
	patch := fmt.Appendf(nil, `{"status":{"filesystem":{"type":"ext4","uuid":%q,"formatStartedAt":%[2]q,"formattedAt":%[2]q}}}`, uuid, time.Now().Format(time.RFC3339))
	return c.API.Status().Patch(c.t.Context(), carrier.DeepCopyObject().(client.Object), client.RawPatch(types.MergePatchType, patch))
}

func grow(o v1alpha1.Slice, has *filesystem) error {
	if has.bytes > o.GetActualSize() {
		return fmt.Errorf("the filesystem has %d MiB, and its device %d", has.bytes>>20, o.GetActualSize()>>20)
	}
	has.bytes = o.GetActualSize()
	return nil
}

func (c *cluster) unstage(v *walk.Volume) {
	c.setStaged("")
	c.Read(v) // which closes its mirror
}

func (c *cluster) Write(v *walk.Volume, file string) {
	c.use(v, func(_ v1alpha1.Slice, has *filesystem) error {
		has.files += " " + file
		return nil
	})
}

func (c *cluster) Read(v *walk.Volume) (found walk.Content) {
	c.use(v, func(o v1alpha1.Slice, has *filesystem) error {
		found = walk.Content{MiB: o.GetActualSize() >> 20, Files: strings.Fields(has.files)}
		return nil
	})
	return found
}
