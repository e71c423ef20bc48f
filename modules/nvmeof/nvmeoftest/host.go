package nvmeoftest

import (
	"slices"
	"strings"
	"syscall"
)

type host struct{ key, controllerKey, group string }

// WithoutAuthentication is a kernel built without CONFIG_NVME_TARGET_AUTH: hosts have no attributes.
func WithoutAuthentication() Option { return func(k *Kernel) { k.noAuthentication = true } }

func (k *Kernel) makeHost(string) (*dir, error) {
	h, d := &host{group: "null"}, newDir()
	d.object = h
	if k.noAuthentication {
		return d, nil
	}
	d.attrs["dhchap_key"], d.attrs["dhchap_ctrl_key"] = secretAttr(&h.key), secretAttr(&h.controllerKey)
	d.attrs["dhchap_hash"] = fixedAttr("hmac(sha256)")
	d.attrs["dhchap_dhgroup"] = attr{show: func() string { return h.group }, store: func(v string) error {
		if !slices.Contains([]string{"null", "ffdhe2048", "ffdhe3072", "ffdhe4096", "ffdhe6144", "ffdhe8192"}, v) {
			return syscall.EINVAL
		}
		h.group = v
		return nil
	}}
	return d, nil
}

// secretAttr looks at the prefix only, as the kernel does. A NUL byte removes the secret.
func secretAttr(field *string) attr {
	return attr{show: func() string { return *field }, store: func(v string) error {
		if v != "\x00" && !strings.HasPrefix(v, "DHHC-1:") {
			return syscall.EINVAL
		}
		*field = strings.TrimSuffix(v, "\x00")
		return nil
	}}
}

// MakePrivate is the chmod of kernel.PrivateFS.
func (k *Kernel) MakePrivate(p string) error {
	return k.effect("chmod", p, "", func() error {
		d, err := k.find(p)
		if err == nil {
			d.private = true
		}
		return err
	})
}

// IsPrivate reports whether MakePrivate was called for the directory.
func (k *Kernel) IsPrivate(p string) (bool, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if err := k.hooks.alive(); err != nil {
		return false, err
	}
	d, err := k.find(p)
	return err == nil && d.private, pathError("stat", p, err)
}
