package zfs

import (
	"context"
	"fmt"
	"path"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Describe returns a volume of a sample as an orphan; false if its name is not the one that its UID gives.
func (m *Manager) Describe(ctx context.Context, p Pool, v Volume) (v1alpha1.Orphan, bool) {
	o := orphan(p, path.Base(v.Dataset), v.GUID, v.UID, v.Label, v.SizeBytes)
	o.ZFS.Type, o.ZFS.VolBlockSize, o.ZFS.Thin, o.ZFS.Encrypted = v1alpha1.VolumeBlock, int32(v.BlockSize), v.Thin, p.holds(v.EncryptionRoot)
	if v.Filesystem {
		o.ZFS.Type = v1alpha1.VolumeFilesystem
	} else if o.Label == "" {
		// The filesystem of a zvol that cannot be read, such as one without its key, stays unknown.
		o.Filesystem, _ = lock.With(ctx, m.opens, v.Dataset, func(ctx context.Context) (string, error) {
			d, err := m.devices.Lookup(ctx, v.Dataset)
			if err != nil {
				return "", err
			}
			start, err := m.blocks.Read(d.Path, 0, storage.SuperblockBytes)
			return storage.FilesystemIn(start), err
		})
	}
	return o, o.Name == identity.ExternalID(v.UID)
}

// Snapshots describes all snapshots that DISTORT has taken on the pool and not deleted, as orphans.
// The source of each is the volume that has it now.
func (m *Manager) Snapshots(ctx context.Context, p Pool) ([]v1alpha1.Orphan, error) {
	all, err := lock.With(ctx, m.audits, p.GUID, func(ctx context.Context) ([]Snapshot, error) { return m.allSnapshots(ctx, p) })
	if err != nil {
		return nil, fmt.Errorf("list the snapshots of pool %s: %w", p, err)
	}
	var out []v1alpha1.Orphan
	for _, s := range all {
		of, name, _ := strings.Cut(s.Name, "@")
		if source := path.Base(of); p.holds(of) && identity.IsExternalID(source) && identity.IsSnapshotID(name) && s.UID != "" && !s.Deferred {
			o := orphan(p, name, s.GUID, s.UID, s.Label, s.SizeBytes)
			o.Source = source
			out = append(out, o)
		}
	}
	return out, nil
}

func orphan(p Pool, name, guid, uid, label string, size int64) v1alpha1.Orphan {
	o := v1alpha1.Orphan{
		Name: name, ID: guid, Backend: string(backend.ZFS), Size: size, Label: storage.OwnLabel(label, name),
		ZFS: &v1alpha1.ZFSOrphan{PoolGUID: v1alpha1.PoolGUID(p.GUID)},
	}
	if o.Label == "" && (name == identity.ExternalID(uid) || name == identity.SnapshotID(uid)) {
		o.UID = types.UID(uid)
	}
	return o
}
