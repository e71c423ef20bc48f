package app_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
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

func mirrorFlows() []flow {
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
