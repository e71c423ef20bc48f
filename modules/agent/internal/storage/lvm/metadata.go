package lvm

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	// managerTag marks a group whose creation is finished, and names its volume manager.
	managerTag = "distort.manager="
	// uidTag has the UID of the object that a logical volume belongs to.
	uidTag = "distort.uid="
	// labelTag has its medium.Label.
	labelTag = "distort.label="
	// poolName is the logical volume that is the thin pool.
	poolName = "pool"
	// firstExtent is where extents begin. Before it is the metadata, with space for several
	// thousand volumes, and so are all places near the start at which tools look for signatures.
	firstExtent = 2 * capacity.Unit
)

// errNoLabel: the drive is not a physical volume of DISTORT's.
var errNoLabel = errors.New("the drive has no volume group of DISTORT's")

// errNoMetadata: the label says that the drive is in a volume group, and LVM finds none.
var errNoMetadata = errors.New("its label belongs to a volume group whose metadata LVM cannot read; see vgck and vgcfgrestore")

// metadata is a volume group as LVM has stored it. UUIDs have no dashes.
type metadata struct {
	// uuid is empty for a physical volume without a group.
	uuid string
	// manager is empty while the creation of the group is not finished.
	manager v1alpha1.VolumeManager
	// size in bytes is that of the thin pool, or else of all extents.
	size int64
	// allocated is the size in bytes of the extents that a thin pool has with all its parts.
	allocated int64
	// volumes are the logical volumes but for the pool and its parts.
	volumes []volume
	free    extent.Set
}

// volume is a logical volume.
type volume struct {
	name, uuid string
	size       int64
	// created is in seconds since 1970.
	created int64
	// extents are where a linear volume is on the drive.
	extents extent.Set
	// thinID is its number in the thin pool; 0 for a linear volume, and for one that this process has just created.
	thinID int
	// source is the UID of the volume that it is a snapshot of, and holds the value of its holdsTag.
	source, holds string
	// label is the value of its labelTag.
	label string
}

// find returns the volume with the UUID, or with the name if no UUID was recorded.
func (m *metadata) find(uuid, name string) (volume, bool) {
	i := slices.IndexFunc(m.volumes, func(v volume) bool { return v.uuid == uuid || uuid == "" && v.name == name })
	if i < 0 {
		return volume{}, false
	}
	return m.volumes[i], true
}

// readChecked is read for a change. While no volume is active, others may have used the drive.
func (s *session) readChecked(ctx context.Context) (*metadata, error) {
	held := s.Mapper.Holds(s.drive.Name)
	if m := s.recall(); m != nil && held {
		return m, nil
	}
	m, err := s.read(ctx)
	if err == nil && !held {
		if found := s.Prober.Probe(ctx, s.drive); found.Verdict != media.VolumeGroup {
			return nil, found.Refusal(s.drive.Serial)
		}
	}
	return m, err
}

// read returns the drive's metadata, or errNoLabel.
func (s *session) read(ctx context.Context) (*metadata, error) {
	head, err := s.Blocks.Read(s.drive.Path, 0, media.LabelBytes)
	if err != nil {
		return nil, fmt.Errorf("drive %q: %w", s.drive.Serial, err)
	}
	if !media.HasOwnLabel(head, s.drive) {
		return nil, fmt.Errorf("drive %q: %w", s.drive.Serial, errNoLabel)
	}
	header := s.header() // before the report, so that a change meanwhile makes it outdated
	out, err := s.lvm(ctx, "fullreport", "--reportformat", "json", "--units", "b", "--nosuffix",
		"--configreport", "vg", "--options", "vg_name,vg_uuid,vg_tags,vg_size,vg_extent_size,pv_count",
		"--configreport", "pv", "--options", "pe_start,pv_in_use", "--binary",
		"--configreport", "lv", "--options", "lv_name,lv_uuid,lv_size,lv_time,lv_tags",
		"--configreport", "pvseg", "--options", "pvseg_start,pvseg_size,lv_uuid",
		"--configreport", "seg", "--options", "lv_uuid,thin_id")
	if err != nil {
		return nil, err
	}
	m, err := parseReport(out, s.group)
	if errors.Is(err, errNoMetadata) && s.neverCommitted() {
		return &metadata{}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("drive %q: %w: %w", s.drive.Serial, storage.ErrDamaged, err)
	}
	s.remember(header, m)
	return m, nil
}

// report is one group in the output of lvm fullreport.
type report struct {
	Groups []struct {
		Name       string `json:"vg_name"`
		UUID       string `json:"vg_uuid"`
		Tags       string `json:"vg_tags"`
		Size       int64  `json:"vg_size,string"`
		ExtentSize int64  `json:"vg_extent_size,string"`
		Drives     int    `json:"pv_count,string"`
	} `json:"vg"`
	Drives []struct {
		FirstExtent int64 `json:"pe_start,string"`
		InUse       int   `json:"pv_in_use,string"`
	} `json:"pv"`
	Volumes []struct {
		Name    string `json:"lv_name"`
		UUID    string `json:"lv_uuid"`
		Size    int64  `json:"lv_size,string"`
		Created int64  `json:"lv_time,string"`
		Tags    string `json:"lv_tags"`
	} `json:"lv"`
	Thin []struct {
		Volume string `json:"lv_uuid"`
		ID     string `json:"thin_id"`
	} `json:"seg"`
	Segments []struct {
		Start  int64  `json:"pvseg_start,string"`
		Size   int64  `json:"pvseg_size,string"`
		Volume string `json:"lv_uuid"`
	} `json:"pvseg"`
}

// parseReport refuses a group that DISTORT would not have made: its extents would be elsewhere.
func parseReport(text []byte, name string) (*metadata, error) {
	var doc struct {
		Reports []report `json:"report"`
	}
	if err := json.Unmarshal(text, &doc); err != nil {
		return nil, fmt.Errorf("lvm fullreport printed %.80q: %w", text, err)
	}
	if len(doc.Reports) != 1 || len(doc.Reports[0].Drives) == 0 {
		return nil, errors.New("it has DISTORT's label, and LVM does not show its volume group; see vgck and vgcfgrestore")
	}
	r := doc.Reports[0]
	if len(r.Groups) == 0 {
		if r.Drives[0].InUse != 0 {
			return nil, errNoMetadata
		}
		return &metadata{}, nil
	}
	g := r.Groups[0]
	if g.Name != name || g.Drives != 1 || g.ExtentSize != capacity.Unit || r.Drives[0].FirstExtent != firstExtent {
		return nil, fmt.Errorf("its volume group %s has %d drives and extents of %d bytes from byte %d on; DISTORT made %s with 1, %d and %d",
			g.Name, g.Drives, g.ExtentSize, r.Drives[0].FirstExtent, name, capacity.Unit, firstExtent)
	}
	m := &metadata{uuid: withoutDashes(g.UUID), size: g.Size}
	for tag := range strings.SplitSeq(g.Tags, ",") {
		if manager, ok := strings.CutPrefix(tag, managerTag); ok {
			m.manager = v1alpha1.VolumeManager(manager)
		}
	}
	extents := map[string][]extent.Range{}
	for _, s := range r.Segments {
		start := firstExtent + s.Start*capacity.Unit
		extents[s.Volume] = append(extents[s.Volume], extent.Of(start, start+s.Size*capacity.Unit))
	}
	m.free = m.free.Plus(extents[""]...)
	thinIDs := map[string]int{}
	for _, s := range r.Thin {
		if id, err := strconv.Atoi(s.ID); err == nil {
			thinIDs[s.Volume] = id
		}
	}
	for _, v := range r.Volumes {
		if v.Name == poolName {
			m.size, m.allocated = v.Size, g.Size-m.free.Size()
			continue
		}
		found := volume{name: v.Name, uuid: withoutDashes(v.UUID), size: v.Size, created: v.Created, extents: extent.Set{}.Plus(extents[v.UUID]...), thinID: thinIDs[v.UUID]}
		found.setTags(v.Tags)
		m.volumes = append(m.volumes, found)
	}
	return m, nil
}

func withoutDashes(uuid string) string { return strings.ReplaceAll(uuid, "-", "") }
