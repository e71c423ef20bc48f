package inventory

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/distort-io/distort/modules/api/identity"
)

// FrontPrefix begins the name of the mapping through which a replica on a partition or a zvol is exported. The name
// of no logical volume can have a colon.
const FrontPrefix = "distort_front:"

// LocalPrefix begins the name of the mapping through which a pod on this node reaches a volume.
const LocalPrefix = "distort_local:"

const (
	namePoll = 20 * time.Millisecond
	// namePatience is how long a mapping may be without a name before it counts as somebody else's.
	namePatience = 2 * time.Second
)

func (r *Reader) holders(of []member) ([]Use, error) {
	var out []Use
	for _, d := range of {
		entries, err := os.ReadDir(filepath.Join(d.dir, "holders"))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("read holders of %s: %w", d.name, err)
		}
		for _, e := range entries {
			if r.foreignHolder(d, e.Name()) {
				out = append(out, r.useByHolder(d, e.Name()))
			}
		}
	}
	return out, nil
}

// ownHolders returns how the names of DISTORT's mappings on a device begin. A drive has logical volumes, and a volume
// has a front or a local device. Inside a volume, a tenant can make a logical volume with a name like ours.
func (r *Reader) ownHolders(d member) []string {
	if strings.HasPrefix(d.name, "dm-") {
		return []string{LocalPrefix}
	}
	if strings.HasPrefix(d.name, "zd") {
		return []string{FrontPrefix, LocalPrefix}
	}
	if group, spare := r.spares.Load(d.name); spare {
		return []string{group.(string) + "-"}
	}
	if _, err := os.Stat(r.sys("block", d.name)); err != nil { // it is a partition
		return []string{FrontPrefix, LocalPrefix}
	}
	return []string{identity.VolumeGroupPrefix}
}

// foreignHolder reports whether a holder is anything but a mapping of DISTORT's.
func (r *Reader) foreignHolder(d member, holder string) bool {
	if !strings.HasPrefix(holder, "dm-") {
		return true
	}
	own := r.ownHolders(d)
	// A mapping that is being created or removed holds its drive and has no name, and sysfs does not
	// tell when that ends.
	foreign := true
	_ = wait.PollUntilContextTimeout(context.Background(), namePoll, namePatience, true, func(context.Context) (bool, error) {
		if name, err := os.ReadFile(r.sys("block", holder, "dm", "name")); err == nil {
			foreign = !slices.ContainsFunc(own, func(prefix string) bool { return strings.HasPrefix(string(name), prefix) })
			return true, nil
		}
		_, err := os.Lstat(filepath.Join(d.dir, "holders", holder))
		foreign = !errors.Is(err, fs.ErrNotExist)
		return !foreign, nil
	})
	return foreign
}
