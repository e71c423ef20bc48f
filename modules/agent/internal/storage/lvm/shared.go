package lvm

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// A thin pool cannot run full as long as it has space for every volume to be overwritten whole, beside the
// blocks that snapshots keep. Each snapshot is charged for the blocks that the previous snapshot of its
// volume does not have. Snapshots never change, so that is measured once and stored in a tag. A snapshot
// whose tag is missing, or refers to another predecessor, is charged with its whole size.

// holdsTag is followed by the bytes, "_" and the UUID of the predecessor, which is empty for the first.
const holdsTag = "distort.holds="

// snapshotsOf lists the snapshots of the volume with this UID, oldest first. LVM gives each new thin volume
// a higher ID than all that exist.
func (m *metadata) snapshotsOf(source string) []volume {
	all := slices.DeleteFunc(slices.Clone(m.volumes), func(v volume) bool { return v.source != source })
	slices.SortFunc(all, func(a, b volume) int { return cmp.Compare(a.thinID, b.thinID) })
	return all
}

// setTags reads the tags of a logical volume.
func (v *volume) setTags(tags string) {
	row := taggedVolume{Tags: tags}
	if label, ok := medium.ParseLabel(row.tag(labelTag), v.name); ok {
		v.source = string(label.SourceUID)
	}
	v.holds, v.label = row.tag(holdsTag), row.tag(labelTag)
}

// charge is what a snapshot after this predecessor counts for; false if that has not been measured.
func (v volume) charge(predecessor volume) (bytes int64, measured bool) {
	number, uuid, _ := strings.Cut(v.holds, "_")
	if bytes, err := strconv.ParseInt(number, 10, 64); err == nil && bytes >= 0 && uuid == predecessor.uuid {
		return bytes, true
	}
	return v.size, false
}

// held is the bytes that the snapshots of a volume count for together.
func held(snapshots []volume) (sum int64) {
	var predecessor volume
	for _, v := range snapshots {
		bytes, _ := v.charge(predecessor)
		sum, predecessor = capacity.Sum(sum, bytes), v
	}
	return sum
}

// promised is the size in bytes of all volumes, and what their snapshots hold.
func (m *metadata) promised() (bytes int64) {
	counted := map[string]bool{}
	for _, v := range m.volumes {
		if v.source == "" {
			bytes = capacity.Sum(bytes, v.size)
		} else if !counted[v.source] {
			bytes, counted[v.source] = capacity.Sum(bytes, held(m.snapshotsOf(v.source))), true
		}
	}
	return bytes
}

// SnapshotBytes implements storage.SnapshotCounter.
func (t *Thin) SnapshotBytes(ctx context.Context, source v1alpha1.Slice) (int64, error) {
	s, err := t.open(ctx, source)
	if err != nil {
		return 0, err
	}
	uid := string(v1alpha1.OriginalUID(source))
	return locked(ctx, s, func(ctx context.Context) (int64, error) {
		m, err := s.readChecked(ctx)
		if err == nil {
			m, err = s.measure(ctx, m, uid)
		}
		if err != nil {
			return 0, err
		}
		return held(m.snapshotsOf(uid)), nil
	})
}

// measure tags the snapshots of a volume that have no valid tag, and returns the metadata after that.
func (s *session) measure(ctx context.Context, m *metadata, source string) (*metadata, error) {
	var predecessor volume
	changed := false
	for _, v := range m.snapshotsOf(source) {
		if _, measured := v.charge(predecessor); !measured {
			if err := s.tagHolds(ctx, predecessor, v); err != nil {
				return nil, err
			}
			changed = true
		}
		predecessor = v
	}
	if !changed {
		return m, nil
	}
	return s.read(ctx)
}

// tagHolds is not interrupted once it has begun, so that a large snapshot is measured in the end.
func (s *session) tagHolds(ctx context.Context, predecessor, v volume) error {
	if err := context.Cause(ctx); err != nil {
		return fmt.Errorf("drive %q: measure snapshot %s: %w", s.drive.Serial, v.name, err)
	}
	ctx = context.WithoutCancel(ctx)
	bytes, err := s.added(ctx, predecessor, v)
	if err != nil {
		return err
	}
	args := []string{"--addtag", fmt.Sprintf("%s%d_%s", holdsTag, bytes, predecessor.uuid)}
	if v.holds != "" {
		args = append(args, "--deltag", holdsTag+v.holds)
	}
	return s.change(ctx, "lvchange", append(args, "--", s.group+"/"+v.name)...)
}

// added is the size in bytes of the blocks of v that the predecessor does not have. A predecessor without
// a UUID has none.
func (s *session) added(ctx context.Context, predecessor, v volume) (bytes int64, err error) {
	err = s.addedRanges(ctx, predecessor, v, func(_, length int64) error {
		bytes += length
		return nil
	})
	return bytes, err
}
