package nfs

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

// Ensure implements export.Backend.
func (s *Server) Ensure(ctx context.Context, v export.Volume) (export.Result, error) {
	want, err := entriesOf(v)
	if err != nil {
		return export.Result{}, err
	}
	dir := pathOf(v.UID)
	var r export.Result
	err = s.paths.Do(ctx, dir, func(ctx context.Context) (err error) {
		if r.Created, err = s.mount(ctx, v, want); err != nil {
			return err
		}
		if r.Changes, err = s.serve(ctx, dir, want); err != nil || !r.Created {
			return err
		}
		r.Changes = append(r.Changes, "mounted "+v.DevicePath)
		if len(want) > 0 { // clients may have asked while it was not mounted
			_, err = s.flush(ctx)
		}
		return err
	})
	if err != nil {
		return export.Result{}, fmt.Errorf("export %s at %s: %w", v.DevicePath, dir, err)
	}
	return r, nil
}

// exportsAtOnce bounds the work of EnsureAll.
const exportsAtOnce = 16

// EnsureAll implements export.Backend. Clients wait for what is not there yet, so the order does not matter.
func (s *Server) EnsureAll(ctx context.Context, each time.Duration, all []export.Volume) []error {
	errs := make([]error, len(all))
	lock.Each(all, exportsAtOnce, func(i int, v export.Volume) {
		ctx, cancel := context.WithTimeout(ctx, each)
		defer cancel()
		_, errs[i] = s.Ensure(ctx, v)
	})
	return errs
}

// mount makes sure that the dataset is at its path, and reports whether it was not.
func (s *Server) mount(ctx context.Context, v export.Volume, want []entry) (mounted bool, err error) {
	dir := pathOf(v.UID)
	all, err := s.mounts(ctx)
	if err != nil {
		return false, err
	}
	m, there := all[dir]
	if there && m.source != v.DevicePath {
		return false, fmt.Errorf("%s is mounted there", m.source)
	}
	if !there {
		if err := s.dropStale(ctx, dir, want); err != nil {
			return false, err
		}
		if err := s.node.MakeDir(dir); err != nil {
			return false, err
		}
		// Without ZFS's helper, which goes by the dataset's own mountpoint.
		if err := s.run(ctx, "mount", "--internal-only", "-t", "zfs", "-o", "nodev,nosuid", "--", v.DevicePath, dir); err != nil {
			return false, err
		}
	}
	if v.Share.Blank {
		// It is root's, and root may be squashed.
		err = s.node.Chmod(dir, 0o777)
	}
	return !there, err
}

// dropStale removes the entries of attachments that ended while the node was off. They serve nothing
// until the dataset is mounted, and would then admit a fenced host.
func (s *Server) dropStale(ctx context.Context, dir string, want []entry) error {
	text, err := s.read(fileOf(dir))
	recorded := parseEntries(text)
	kept := slices.DeleteFunc(slices.Clone(recorded), func(e entry) bool { return !slices.ContainsFunc(want, e.servedBy) })
	if err == nil && len(kept) < len(recorded) {
		_, err = s.serve(ctx, dir, kept)
	}
	return err
}

// serve makes the entries of a directory exactly these: in its file first, so that no
// `exportfs -r` brings back what was taken away; who has to go before who comes.
func (s *Server) serve(ctx context.Context, dir string, want []entry) (changes []string, err error) {
	if err := s.record(dir, want); err != nil {
		return nil, err
	}
	live, err := s.exports(ctx)
	if err != nil {
		return nil, err
	}
	surplus, missing := compare(want, live[dir])
	if len(surplus) == 0 && len(missing) == 0 {
		return nil, nil
	}
	for _, e := range surplus {
		if err := s.run(ctx, "exportfs", "-u", "--", e.operand()); err != nil {
			return nil, err
		}
		changes = append(changes, "unexported from "+e.client)
	}
	for _, e := range missing {
		if err := s.run(ctx, "exportfs", "-i", "-o", strings.Join(e.options, ","), "--", e.operand()); err != nil {
			return nil, err
		}
		changes = append(changes, "exported to "+e.client)
	}
	if live, err = s.exports(ctx); err != nil {
		return nil, err
	}
	if wrong := differences(want, live[dir]); len(wrong) > 0 {
		return nil, fmt.Errorf("read back %s: %s", etab, strings.Join(wrong, ", "))
	}
	return changes, nil
}

// record writes the file of a directory, unless it is up to date.
func (s *Server) record(dir string, want []entry) error {
	switch text, err := s.read(fileOf(dir)); {
	case err != nil || text == formatEntries(want):
		return err
	case len(want) == 0:
		return s.node.Remove(fileOf(dir))
	}
	return s.node.Replace(fileOf(dir), formatEntries(want))
}

// Remove implements export.Backend. The kernel's cache of exports keeps the dataset busy
// for up to a minute more.
func (s *Server) Remove(ctx context.Context, volume types.UID) error {
	dir := pathOf(volume)
	return s.paths.Do(ctx, dir, func(ctx context.Context) error {
		if _, err := s.serve(ctx, dir, nil); err != nil {
			return err
		}
		all, err := s.mounts(ctx)
		if err != nil {
			return err
		}
		if _, there := all[dir]; there {
			if err := s.run(ctx, "umount", "--", dir); err != nil {
				return err
			}
		}
		return unlessAbsent(s.node.Remove(dir))
	})
}
