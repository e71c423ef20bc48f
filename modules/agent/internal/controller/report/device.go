package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// reportDrives writes one object per serial number that was seen, or that has an
// object already. One drive's failure does not keep the others from being
// reported.
func (r *Reporter) reportDrives(ctx, scanCtx context.Context, scan inventory.Scan) error {
	objects, err := r.ownDevices(ctx)
	if err != nil {
		return err
	}
	seen := observationsOf(scan)
	for serial := range objects {
		if seen[serial] == nil {
			seen[serial] = &observation{serial: serial, complete: scan.Complete, all: scan.Problems}
		}
	}
	maps.DeleteFunc(r.probes, func(serial string, _ probe) bool { return seen[serial] == nil })
	maps.DeleteFunc(r.audits, func(serial string, _ driveAudit) bool { return seen[serial] == nil })
	var errs []error
	for _, serial := range slices.Sorted(maps.Keys(seen)) {
		s := seen[serial]
		r.inspect(scanCtx, s, objects[serial])
		r.auditDrive(scanCtx, s, objects[serial])
		r.enlarge(scanCtx, s, objects[serial])
		if err := r.reportDrive(ctx, s, objects[serial]); err != nil {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// inspect adds what uses the drive and what is on it.
func (r *Reporter) inspect(ctx context.Context, s *observation, have *v1alpha1.NVMeDevice) {
	if !s.single() {
		return
	}
	d := s.drives[0]
	s.spdk = have != nil && have.Status.ActiveBackend == v1alpha1.ActiveBackendSPDK
	s.uses, s.usesErr = r.Hardware.Uses(d.Name)
	if s.usesErr != nil || len(s.uses) > 0 {
		delete(r.probes, s.serial)
		return
	}
	p, changes := r.probes[s.serial], r.Tables.Changes(d.Serial)
	claimed := have != nil && have.Status.ClaimRef != nil
	p.claimed = p.claimed && claimed
	var wiped string
	if have != nil {
		wiped = have.Annotations[v1alpha1.WipeResultAnnotation]
	}
	if !p.fresh(d, r.Now(), changes) || p.wiped != wiped {
		ctx, cancel := context.WithTimeout(ctx, probeTimeout)
		defer cancel()
		p = p.next(d, r.Media.Probe(ctx, d), have, r.Now())
		p.changes, p.claimed, p.wiped = changes, claimed, wiped
		if r.Zeroing != nil && p.timeouts == 0 && p.found.Verdict != media.Unreadable {
			p.zeroing = r.Zeroing(d)
		}
	}
	r.probes[s.serial] = p
	s.found, s.timeouts = p.found, p.timeouts
}

// enlarge takes the new space of a claimed drive into use. After a failure its volumes go on, and the next scan tries again.
func (r *Reporter) enlarge(ctx context.Context, s *observation, have *v1alpha1.NVMeDevice) {
	if s.audit == nil || have == nil || have.Status.ClaimRef == nil {
		return
	}
	d, group := s.drives[0], s.audit.group
	if !s.found.Enlarged && (group == nil || group.CapacityBytes >= capacity.LVM(capacity.Allocatable(d.SizeBytes))) {
		return
	}
	if err := r.Tables.Enlarge(ctx, d, s.found.Verdict); err != nil {
		log.FromContext(ctx).Error(err, "the new space of an enlarged drive is not used yet", "serial", d.Serial)
		return
	}
	delete(r.probes, d.Serial)
	r.inspect(ctx, s, have)
	r.auditDrive(ctx, s, have)
}

// untracked has the API server stop noting who wrote which field of an object. Of a drive
// it would note each reservation, and go through all of them with each placement.
var untracked = client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"managedFields":[{}]}}`))

// reportDrive creates or updates the drive's NVMeDevice.
func (r *Reporter) reportDrive(ctx context.Context, s *observation, have *v1alpha1.NVMeDevice) error {
	if have == nil {
		if !s.inventory() {
			return nil
		}
		have = &v1alpha1.NVMeDevice{
			ObjectMeta: metav1.ObjectMeta{Name: identity.DeviceName(r.NodeName, s.serial)},
			Spec:       s.spec(r.NodeName),
		}
		if err := r.createDevice(ctx, have); err != nil {
			return fmt.Errorf("create NVMeDevice %s for drive %q: %w", have.Name, s.serial, err)
		}
		if err := r.Client.Patch(ctx, have, untracked); err != nil {
			return fmt.Errorf("clear managedFields of NVMeDevice %s: %w", have.Name, err)
		}
		log.FromContext(ctx).Info("drive is new", "device", have.Name, "serial", s.serial, "pciAddress", have.Spec.PCIAddress, "blockDevicePath", have.Spec.BlockDevicePath)
	} else if len(s.drives) == 1 {
		want := have.DeepCopy()
		want.Spec = s.spec(r.NodeName)
		if !equality.Semantic.DeepEqual(have.Spec, want.Spec) {
			if err := r.Client.Patch(ctx, want, client.MergeFrom(have)); err != nil {
				return fmt.Errorf("update NVMeDevice %s of drive %q: %w", have.Name, s.serial, err)
			}
			have = want
		}
	}
	return r.reportConditions(ctx, s, have)
}

// createDevice takes the spare name if another node has the usual one. The cache cannot tell that from
// an own object that it has not seen yet.
func (r *Reporter) createDevice(ctx context.Context, d *v1alpha1.NVMeDevice) error {
	err := r.Client.Create(ctx, d)
	if !apierrors.IsAlreadyExists(err) || r.Live == nil {
		return err
	}
	other := &v1alpha1.NVMeDevice{}
	if unread := r.Live.Get(ctx, client.ObjectKeyFromObject(d), other); unread != nil || other.Spec.NodeName == r.NodeName {
		return errors.Join(err, unread)
	}
	log.FromContext(ctx).Info("another node has taken the name of a drive's object", "device", d.Name, "takenBy", other.Spec.NodeName)
	d.Name = identity.SpareDeviceName(r.NodeName, d.Spec.SerialNumber)
	return r.Client.Create(ctx, d)
}

func (r *Reporter) reportConditions(ctx context.Context, s *observation, have *v1alpha1.NVMeDevice) error {
	want := have.DeepCopy()
	changed := r.setCondition(&want.Status.Conditions, want.Generation, s.hardware())
	if c, ok := s.media(); ok {
		changed = r.setCondition(&want.Status.Conditions, want.Generation, c) || changed
	}
	if l, known := r.Health.Logs()[s.serial]; known && s.single() {
		changed = r.setCondition(&want.Status.Conditions, want.Generation, l.Condition()) || changed
	}
	if v := s.audit; v != nil {
		if s.drives[0].IsPartition {
			v.partitionLimit = new(int32(0))
		}
		changed = r.setCondition(&want.Status.Conditions, want.Generation, v.condition) || changed ||
			want.Status.LargestFreeExtent != v.largestFree || !ptr.Equal(want.Status.PartitionLimit, v.partitionLimit)
		want.Status.LargestFreeExtent, want.Status.PartitionLimit = v.largestFree, v.partitionLimit
		changed = r.setVolumeGroup(want, v.group) || changed ||
			want.Status.OrphanedCapacity != v.orphanedBytes || !equality.Semantic.DeepEqual(want.Status.Orphans, v.orphans)
		want.Status.Orphans, want.Status.OrphanedCapacity = slices.Clone(v.orphans), v.orphanedBytes
	}
	want.Status.Zeroing = cmp.Or(r.probes[s.serial].zeroing, have.Status.Zeroing)
	if len(s.drives) == 1 && s.drives[0].Bdev == "" { // SPDK does not say
		want.Status.VolatileWriteCache = s.drives[0].VolatileWriteCache
	}
	sameAbilities := want.Status.Zeroing == have.Status.Zeroing && want.Status.VolatileWriteCache == have.Status.VolatileWriteCache
	if !changed && sameAbilities {
		return nil
	}
	if err := r.Client.Status().Patch(ctx, want, client.MergeFrom(have)); err != nil {
		return fmt.Errorf("update status of NVMeDevice %s of drive %q: %w", have.Name, s.serial, err)
	}
	reconcileutil.ReportThinPool(r.Recorder, want, "Drive "+want.Spec.SerialNumber, have.Status.Conditions, want.Status.Conditions)
	if line := describe(want.Status.Conditions); line != describe(have.Status.Conditions) {
		log.FromContext(ctx).Info("drive changed", "device", want.Name, "serial", s.serial, "conditions", line)
	}
	return nil
}

// setCondition is meta.SetStatusCondition with this reporter's clock.
func (r *Reporter) setCondition(all *[]metav1.Condition, generation int64, c metav1.Condition) bool {
	c.ObservedGeneration = generation
	c.LastTransitionTime = metav1.NewTime(r.Now())
	return meta.SetStatusCondition(all, c)
}

func describe(conditions []metav1.Condition) string {
	var out []string
	for _, c := range conditions {
		out = append(out, fmt.Sprintf("%s=%s (%s)", c.Type, c.Status, c.Reason))
	}
	return strings.Join(out, ", ")
}
