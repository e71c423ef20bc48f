package media

import (
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

func TestOnlySignaturesOutsideTheVolumesMakeAVolumeGroupForeign(t *testing.T) {
	d := inventory.Drive{Serial: "S", SizeBytes: 1 << 30, BlockBytes: 512}
	for other, want := range map[Signature]Verdict{
		{Type: "crypto_LUKS", Offset: 8 << 20}:               VolumeGroup,
		{Type: "ext4", Offset: 0x438}:                        Foreign,
		{Type: "linux_raid_member", Offset: 1<<30 - 128<<10}: Foreign,
	} {
		if got := judgeGroup(d, []Signature{{Type: "LVM2_member", Offset: 0x218}, other}); got.Verdict != want {
			t.Errorf("with %s: %+v, want %s", other, got, want)
		}
	}
}
