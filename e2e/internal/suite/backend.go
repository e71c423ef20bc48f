package suite

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// EnvBackends names the backends that scenarios run for; all that the guests' kernel can have when it is empty.
const EnvBackends = "DISTORT_BACKENDS"

// Backend is one way in which DISTORT stores a volume.
type Backend struct {
	Name string
	// parameters choose it in a StorageClass.
	parameters map[string]string
	// OnPool is set if its volumes are on a ZFS pool, and not on a drive.
	OnPool bool
	// Block is set if its volumes are devices, over NVMe-oF. The others are served by NFS.
	Block bool
	// Snapshots is set if it has snapshots and clones.
	Snapshots bool
}

// The backends. SPDK is not among Backends: it needs a target that the user brings, and has its own suite.
var (
	Partition = Backend{Name: "partition", Block: true}
	LVM       = Backend{Name: "lvm", Block: true, parameters: map[string]string{"volume-manager": "lvm"}}
	Thin      = Backend{Name: "lvm-thin", Block: true, Snapshots: true, parameters: map[string]string{"volume-manager": "lvm-thin"}}
	Zvol      = Backend{Name: "zvol", OnPool: true, Block: true, Snapshots: true, parameters: map[string]string{"target-backend": "zfs"}}
	Dataset   = Backend{Name: "dataset", OnPool: true, Snapshots: true, parameters: map[string]string{"target-backend": "zfs", "transport": "nfs"}}
	SPDK      = Backend{Name: "spdk", Block: true, Snapshots: true, parameters: map[string]string{"target-backend": "spdk"}}
)

// Is reports whether both are the same backend.
func (b Backend) Is(other Backend) bool { return b.Name == other.Name }

// Class returns the parameters of a StorageClass. A dataset has no choice of transport or filesystem,
// and a raw volume has no filesystem.
func (b Backend) Class(transport, filesystem string) map[string]string {
	class := map[string]string{"transport": transport}
	if b.Block && filesystem != "" {
		class["csi.storage.k8s.io/fstype"] = filesystem
	}
	maps.Copy(class, b.parameters)
	return class
}

// Backends returns those that EnvBackends names, always in the same order.
func Backends() ([]Backend, error) {
	all := []Backend{Partition, LVM, Thin, Zvol, Dataset}
	var names []string
	for _, b := range all {
		names = append(names, b.Name)
	}
	wanted := strings.FieldsFunc(strings.ToLower(os.Getenv(EnvBackends)), func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
	for _, name := range wanted {
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("BACKENDS has %q: each must be one of %s", name, strings.Join(names, ", "))
		}
	}
	if len(wanted) == 0 {
		return slices.DeleteFunc(all, func(b Backend) bool { return b.OnPool && !prepare.HasZFS() }), nil
	}
	return slices.DeleteFunc(all, func(b Backend) bool { return !slices.Contains(wanted, b.Name) }), nil
}
