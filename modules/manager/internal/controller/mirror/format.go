package mirror

import (
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// takeFormat lets a finished format replace one that was only begun, which a node would repeat.
func (p *plan) takeFormat(record *v1alpha1.FilesystemStatus) {
	if has := p.Status.Filesystem; record != nil && (has == nil || has.FormattedAt == nil && record.FormattedAt != nil) {
		p.Status.Filesystem = record.DeepCopy()
	}
}

// recoverFormat gives a volume that was copied or restored the format record of its current replica.
func (p *plan) recoverFormat() {
	for _, r := range p.Status.In(v1alpha1.ReplicaCurrent) {
		if v := p.facts[r.Name].volume; v != nil {
			p.takeFormat(v.GetFilesystemStatus())
		}
	}
	// Agents of 0.1.0 derive the UUID from the UID of a restored replica, with which no filesystem was ever created.
	for _, r := range p.Status.Replicas {
		if f := p.Status.Filesystem; f != nil && r.Name != p.Name && f.UUID == identity.FilesystemUUID(string(r.UID)) {
			f.UUID = v1alpha1.AnyFilesystemUUID
		}
	}
}

// lacksFormat reports whether a replica needs the volume's format record for its snapshots and clones.
func (p *plan) lacksFormat(v v1alpha1.Slice) bool {
	record, has := p.Status.Filesystem, v.GetFilesystemStatus()
	return record != nil && record.FormattedAt != nil && v.IsCarved() && (has == nil || has.FormattedAt == nil || has.UUID != record.UUID)
}
