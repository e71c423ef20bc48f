package initiator

import (
	"path/filepath"
	"regexp"
)

// pathName is that of a namespace as one controller reaches it under native multipath.
var pathName = regexp.MustCompile(`^nvme[0-9]+c[0-9]+n[0-9]+$`)

// Serves reports whether I/O takes a path now. That of a standby export is live, and its I/O waits.
func (i *Initiator) Serves(p Path) bool {
	return p.Live() && i.accessible(filepath.Join(i.sysfs.classDir("nvme"), p.Controller))
}

// accessible reads the ANA state of the controller with this directory.
func (*Initiator) accessible(dir string) bool {
	list, _ := entries(dir) // one that cannot be read is judged by its state alone
	for _, entry := range list {
		if pathName.MatchString(entry.name) {
			state, _ := attribute(filepath.Join(dir, entry.name), "ana_state")
			return state == "" || state == "optimized" || state == "non-optimized"
		}
	}
	return true
}
