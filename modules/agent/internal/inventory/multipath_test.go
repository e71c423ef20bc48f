package inventory_test

import (
	"strings"
	"testing"
)

// mapUUID was recorded from multipathd 0.9.4, with find_multipaths no.
const mapUUID = "mpath-nvme.1b36-444953544f525430303032-51454d55204e564d65204374726c-00000001"

// kubectl distort preflight reads the blacklist's entry from these messages.
func TestAMapOfMultipathdIsNamedWithItsBlacklistEntry(t *testing.T) {
	for _, tc := range []struct{ host, drive, want string }{
		{"target-nvmet-full", "nvme0n1", `nvme0n1 is in use (multipathd) by dm-1; add the line devnode "^nvme" to the blacklist of multipath.conf`},
		{blockHost, "loop1", `add the line wwid "^nvme\.1b36-444953544f525430303032-51454d55204e564d65204374726c-00000001$" to the blacklist`},
	} {
		roots := unpack(t, tc.host)
		write(t, roots.Sys+"/block/"+tc.drive+"/holders/dm-1", "")
		write(t, roots.Sys+"/block/dm-1/dm/name", "mpathb\n")
		write(t, roots.Sys+"/block/dm-1/dm/uuid", mapUUID+"\n")
		uses, err := newReader(t, roots).Uses(tc.drive)
		if err != nil || len(uses) != 1 || !strings.Contains(uses[0].String(), tc.want) {
			t.Errorf("%s: uses = %v, %v; want %s", tc.drive, uses, err, tc.want)
		}
	}
}
