package controller

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/await"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// A snapshot of a replicated volume is a Snapshot on each current replica. Each of these copies is a state that
// the volume had during the call, so any one of them restores it.
const (
	// sourceAnnotation on a copy is the handle of the replicated volume.
	sourceAnnotation = "storage.distort.io/source-volume"
	// indexCopyOf finds the copies by the name of their snapshot.
	indexCopyOf = "copyOf"
	// copyPatience is how long the other copies may take after the first one.
	copyPatience = 30 * time.Second
)

// copyAnnotations are those of each copy of the snapshot with this name.
func copyAnnotations(name string, source handle.Handle) map[string]string {
	parent := handle.Handle{Kind: handle.MirrorSnapshot, Name: name, UID: source.UID}
	return map[string]string{v1alpha1.ReplicaOfAnnotation: parent.String(), sourceAnnotation: source.String()}
}

func copyOfSnapshot(o *v1alpha1.Snapshot) string {
	h, _ := v1alpha1.ReplicaOf(o)
	return h.Name
}

// snapshotHandle is the one by which callers know a Snapshot.
func snapshotHandle(o *v1alpha1.Snapshot) handle.Handle {
	if h, isCopy := v1alpha1.ReplicaOf(o); isCopy {
		return h
	}
	return v1alpha1.HandleOf(o)
}

// sourceHandle is the one by which callers know the volume of a Snapshot.
func sourceHandle(o *v1alpha1.Snapshot) handle.Handle {
	if h, err := handle.Parse(o.Annotations[sourceAnnotation]); err == nil {
		return h
	}
	source := o.Spec.Source
	return handle.Handle{Kind: handle.Kind(source.Kind), Namespace: source.Namespace, Name: source.Name, UID: string(source.UID)}
}

// copies lists those of the snapshot with this name that are not being deleted, the ready ones first. That there
// is none is only believed of the API server.
func (s *Server) copies(ctx context.Context, name string) ([]*v1alpha1.Snapshot, error) {
	var list v1alpha1.SnapshotList
	err := s.client.List(ctx, &list, client.MatchingFields{indexCopyOf: name})
	if err == nil && len(list.Items) == 0 {
		err = s.live.List(ctx, &list)
	}
	if err != nil {
		return nil, fmt.Errorf("list the copies of snapshot %s: %w", name, err)
	}
	var ready, others []*v1alpha1.Snapshot
	slices.SortFunc(list.Items, func(a, b v1alpha1.Snapshot) int { return cmp.Compare(a.Name, b.Name) })
	for i := range list.Items {
		switch o := &list.Items[i]; {
		case copyOfSnapshot(o) != name, v1alpha1.Deleting(o):
		case o.Status.ReadyToUse:
			ready = append(ready, o)
		default:
			others = append(others, o)
		}
	}
	return append(ready, others...), nil
}

// existingCopies returns the objects of a snapshot of any volume, the ready ones first. Without an error there is at least one.
func (s *Server) existingCopies(ctx context.Context, h handle.Handle) (copies []*v1alpha1.Snapshot, err error) {
	var only *v1alpha1.Snapshot
	if h.Kind == handle.MirrorSnapshot {
		copies, err = s.copies(ctx, h.Name)
		copies = slices.DeleteFunc(copies, func(o *v1alpha1.Snapshot) bool { return snapshotHandle(o) != h })
	} else if only, _, err = s.snapshotNow(ctx, h); only != nil {
		copies = append(copies, only)
	}
	if err == nil && len(copies) == 0 {
		err = refusef(errNotFound, "snapshot %s does not exist", h)
	}
	return copies, err
}

// takeCopies returns one copy that is taken. Before that it deletes those that are late, which could
// otherwise get writes from after the call.
func (s *Server) takeCopies(ctx context.Context, want request.CreateSnapshot, fingerprint string) (*v1alpha1.Snapshot, error) {
	copies, err := s.copies(ctx, want.ObjectName)
	switch {
	case err != nil:
	case len(copies) > 0 && copies[0].Spec.RequestFingerprint != fingerprint:
		err = refusef(errConflict, "snapshot %s is of volume %s", want.ObjectName, sourceHandle(copies[0]))
	case len(copies) == 0 || !copies[0].Status.ReadyToUse:
		copies, err = s.addCopies(ctx, want, fingerprint, copies)
	}
	if err != nil {
		return nil, err
	}
	failures := s.awaitCopies(ctx, copies)
	taken := slices.IndexFunc(copies, func(o *v1alpha1.Snapshot) bool { return o.Status.ReadyToUse })
	if failed := slices.IndexFunc(failures, func(err error) bool { return errors.Is(err, errFailed) }); failed >= 0 {
		// A snapshot that silently lacked a copy would not survive the loss of a node.
		return nil, withdrawn(failures[failed], s.removeCopies(ctx, copies))
	} else if taken < 0 {
		return nil, errors.Join(failures...)
	}
	return copies[taken], s.removeCopies(ctx, slices.DeleteFunc(slices.Clone(copies), func(o *v1alpha1.Snapshot) bool { return o.Status.ReadyToUse }))
}

func (s *Server) addCopies(ctx context.Context, want request.CreateSnapshot, fingerprint string, copies []*v1alpha1.Snapshot) ([]*v1alpha1.Snapshot, error) {
	source, err := s.existingVolume(ctx, want.Source)
	if err == nil {
		err = cmp.Or(want.Suits(source), checkSnapshotSource("source_volume_id", source))
	}
	if err != nil {
		return nil, err
	}
	// A replica may become stale during the flush, so they are chosen after it.
	consistency := s.flush(ctx, want.Source, volumeSnapshot(want.RequestedBy))
	replicas, err := s.replicasToCopy(ctx, source)
	if err != nil {
		return nil, err
	}
	for _, replica := range replicas {
		key := client.ObjectKey{Name: identity.ReplicaName(want.ObjectName, string(v1alpha1.OriginalUID(replica)))}
		if slices.ContainsFunc(copies, func(o *v1alpha1.Snapshot) bool { return o.Name == key.Name }) {
			continue
		}
		sub := s.snapshots.Subscribe(key)
		o, err := s.intendSnapshot(ctx, sub, key, func(o *v1alpha1.Snapshot) error {
			o.Annotations = copyAnnotations(want.ObjectName, want.Source)
			o.Annotations[v1alpha1.ConsistencyAnnotation] = consistency
			if want.RequestedBy != "" {
				o.Annotations[v1alpha1.RequestedByAnnotation] = want.RequestedBy
			}
			o.Spec.RequestFingerprint = fingerprint
			return s.describeSource(ctx, o, replica)
		})
		sub.Close()
		if err != nil {
			return nil, err
		}
		copies = append(copies, o)
	}
	return copies, nil
}

// awaitCopies replaces each copy by its latest state, and returns why it is not taken.
func (s *Server) awaitCopies(ctx context.Context, copies []*v1alpha1.Snapshot) []error {
	if deadline, bounded := ctx.Deadline(); bounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)*3/4) // the rest is for the late ones' deletion
		defer cancel()
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	failures, done := make([]error, len(copies)), make(chan int)
	for i, o := range copies {
		go func() {
			sub := s.snapshots.Subscribe(client.ObjectKeyFromObject(o))
			defer sub.Close()
			copies[i], failures[i] = awaitSnapshot(ctx, sub, o)
			done <- i
		}()
	}
	for range copies {
		if i := <-done; failures[i] == nil {
			defer time.AfterFunc(copyPatience, cancel).Stop()
		}
	}
	return failures
}

// removeCopies does not wait for the agents, since one of them may be away for long. It waits for the cache, so that
// no later call lists or restores a deleted copy.
func (s *Server) removeCopies(ctx context.Context, copies []*v1alpha1.Snapshot) (err error) {
	for _, o := range copies {
		err = errors.Join(err, s.remove(ctx, o))
	}
	for i := 0; i < len(copies) && err == nil; i++ {
		_, err = s.snapshots.WaitFor(ctx, client.ObjectKeyFromObject(copies[i]), func(seen await.Observation[*v1alpha1.Snapshot]) (bool, error) {
			return !seen.Found || seen.Object.UID != copies[i].UID || v1alpha1.Deleting(seen.Object), nil
		})
	}
	return err
}

func (s *Server) deleteCopies(ctx context.Context, h handle.Handle) error {
	copies, err := s.existingCopies(ctx, h)
	if errors.Is(err, errNotFound) {
		return nil
	}
	return errors.Join(err, s.removeCopies(ctx, copies))
}
