package lvmtest

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// blockBytes is the block size of the thin pool on a small drive.
const blockBytes = 64 << 10

// dmsetup has the status of the pool, for the commit that it causes, and the messages for a metadata
// snapshot. It prints nothing.
func (h *Host) dmsetup(_ context.Context, args []string, _ string) (stdout, stderr string, code int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	pool := h.mappingName(poolName) + "-tpool"
	switch line := strings.Join(args, " "); line {
	case "status -- " + pool:
		h.outOfData = h.dataPercent == 100
	case "message -- " + pool + " 0 reserve_metadata_snap", "message -- " + pool + " 0 release_metadata_snap":
		reserve := strings.Contains(line, "reserve")
		if reserve == h.metadataSnapshot {
			return "", "device-mapper: message ioctl on " + pool + "  failed", 1
		}
		h.metadataSnapshot = reserve
	default:
		return "", fmt.Sprintf("the fake has no dmsetup %q", args), 1
	}
	return "", "", 0
}

// thinDelta compares two thin volumes. The fake's volumes are always written whole.
func (h *Host) thinDelta(_ context.Context, args []string, _ string) (stdout, stderr string, code int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	volume := func(option string) *Volume {
		all := h.sorted()
		if i := slices.IndexFunc(all, func(v *Volume) bool { return strconv.Itoa(v.thinID) == args[slices.Index(args, option)+1] }); i >= 0 && !all[i].unsent {
			return all[i]
		}
		return nil
	}
	left, right := volume("--snap1"), volume("--snap2")
	if left == nil || right == nil || !h.metadataSnapshot {
		return "", "the fake has no such thin volume, or no metadata snapshot", 1
	}
	common, both := min(left.mapped, right.mapped), "different"
	if slices.Equal(left.Writes, right.Writes) {
		both = "same"
	}
	ranges := ""
	for kind, bytes := range map[string]int64{both: common, "left_only": left.mapped - common, "right_only": right.mapped - common} {
		if bytes > 0 {
			ranges += fmt.Sprintf(`<%s begin="0" length="%d"/>`, kind, bytes/blockBytes)
		}
	}
	return fmt.Sprintf(`<superblock data_block_size="%d"><diff>%s</diff></superblock>`, blockBytes/512, ranges), "", 0
}
