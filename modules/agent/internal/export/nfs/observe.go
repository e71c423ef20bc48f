package nfs

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/api/identity"
)

// Observe implements export.Backend.
func (s *Server) Observe(ctx context.Context) (export.Observation, error) {
	o := observation{server: s}
	var errs [3]error
	o.exports, errs[0] = s.exports(ctx)
	o.mounts, errs[1] = s.mounts(ctx)
	o.clients, errs[2] = s.clients()
	if err := errors.Join(errs[:]...); err != nil {
		return nil, fmt.Errorf("read the exports of nfsd: %w", err)
	}
	return o, nil
}

type observation struct {
	server  *Server
	exports map[string][]entry
	mounts  map[string]mount
	clients []client
}

func (o observation) Differences(v export.Volume) ([]string, error) {
	want, err := entriesOf(v)
	if err != nil {
		return nil, err
	}
	dir := pathOf(v.UID)
	out := differences(want, o.exports[dir])
	if o.mounts[dir].source != v.DevicePath {
		out = append(out, v.DevicePath+" is not mounted at "+dir)
	}
	text, err := o.server.read(fileOf(dir))
	if text != formatEntries(want) {
		out = append(out, fileOf(dir)+" has other entries")
	}
	return out, err
}

func differences(want, live []entry) []string {
	var out []string
	surplus, missing := compare(want, live)
	for _, e := range surplus {
		out = append(out, "exported to "+e.client+", which no attachment asks for")
	}
	for _, e := range missing {
		out = append(out, "not exported to "+e.client)
	}
	return out
}

func (o observation) Serving(v export.Volume) bool { return o.mounts[pathOf(v.UID)] != mount{} }

func (observation) Device(types.UID) (string, bool) { return "", false }

func (o observation) Sessions(volume types.UID) (int, bool) {
	count := 0
	for _, c := range o.clients {
		if admits(o.exports[pathOf(volume)], c.address) {
			count++
		}
	}
	return count, true
}

func (o observation) Orphans(volumes []types.UID) []string {
	dirs := sets.KeySet(o.exports).Union(sets.KeySet(o.mounts))
	for _, v := range volumes {
		dirs.Delete(pathOf(v))
	}
	return slices.DeleteFunc(sets.List(dirs), func(dir string) bool { return path.Dir(dir) != identity.ExportRoot })
}

// Foreign has nothing: exports of directories hold no drive.
func (observation) Foreign() map[string][]string { return nil }

func (observation) Unseen() string { return "" }

// Guests has nothing: nfsd checks the export for each request.
func (observation) Guests(export.Volume) []string { return nil }
