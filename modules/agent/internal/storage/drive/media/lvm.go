package media

import (
	"slices"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

// LabelBytes at the start of a drive hold the label of a physical volume as DISTORT writes it.
const LabelBytes = 1024

// HasOwnLabel reports whether the first bytes of a drive are the label of LVM with the UUID that belongs to the drive.
func HasOwnLabel(head []byte, d inventory.Drive) bool {
	return LabelUUID(head) == d.PhysicalVolumeUUID()
}

// LabelUUID returns the UUID in the label of a physical volume, or nothing. The label is in the second
// sector of 512 bytes: a magic word, 16 further bytes, the type, and the UUID.
func LabelUUID(head []byte) string {
	if len(head) < LabelBytes || string(head[512:520]) != "LABELONE" || string(head[536:544]) != "LVM2 001" {
		return ""
	}
	return string(head[544:576])
}

// judgeGroup is the rule for a drive with that label. What tenants write does not count.
func judgeGroup(d inventory.Drive, sigs []Signature) Finding {
	f := Finding{Signatures: slices.DeleteFunc(sigs, func(s Signature) bool { return amongVolumes(d, s.Offset) })}
	if slices.ContainsFunc(f.Signatures, func(s Signature) bool { return s.Type != "LVM2_member" }) {
		f.Verdict, f.Message = Foreign, "the drive carries what DISTORT did not write: "+describe(f.Signatures, lowLevel{})
	} else {
		f.Verdict, f.Message = VolumeGroup, "the drive has DISTORT's volume group "+d.VolumeGroup()
	}
	return f
}
