package walk

import (
	"context"
	"fmt"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/walk"
	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func (c *cluster) RequestVolume(v *walk.Volume, r walk.Request) {
	claim := flow.Claim{Name: v.Name, Size: fmt.Sprint(v.MiB, "Mi")}
	if r.Snapshot != nil {
		claim.From = flow.FromSnapshot(r.Snapshot.Name)
	} else if r.Clone != nil {
		claim.From = flow.FromClaim(r.Clone.Name)
	}
	c.created++
	if c.created%3 != 0 {
		claim.AccessMode = corev1.ReadWriteMany
		c.T.Log("  shared")
	}
	r.Parameters["keep-alive-tmo"] = "15" // an emulated guest needs seconds to authenticate
	c.Request(claim, r.Parameters)
	v.Handle.Name = "pvc-" + string(c.claim(v).UID)
}

func (c *cluster) claim(v *walk.Volume) *corev1.PersistentVolumeClaim {
	claim := &corev1.PersistentVolumeClaim{}
	c.Must(c.Client().Get(c.T.Context(), client.ObjectKey{Namespace: c.Namespace, Name: v.Name}, claim))
	return claim
}

func (c *cluster) awaitClaim(v *walk.Volume, what string, done func(*corev1.PersistentVolumeClaim) bool) {
	c.Must(c.Eventually(c.T.Context(), "claim "+v.Name+" "+what, func(context.Context) (string, error) {
		if claim := c.claim(v); !done(claim) {
			return "its status is " + claim.Status.String(), nil
		}
		return "", nil
	}))
}

func (c *cluster) storageClass(v *walk.Volume) string {
	return "storageclass/" + c.Namespace + "-" + v.Name
}

func (c *cluster) AwaitVolume(v *walk.Volume, refusal string) {
	if refusal != "" {
		c.awaitText(refusal, "events", "--field-selector=involvedObject.name="+v.Name)
		c.DeletePendingClaim(v)
		return
	}
	bound := c.Bound(claimOf(v))
	h, err := handle.Parse(bound.Handle)
	c.Must(err)
	v.Handle = h.Plain()
	if h.Shared {
		c.shared[v.Name] = bound
	}
}

// DeletePendingClaim keeps the StorageClass, because the provisioner would not call the driver again without it.
func (c *cluster) DeletePendingClaim(v *walk.Volume) {
	if source := c.claim(v).Spec.DataSource; source != nil && source.Kind == "VolumeSnapshot" {
		c.protected[source.Name] = true
	}
	c.Kubectl("delete", "--namespace="+c.Namespace, "pvc/"+v.Name)
	c.leftOver = append(c.leftOver, c.storageClass(v))
}

// finalError matches the event of an error after which external-provisioner forgets a deleted claim.
var finalError = regexp.MustCompile(`code = (InvalidArgument|NotFound|AlreadyExists|ResourceExhausted|FailedPrecondition|OutOfRange|Internal)`)

// Provisioning reads the provisioner's events, which it also records for a claim that is deleted.
func (c *cluster) Provisioning(v *walk.Volume) bool {
	var events corev1.EventList
	c.Must(c.Client().List(c.T.Context(), &events, client.InNamespace(c.Namespace), client.MatchingFields{"involvedObject.name": v.Name}))
	return !slices.ContainsFunc(events.Items, func(e corev1.Event) bool {
		return e.Reason == "ProvisioningSucceeded" || finalError.MatchString(e.Message)
	})
}

// RequestSize waits for the whole expansion if the manager runs. The throttle only slows down a copy that it may need.
func (c *cluster) RequestSize(v *walk.Volume, mib int64) {
	c.Must(c.World.RequestSize(c.T.Context(), v.Name, fmt.Sprint(mib, "Mi")))
	if !c.managerStopped {
		c.AwaitSize(v, mib)
		return
	}
	c.awaitClaim(v, "is being expanded", func(claim *corev1.PersistentVolumeClaim) bool {
		return claim.Status.AllocatedResources.Storage().Value() >= mib<<20 || claim.Status.Capacity.Storage().Value() >= mib<<20
	})
}

func (c *cluster) AwaitSize(v *walk.Volume, mib int64) bool {
	c.awaitClaim(v, "is expanded", func(claim *corev1.PersistentVolumeClaim) bool {
		return claim.Status.Capacity.Storage().Value() >= mib<<20
	})
	return true
}

func (c *cluster) RequestAttributes(v *walk.Volume, parameters map[string]string) {
	class := &storagev1.VolumeAttributesClass{
		ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint(c.Namespace, "-", c.attributeClasses)}, DriverName: v1alpha1.DriverName, Parameters: parameters,
	}
	c.attributeClasses++
	c.Must(c.Client().Create(c.T.Context(), class))
	c.leftOver = append(c.leftOver, "volumeattributesclass/"+class.Name)
	c.Kubectl("patch", "--namespace="+c.Namespace, "pvc/"+v.Name, fmt.Sprintf(`--patch={"spec":{"volumeAttributesClassName":%q}}`, class.Name))
	if !c.managerStopped {
		c.AwaitAttributes(v)
		return
	}
	c.awaitClaim(v, "is being modified", func(claim *corev1.PersistentVolumeClaim) bool {
		status := ptr.Deref(claim.Status.ModifyVolumeStatus, corev1.ModifyVolumeStatus{}).Status
		return hasItsClass(claim) || status == corev1.PersistentVolumeClaimModifyVolumeInProgress
	})
}

func hasItsClass(claim *corev1.PersistentVolumeClaim) bool {
	return ptr.Equal(claim.Spec.VolumeAttributesClassName, claim.Status.CurrentVolumeAttributesClassName)
}

func (c *cluster) AwaitAttributes(v *walk.Volume) { c.awaitClaim(v, "has its class", hasItsClass) }

func (c *cluster) RequestDeletion(v *walk.Volume) {
	c.Kubectl("delete", "--namespace="+c.Namespace, "pvc/"+v.Name, c.storageClass(v))
	c.Must(c.Eventually(c.T.Context(), "the PersistentVolume of "+v.Name+" is released", func(ctx context.Context) (string, error) {
		pv := &corev1.PersistentVolume{}
		if err := c.Client().Get(ctx, client.ObjectKey{Name: v.Handle.Name}, pv); err != nil {
			return "", client.IgnoreNotFound(err)
		}
		if pv.Status.Phase == corev1.VolumeBound {
			return "it is bound", nil
		}
		return "", nil
	}))
}

// AwaitDeletion leaves it to the walk to wait for DISTORT's objects, which may stay for snapshots or for a node.
func (c *cluster) AwaitDeletion(v *walk.Volume) {
	c.UntilKubectl("", "get", "pv/"+v.Handle.Name, "--ignore-not-found", "-o", "name")
}
