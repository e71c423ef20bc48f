package controller

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/telemetry"
)

// A group whose volumes are not in one pool is taken while they are frozen. Its Snapshots get ConsistencyAnnotation
// only when the freezes are known to have held. A call that finds one without it starts again.

func confirmed(members []*v1alpha1.Snapshot) bool {
	return complete(members) && !slices.ContainsFunc(members, func(o *v1alpha1.Snapshot) bool {
		return o.Spec.Group.Frozen && o.Annotations[v1alpha1.ConsistencyAnnotation] == ""
	})
}

// takeFrozen returns the Snapshots of the group; with an error, those that it has left.
func (s *Server) takeFrozen(ctx context.Context, want request.CreateGroupSnapshot) ([]*v1alpha1.Snapshot, error) {
	members, err := s.findMembers(ctx, s.live, func(o *v1alpha1.Snapshot) bool { return o.Spec.Group.Name == want.GroupName })
	switch {
	case err != nil:
		return nil, err
	case len(members) > 0 && members[0].Spec.RequestFingerprint != want.Fingerprint:
		return nil, refusef(errConflict, "Snapshot %s belongs to a group of other volumes", members[0].Name)
	case confirmed(members):
		return members, nil
	}
	// Nothing is frozen while an earlier attempt still waits for a storage node.
	if err := s.deleteMembers(ctx, members); err != nil {
		return nil, err
	}
	planned, err := s.planFrozen(ctx, want)
	if err != nil {
		return nil, err
	}
	for _, volume := range want.Sources {
		release, err := s.guard(volume.Name)
		if err != nil {
			return nil, err
		}
		defer release()
	}
	consistency := s.flushGroup(ctx, want)
	err = s.whileFrozen(ctx, want.Sources, func(ctx context.Context) error {
		return cmp.Or(each(len(planned), func(i int) (err error) {
			sub := s.snapshots.Subscribe(client.ObjectKeyFromObject(planned[i]))
			defer sub.Close()
			if err := s.client.Create(ctx, planned[i]); err != nil {
				return fmt.Errorf("create Snapshot %s: %w", planned[i].Name, err)
			}
			planned[i], err = awaitSnapshot(ctx, sub, planned[i])
			return err
		})...)
	})
	members = slices.DeleteFunc(planned, func(o *v1alpha1.Snapshot) bool { return o.UID == "" })
	for i := 0; i < len(members) && err == nil; i++ {
		base := members[i]
		members[i] = base.DeepCopy()
		metav1.SetMetaDataAnnotation(&members[i].ObjectMeta, v1alpha1.ConsistencyAnnotation, consistency[slices.Index(want.Sources, sourceHandle(base))])
		err = s.client.Patch(ctx, members[i], client.MergeFrom(base))
	}
	return members, err
}

// planFrozen returns the objects to create: one for each volume, or for each current replica.
func (s *Server) planFrozen(ctx context.Context, want request.CreateGroupSnapshot) (planned []*v1alpha1.Snapshot, _ error) {
	sources, err := s.groupSources(ctx, want.Sources)
	if err != nil {
		return nil, err
	}
	group := &v1alpha1.SnapshotGroup{Name: want.GroupName, ID: newUUID(), Size: int32(len(sources)), Frozen: true}
	for i, source := range sources {
		stores, err := s.replicasToCopy(ctx, source)
		if err != nil {
			return nil, err
		}
		for _, store := range stores {
			o := &v1alpha1.Snapshot{
				ObjectMeta: metav1.ObjectMeta{Name: want.ObjectName(i), Finalizers: []string{v1alpha1.SliceFinalizer}},
				Spec:       v1alpha1.SnapshotSpec{RequestFingerprint: want.Fingerprint, Group: group.DeepCopy()},
			}
			if isMirror(source) {
				o.Annotations, o.Name = copyAnnotations(o.Name, want.Sources[i]), identity.ReplicaName(o.Name, group.ID+string(store.GetUID()))
			}
			if err := s.describeSource(ctx, o, store); err != nil {
				return nil, err
			}
			telemetry.Mark(ctx, o)
			s.protection.Protect(o)
			planned = append(planned, o)
		}
	}
	return planned, nil
}
