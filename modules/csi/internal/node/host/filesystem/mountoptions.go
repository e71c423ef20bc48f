package filesystem

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// maxMountData is what mount(2) reads of its text, less space for what the driver adds.
const maxMountData = 3072

// MountOptions are checked options.
type MountOptions struct {
	flags uintptr
	data  []string
	// contexts are the options of SELinux, which a kernel without it refuses.
	contexts []string
	// nfsVersion is empty for the default.
	nfsVersion string
	// hostname is the name under which NFS is mounted. It is empty for the node's own.
	hostname string
}

// ParseMountOptions reads options as mount(8) does: an element may hold several, joined by
// commas, and a later one overrides an earlier one, except that nothing takes "ro" back.
// Its errors are ErrInvalid.
func ParseMountOptions(t Type, options []string) (MountOptions, error) {
	var parsed MountOptions
	if n := len(strings.Join(options, ",")); n > maxMountData {
		return MountOptions{}, fmt.Errorf("%w: mount options have %d bytes, at most %d", ErrInvalid, n, maxMountData)
	}
	for _, element := range options {
		for _, option := range splitOptions(element) {
			if err := parsed.add(t, option); err != nil {
				return MountOptions{}, fmt.Errorf("%w: mount option %q is not allowed for %s: %w", ErrInvalid, option, t, err)
			}
		}
	}
	return parsed, nil
}

// bareContext is an option of SELinux whose categories are joined by commas without quotes.
var bareContext = regexp.MustCompile(`(context=)([^",]+:c[0-9.c]+(?:,c[0-9][0-9.c]*)+)`)

// splitOptions splits at the commas that are not within quotes, and drops what is empty.
func splitOptions(element string) []string {
	var options []string
	element = bareContext.ReplaceAllString(element, `$1"$2"`) + ","
	start, quoted := 0, false
	for i, c := range element {
		switch {
		case c == '"':
			quoted = !quoted
		case c == ',' && (!quoted || i == len(element)-1):
			if option := strings.TrimSpace(element[start:i]); option != "" {
				options = append(options, option)
			}
			start = i + 1
		}
	}
	return options
}

func (o *MountOptions) add(t Type, option string) error {
	name, value, hasValue := strings.Cut(option, "=")
	name, value = strings.ToLower(strings.TrimSpace(name)), strings.TrimSpace(value)
	if change, generic := genericOptions[name]; generic && !hasValue {
		o.flags = o.flags&^change.clear | change.set
		return nil
	}
	if slices.Contains(contextOptions, name) {
		label := contextLabel.FindStringSubmatch(value)
		if label == nil {
			return errors.New("want an SELinux context such as system_u:object_r:container_file_t:s0")
		}
		o.contexts = append(o.contexts, name+`="`+label[1]+label[2]+`"`)
		return nil
	}
	option = name
	if hasValue {
		if !strings.HasSuffix(name, "jquota") { // whose value is a file's name
			value = strings.ToLower(value)
		}
		option += "=" + value
	}
	switch r, err := ruleFor(t, option); {
	case err != nil:
		return err
	case r.effect == passed:
		o.data = append(o.data, option)
	case r.effect == version && value == "4":
		o.nfsVersion = ""
	case r.effect == version:
		o.nfsVersion = value
	}
	return nil
}

// ReadOnly returns the options with ro.
func (o MountOptions) ReadOnly() MountOptions {
	o.flags |= unix.MS_RDONLY
	return o
}

// Writable returns the options without ro.
func (o MountOptions) Writable() MountOptions {
	o.flags &^= unix.MS_RDONLY
	return o
}

// mountData is the text that the kernel gets: what the driver always says, then the options.
func (h *Host) mountData(o MountOptions, always ...string) (string, error) {
	data := append(always, o.data...)
	if len(o.contexts) > 0 {
		mounts, err := h.Mounts()
		if err != nil {
			return "", err
		}
		// Like mount(8), leave them out on a host without SELinux.
		if slices.ContainsFunc(mounts, func(m Mount) bool { return m.FSType == "selinuxfs" }) {
			data = append(data, o.contexts...)
		}
	}
	return strings.Join(data, ","), nil
}

// perMountFlags are what a bind mount must keep of the mount that it copies;
// the remount that makes it read-only would clear them.
func perMountFlags(options []string) uintptr {
	var flags uintptr
	for _, option := range options {
		switch option {
		case "ro", "nosuid", "nodev", "noexec", "noatime", "nodiratime", "relatime", "nosymfollow":
			flags |= genericOptions[option].set
		}
	}
	return flags
}
