package lvm

import (
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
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
	v.holds = row.tag(holdsTag)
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
	tmeta, err := s.poolMetadata(ctx)
	if err != nil {
		return 0, err
	}
	ctx = context.WithoutCancel(ctx)
	message := func(text string) error {
		_, err := s.Runner.Run(ctx, command.New("dmsetup", "message", "--", s.mappingName(poolName)+"-tpool", "0", text))
		return err
	}
	// thin_delta can read only a frozen copy of live metadata. A killed agent may have left one.
	if err = message("reserve_metadata_snap"); err != nil && message("release_metadata_snap") == nil {
		err = message("reserve_metadata_snap")
	}
	if err == nil {
		left, counts := predecessor.thinID, []string{"different", "right_only"}
		if predecessor.uuid == "" {
			left, counts = v.thinID, []string{"same"}
		}
		delta := command.New("thin_delta", "--metadata-snap", "--snap1", strconv.Itoa(left), "--snap2", strconv.Itoa(v.thinID), tmeta)
		delta.Read = func(out io.Reader) (err error) {
			bytes, err = sumRanges(out, counts)
			return err
		}
		_, err = s.Runner.Run(ctx, delta)
		err = errors.Join(err, message("release_metadata_snap"))
	}
	if err != nil {
		return 0, fmt.Errorf("drive %q: count the blocks of %s: %w", s.drive.Serial, v.name, err)
	}
	return bytes, nil
}

// poolMetadata is the path of the thin pool's metadata. A pool with only snapshots may have to be activated.
func (s *session) poolMetadata(ctx context.Context) (string, error) {
	name := s.mappingName(poolName) + "_tmeta"
	d, active, err := s.Mapper.Lookup(name)
	if err == nil && !active {
		if err = s.activateAll(ctx); err == nil {
			d, _, err = s.Mapper.Lookup(name)
		}
	}
	return d.Path, err
}

// sumRanges adds up the bytes of the ranges of these kinds in the output of thin_delta.
func sumRanges(out io.Reader, kinds []string) (int64, error) {
	const sector = 512
	var blocks, blockSectors int64
	for decoder := xml.NewDecoder(out); ; {
		token, err := decoder.Token()
		if err != nil {
			return 0, fmt.Errorf("read the output of thin_delta: %w", err)
		}
		switch e := token.(type) {
		case xml.EndElement:
			if e.Name.Local == "superblock" && blockSectors > 0 {
				return blocks * blockSectors * sector, nil
			}
		case xml.StartElement:
			var n int64
			if e.Name.Local == "superblock" {
				blockSectors, err = attribute(e, "data_block_size")
			} else if slices.Contains(kinds, e.Name.Local) {
				n, err = attribute(e, "length")
			}
			if blocks += n; err != nil {
				return 0, err
			}
		}
	}
}

func attribute(e xml.StartElement, name string) (int64, error) {
	for _, a := range e.Attr {
		if n, err := strconv.ParseInt(a.Value, 10, 64); a.Name.Local == name && err == nil && n >= 0 {
			return n, nil
		}
	}
	return 0, fmt.Errorf("thin_delta printed <%s> without a number for %s", e.Name.Local, name)
}
