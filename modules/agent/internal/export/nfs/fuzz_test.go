package nfs

import (
	"net/netip"
	"reflect"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func FuzzEntriesAreReadBack(f *testing.F) {
	f.Add("/var/lib/distort/exports/vol-1 10.0.0.1(rw,sync,fsid=1) # nqn.host\n/a\tfd00::1(ro)\n")
	f.Fuzz(func(t *testing.T, text string) {
		all := parseEntries(text)
		if again := parseEntries(formatEntries(all)); !reflect.DeepEqual(again, all) {
			t.Errorf("%+v is read back as %+v", all, again)
		}
	})
}

// Of an attachment, only the address has no pattern in the CRD.
func FuzzAnAddressAddsNothingToAnExportsFile(f *testing.F) {
	f.Add("10.0.0.1")
	f.Add("fd00::1%a(rw) *(rw)\n/")
	anybody := &v1alpha1.NFSExport{CIDRs: []string{"0.0.0.0/0", "::/0"}}
	f.Fuzz(func(t *testing.T, text string) {
		address, err := netip.ParseAddr(text)
		if err != nil || !anybody.Covers(address) {
			return
		}
		want, err := entriesOf(export.Volume{UID: "1", Share: export.Share{Clients: []export.Client{{Host: "h", AttachmentID: "a", Address: address}}}})
		if file := formatEntries(want); err != nil || len(strings.Fields(file)) != 4 || !reflect.DeepEqual(parseEntries(file), want) {
			t.Errorf("the file is %q, %v", file, err)
		}
	})
}
