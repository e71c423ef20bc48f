package inventory

import (
	"fmt"
	"regexp"
	"strings"
)

// useByHolder describes a holder that is not DISTORT's. For a map of multipathd it says how to get the device back.
func (r *Reader) useByHolder(d member, holder string) Use {
	// A holder that is no mapping, or that has just gone, has no UUID.
	uuid, _ := readAttr(r.sys("block", holder, "dm", "uuid"))
	wwid, ofMultipathd := strings.CutPrefix(uuid, "mpath-")
	if !ofMultipathd {
		return Use{d.name, UsedByHolder, "by " + holder}
	}
	entry := `wwid "^` + regexp.QuoteMeta(wwid) + `$"`
	if strings.HasPrefix(d.name, "nvme") {
		// This covers the node's other drives too. The kernel itself handles the paths of NVMe devices.
		entry = `devnode "^nvme"`
	}
	return Use{d.name, UsedByMultipathd, fmt.Sprintf("by %s; add the line %s to the blacklist of multipath.conf", holder, entry)}
}
