package nfs

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/export"
)

// Revoke implements export.Backend. The unexport is the fence. A host that still has
// files of the dataset open did not unmount it: nfsd is told to forget that client, which
// waits for its requests and frees its locks for whoever comes next.
func (s *Server) Revoke(ctx context.Context, volume types.UID, host export.Host) (export.Evidence, error) {
	dir := pathOf(volume)
	var observed string
	err := s.paths.Do(ctx, dir, func(ctx context.Context) error {
		text, err := s.read(fileOf(dir))
		if err != nil {
			return err
		}
		others := slices.DeleteFunc(parseEntries(text), func(e entry) bool { return e.host == host.NQN })
		if _, err := s.serve(ctx, dir, others); err != nil {
			return err
		}
		observed, err = s.evict(ctx, dir, others)
		observed = fmt.Sprintf("%s is exported to %d addresses, all of other hosts; %s", dir, len(others), observed)
		return err
	})
	if err != nil {
		return export.Evidence{}, fmt.Errorf("unexport %s: %w", dir, err)
	}
	return export.Evidence{Observed: observed, Source: etab + " and " + clientsDir, At: time.Now()}, nil
}

// evict ends what the kernel keeps for clients of a directory that are not admitted, and
// says what it saw.
func (s *Server) evict(ctx context.Context, dir string, admitted []entry) (string, error) {
	all, err := s.mounts(ctx)
	m, there := all[dir]
	if err != nil || !there {
		return "it is not mounted", err
	}
	// An exportfs that was killed has written etab and not told the kernel.
	if _, err := s.flush(ctx); err != nil {
		return "", err
	}
	for other, o := range all {
		if other != dir && o.device == m.device {
			return "clients are left alone, since the dataset is mounted at " + other + " too", nil
		}
	}
	unwanted := func() ([]client, error) {
		all, err := s.clients()
		return slices.DeleteFunc(all, func(c client) bool { return !c.uses[m.device] || admits(admitted, c.address) }), err
	}
	found, err := unwanted()
	if err != nil {
		return "", err
	}
	for _, c := range found {
		if err := unlessAbsent(s.node.Control(c.dir+"/ctl", "expire\n")); err != nil {
			return "", err
		}
	}
	switch left, err := unwanted(); {
	case err != nil:
		return "", err
	case len(left) > 0:
		return "", fmt.Errorf("client %s still has files of it open", left[0].address)
	}
	return fmt.Sprintf("no other client has a file of it open (%d expired)", len(found)), nil
}
