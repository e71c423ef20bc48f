package instant

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// mostVolumes is as many as a partition table has.
const mostVolumes = 128

// disk is a drive that is cut into volumes. It has the node's lock.
type disk struct {
	inventory inventory.Drive
	labelled  bool
	volumes   []drive.Volume // by their start
}

func newDrive(index int, bytes int64) *disk {
	name := fmt.Sprintf("nvme%dn1", index)
	return &disk{inventory: inventory.Drive{
		Serial: Serial(index), Model: "Instant", PCIAddress: fmt.Sprintf("0000:%02x:%02x.0", index/32, index%32), NUMANode: -1,
		Controller: fmt.Sprintf("nvme%d", index), State: inventory.StateLive, Name: name, Path: "/dev/" + name,
		Dev: inventory.DevNum{Major: 259, Minor: uint32(index * (mostVolumes + 1))}, SizeBytes: bytes, BlockBytes: 512,
	}}
}

func (d *disk) partitions() []inventory.Partition {
	out := make([]inventory.Partition, 0, len(d.volumes))
	for _, v := range d.volumes {
		out = append(out, inventory.Partition{
			Number: v.Number, Name: path.Base(v.DevicePath), Path: v.DevicePath, Dev: v.Dev,
			StartBytes: v.StartBytes, SizeBytes: v.SizeBytes,
		})
	}
	slices.SortFunc(out, func(a, b inventory.Partition) int { return a.Number - b.Number })
	return out
}

// gap is the first one that holds so many bytes, as where it starts and which volume
// comes behind it; largest is the largest there is.
func (d *disk) gap(bytes int64) (start int64, before int, largest int64) {
	start = -1
	from := capacity.Unit
	end := d.inventory.SizeBytes - capacity.Unit
	for i := 0; i <= len(d.volumes); i++ {
		until := end
		if i < len(d.volumes) {
			until = d.volumes[i].StartBytes
		}
		largest = max(largest, until-from)
		if start < 0 && until-from >= bytes {
			start, before = from, i
		}
		if i < len(d.volumes) {
			from = until + d.volumes[i].SizeBytes
		}
	}
	return start, before, largest
}

// number is the lowest that is free.
func (d *disk) number() int {
	used := [mostVolumes + 1]bool{}
	for _, v := range d.volumes {
		used[v.Number] = true
	}
	for n := 1; n <= mostVolumes; n++ {
		if !used[n] {
			return n
		}
	}
	return 0
}

func (n *Node) drive(d inventory.Drive) (*disk, error) {
	known := n.bySer[d.Serial]
	if known == nil {
		return nil, fmt.Errorf("instant: no drive with serial %q", d.Serial)
	}
	return known, nil
}

// Init implements gpt.Partitioner.
func (n *Node) Init(_ context.Context, at inventory.Drive) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	d, err := n.drive(at)
	if err == nil {
		d.labelled = true
	}
	return err
}

// List implements gpt.Partitioner.
func (n *Node) List(_ context.Context, at inventory.Drive) ([]drive.Volume, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	d, err := n.drive(at)
	if err != nil {
		return nil, err
	}
	return slices.Clone(d.volumes), nil
}

// Create implements gpt.Partitioner.
func (n *Node) Create(_ context.Context, at inventory.Drive, s drive.Spec) (drive.Volume, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	d, err := n.drive(at)
	if err != nil {
		return drive.Volume{}, err
	}
	if !d.labelled {
		return drive.Volume{}, gpt.ErrNotInitialised
	}
	if i := d.index(s.UUID); i >= 0 {
		return d.volumes[i], nil
	}
	start, before, largest := d.gap(s.SizeBytes)
	number := d.number()
	if start < 0 || number == 0 {
		return drive.Volume{}, &drive.NoSpaceError{Serial: at.Serial, Wanted: s.SizeBytes, Largest: largest}
	}
	v := drive.Volume{
		UUID: s.UUID, Name: s.Name, Number: number, StartBytes: start, SizeBytes: s.SizeBytes,
		DevicePath: fmt.Sprintf("%sp%d", d.inventory.Path, number),
		Dev:        inventory.DevNum{Major: 259, Minor: d.inventory.Dev.Minor + uint32(number)},
	}
	d.volumes = slices.Insert(d.volumes, before, v)
	n.changes[at.Serial]++
	return v, nil
}

// Grow implements gpt.Partitioner: no benchmark grows anything.
func (*Node) Grow(context.Context, inventory.Drive, drive.Spec, func(context.Context) ([]drive.Spec, error)) (drive.Volume, error) {
	return drive.Volume{}, fmt.Errorf("%w: an instant drive does not grow its volumes", storage.ErrInvalid)
}

// Contents implements gpt.Partitioner.
func (n *Node) Contents(_ context.Context, at inventory.Drive, _ bool) (drive.Contents, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	d, err := n.drive(at)
	if err != nil {
		return drive.Contents{}, err
	}
	_, _, largest := d.gap(0)
	return drive.Contents{Volumes: slices.Clone(d.volumes), LargestFree: largest}, nil
}

// Describe implements gpt.Partitioner.
func (*Node) Describe(_ inventory.Drive, v drive.Volume) (v1alpha1.Orphan, error) {
	return v.Orphan(backend.GPT, ""), nil
}

// Changes implements gpt.Partitioner.
func (n *Node) Changes(serial string) uint64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.changes[serial]
}

// Delete implements gpt.Partitioner.
func (n *Node) Delete(_ context.Context, at inventory.Drive, uuid string) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	d, err := n.drive(at)
	if err != nil {
		return err
	}
	if i := d.index(uuid); i >= 0 {
		d.volumes = slices.Delete(d.volumes, i, i+1)
		n.changes[at.Serial]++
	}
	return nil
}

func (d *disk) index(uuid string) int {
	return slices.IndexFunc(d.volumes, func(v drive.Volume) bool { return v.UUID == uuid })
}

// Relabel implements gpt.Partitioner. These drives store no labels.
func (*Node) Relabel(_ context.Context, _ inventory.Drive, _ string, change func(string) string) (string, error) {
	return change(""), nil
}
