package store

import (
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
)

// FormatRecord returns the first of the records whose formatting has finished, or an empty record.
func FormatRecord(records ...*v1alpha1.FilesystemStatus) formatonce.Record {
	for _, r := range records {
		if r == nil || r.FormattedAt == nil {
			continue
		}
		record := formatonce.Record{Type: filesystem.Type(r.Type), UUID: r.UUID, FormattedAt: r.FormattedAt.Time}
		if r.FormatStartedAt != nil {
			record.StartedAt = r.FormatStartedAt.Time
		}
		return record
	}
	return formatonce.Record{}
}
