package initiatortest

import (
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"
)

// HideAttribute implements initiator.Kernel.
func (k *Kernel) HideAttribute(path string) error {
	name, attribute := filepath.Base(filepath.Dir(path)), filepath.Base(path)
	if err := k.fault("hide " + attribute); err != nil {
		return err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	at := slices.IndexFunc(k.controllers, func(c *controller) bool { return c.name() == name })
	if at < 0 {
		return unix.ENOENT
	}
	k.controllers[at].hidden = append(k.controllers[at].hidden, attribute)
	return nil
}

// Readable lists the secrets that any user could read in sysfs.
func (k *Kernel) Readable() []string {
	k.mu.Lock()
	defer k.mu.Unlock()
	var found []string
	for _, c := range k.controllers {
		for _, attribute := range []string{"dhchap_secret", "dhchap_ctrl_secret"} {
			if c.options[attribute] != "" && !slices.Contains(c.hidden, attribute) {
				found = append(found, c.name()+"/"+attribute)
			}
		}
	}
	return found
}
