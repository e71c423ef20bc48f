package initiator

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// pathName is that of a namespace as one controller reaches it under native multipath.
var pathName = regexp.MustCompile(`^nvme[0-9]+c[0-9]+n[0-9]+$`)

// Serves reports whether I/O takes a path now. That of a standby export is live, and its I/O waits.
func (i *Initiator) Serves(p Path) bool {
	return p.Live() && i.accessible(filepath.Join(i.sysfs.classDir("nvme"), p.Controller))
}

// accessible reads the ANA state of the controller with this directory. Without one, only its state counts.
func (i *Initiator) accessible(dir string) bool {
	state := ""
	if path, known := i.pathDirs.Load(dir); known {
		state, _ = i.sysfs.poll(path.(string), "ana_state")
	}
	if state == "" {
		list, _ := entries(dir)
		if at := slices.IndexFunc(list, func(e entry) bool { return pathName.MatchString(e.name) }); at >= 0 {
			path := filepath.Join(dir, list[at].name)
			i.pathDirs.Store(dir, path)
			state, _ = attribute(path, "ana_state")
		}
	}
	return state == "" || state == "optimized" || state == "non-optimized"
}

// Idle reports whether a path is known to have no request in flight.
func (i *Initiator) Idle(p Path) bool {
	dir := filepath.Join(i.sysfs.classDir("nvme"), p.Controller)
	list, _ := entries(dir)
	at := slices.IndexFunc(list, func(e entry) bool { return pathName.MatchString(e.name) || namespaceName.MatchString(e.name) })
	if at < 0 {
		return false
	}
	counts, _ := attribute(filepath.Join(dir, list[at].name), "inflight")
	return slices.Equal(strings.Fields(counts), []string{"0", "0"})
}
