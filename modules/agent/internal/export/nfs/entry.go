package nfs

import (
	"fmt"
	"net"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/api/identity"
)

// entry is a line of exports(5), or of etab.
type entry struct {
	path, client string
	options      []string
	// host is the NQN of whom it admits. It stands in a comment, which etab has not.
	host string
}

// line has path, client, options and comment.
var line = regexp.MustCompile(`(?m)^(/\S*)[ \t]+([^\s(]+)\(([^)]*)\)(?: # (\S+))?`)

func parseEntries(text string) []entry {
	var out []entry
	for _, m := range line.FindAllStringSubmatch(text, -1) {
		out = append(out, entry{path: m[1], client: m[2], options: strings.Split(m[3], ","), host: m[4]})
	}
	return out
}

func formatEntries(all []entry) string {
	var b strings.Builder
	for _, e := range all {
		fmt.Fprintf(&b, "%s %s(%s) # %s\n", e.path, e.client, strings.Join(e.options, ","), e.host)
	}
	return b.String()
}

// operand names the entry to exportfs, which needs an IPv6 address in brackets.
func (e entry) operand() string { return net.JoinHostPort(e.client, e.path) }

// servedBy reports whether a line of etab is this entry; etab has the defaults too.
func (e entry) servedBy(live entry) bool {
	return e.client == live.client && !slices.ContainsFunc(e.options, func(o string) bool { return !slices.Contains(live.options, o) })
}

// compare returns the lines of etab that nobody wants, and what is wanted and not there.
func compare(want, live []entry) (surplus, missing []entry) {
	surplus = slices.DeleteFunc(slices.Clone(live), func(l entry) bool {
		return slices.ContainsFunc(want, func(e entry) bool { return e.servedBy(l) })
	})
	missing = slices.DeleteFunc(slices.Clone(want), func(e entry) bool { return slices.ContainsFunc(live, e.servedBy) })
	return surplus, missing
}

// entriesOf is how a volume has to be exported. With the option mountpoint, clients wait
// after a start of the node until the dataset is mounted, and never see what is below it.
func entriesOf(v export.Volume) ([]entry, error) {
	access, root := "rw", "no_root_squash"
	if v.Share.ReadOnly {
		access = "ro"
	}
	if v.Share.RootSquash {
		root = "root_squash"
	}
	var out []entry
	for _, c := range v.Share.Clients {
		e := entry{
			path: pathOf(v.UID), client: c.Address.String(), host: c.Host,
			options: []string{access, root, "sync", "no_subtree_check", "mountpoint", "fsid=" + c.AttachmentID},
		}
		if admits(out, e.client) {
			return nil, fmt.Errorf("two attachments have address %s, and neither could be fenced without the other", e.client)
		}
		out = append(out, e)
	}
	return out, nil
}

func admits(all []entry, client string) bool {
	return slices.ContainsFunc(all, func(e entry) bool { return e.client == client })
}

func pathOf(volume types.UID) string { return identity.ExportPath(string(volume)) }

// fileOf is where the entries of an exported directory stand.
func fileOf(dir string) string { return exportsDir + "/distort-" + path.Base(dir) + ".exports" }
