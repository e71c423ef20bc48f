package app_test

import (
	"context"
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func volumeImport(name string) *v1alpha1.VolumeImport {
	return &v1alpha1.VolumeImport{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: v1alpha1.VolumeImportSpec{
		OwnerNode: "a", PoolGUID: poolGUID, Dataset: "vms/disk", Type: v1alpha1.VolumeBlock, Transport: v1alpha1.ProtocolNVMeTCP,
	}}
}

func importedVolume() *v1alpha1.Volume {
	return volume(identity.ImportedVolumeName(string(poolGUID), "vms/disk"), 0)
}

func adopted(i *v1alpha1.VolumeImport, reason, says string) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := server.client.Get(ctx, client.ObjectKeyFromObject(i), i); err != nil {
			return err
		}
		status := map[bool]metav1.ConditionStatus{true: metav1.ConditionTrue, false: metav1.ConditionFalse}[reason == v1alpha1.ReasonAdopted]
		return conditionIs(i.Status.Conditions, v1alpha1.ConditionAdopted, status, reason, says)
	}
}

// retainedAtTheLastMoment is an import that was set to Retain and deleted while no manager ran.
func retainedAtTheLastMoment(t *testing.T) {
	i, v := volumeImport("legacy"), importedVolume()
	i.Finalizers = []string{v1alpha1.ImportFinalizer}
	v.Spec.Provenance, v.Spec.RequestFingerprint = v1alpha1.ProvenanceImported, ""
	v.Spec.Adopts = &v1alpha1.Adoption{Dataset: i.Spec.Dataset, ImportName: i.Name}
	v.Spec.OwnerNode, v.Spec.PoolGUID, v.Spec.NetworkDomain = "a", poolGUID, "rack-1"
	create(t, i, v)
	remove(t, i)
}

func leavesItsData(ctx context.Context) error {
	v := importedVolume()
	if err := server.client.Get(ctx, client.ObjectKeyFromObject(v), v); err != nil {
		return err
	}
	if v.DeletionTimestamp == nil || v.Spec.DeletionPolicy != v1alpha1.DeletionRetain {
		return fmt.Errorf("deleted at %v with policy %s", v.DeletionTimestamp, v.Spec.DeletionPolicy)
	}
	return nil
}

func TestADatasetIsAdoptedOnceAndGivenBack(t *testing.T) {
	start(t)
	first, second, v := volumeImport("first"), volumeImport("second"), importedVolume()
	create(t, first)
	eventually(t, "wait for the node", adopted(first, v1alpha1.ReasonAdopting, "no StorageNode a"))
	pool(t, "a", unit)
	eventually(t, "make the Volume", placedInPool(v, "a"))
	alter(t, v, func(v *v1alpha1.Volume) {
		v.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionProvisioned, metav1.ConditionFalse, v1alpha1.ReasonDatasetNotFound, "no vms/disk")}
	})
	eventually(t, "pass the agent's word on", adopted(first, v1alpha1.ReasonDatasetNotFound, "no vms/disk"))
	alter(t, v, func(v *v1alpha1.Volume) {
		v.Status.ActualCapacity = 9 * unit
		v.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionExported, metav1.ConditionTrue, v1alpha1.ReasonExported, "")}
	})
	eventually(t, "adopt", adopted(first, v1alpha1.ReasonAdopted, v.Name))
	if h, err := handle.Parse(first.Status.VolumeHandle); err != nil || h.UID != string(v.UID) || first.Status.Capacity != 9*unit {
		t.Errorf("status %+v: %v", first.Status, err)
	}

	create(t, second)
	eventually(t, "refuse the second", adopted(second, v1alpha1.ReasonAlreadyAdopted, v.Name))
	remove(t, second)
	eventually(t, "let the second go", all(gone(second), adopted(first, v1alpha1.ReasonAdopted, "")))

	remove(t, first)
	eventually(t, "wait for the Volume", all(leavesItsData, adopted(first, v1alpha1.ReasonReleasing, "")))
	dropFinalizers(t, v)
	eventually(t, "let the first go", all(gone(first), gone(v)))
}
