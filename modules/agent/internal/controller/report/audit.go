package report

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// driveAudit is a cached comparison of a drive's table with the objects. It is
// repeated when this agent has changed the table, with each new probe of the medium, while there
// are orphans, and when objects have come or gone.
type driveAudit struct {
	changes     uint64
	probed      time.Time
	condition   metav1.Condition
	largestFree int64
	// partitionLimit is nil for a drive without a partition table.
	partitionLimit *int32
	// group is nil for a drive without a volume group.
	group *groupAudit
	// objects are the NVMePartitions and Snapshots that the drive had.
	objects       sets.Set[types.UID]
	orphans       []v1alpha1.Orphan
	orphanedBytes int64
}

// auditDrive adds what the table of a usable drive holds. When it cannot be read now,
// what was seen last stays.
func (r *Reporter) auditDrive(ctx context.Context, s *observation, have *v1alpha1.NVMeDevice) {
	usable := s.found.Verdict == media.Blank || s.found.Verdict.Ours()
	// Listing a store takes the drive from the kernel. That needs a claim, and a volume does it itself.
	withKernel := s.found.Verdict == media.Store && (have == nil || have.Status.ClaimRef == nil || s.spdk)
	if !s.single() || !usable || withKernel {
		return
	}
	d := s.drives[0]
	p, changes := r.probes[d.Serial], r.Tables.Changes(d.Serial)
	last, ok := r.audits[d.Serial]
	if ok {
		s.audit = &last
	}
	// A thin pool fills without a change by this agent.
	thin := last.group != nil && last.group.Manager == v1alpha1.VolumeManagerLVMThin
	before, err := r.partsOf(ctx, s.serial)
	if ok && err == nil && !thin && len(last.orphans) == 0 && sets.KeySet(before).Equal(last.objects) && last.changes == changes && last.probed.Equal(p.at) || p.timeouts > 0 {
		return
	}
	var found driveAudit
	if err == nil {
		found, err = r.compareDrive(ctx, s, before)
	}
	if err != nil && p.changes != changes && !errors.Is(err, context.DeadlineExceeded) {
		// This agent may have given the drive another layout since the probe.
		delete(r.probes, d.Serial)
		r.inspect(ctx, s, have)
		if r.probes[d.Serial].changes != p.changes {
			r.auditDrive(ctx, s, have)
		}
		return
	}
	if err != nil {
		log.FromContext(ctx).Info("table of the drive could not be compared with the partitions", "serial", d.Serial, "reason", err.Error())
		return
	}
	found.changes, found.probed, found.objects = changes, p.at, sets.KeySet(before)
	r.audits[d.Serial] = found
	s.audit = &found
}

// compareDrive reads the table between two reads of the objects: what is created or deleted
// meanwhile is neither an orphan nor missing.
func (r *Reporter) compareDrive(ctx context.Context, s *observation, before map[types.UID]part) (driveAudit, error) {
	bounded, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	table, err := r.Tables.List(bounded, s.drives[0], s.found.Verdict)
	if err != nil {
		return driveAudit{}, err
	}
	after, err := r.partsOf(ctx, s.serial)
	if err != nil {
		return driveAudit{}, err
	}
	orphans, missing, orphaned := compare(table, before, after)
	found := driveAudit{condition: reconcileutil.AuditCondition(v1alpha1.ConditionAudited, orphans, missing), largestFree: table.LargestFree}
	for _, v := range orphaned {
		found.orphanedBytes += v.SizeBytes
	}
	// What has another name was not made by DISTORT, or is the leftover of an unfinished copy.
	orphaned = slices.DeleteFunc(orphaned, func(v drive.Volume) bool { return !identity.IsExternalID(v.Name) && !identity.IsSnapshotID(v.Name) })
	if len(orphaned) > 0 {
		described, err := r.Tables.Describe(bounded, s.drives[0], s.found.Verdict, orphaned)
		if err != nil {
			return driveAudit{}, err
		}
		found.orphans = reconcileutil.FirstOrphans(described)
	}
	if table.Group != nil {
		found.group = &groupAudit{Group: *table.Group, orphaned: found.orphanedBytes}
	}
	if table.Entries > 0 {
		found.partitionLimit = new(int32(table.Entries - len(orphans)))
	}
	return found, nil
}

// part is something that an object asks for on a drive.
type part struct {
	// uuid is its identity on the drive; until that of SPDK or LVM is recorded it goes by one of names.
	uuid  string
	names []string
	// due is how it is called when it has to be there; empty while it is made or deleted.
	due string
}

// partsOf returns the partitions on a drive and their snapshots, by UID.
func (r *Reporter) partsOf(ctx context.Context, serial string) (map[types.UID]part, error) {
	all, err := objects.OnDrive(ctx, r.Client, serial)
	if err != nil {
		return nil, err
	}
	out := map[types.UID]part{}
	for i := range all {
		p := &all[i]
		if p.Spec.NodeName != r.NodeName {
			continue
		}
		out[p.UID] = partOf(p)
		if !backend.Of(p).SnapshotsHoldVolume {
			continue
		}
		snapshots, err := objects.Snapshots(ctx, r.Client, v1alpha1.OriginalUID(p))
		if err != nil {
			return nil, err
		}
		for _, s := range snapshots {
			out[s.UID] = partOfSnapshot(&s)
		}
	}
	return out, nil
}

func partOf(p *v1alpha1.NVMePartition) part {
	out := part{uuid: drive.ID(p)}
	if out.uuid == "" {
		out.names = []string{medium.Name(p), identity.CopyID(string(v1alpha1.OriginalUID(p)))}
	}
	if p.IsCarved() && !v1alpha1.Deleting(p) {
		out.due = fmt.Sprintf("%s/%s (%s %s)", p.Namespace, p.Name, backend.Of(p).Noun, out.uuid)
	}
	return out
}

func partOfSnapshot(s *v1alpha1.Snapshot) part {
	out := part{uuid: s.Status.BackendGUID}
	if out.uuid == "" {
		out.names = []string{medium.Name(s)}
	} else if !v1alpha1.Deleting(s) {
		out.due = fmt.Sprintf("Snapshot %s (logical volume %s)", s.Name, out.uuid)
	}
	return out
}

// compare is the audit of one table. It is pure.
func compare(table drive.Contents, before, after map[types.UID]part) (orphans, missing []string, orphaned []drive.Volume) {
	known := map[string]bool{}
	for _, objects := range []map[types.UID]part{before, after} {
		for _, p := range objects {
			known[p.uuid] = true
			for _, name := range p.names {
				known[name] = true
			}
		}
	}
	there := map[string]bool{}
	for _, v := range table.Volumes {
		there[v.UUID] = true
		if !known[v.UUID] && (v.StoreUUID == "" || !known[v.Name]) {
			orphans = append(orphans, fmt.Sprintf("%s %s (%s)", kindOf(v), v.UUID, v.Name))
			orphaned = append(orphaned, v)
		}
	}
	for _, o := range table.Others {
		orphans = append(orphans, "partition "+o)
	}
	for uid, p := range before {
		if p.due != "" && after[uid].due != "" && !there[p.uuid] {
			missing = append(missing, p.due)
		}
	}
	slices.Sort(orphans)
	slices.Sort(missing)
	return orphans, missing, orphaned
}

func kindOf(v drive.Volume) string {
	if v.StoreUUID != "" {
		return "logical volume"
	}
	return "partition"
}

// targetAudit is condition TargetAudited; false before the first comparison. An
// export that could not be made good has its reason in its partition's conditions.
func (r *Reporter) targetAudit(partitions []v1alpha1.NVMePartition) (metav1.Condition, bool) {
	orphans, known := r.Orphans()
	if !known {
		return metav1.Condition{}, false
	}
	var missing []string
	for _, p := range partitions {
		if p.Status.Backend != nil && !v1alpha1.Deleting(&p) && meta.IsStatusConditionFalse(p.Status.Conditions, v1alpha1.ConditionExported) {
			missing = append(missing, "export of "+p.Namespace+"/"+p.Name)
		}
	}
	slices.Sort(missing)
	c := reconcileutil.AuditCondition(v1alpha1.ConditionTargetAudited, orphans, missing)
	switch unseen := r.Unseen(); {
	case unseen == "":
	case c.Message == "":
		c.Message = unseen
	default:
		c.Message += "; " + unseen
	}
	return c, true
}
