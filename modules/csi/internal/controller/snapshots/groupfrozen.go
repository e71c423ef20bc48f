package snapshots

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/noderequest"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

// takeFrozen takes a group whose volumes are not in one pool while they are frozen. The Snapshots get
// ConsistencyAnnotation only when the freezes are known to have held. A call that finds one without it starts again.
func (g *Groups) takeFrozen(ctx context.Context, want request.CreateGroupSnapshot) (Members, error) {
	existing, err := listMembers(ctx, g.store.Live, named(want.GroupName))
	if err != nil {
		return nil, err
	}
	if len(existing) > 0 && existing[0].Spec.RequestFingerprint != want.Fingerprint {
		return nil, errOtherGroup(existing[0])
	}
	if existing.confirmed() {
		return existing, nil
	}
	// Nothing is frozen while an earlier attempt still waits for a storage node.
	if err := g.deleteMembers(ctx, existing); err != nil {
		return nil, err
	}
	members, err := g.planFrozen(ctx, want)
	if err != nil {
		return nil, err
	}
	for _, volume := range want.Sources {
		release, err := g.locks.Volume(volume.Name)
		if err != nil {
			return nil, err
		}
		defer release()
	}
	consistency := g.flush(ctx, want)
	err = g.nodes.WhileFrozen(ctx, want.Sources, func(ctx context.Context) error { return g.createAndAwait(ctx, members) })
	if err != nil {
		notCreated := func(o *v1alpha1.Snapshot) bool { return o.UID == "" }
		return slices.DeleteFunc(members, notCreated), err
	}
	for _, member := range members {
		source := slices.Index(want.Sources, SourceOf(member))
		if err := g.confirm(ctx, member, consistency[source]); err != nil {
			return members, err
		}
	}
	return members, nil
}

// planFrozen returns the objects to create: one for each plain volume, and one for each current replica of a replicated volume.
func (g *Groups) planFrozen(ctx context.Context, want request.CreateGroupSnapshot) (Members, error) {
	sources, err := g.readSources(ctx, want.Sources)
	if err != nil {
		return nil, err
	}
	group := &v1alpha1.SnapshotGroup{Name: want.GroupName, ID: store.NewUUID(), Size: int32(len(sources)), Frozen: true}
	var planned Members
	for i, source := range sources {
		_, mirrored := source.(*v1alpha1.VolumeMirror)
		replicas, err := replicasToCopy(ctx, g.store, source)
		if err != nil {
			return nil, err
		}
		for _, replica := range replicas {
			name := want.ObjectName(i)
			var annotations map[string]string
			if mirrored {
				annotations = copyAnnotations(name, want.Sources[i])
				name = identity.ReplicaName(name, group.ID+string(replica.GetUID()))
			}
			o, err := g.objects.build(ctx, replica, want.Fingerprint, annotations)
			if err != nil {
				return nil, err
			}
			o.Name = name
			o.Spec.Group = group.DeepCopy()
			g.store.Mark(ctx, o)
			planned = append(planned, o)
		}
	}
	return planned, nil
}

// createAndAwait creates all members at once, and waits until they are taken. It replaces each member by its latest state.
func (g *Groups) createAndAwait(ctx context.Context, members Members) error {
	failures := noderequest.InParallel(len(members), func(i int) (err error) {
		if err := g.store.Client.Create(ctx, members[i]); err != nil {
			return fmt.Errorf("create Snapshot %s: %w", members[i].Name, err)
		}
		members[i], err = g.objects.awaitTaken(ctx, members[i])
		return err
	})
	return cmp.Or(failures...)
}

// confirm records in a member that the freezes have held.
func (g *Groups) confirm(ctx context.Context, member *v1alpha1.Snapshot, consistency string) error {
	base := member.DeepCopy()
	metav1.SetMetaDataAnnotation(&member.ObjectMeta, v1alpha1.ConsistencyAnnotation, consistency)
	return g.store.Client.Patch(ctx, member, client.MergeFrom(base))
}
