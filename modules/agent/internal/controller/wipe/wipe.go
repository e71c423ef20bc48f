// Package wipe removes the signatures of others from a drive, when an administrator asks for that with
// v1alpha1.WipeAnnotation. Nothing else in the agent changes a drive that DISTORT has not written.
package wipe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/naming"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof"
)

const (
	timeout = 2 * time.Minute
	// headBytes cover the one signature that wipefs does not know, SPDK's.
	headBytes = 4096
)

// Drives are those of the kernel; inventory.Reader has them.
type Drives interface {
	inventory.Drives
	UsesNow(device string) ([]inventory.Use, error)
}

// Wiper changes drives. All fields are required.
type Wiper struct {
	Drives Drives
	Prober interface {
		Probe(context.Context, inventory.Drive) media.Finding
	}
	Runner command.Runner
	Blocks interface {
		Writer(path string) (blockdev.Writer, error)
		Number(path string) (inventory.DevNum, error)
	}
	// Target is the kernel's.
	Target interface {
		List(context.Context) ([]nvmeof.State, error)
	}
	Layout func(inventory.Drive) (naming.Layout, error)
}

// Reconciler answers the requests of one node.
type Reconciler struct {
	Wiper
	// Client reads from a cache that holds only this node's objects, with objects.Indexes.
	Client client.Client
	// Live reads the volumes of all nodes, which are in Namespace.
	Live      client.Reader
	Namespace string
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	asked := predicate.NewPredicateFuncs(func(o client.Object) bool { return o.GetAnnotations()[v1alpha1.WipeAnnotation] != "" })
	return ctrl.NewControllerManagedBy(mgr).Named("wipe").For(&v1alpha1.NVMeDevice{}, builder.WithPredicates(asked)).Complete(reconcile.AsReconciler(r.Client, r))
}

// Reconcile removes the request first, under the resourceVersion. So each counts at most once, whatever fails.
func (r *Reconciler) Reconcile(ctx context.Context, device *v1alpha1.NVMeDevice) (reconcile.Result, error) {
	seen, base := device.Annotations[v1alpha1.WipeAnnotation], device.DeepCopy()
	if seen == "" {
		return reconcile.Result{}, nil
	}
	delete(device.Annotations, v1alpha1.WipeAnnotation)
	if err := r.Client.Patch(ctx, device, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{})); err != nil {
		return reconcileutil.RequeueOnConflict(reconcile.Result{}, err)
	}
	result := v1alpha1.WipeDone
	if err := r.wipe(ctx, device, seen); err != nil {
		result = reconcileutil.Truncate(err.Error(), reconcileutil.MaxMessage)
	}
	log.FromContext(ctx).Info("an administrator asked to wipe a drive", "serial", device.Spec.SerialNumber, "content", seen, "result", result)
	base = device.DeepCopy()
	metav1.SetMetaDataAnnotation(&device.ObjectMeta, v1alpha1.WipeResultAnnotation, result)
	return reconcile.Result{}, r.Client.Patch(ctx, device, client.MergeFrom(base))
}

func (r *Reconciler) wipe(ctx context.Context, device *v1alpha1.NVMeDevice, seen string) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if volumes, err := objects.OnDrive(ctx, r.Client, device.Spec.SerialNumber); err != nil || len(volumes) > 0 || device.Status.ClaimRef != nil {
		return cmp.Or(err, errors.New("the drive is claimed, or has volumes"))
	}
	scan := r.Drives.Scan(ctx)
	d, err := drive.OfKernel(scan, device.Spec.SerialNumber)
	if err != nil {
		return err
	}
	if uses, err := r.Drives.UsesNow(d.Name); err != nil {
		return err
	} else if len(uses) > 0 {
		return errors.New(uses[0].String())
	}
	if found := r.Prober.Probe(ctx, d); found.Verdict.Ours() || found.Verdict == media.Unreadable || found.Message != seen {
		return errors.New("the drive does not have the foreign content that was shown: " + found.Message)
	}
	var parts []inventory.Partition
	if !d.IsPartition {
		if parts, err = r.Drives.Partitions(d.Name); err != nil {
			return err
		}
	}
	for _, p := range parts {
		if slices.ContainsFunc(scan.Drives, func(other inventory.Drive) bool { return other.Name == p.Name }) {
			return fmt.Errorf("its partition %s is a drive of its own", p.Name)
		}
	}
	if err := cmp.Or(r.checkNoVolume(ctx, d), r.checkNoExport(ctx, d, parts)); err != nil {
		return err
	}
	return r.erase(ctx, d)
}

// erase relies on wipefs to open the drive exclusively, and to make the kernel drop its partitions.
func (w Wiper) erase(ctx context.Context, d inventory.Drive) error {
	if _, err := w.Runner.Run(ctx, command.New("wipefs", "--all", "--", d.Path)); err != nil {
		return err
	}
	open, err := w.Blocks.Writer(d.Path)
	if err != nil {
		return err
	}
	if err := errors.Join(open.Zero(ctx, 0, headBytes), open.Close()); err != nil {
		return err
	}
	if found := w.Prober.Probe(ctx, d); found.Verdict != media.Blank {
		return errors.New("after the wipe: " + found.Message)
	}
	return nil
}
