package zfs

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"strconv"
	"strings"
)

// The datasets that hold the volumes of DISTORT, below the pool.
const (
	root        = "/distort"
	blocks      = root + "/block"
	filesystems = root + "/fs"
)

// Spec is a zvol or filesystem that should exist.
type Spec struct {
	// ID names it (identity.ExternalID).
	ID string
	// UID of the object that it belongs to.
	UID string
	// Label is written when it is created.
	Label string
	// SizeBytes is a multiple of capacity.Unit.
	SizeBytes int64
	// BlockSize is its volblocksize in bytes; 0 means ZFS's default.
	BlockSize int32
	// RecordSize is a filesystem's recordsize in bytes; 0 means that of the pool.
	RecordSize int32
	// Compression is the property of that name; "" means that of the pool.
	Compression string
	// Filesystem asks for one, and not for a zvol.
	Filesystem bool
	// Thin asks for no reservation.
	Thin bool
	// Unwritten is true for a thin clone that is only read, and so takes no space.
	Unwritten bool
	// Adopted is the name below the pool of a dataset that somebody else made; it does
	// not say whose it is.
	Adopted string
	// Key reads the key that it is encrypted with; nil when it has none of its own.
	Key Key
}

// On is its full name on the pool.
func (s Spec) On(p Pool) string {
	switch {
	case s.Adopted != "":
		return p.Name + "/" + s.Adopted
	case s.Filesystem:
		return p.Name + filesystems + "/" + s.ID
	}
	return p.Name + blocks + "/" + s.ID
}

// String names it in errors.
func (s Spec) String() string { return Noun(s.Filesystem) + " " + cmp.Or(s.Adopted, s.ID) }

// Noun is what people call a volume that is a filesystem, or is none.
func Noun(filesystem bool) string {
	if filesystem {
		return "dataset"
	}
	return "zvol"
}

// Volume is a zvol or filesystem that exists.
type Volume struct {
	// Dataset is its full name.
	Dataset string
	// GUID is what ZFS knows it by, for its whole life.
	GUID string
	// UID of the object that it says it belongs to; "" when it does not say so.
	UID string
	// Label is empty for one of an earlier release.
	Label string
	// Filesystem is false for a zvol.
	Filesystem bool
	// SizeBytes of a filesystem is what it may hold and, unless it is thin, has reserved.
	SizeBytes int64
	BlockSize int64
	// Sparse is true if a zvol has reserved less than its size.
	Sparse bool
	// Thin is true if it was created to have no reservation.
	Thin bool
	// UsedBytes is what it takes with its snapshots, and WrittenBytes the part that no snapshot shares.
	UsedBytes, WrittenBytes int64
	// ReferencedBytes is what a filesystem holds, whether it shares that or not.
	ReferencedBytes int64
	// EncryptionRoot is the dataset whose key opens it, "" when it is not encrypted;
	// Locked is true if this key is not loaded.
	EncryptionRoot string
	Locked         bool
	// Compression is the property of that name, as ZFS prints it.
	Compression string
}

// holds reports whether a dataset lies where DISTORT makes volumes.
func (p Pool) holds(name string) bool {
	return path.Dir(name) == p.Name+blocks || path.Dir(name) == p.Name+filesystems
}

// properties are what is read of a dataset, in this order.
const properties = "type,guid,available,volsize,volblocksize,referenced,refquota,refreservation,compression,encryptionroot,keystatus,used,written," +
	thinProperty + "," + labelProperty + "," + UIDProperty

// dataset is one dataset with its properties as ZFS prints them.
type dataset struct {
	name   string
	values map[string]string
}

// get reads datasets by `zfs get`.
func (m *Manager) get(ctx context.Context, args ...string) ([]dataset, error) {
	lines, err := m.run(ctx, "zfs", append([]string{"get", "-Hp", "-o", "name,property,value,source"}, args...)...)
	if err != nil {
		return nil, err
	}
	return parseDatasets(lines)
}

func parseDatasets(lines []string) ([]dataset, error) {
	var out []dataset
	for _, line := range lines {
		f, err := fields(line, 4)
		if err != nil {
			return nil, err
		}
		if len(out) == 0 || out[len(out)-1].name != f[0] {
			out = append(out, dataset{name: f[0], values: map[string]string{}})
		}
		if (f[1] == UIDProperty || f[1] == thinProperty || f[1] == labelProperty) && f[3] != "local" {
			// A parent's property says nothing about the zvol itself.
			f[2] = ""
		}
		out[len(out)-1].values[f[1]] = f[2]
	}
	return out, nil
}

// volume is the dataset as a volume.
func (d dataset) volume() (Volume, error) {
	v := Volume{
		Dataset: d.name, GUID: d.values["guid"], UID: d.values[UIDProperty], Label: d.values[labelProperty], Compression: d.values["compression"],
		Filesystem: d.values["type"] == "filesystem", Locked: d.values["keystatus"] == "unavailable",
		EncryptionRoot: strings.TrimPrefix(d.values["encryptionroot"], "-"), Thin: d.values[thinProperty] == "on",
	}
	var err error
	if v.UsedBytes, v.WrittenBytes, err = d.numbers("used", "written"); err != nil {
		return v, err
	}
	if v.Filesystem {
		if v.ReferencedBytes, err = d.number("referenced"); err != nil {
			return v, err
		}
		quota, reserved, err := d.numbers("refquota", "refreservation")
		v.SizeBytes = quota
		if !v.Thin {
			v.SizeBytes = min(quota, reserved)
		}
		return v, err
	}
	size, reserved, err := d.numbers("volsize", "refreservation")
	if err != nil {
		return v, err
	}
	v.SizeBytes, v.Sparse = size, reserved < size
	v.BlockSize, err = d.number("volblocksize")
	return v, err
}

// capacity is what a filesystem can hold in bytes, whether that is reserved or not.
func (d dataset) capacity() (int64, error) {
	if quota, err := d.number("refquota"); err != nil || quota > 0 {
		return quota, err
	}
	used, left, err := d.numbers("referenced", "available")
	return used + left, err
}

func (d dataset) numbers(first, second string) (a, b int64, err error) {
	if a, err = d.number(first); err != nil {
		return 0, 0, err
	}
	b, err = d.number(second)
	return a, b, err
}

func (d dataset) number(property string) (int64, error) {
	n, err := strconv.ParseInt(d.values[property], 10, 64)
	if err != nil {
		return 0, fmt.Errorf("property %s of %s is %q, which is not a number", property, d.name, d.values[property])
	}
	return n, nil
}
