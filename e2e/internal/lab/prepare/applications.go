package prepare

import (
	"context"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/oci"
)

// applications are Debian's packages, each with a program of its name, that the workload's image takes from the host.
var applications = []string{"fio", "sqlite3"}

// applicationEntries are those programs and their libraries. flock is of util-linux, which every Debian has.
func applicationEntries(ctx context.Context, w *Workshop) (entries []oci.Entry, err error) {
	for _, name := range append([]string{"flock"}, applications...) {
		libraries, err := hostLibraries(ctx, w, "/usr/bin/"+name)
		if err != nil {
			return nil, err
		}
		entries = append(entries, oci.Entry{Path: "/bin/" + name, Source: "/usr/bin/" + name})
		for _, library := range libraries {
			entries = append(entries, oci.Entry{Path: library, Source: library})
		}
	}
	return entries, nil
}
