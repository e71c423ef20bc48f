package kernel

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/distort-io/distort/modules/nvmeof"
)

// Pause makes the namespaces of a subsystem inaccessible, and ends its connections. When it returns, no request is
// acknowledged any more. Hosts connect again and queue their I/O, until Ensure makes the subsystem accessible.
//
// It is much faster than Ensure with Inaccessible, and waits for no device. It is no fence: a write that was not
// acknowledged may still reach the device.
func (t *Target) Pause(ctx context.Context, nqn string) error {
	if _, err := nvmeof.ParseNQN(nqn); err != nil {
		return err
	}
	if _, err := change(ctx, t, nqn, func(s *session) (struct{}, error) { return struct{}{}, s.pause(nqn) }); err != nil {
		return fmt.Errorf("pause %s: %w", nqn, err)
	}
	return nil
}

func (s *session) pause(nqn string) error {
	sub := &subsystem{dir: join("subsystems", nqn)}
	sub.NQN = nqn
	return s.share(func() error {
		namespaces, err := s.t.fs.ReadDir(join(sub.dir, "namespaces"))
		if err != nil {
			return err
		}
		for _, name := range namespaces {
			if err := s.set(join(sub.dir, "namespaces", name, "ana_grpid"), defaultGroup, inaccessibleGroup); err != nil {
				return err
			}
		}
		// A write that has passed the check of its ANA state may still be waiting for its data.
		return s.onOwnPorts(sub, func(link string) error { return s.endControllers(sub, link) })
	})
}

// onOwnPorts is onPorts at a cost that does not grow with the other subsystems, for one whose links have its name,
// as those of Ensure do.
func (s *session) onOwnPorts(sub *subsystem, do func(link string) error) error {
	ports, err := s.t.topLevel("ports")
	found := false
	for _, port := range ports {
		link := join("ports", port, "subsystems", sub.NQN)
		if target, unread := s.t.fs.Readlink(link); unread == nil && path.Base(target) == sub.NQN {
			found, err = true, errors.Join(err, do(link))
		} else if !errors.Is(unread, fs.ErrNotExist) {
			err = errors.Join(err, unread)
		}
	}
	if err != nil || found {
		return err
	}
	return s.onPorts(sub, do)
}
