package app_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/app"
)

// mirror is a volume with two replicas on drives, as distort-csi creates it.
func mirror(units int64) *v1alpha1.VolumeMirror {
	return &v1alpha1.VolumeMirror{
		ObjectMeta: metav1.ObjectMeta{Name: "m", Finalizers: []string{v1alpha1.SliceFinalizer}},
		Spec:       v1alpha1.VolumeMirrorSpec{Replicas: 2, Partition: &partition("", units).Spec},
	}
}

// replicasOn checks the nodes of all partitions, in order; "" stands for one that is not placed.
func replicasOn(want ...string) func(context.Context) error {
	return func(ctx context.Context) error {
		var list v1alpha1.NVMePartitionList
		if err := server.client.List(ctx, &list); err != nil {
			return err
		}
		var nodes []string
		for _, p := range list.Items {
			nodes = append(nodes, p.Spec.NodeName)
		}
		if slices.Sort(nodes); !slices.Equal(nodes, want) {
			return fmt.Errorf("the replicas are on nodes %q, want %q", nodes, want)
		}
		return nil
	}
}

// mirrored creates a mirror of two units whose replicas "a" and "b" are current, on nodes of those names.
func mirrored(t *testing.T) *v1alpha1.VolumeMirror {
	t.Helper()
	m := mirror(2)
	create(t, m)
	var replicas []v1alpha1.Replica
	for _, name := range []string{"a", "b"} {
		p := partition(name, 2)
		p.Annotations = map[string]string{v1alpha1.ReplicaOfAnnotation: v1alpha1.HandleOf(m).String()}
		create(t, p)
		d, _ := boundDrive(t, name, 8, reservation(p, 2*unit))
		if err := server.client.Update(t.Context(), onDrive(p, d)); err != nil {
			t.Fatal(err)
		}
		alter(t, p, func(p *v1alpha1.NVMePartition) { p.Status.AllocatedCapacity = 2 * unit })
		replicas = append(replicas, v1alpha1.Replica{Name: name, UID: p.UID, Node: name, State: v1alpha1.ReplicaCurrent, Since: metav1.Now()})
	}
	alter(t, m, func(m *v1alpha1.VolumeMirror) { m.Status.Size, m.Status.Replicas = 2*unit, replicas })
	return m
}

func eachReplica(check func(*v1alpha1.NVMePartition) error) func(context.Context) error {
	return func(ctx context.Context) error {
		var errs []error
		for _, name := range []string{"a", "b"} {
			p := partition(name, 1)
			if err := server.client.Get(ctx, client.ObjectKeyFromObject(p), p); err != nil {
				return err
			}
			errs = append(errs, check(p))
		}
		return errors.Join(errs...)
	}
}

// exported is mirrored with these replicas exported.
func exported(t *testing.T, names ...string) *v1alpha1.VolumeMirror {
	m := mirrored(t)
	for _, name := range names {
		alter(t, partition(name, 2), func(p *v1alpha1.NVMePartition) {
			p.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionExported, metav1.ConditionTrue, v1alpha1.ReasonExported, "exported")}
		})
	}
	return m
}

// held is a mirror that is open on a node. Its attachments are granted, and are gone as soon as they are deleted.
func held(t *testing.T, change func(*v1alpha1.VolumeMirror)) {
	m := exported(t, "a", "b")
	var id string
	for _, r := range m.Status.Replicas {
		a := attachment(identity.AttachmentName(string(r.UID)), r.Node)
		a.Finalizers, a.Annotations = nil, map[string]string{v1alpha1.ReplicaOfAnnotation: v1alpha1.HandleOf(m).String()}
		a.Spec.VolumeRef.Name, a.Spec.VolumeRef.UID, id = r.Name, r.UID, a.Spec.AttachmentID
		create(t, a)
	}
	alter(t, m, func(m *v1alpha1.VolumeMirror) {
		m.Status.Holder, m.Status.Open = &v1alpha1.MirrorHolder{NodeID: consumer, ID: id, Published: true}, true
		for i := range m.Status.Replicas {
			m.Status.Replicas[i].AttachmentID, m.Status.Replicas[i].Granted = id, true
		}
		change(m)
	})
}

// mirrorIs checks the states of the replicas, and that each has the attachment that the status names if there is a holder.
func mirrorIs(holder bool, want ...v1alpha1.ReplicaState) func(context.Context) error {
	return func(ctx context.Context) error {
		m, list := mirror(2), &v1alpha1.NVMeVolumeAttachmentList{}
		if err := errors.Join(server.client.Get(ctx, client.ObjectKeyFromObject(m), m), server.client.List(ctx, list)); err != nil {
			return err
		}
		var states []v1alpha1.ReplicaState
		for _, r := range m.Status.Replicas {
			if states = append(states, r.State); holder && !slices.ContainsFunc(list.Items, func(a v1alpha1.NVMeVolumeAttachment) bool {
				return a.Spec.VolumeRef.UID == r.UID && a.Spec.AttachmentID == r.AttachmentID
			}) {
				return fmt.Errorf("replica %s lacks its attachment %q", r.Name, r.AttachmentID)
			}
		}
		if !slices.Equal(states, want) || holder != (m.Status.Holder != nil) || !holder && len(list.Items) > 0 {
			return fmt.Errorf("the replicas are %v, with holder %+v and %d attachments", states, m.Status.Holder, len(list.Items))
		}
		return nil
	}
}

func mirrorFlows() []flow {
	const current, stale = v1alpha1.ReplicaCurrent, v1alpha1.ReplicaStale
	return []flow{
		{
			name: "replicate",
			found: func(t *testing.T) {
				boundDrive(t, "a", 64)
				boundDrive(t, "b", 8)
				create(t, mirror(2))
			},
			done: replicasOn("a", "b"),
		},
		{
			name: "follow",
			found: func(t *testing.T) {
				m := mirrored(t)
				m.SetSize(3 * unit)
				if err := server.client.Update(t.Context(), m); err != nil {
					t.Fatal(err)
				}
				alter(t, m, func(m *v1alpha1.VolumeMirror) {
					m.Status.Filesystem = &v1alpha1.FilesystemStatus{Type: v1alpha1.Ext4, UUID: firstUID, FormattedAt: ptr.To(metav1.Now())}
				})
			},
			done: eachReplica(func(p *v1alpha1.NVMePartition) error {
				if p.Spec.Size != 3*unit || p.Status.Filesystem == nil {
					return fmt.Errorf("replica %s has size %d and format record %v", p.Name, p.Spec.Size, p.Status.Filesystem)
				}
				return nil
			}),
		},
		{
			name: "reattach",
			found: func(t *testing.T) {
				held(t, func(m *v1alpha1.VolumeMirror) { m.Status.Replica("b").Set(stale, "given up", time.Now()) })
			},
			done: mirrorIs(true, current, stale),
		},
		{
			name:  "rebuild",
			found: func(t *testing.T) { held(t, func(m *v1alpha1.VolumeMirror) { m.Status.Replica("b").State = stale }) },
			done:  mirrorIs(true, current, v1alpha1.ReplicaSyncing),
		},
		{
			name: "unhold",
			found: func(t *testing.T) {
				held(t, func(m *v1alpha1.VolumeMirror) {
					m.Status.Holder.Releasing = true
					m.SetHolder(m.Status.Holder, time.Now())
				})
			},
			done: mirrorIs(false, current, current),
		},
		{
			name: "replace",
			found: func(t *testing.T) {
				boundDrive(t, "c", 64)
				alter(t, exported(t, "a"), func(m *v1alpha1.VolumeMirror) {
					m.Status.Replica("b").AwaySince = &metav1.Time{Time: time.Now().Add(-time.Hour)}
				})
			},
			done: all(replicasOn("a", "b", "c"), mirrorIs(false, current, current, stale)),
		},
		{
			name:  "unreplicate",
			found: func(t *testing.T) { remove(t, mirrored(t)) },
			done: all(gone(mirror(2)), eachReplica(func(p *v1alpha1.NVMePartition) error {
				if !v1alpha1.Deleting(p) {
					return fmt.Errorf("replica %s is not being deleted", p.Name)
				}
				return nil
			})),
		},
	}
}

func TestReplicaWaitsForASecondNode(t *testing.T) {
	start(t)
	readyDrive(t, "a", 64)
	m := mirror(2)
	create(t, m)
	eventually(t, "the mirror says what it lacks", all(replicasOn("", "a"), func(ctx context.Context) error {
		if err := server.client.Get(ctx, client.ObjectKeyFromObject(m), m); err != nil {
			return err
		}
		return conditionIs(m.Status.Conditions, v1alpha1.ConditionPlaced, metav1.ConditionFalse, v1alpha1.ReasonNoCandidate, "replica")
	}))
	readyDrive(t, "b", 8)
	eventually(t, "the second replica is placed", replicasOn("a", "b"))
}

func TestAMirrorThatWasDeletedByMistakeGetsAWarning(t *testing.T) {
	empty(t)
	m := mirrored(t)
	m.Annotations = map[string]string{v1alpha1.DeletionProtectionAnnotation: "true"}
	if err := server.client.Update(t.Context(), m); err != nil {
		t.Fatal(err)
	}
	remove(t, m)
	manage(t, func(*app.Options) {})
	eventually(t, "the warning", told(m, v1alpha1.ReasonDeletionNotConfirmed))
}
