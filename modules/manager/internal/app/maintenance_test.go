package app_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/app"
)

const guardTemplate = "guard"

// onEvacuatedDrive creates a volume "m" without a mirror on drive a, which is being evacuated.
func onEvacuatedDrive(t *testing.T) {
	c := onDriveA(t, partition("m", 2), "a")
	c.Spec.Evacuate = true
	if err := server.client.Update(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

// awayFromItsPod creates a volume "m" without a mirror on drive a. It follows its pod, which runs on the storage node b.
func awayFromItsPod(t *testing.T) {
	p := partition("m", 2)
	p.Spec.Placement.FollowPodAfterSeconds = 1
	onDriveA(t, p, "b")
	boundDrive(t, "b", 8)
	a := attachment(identity.AttachmentName(string(p.UID)), "a")
	a.Spec.VolumeRef, a.Spec.NodeID, a.Spec.HostNQN = p.GetReference(), "b", identity.HostNQN("b")
	create(t, a)
	alter(t, a, func(a *v1alpha1.NVMeVolumeAttachment) {
		a.Status.ObservedAttachmentID = a.Spec.AttachmentID
		a.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionAccessReady, metav1.ConditionTrue, v1alpha1.ReasonGranted, "granted")}
	})
}

// isMigratingToItsPod checks the mirror of awayFromItsPod, which then waits for its node.
func isMigratingToItsPod(ctx context.Context) error {
	m := mirror(2)
	if err := server.client.Get(ctx, client.ObjectKeyFromObject(m), m); err != nil {
		return err
	}
	return conditionIs(m.Status.Conditions, v1alpha1.ConditionMigrating, metav1.ConditionTrue, v1alpha1.ReasonMigrationWaiting, "it follows its pod to node b")
}

const lateWriteIOPS = 50

// limitedAfterItsMirrorWasCreated creates a volume "m" with a limit, and a mirror that is to take it over and lacks the limit.
func limitedAfterItsMirrorWasCreated(t *testing.T) {
	p := partition("m", 2)
	p.Spec.IOLimits.WriteIOPS = lateWriteIOPS
	onDriveA(t, p, "a")
	m := v1alpha1.NewMirrorOver(p)
	v1alpha1.SetIOLimits(m, v1alpha1.IOLimits{})
	create(t, m)
}

func mirrorHasTheLateLimit(ctx context.Context) error {
	m := mirror(1)
	if err := server.client.Get(ctx, client.ObjectKeyFromObject(m), m); err != nil {
		return err
	}
	if m.AwaitsOrigin() {
		return errors.New("the mirror has not taken the volume over")
	}
	if got := v1alpha1.IOLimitsOf(m).WriteIOPS; got != lateWriteIOPS {
		return fmt.Errorf("the mirror allows %d writes a second", got)
	}
	return nil
}

// onDriveA creates an exported volume on drive a, and a node plugin that can migrate it. It returns the drive's claim.
func onDriveA(t *testing.T, p *v1alpha1.NVMePartition, pluginNode string) *v1alpha1.NVMeDeviceClaim {
	p.Annotations = map[string]string{v1alpha1.DeletionProtectionAnnotation: "true"}
	features := map[string]string{v1alpha1.NodeFeaturesAnnotation: v1alpha1.FeatureMirror + "," + v1alpha1.FeatureMigration}
	create(t, p, &storagev1.CSINode{ObjectMeta: metav1.ObjectMeta{Name: pluginNode, Annotations: features}})
	v1alpha1.SetHandle(p, v1alpha1.HandleOf(p))
	d, c := boundDrive(t, "a", 64, reservation(p, 2*unit))
	if err := server.client.Update(t.Context(), onDrive(p, d)); err != nil {
		t.Fatal(err)
	}
	alter(t, p, func(p *v1alpha1.NVMePartition) {
		p.Status.AllocatedCapacity = 2 * unit
		p.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionExported, metav1.ConditionTrue, v1alpha1.ReasonExported, "exported")}
	})
	return c
}

// nodeToGuard creates a replicated volume, the Node of one replica, and a budget that is left of a deleted node.
func nodeToGuard(t *testing.T) {
	exported(t, "a", "b")
	template := &corev1.PodTemplate{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: guardTemplate}}
	template.Template.Spec = corev1.PodSpec{TerminationGracePeriodSeconds: new(int64), Containers: []corev1.Container{{Name: "guard", Image: "manager"}}}
	left := metav1.ObjectMeta{Namespace: namespace, Name: "left", Labels: map[string]string{"storage.distort.io/drain-guard": "left"}}
	create(t, template, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a"}}, &policyv1.PodDisruptionBudget{ObjectMeta: left})
}

func nodeIsGuarded(ctx context.Context) error {
	node, pods, budgets := &corev1.Node{}, &corev1.PodList{}, &policyv1.PodDisruptionBudgetList{}
	err := errors.Join(server.client.Get(ctx, client.ObjectKey{Name: "a"}, node), server.client.List(ctx, pods), server.client.List(ctx, budgets))
	if len(pods.Items) != 2 || len(budgets.Items) != 1 || budgets.Items[0].Name != pods.Items[1].Name || node.Annotations["karpenter.sh/do-not-disrupt"] != "true" {
		return errors.Join(err, fmt.Errorf("%d pods, %d budgets and the annotations %v", len(pods.Items), len(budgets.Items), node.Annotations))
	}
	return err
}

var guardFlow = flow{name: "guard", guards: true, found: nodeToGuard, done: nodeIsGuarded}

func migrationFlows() []flow {
	return []flow{
		{
			name:  "evacuate",
			found: func(t *testing.T) { onEvacuatedDrive(t); boundDrive(t, "b", 8) },
			done:  all(replicasOn("a", "b"), mirrorIs(false, v1alpha1.ReplicaCurrent, v1alpha1.ReplicaStale)),
		},
		{name: "inherit", found: limitedAfterItsMirrorWasCreated, done: mirrorHasTheLateLimit},
		{
			name: "switch",
			found: func(t *testing.T) {
				m := exported(t, "a", "b")
				m.Spec.Replicas, m.Spec.Migration = 1, &v1alpha1.Migration{Replica: "a"}
				if err := server.client.Update(t.Context(), m); err != nil {
					t.Fatal(err)
				}
				alter(t, m, func(m *v1alpha1.VolumeMirror) { m.Status.Replica("b").Replaces = "a" })
			},
			done: all(mirrorIs(false, v1alpha1.ReplicaCurrent), eachReplica(func(p *v1alpha1.NVMePartition) error {
				if v1alpha1.Deleting(p) != (p.Name == "a") {
					return fmt.Errorf("replica %s is being deleted: %t", p.Name, v1alpha1.Deleting(p))
				}
				return nil
			})),
		},
	}
}

func TestAVolumeWithoutAMirrorFollowsItsPod(t *testing.T) {
	empty(t)
	awayFromItsPod(t) // a manager that ran already would write the same objects
	manage(t, func(*app.Options) {})
	eventually(t, "it has a mirror that migrates", isMigratingToItsPod)
}
