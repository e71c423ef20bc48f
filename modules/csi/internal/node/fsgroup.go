package node

import (
	"context"
	"strconv"
)

// parseGroup reads volume_mount_group; nil is none.
func parseGroup(text string) (*int, error) {
	if text == "" {
		return nil, nil
	}
	gid, err := strconv.ParseUint(text, 10, 31)
	if err != nil {
		return nil, invalidf("volume_mount_group %q: want a numeric group ID", text)
	}
	return new(int(gid)), nil
}

// applyGroup runs once for each target. On a volume with many files it takes longer than any
// call, and may end between two.
func (s *Server) applyGroup(ctx context.Context, r publishRequest) error {
	if _, done := s.grouped.Load(r.target.Path); done || r.group == nil || r.target.ReadOnly || r.stage.Block {
		return nil
	}
	return s.grouping.Join(ctx, groupJob(r.target.Path), func(job context.Context) error {
		err := s.fsGroup.Apply(job, r.target.Path, *r.group)
		if err == nil {
			s.grouped.Store(r.target.Path, struct{}{})
		}
		return err
	})
}

// forgetGroup closes the files that applyGroup has open below a target.
func (s *Server) forgetGroup(ctx context.Context, target string) error {
	defer s.grouped.Delete(target)
	return s.grouping.Stop(ctx, groupJob(target))
}

func groupJob(target string) string { return "fsGroup of the files in " + target }
