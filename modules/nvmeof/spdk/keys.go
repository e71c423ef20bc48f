package spdk

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/spdk/internal/wire"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
)

// WithKeyDir lets the target take keys. SPDK reads a key from its file at each authentication, so it
// must see the folder under the same absolute path, and run as the same user as the caller.
func WithKeyDir(dir string) Option { return func(t *Target) { t.keyDir = dir } }

// KeyDirBeside is a folder for WithKeyDir that a target with this socket is likely to see.
func KeyDirBeside(socket string) string { return socket + ".keys" }

// keyPrefix begins the names of a subsystem's keys in SPDK's keyring. Their fingerprints follow, so that a
// subsystem as read tells which keys it has.
func keyPrefix(nqn string) string { return "nvmeof-" + string(nvmeof.FingerprintOf(nqn)) + "-" }

func keyName(nqn string, f nvmeof.Fingerprint) string {
	if f == "" {
		return ""
	}
	return keyPrefix(nqn) + string(f)
}

func keyState(nqn string, h wire.Host) nvmeof.KeyState {
	of := func(name string) nvmeof.Fingerprint {
		f, ours := strings.CutPrefix(name, keyPrefix(nqn))
		if !ours && name != "" {
			return nvmeof.UnknownFingerprint
		}
		return nvmeof.Fingerprint(f)
	}
	return nvmeof.KeyState{Host: of(h.Key), Controller: of(h.ControllerKey)}
}

// keyFolder has a file for each key of the subsystem, named by its fingerprint. A file is written before
// SPDK hears of it and removed after SPDK has forgotten it.
func (s *session) keyFolder() string {
	return filepath.Join(s.t.keyDir, string(nvmeof.FingerprintOf(s.nqn)))
}

// makeKeyFolder refuses a folder of another user's, who could replace keys: SPDK's default socket is in
// /var/tmp.
func (s *session) makeKeyFolder() error {
	if s.t.keyDir == "" {
		return fmt.Errorf("%w: keys need a folder (WithKeyDir)", nvmeof.ErrUnsupported)
	}
	if err := os.MkdirAll(s.t.keyDir, 0o700); err != nil {
		return err
	}
	info, err := os.Lstat(s.t.keyDir)
	if err != nil {
		return err
	}
	if owner, known := info.Sys().(*syscall.Stat_t); !info.IsDir() || info.Mode()&0o022 != 0 || known && int(owner.Uid) != os.Geteuid() {
		return fmt.Errorf("%w: key folder %s (%s): must be a folder that only this user can write", nvmeof.ErrUnsupported, s.t.keyDir, info.Mode())
	}
	return os.MkdirAll(s.keyFolder(), 0o700)
}

// writeKeyFiles writes those that are missing.
func (s *session) writeKeyFiles(keys map[string]nvmeof.HostKeys) error {
	if len(keys) == 0 {
		return nil
	}
	if err := s.makeKeyFolder(); err != nil {
		return err
	}
	for _, k := range keys {
		for _, text := range []string{k.Host.Reveal(), k.Controller.Reveal()} {
			path := filepath.Join(s.keyFolder(), string(nvmeof.FingerprintOf(text)))
			if have, _ := os.ReadFile(path); string(have) == text {
				continue
			}
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				return err
			}
		}
	}
	return nil
}

// keyParams are the parameters of the methods of SPDK's keyring.
type keyParams struct {
	Name string `json:"name"`
	Path string `json:"path,omitempty"`
}

// addKeys puts a host's keys into SPDK's keyring.
func (s *session) addKeys(keys nvmeof.KeyState) error {
	for _, f := range []nvmeof.Fingerprint{keys.Host, keys.Controller} {
		if f == "" {
			continue
		}
		path := filepath.Join(s.keyFolder(), string(f))
		switch err := s.writer.Call(s.ctx, "keyring_file_add_key", keyParams{keyName(s.nqn, f), path}, nil); {
		case errors.Is(err, syscall.ENOENT), errors.Is(err, syscall.EPERM), errors.Is(err, syscall.EACCES):
			return fmt.Errorf("%w: SPDK must see %s and run as its owner: %w", nvmeof.ErrUnsupported, path, err)
		case err != nil && !errors.Is(err, syscall.EEXIST):
			return err
		}
	}
	return nil
}

// pruneKeys removes the subsystem's keys that none of its hosts has.
func (s *session) pruneKeys() error {
	if s.t.keyDir == "" {
		return nil
	}
	files, err := os.ReadDir(s.keyFolder())
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	sub, err := s.read()
	if err != nil {
		return err
	}
	kept := 0
	for _, file := range files {
		name := keyName(s.nqn, nvmeof.Fingerprint(file.Name()))
		if sub != nil && slices.ContainsFunc(sub.Hosts, func(h wire.Host) bool { return h.Key == name || h.ControllerKey == name }) {
			kept++
			continue
		}
		err := s.writer.Call(s.ctx, "keyring_file_remove_key", keyParams{Name: name}, nil)
		if err != nil && !errors.Is(err, syscall.ENOKEY) && !errors.Is(err, rpc.ErrNoMethod) {
			return fmt.Errorf("remove key %s: %w", name, err)
		}
		if err := os.Remove(filepath.Join(s.keyFolder(), file.Name())); err != nil {
			return err
		}
	}
	if kept > 0 {
		return nil
	}
	return os.Remove(s.keyFolder())
}
