package initiator

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// The options of a connection, and the attributes of its controller, that hold the secrets.
const (
	hostSecret       = "dhchap_secret"
	controllerSecret = "dhchap_ctrl_secret"
)

// CanAuthenticate reports whether the running kernel's initiator has DH-HMAC-CHAP. Reading FabricsDevice
// lists the options that it knows.
func CanAuthenticate() bool {
	options, _ := os.ReadFile(FabricsDevice) // a kernel that does not list them has none of these
	return strings.Contains(string(options), controllerSecret+"=")
}

// hideSecrets makes a controller's secrets unreadable. sysfs shows them to every user and every pod, and
// refuses even root to read an attribute that has no read permission.
func (i *Initiator) hideSecrets(dir string, t Target) error {
	if t.Secrets.IsZero() {
		return nil
	}
	for _, name := range []string{hostSecret, controllerSecret} {
		if err := i.kernel.HideAttribute(filepath.Join(dir, name)); err != nil && !vanished(err) {
			return fmt.Errorf("hide the secrets of controller %s: %w", filepath.Base(dir), err)
		}
	}
	return nil
}

// HideAttribute implements Kernel.
func (LinuxKernel) HideAttribute(path string) error { return os.Chmod(path, fs.FileMode(0o200)) }

// secureError explains what a connect answers only with authentication or TLS; nil for anything else.
func secureError(t Target, err error) error {
	switch {
	case errors.Is(err, unix.ENOKEY) && t.TLS:
		return fmt.Errorf("%w: the kernel does not find its TLS key, as before Linux 6.12", ErrUnsupported)
	case errors.Is(err, unix.ENOKEY):
		return fmt.Errorf("%w: %w: the target demands a key, and this node has none", ErrKey, ErrRefused)
	case errors.Is(err, unix.EKEYREJECTED):
		return fmt.Errorf("%w: %w: node and target have different keys", ErrKey, ErrRefused)
	case errors.Is(err, unix.ESRCH) && t.TLS:
		return fmt.Errorf("%w: TLS needs tlshd (ktls-utils) on this node, and none is running", ErrUnsupported)
	case errors.Is(err, unix.EACCES) && t.TLS:
		return fmt.Errorf("%w: %w: the TLS handshake failed: tlshd must run on the storage node, and on both nodes see the keyring .nvme", ErrKey, ErrRefused)
	}
	return nil
}
