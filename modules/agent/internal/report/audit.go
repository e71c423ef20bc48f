package report

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/audit"
	"github.com/distort-io/distort/modules/agent/internal/carve"
	"github.com/distort-io/distort/modules/agent/internal/media"
	"github.com/distort-io/distort/modules/agent/internal/volume"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// survey is a remembered comparison of a drive's table with the objects. It is
// made again when this agent has changed the table, and with each new look at the
// medium.
type survey struct {
	changes     uint64
	probed      time.Time
	condition   metav1.Condition
	largestFree int64
	// partitionLimit is nil for a drive without a partition table.
	partitionLimit *int32
}

// survey adds what the table of a usable drive holds. When it cannot be read now,
// what was seen last stays.
func (r *Reporter) survey(ctx context.Context, s *sight) {
	usable := s.found.Verdict == media.Blank || s.found.Verdict == media.Distort
	if !s.single() || !usable {
		return
	}
	d := s.drives[0]
	p, changes := r.probes[d.Serial], r.Tables.Changes(d.Serial)
	last, ok := r.surveys[d.Serial]
	if ok {
		s.survey = &last
	}
	if ok && last.changes == changes && last.probed.Equal(p.at) || p.timeouts > 0 {
		return
	}
	found, err := r.look(ctx, s)
	if err != nil {
		log.FromContext(ctx).Info("table of the drive could not be compared with the partitions", "serial", d.Serial, "reason", err.Error())
		return
	}
	found.changes, found.probed = changes, p.at
	r.surveys[d.Serial] = found
	s.survey = &found
}

// look reads the table between two looks at the objects: what is made or deleted
// meanwhile is neither a stranger nor missing.
func (r *Reporter) look(ctx context.Context, s *sight) (survey, error) {
	before, err := r.partsOf(ctx, s.serial)
	if err != nil {
		return survey{}, err
	}
	table, err := r.Tables.Survey(ctx, s.drives[0], s.found.Verdict == media.Blank)
	if err != nil {
		return survey{}, err
	}
	after, err := r.partsOf(ctx, s.serial)
	if err != nil {
		return survey{}, err
	}
	strangers, missing := compare(table, before, after)
	found := survey{condition: audit.Condition(v1alpha1.ConditionAudited, strangers, missing), largestFree: table.LargestFree}
	if table.Entries > 0 {
		found.partitionLimit = new(int32(table.Entries - len(strangers)))
	}
	return found, nil
}

// part is something that an object asks for on a drive.
type part struct {
	// uuid is its identity on the drive; until SPDK's is recorded it goes by one of names.
	uuid  string
	names []string
	// due is how it is called when it has to be there; empty while it is made or deleted.
	due string
}

// partsOf returns the partitions on a drive and their snapshots, by UID.
func (r *Reporter) partsOf(ctx context.Context, serial string) (map[types.UID]part, error) {
	all, err := volume.OnDrive(ctx, r.Client, serial)
	if err != nil {
		return nil, err
	}
	out := map[types.UID]part{}
	for i := range all {
		p := &all[i]
		if p.Spec.NodeName != r.NodeName {
			continue
		}
		if out[p.UID] = partOf(p); p.Spec.TargetBackend != v1alpha1.BackendSPDK {
			continue
		}
		snapshots, err := volume.Snapshots(ctx, r.Client, p.UID)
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
	out, kind := part{uuid: volume.SliceUUID(p)}, "partition"
	if p.Spec.TargetBackend == v1alpha1.BackendSPDK {
		kind = "logical volume"
	}
	if out.uuid == "" {
		out.names = []string{identity.ExternalID(string(p.UID)), identity.CopyID(string(p.UID))}
	}
	if volume.Carved(p) && !v1alpha1.Deleting(p) {
		out.due = fmt.Sprintf("%s/%s (%s %s)", p.Namespace, p.Name, kind, out.uuid)
	}
	return out
}

func partOfSnapshot(s *v1alpha1.Snapshot) part {
	out := part{uuid: s.Status.BackendGUID}
	if out.uuid == "" {
		out.names = []string{identity.SnapshotID(string(s.UID))}
	} else if !v1alpha1.Deleting(s) {
		out.due = fmt.Sprintf("Snapshot %s (logical volume %s)", s.Name, out.uuid)
	}
	return out
}

// compare is the audit of one table. It is pure.
func compare(table carve.Survey, before, after map[types.UID]part) (strangers, missing []string) {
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
			strangers = append(strangers, fmt.Sprintf("%s %s (%s)", kindOf(v), v.UUID, v.Name))
		}
	}
	for _, o := range table.Others {
		strangers = append(strangers, "partition "+o)
	}
	for uid, p := range before {
		if p.due != "" && after[uid].due != "" && !there[p.uuid] {
			missing = append(missing, p.due)
		}
	}
	slices.Sort(strangers)
	slices.Sort(missing)
	return strangers, missing
}

func kindOf(v carve.Volume) string {
	if v.StoreUUID != "" {
		return "logical volume"
	}
	return "partition"
}

// targetAudit is condition TargetAudited; false before the first comparison. An
// export that could not be made good has its reason in its partition's conditions.
func (r *Reporter) targetAudit(partitions []v1alpha1.NVMePartition) (metav1.Condition, bool) {
	strangers, known := r.Strangers()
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
	c := audit.Condition(v1alpha1.ConditionTargetAudited, strangers, missing)
	switch unseen := r.Unseen(); {
	case unseen == "":
	case c.Message == "":
		c.Message = unseen
	default:
		c.Message += "; " + unseen
	}
	return c, true
}
