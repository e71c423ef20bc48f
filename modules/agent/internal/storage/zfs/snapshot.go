package zfs

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/api/medium"
)

// SnapshotSpec is a snapshot that should exist.
type SnapshotSpec struct {
	// ID names it, after the @.
	ID string
	// UID of the object that it belongs to.
	UID string
	// GUID is its recorded GUID; "" when none was recorded.
	GUID string
	// Group is the ID of its group, if it has one. One command takes a whole group and can set only
	// one UIDProperty, which is then this ID.
	Group string
	// Label is written when it is taken.
	Label string
}

// owns reports whether a snapshot of this name says that it is the spec's.
func (s SnapshotSpec) owns(got Snapshot) bool {
	// A recovered member of a group has no Group.
	_, labelled := medium.ParseLabel(got.Label, s.ID)
	return got.UID == s.UID || s.Group != "" && got.UID == s.Group || labelled && got.UID != ""
}

// Snapshot is a snapshot that exists.
type Snapshot struct {
	// Name is its full name. It changes when another volume takes it over.
	Name string
	// GUID is what ZFS knows it by, for its whole life.
	GUID string
	// UID of the object that it says it belongs to; "" when it does not say so.
	UID string
	// Label is empty for one of an earlier release.
	Label string
	// SizeBytes is that of the volume when the snapshot was taken.
	SizeBytes int64
	CreatedAt time.Time
	// Deferred is true when it goes as soon as nothing was cloned from it any more.
	Deferred bool
	// Clones are the names of what was cloned from it.
	Clones []string
}

// sizeProperty has the size in bytes of a filesystem when its snapshot was taken; ZFS
// keeps that for zvols only.
const sizeProperty = "distort:size"

// snapshotProperties are what is read of a snapshot.
const snapshotProperties = "guid,volsize,creation,defer_destroy,clones," + sizeProperty + "," + labelProperty + "," + UIDProperty

// DependantsError is what keeps a volume: snapshots that no other volume of DISTORT can
// take over. It is an ErrDependants.
type DependantsError struct {
	Dataset   string
	Snapshots []Snapshot
}

func (e *DependantsError) Error() string {
	var names []string
	for _, s := range e.Snapshots {
		names = append(names, s.Name)
	}
	return fmt.Sprintf("%s has snapshots: %s", e.Dataset, strings.Join(names, ", "))
}

// Is makes it an ErrDependants.
func (e *DependantsError) Is(target error) bool { return target == ErrDependants }

// findRecorded reads a volume, which must have the recorded GUID.
func (m *Manager) findRecorded(ctx context.Context, p Pool, s Spec, guid string) (Volume, error) {
	v, err := m.find(ctx, p, s)
	if err == nil && v.GUID != guid {
		err = otherGUID(v.Dataset, v.GUID, guid)
	}
	return v, err
}

// FindSnapshot returns the snapshot of the object with this UID, whichever volume has
// it now: ErrNotFound, ErrForeign.
func (m *Manager) FindSnapshot(ctx context.Context, p Pool, s SnapshotSpec) (Snapshot, error) {
	return onPool(ctx, m, p, func(ctx context.Context) (Snapshot, error) { return m.findSnapshot(ctx, p, s) })
}

func (m *Manager) findSnapshot(ctx context.Context, p Pool, s SnapshotSpec) (Snapshot, error) {
	all, err := m.snapshotsFor(ctx, p, s)
	if err != nil {
		return Snapshot{}, err
	}
	return s.among(p, all)
}

// among picks the spec's snapshot. One that says it is the object's comes before others of its name.
func (s SnapshotSpec) among(p Pool, all []Snapshot) (Snapshot, error) {
	err := fmt.Errorf("%w: snapshot %s", ErrNotFound, s.ID)
	var foreign Snapshot
	for _, got := range all {
		switch of, id, _ := strings.Cut(got.Name, "@"); {
		case id != s.ID, !p.holds(of): // whoever takes snapshots of a whole pool has those of the parents
		case !s.owns(got):
			foreign, err = got, fmt.Errorf("%w: property %s of %s is %q, not %q", ErrForeign, UIDProperty, got.Name, got.UID, s.UID)
		case s.GUID != "" && got.GUID != s.GUID:
			return got, otherGUID(got.Name, got.GUID, s.GUID)
		default:
			return got, nil
		}
	}
	return foreign, err
}

// snapshots reads those of volumes that `zfs get` lists with these arguments, for each
// volume in the order in which they were taken.
func (m *Manager) snapshots(ctx context.Context, p Pool, args ...string) ([]Snapshot, error) {
	found, err := m.get(ctx, args...)
	if errors.Is(err, ErrNotFound) {
		return nil, m.present(ctx, p)
	}
	if err != nil {
		return nil, err
	}
	var out []Snapshot
	for _, d := range found {
		s := Snapshot{Name: d.name, GUID: d.values["guid"], UID: d.values[UIDProperty], Label: d.values[labelProperty], Deferred: d.values["defer_destroy"] == "on"}
		if clones := d.values["clones"]; clones != "" && clones != "-" {
			s.Clones = strings.Split(clones, ",")
		}
		created, err := d.number("creation")
		if err != nil {
			return nil, err
		}
		s.CreatedAt = time.Unix(created, 0)
		// What somebody else took of a filesystem has neither.
		for _, size := range []string{sizeProperty, "volsize"} {
			if d.values[size] == "-" {
				continue
			}
			if s.SizeBytes, err = d.number(size); err != nil {
				return nil, err
			}
		}
		out = append(out, s)
	}
	return out, nil
}
