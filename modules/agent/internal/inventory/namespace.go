package inventory

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/distort-io/distort/modules/api/identity"
)

// namespaceOf gives a controller's drive the identity of one namespace. Whether a serial number is shared is
// configured, because an identity must not depend on which other drives are present.
func (r *Reader) namespaceOf(d Drive, nsid int64) Drive {
	switch {
	case slices.ContainsFunc(r.shared, func(pattern string) bool { matches, _ := path.Match(pattern, d.Serial); return matches }):
		d.Serial, d.NamespaceID = identity.SlotSerial(r.node, d.PCIAddress, nsid), nsid
	case nsid != 1:
		d.Serial, d.NamespaceID = unsharedSerial(d.Serial, nsid), nsid
	}
	return d
}

func unsharedSerial(controller string, nsid int64) string {
	if nsid == 1 {
		return controller
	}
	return identity.NamespaceSerial(controller, nsid)
}

// readNamespace fills in what the block device of a namespace says.
func (r *Reader) readNamespace(head string, nsid int64, d *Drive) (err error) {
	if head == "" {
		return fmt.Errorf("namespace %d has a path but no usable device", nsid)
	}
	if zoned, _ := readAttr(head, "queue", "zoned"); zoned == "host-managed" {
		return fmt.Errorf("namespace %d is zoned; it must accept random writes", nsid)
	}
	d.Name = filepath.Base(head)
	d.Path = filepath.Join(r.roots.Dev, d.Name)
	if d.Dev, err = readDevNum(head, "dev"); err != nil {
		return fmt.Errorf("namespace %d (%s): %w", nsid, d.Name, err)
	}
	sectors, err := readInt(head, "size")
	if err != nil {
		return fmt.Errorf("namespace %d (%s): %w", nsid, d.Name, err)
	}
	if sectors <= 0 {
		return fmt.Errorf("namespace %d (%s) has size 0", nsid, d.Name)
	}
	d.SizeBytes = sectors * SectorBytes
	d.BlockBytes = SectorBytes
	if n, err := readInt(head, "queue", "logical_block_size"); err == nil {
		d.BlockBytes = n
	}
	ro, _ := readInt(head, "ro")
	d.ReadOnly = ro != 0
	cache, _ := readAttr(head, "queue", "write_cache") // only a warning depends on it
	d.VolatileWriteCache = cache == "write back"
	return nil
}

// findHeads returns the sysfs directories of a controller's block devices by NSID; empty for a namespace without one.
// A drive without multipath has them below its controller. One with several ports has only hidden path nodes there,
// and its heads are below the subsystem. The number in a head's name is an instance, not the NSID.
func findHeads(controller string) (map[int64]string, error) {
	heads, err := headsIn(controller)
	if err != nil || !slices.Contains(slices.Collect(maps.Values(heads)), "") {
		return heads, err
	}
	subsystem, err := findSubsystem(controller)
	if err != nil {
		return heads, err
	}
	shared, err := headsIn(subsystem)
	for nsid := range heads {
		heads[nsid] = cmp.Or(heads[nsid], shared[nsid])
	}
	return heads, err
}

func headsIn(parent string) (map[int64]string, error) {
	entries, err := os.ReadDir(parent)
	if err != nil {
		return nil, fmt.Errorf("namespaces cannot be listed: %w", err)
	}
	heads := map[int64]string{}
	for _, e := range entries {
		dir, isHead := filepath.Join(parent, e.Name()), headName.MatchString(e.Name())
		if !isHead && !pathName.MatchString(e.Name()) {
			continue
		}
		if nsid, err := readInt(dir, "nsid"); err == nil && heads[nsid] == "" {
			heads[nsid] = ""
			if isHead && !hidden(dir) {
				heads[nsid] = dir
			}
		}
	}
	return heads, nil
}

// findSubsystem returns the directory of the subsystem that links to the
// controller.
func findSubsystem(controller string) (string, error) {
	name := filepath.Base(controller)
	class := filepath.Join(filepath.Dir(filepath.Dir(controller)), "nvme-subsystem")
	entries, err := os.ReadDir(class)
	if err != nil {
		return "", fmt.Errorf("subsystems cannot be listed: %w", err)
	}
	for _, e := range entries {
		if exists(filepath.Join(class, e.Name(), name)) {
			return filepath.Join(class, e.Name()), nil
		}
	}
	return "", fmt.Errorf("no subsystem has controller %s", name)
}

func isNamespaceOne(dir string) bool {
	n, err := readInt(dir, "nsid")
	return err == nil && n == 1
}

// hidden distinguishes the node of one path, which cannot be opened, from a device.
func hidden(dir string) bool {
	n, err := readInt(dir, "hidden")
	return err == nil && n != 0
}
