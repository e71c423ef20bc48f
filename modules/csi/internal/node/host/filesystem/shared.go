package filesystem

import (
	"fmt"
	"slices"
	"strings"
)

// A shared volume has one list of mount options for two mounts: the server's of ext4 or xfs, and the clients' of NFS.

// ServerOptions leaves out what is only for clients. An option that suits neither stays, so that ParseMountOptions refuses it.
func ServerOptions(options []string) []string {
	return slices.DeleteFunc(singleOptions(options), func(option string) bool {
		name, _, _ := strings.Cut(strings.ToLower(option), "=")
		if name == "ro" || slices.Contains(contextOptions, name) {
			return true
		}
		return accepts(NFS, option) && !accepts(Ext4, option) && !accepts(XFS, option)
	})
}

// ClientOptions leaves out what is only for the server.
func ClientOptions(options []string) []string {
	return slices.DeleteFunc(singleOptions(options), func(option string) bool {
		return !accepts(NFS, option) && (accepts(Ext4, option) || accepts(XFS, option))
	})
}

// CheckSharedOptions checks them for both mounts. Its errors are ErrInvalid.
func CheckSharedOptions(t Type, options []string) error {
	client, err := ParseMountOptions(NFS, ClientOptions(options))
	if err != nil {
		return err
	}
	if client.nfsVersion == "4.0" || slices.Contains(client.data, "minorversion=0") {
		return fmt.Errorf("%w: mount option for NFS 4.0: shared volumes are served by NFS 4.1 and 4.2", ErrInvalid)
	}
	for _, option := range client.data {
		if name, _, _ := strings.Cut(option, "="); name == "timeo" || name == "retrans" {
			return fmt.Errorf("%w: mount option %q: DISTORT sets it for shared volumes, so that clients keep their locks when the server moves", ErrInvalid, option)
		}
	}
	_, err = ParseMountOptions(t, ServerOptions(options))
	return err
}

// AsClient adds what the client of a shared volume needs. It gives up a connection after five seconds of silence, so that it
// reaches the next server within the grace period. Its new connection has a new port, which no old NAT entry leads astray.
func (o MountOptions) AsClient(hostname string) MountOptions {
	o.hostname = hostname
	o.data = append([]string{"timeo=50", "retrans=0", "noresvport"}, o.data...)
	return o
}

func singleOptions(options []string) (all []string) {
	for _, element := range options {
		all = append(all, splitOptions(element)...)
	}
	return all
}

func accepts(t Type, option string) bool { return new(MountOptions).add(t, option) == nil }
