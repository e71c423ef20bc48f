package nfsd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// Expire ends the sessions of all clients but the named ones, and frees their locks. It returns when their requests have ended.
func (s *Server) Expire(except []string) error {
	s.lifecycle.Lock()
	defer s.lifecycle.Unlock()
	dir := filepath.Join(s.control, "clients")
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		err := expireUnless(filepath.Join(dir, entry.Name()), except)
		if gone := errors.Is(err, fs.ErrNotExist) || errors.Is(err, unix.ENXIO); err != nil && !gone {
			return fmt.Errorf("expire NFS client %s: %w", entry.Name(), err)
		}
	}
	return nil
}

func expireUnless(client string, kept []string) error {
	info, err := os.ReadFile(filepath.Join(client, "info"))
	if err != nil {
		return err
	}
	if isOneOf(string(info), kept) {
		return nil
	}
	return writeControl(filepath.Join(client, "ctl"), "expire")
}

// isOneOf reads the file info of a client. Linux calls itself "Linux NFSv4.2 HOST" or "Linux NFSv4.2 UNIQUIFIER/HOST".
func isOneOf(info string, hosts []string) bool {
	for line := range strings.Lines(info) {
		if name, found := strings.CutPrefix(line, "name: "); found {
			return slices.ContainsFunc(hosts, func(host string) bool { return strings.Contains(name, host) })
		}
	}
	return false
}
