package storage

import (
	"bytes"

	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// OwnLabel returns the text if it is the label of the volume or snapshot with this name, else nothing.
func OwnLabel(text, name string) string {
	if l, ok := medium.ParseLabel(text, name); ok {
		return l.String()
	}
	return ""
}

// SuperblockBytes is how much of the start of a volume FilesystemIn needs.
const SuperblockBytes = 4096

// FilesystemIn is Orphan.Filesystem for a volume that begins so. DISTORT formats with UUIDs of version 8
// and mkfs otherwise with version 4, so a tenant's filesystem in a raw volume does not count. The answer
// is only a default that is shown to an administrator.
func FilesystemIn(start []byte) string {
	for _, f := range []struct {
		name            v1alpha1.FilesystemType
		magic           string
		magicAt, uuidAt int
	}{{v1alpha1.Ext4, "\x53\xef", 1080, 1128}, {v1alpha1.XFS, "XFSB", 0, 32}} {
		const versionAt = 6
		if len(start) >= SuperblockBytes && bytes.HasPrefix(start[f.magicAt:], []byte(f.magic)) && start[f.uuidAt+versionAt]>>4 == 8 {
			return string(f.name)
		}
	}
	return v1alpha1.NoFilesystem
}
