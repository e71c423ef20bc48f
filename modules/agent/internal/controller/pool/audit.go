package pool

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/storage/zfs"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// audit compares a pool with the objects as they were before the sample and are
// after it: what is created or deleted meanwhile is neither an orphan nor missing.
func (r *Reporter) audit(ctx context.Context, s *observation, p zfs.Pool, sample zfs.Sample, before []v1alpha1.Volume) error {
	after, err := r.volumes(ctx)
	if err != nil {
		return err
	}
	known, still, there := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, v := range slices.Concat(before, after) {
		known[string(v1alpha1.OriginalUID(&v))] = true
		if v.IsImported() {
			known[v.Status.DatasetPath] = true
		}
	}
	for _, v := range after {
		still[string(v.UID)] = !v1alpha1.Deleting(&v) && !v.IsImported() // the sample has only what DISTORT made
	}
	for _, v := range sample.Volumes {
		there[v.GUID] = true
		if !known[v.UID] && !known[v.Dataset] {
			s.orphans = append(s.orphans, zfs.Noun(v.Filesystem)+" "+v.Dataset)
			if o, ours := r.ZFS.Describe(ctx, p, v); ours {
				s.described = append(s.described, o)
			}
		}
	}
	for _, name := range sample.Others {
		s.orphans = append(s.orphans, "dataset "+name)
	}
	for _, v := range before {
		if guid := v.Status.DatasetGUID; string(v.Spec.PoolGUID) == p.GUID && guid != "" && still[string(v.UID)] && !there[guid] {
			s.missing = append(s.missing, fmt.Sprintf("%s (%s %s)", v.Name, zfs.Noun(v.Spec.Type == v1alpha1.VolumeFilesystem), v.Status.DatasetPath))
		}
	}
	if err := r.auditSnapshots(ctx, s, p); err != nil {
		return err
	}
	slices.Sort(s.orphans)
	slices.Sort(s.missing)
	return nil
}

// auditSnapshots adds the snapshots that no object owns. There may be many, so a pool that had none
// such is read again only after statusPeriod, when a volume is an orphan, or when a Snapshot was lost.
func (r *Reporter) auditSnapshots(ctx context.Context, s *observation, p zfs.Pool) error {
	if r.snapshotLost.Swap(false) {
		clear(r.snapshotsOwned)
	}
	if len(s.described) == 0 && r.Now().Sub(r.snapshotsOwned[p.GUID]) < statusPeriod {
		return nil
	}
	var before, after v1alpha1.SnapshotList
	if err := r.Client.List(ctx, &before, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list snapshots of this node: %w", err)
	}
	all, err := r.ZFS.Snapshots(ctx, p)
	if err != nil {
		return err
	}
	if err := r.Client.List(ctx, &after, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list snapshots of this node: %w", err)
	}
	known := map[string]bool{}
	for _, o := range slices.Concat(before.Items, after.Items) {
		known[medium.Name(&o)] = true
	}
	r.snapshotsOwned[p.GUID] = r.Now()
	for _, o := range all {
		if !known[o.Name] {
			s.described, s.orphans = append(s.described, o), append(s.orphans, "snapshot "+o.Source+"@"+o.Name)
			delete(r.snapshotsOwned, p.GUID)
		}
	}
	return nil
}
