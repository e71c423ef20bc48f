package stack

import (
	"context"
	"slices"

	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
)

// Publish shows the staged volume at a target. It stages the volume again if its stack has failed or is
// of an earlier attachment: kubelet has not seen either happen, and so does not ask for that.
func (s *Stack) Publish(ctx context.Context, r layer.Request, t layer.Target) error {
	if err := s.checkStaged(r); err != nil {
		return err
	}
	if err := s.begin(ctx, r); err != nil {
		return err
	}
	st, err := s.clear(ctx)
	if err != nil {
		return err
	}
	if !s.staged() || !s.complete(st) {
		if err := s.up(ctx); err != nil {
			return err
		}
		if st, err = s.Observe(); err != nil {
			return err
		}
	}
	if st.Away != nil {
		return st.Away // a pod that waits to start gets a new stack if this one fails
	}
	if err := s.checkOnlyTarget(st, t); err != nil {
		return err
	}
	s.reportedUnguarded.Delete(s.ID) // the pod's owner may believe that this restart has brought the guard
	defer s.MarkMounts()
	return s.top().Publish(ctx, st, t)
}

func (s *Stack) checkStaged(r layer.Request) error {
	switch {
	case s.unreadable:
		return nil
	case !s.staged() && !s.record.Supersedes && (!s.found || s.record.AttachmentID == r.Publish.AttachmentID):
		return layer.Errorf(layer.ErrConflict, "volume %s is not staged", s.ID)
	case s.path != r.StagingPath:
		return layer.Errorf(layer.ErrConflict, "volume %s is staged at %s, not at %s", s.ID, s.path, r.StagingPath)
	case s.block != r.Block:
		return layer.Errorf(layer.ErrConflict, "volume %s is staged with block access %t, asked to publish with %t", s.ID, s.block, r.Block)
	}
	return nil
}

// complete reports whether every layer of the request is there.
func (s *Stack) complete(st *layer.State) bool {
	if s.block {
		return len(st.Blocks) > 0 && (st.Encrypted || !s.request.Publish.Encrypted)
	}
	return st.AtPath
}

func (s *Stack) checkOnlyTarget(st *layer.State, t layer.Target) error {
	if !t.Only {
		return nil
	}
	here, err := s.Filesystems.MountsAt(t.Path)
	if err != nil || len(here) > 0 {
		return err
	}
	others, err := s.mounts().Pods(st, s.path)
	if len(others) > 0 {
		return layer.Errorf(layer.ErrConflict, "volume %s has a single writer and is published at %s", s.ID, others[0].Path)
	}
	return err
}

// Unpublish unmounts a target and removes it. The path itself is never read: on a dead filesystem that fails.
func (s *Stack) Unpublish(ctx context.Context, path string) error {
	mounts, err := s.mounts().OwnAt(path)
	if err != nil {
		return err
	}
	unmount := s.Filesystems.Unmount
	// Once the staging path is abandoned, or remounted, this may be the last mount of the old session.
	if slices.ContainsFunc(mounts, s.ServedAt) && s.mounted().Silent(ctx, path) {
		if s.askAttachment(ctx).Ended {
			unmount = s.Filesystems.Abandon
		}
	}
	defer s.MarkMounts()
	if err := unmount(ctx, path); err != nil {
		return err
	}
	if err := s.release(ctx, s.found); err != nil {
		return err
	}
	return s.Filesystems.Remove(path)
}
