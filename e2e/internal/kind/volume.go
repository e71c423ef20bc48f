package kind

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// volumeName is that of the StorageClass, the PersistentVolumeClaim and the pod.
	volumeName = "kind-check"
	dataFile   = flow.DataDir + "/file"
	dataMiB    = 8
)

// volume takes a PersistentVolumeClaim as far as the kernel allows, and deletes it.
func (c checks) volume(ctx context.Context, dataPath bool) error {
	if err := c.flow.EnsureNamespace(ctx); err != nil {
		return err
	}
	if err := c.flow.CreateClass(ctx, flow.Class{Name: volumeName, Parameters: map[string]string{"transport": "tcp"}}); err != nil {
		return err
	}
	if err := c.flow.CreateClaim(ctx, flow.Claim{Name: volumeName, Class: volumeName, Size: "512Mi"}); err != nil {
		return err
	}
	use := c.createAndDeletePartition
	if dataPath {
		use = c.dataSurvivesThePod
	}
	if err := use(ctx); err != nil {
		return err
	}
	if err := c.flow.DeleteClaim(ctx, volumeName); err != nil {
		return err
	}
	c.say("ok: the PersistentVolumeClaim and its NVMePartition are deleted")
	return c.flow.DeleteClass(ctx, volumeName)
}

// createAndDeletePartition waits for every step before the export, and deletes the
// NVMePartition itself: the provisioner deletes only volumes that were completed, and
// asks for this one again as long as its StorageClass exists.
func (c checks) createAndDeletePartition(ctx context.Context) error {
	var partition *v1alpha1.NVMePartition
	err := c.flow.Eventually(ctx, "the volume is placed and has a partition", func(ctx context.Context) (string, error) {
		claim := &corev1.PersistentVolumeClaim{}
		err := c.flow.Client().Get(ctx, client.ObjectKey{Namespace: namespace, Name: volumeName}, claim)
		if err != nil {
			return "", err
		}
		if partition, err = c.flow.PartitionOf(ctx, claim); err != nil || partition == nil {
			return "no NVMePartition yet", err
		}
		conditions := partition.Status.Conditions
		if !meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionPlaced) || !meta.IsStatusConditionTrue(conditions, v1alpha1.ConditionProvisioned) {
			return flow.Conditions(conditions), nil
		}
		return "", nil
	})
	if err != nil {
		return err
	}
	c.say("ok: NVMePartition %s is placed and has a partition on the drive", partition.Name)
	if err := c.flow.DeleteClass(ctx, volumeName); err != nil {
		return err
	}
	if err := c.flow.Client().Delete(ctx, partition); err != nil {
		return fmt.Errorf("delete NVMePartition %s: %w", partition.Name, err)
	}
	return nil
}

// dataSurvivesThePod writes in one pod and reads in the next. The volume is detached
// between them, so the second reads over a new connection and not from the page cache.
func (c checks) dataSurvivesThePod(ctx context.Context) error {
	if _, err := c.flow.WaitBound(ctx, volumeName, time.Now()); err != nil {
		return err
	}
	c.say("ok: the PersistentVolumeClaim is Bound")
	written, err := c.inPod(ctx, func() (string, error) { return c.flow.WriteFile(ctx, volumeName, dataFile, dataMiB) })
	if err != nil {
		return err
	}
	read, err := c.inPod(ctx, func() (string, error) { return c.flow.Checksum(ctx, volumeName, dataFile) })
	if err != nil {
		return err
	}
	if read != written {
		return fmt.Errorf("%s has checksum %s in the second pod, and had %s in the first", dataFile, read, written)
	}
	c.say("ok: a second pod read the %d MiB that the first wrote", dataMiB)
	return nil
}

// inPod calls do while a pod has the volume, and returns once the volume is detached.
func (c checks) inPod(ctx context.Context, do func() (checksum string, err error)) (string, error) {
	if _, err := c.flow.StartPod(ctx, flow.Pod{Name: volumeName, Image: prepare.WorkloadImage, Claim: volumeName}); err != nil {
		return "", err
	}
	checksum, err := do()
	if err != nil {
		return "", err
	}
	if err := c.flow.DeletePod(ctx, volumeName); err != nil {
		return "", err
	}
	return checksum, c.flow.WaitDetached(ctx, volumeName)
}
