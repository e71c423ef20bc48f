// Package nfstest has a stateful model of a node's NFS server: files, mounts, exportfs,
// and clients that write through handles. It does what was recorded of nfs-utils 2.6.2 on
// Linux 6.12.
package nfstest

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"path"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/distort-io/distort/modules/agent/internal/export/nfs"
	"github.com/distort-io/distort/modules/agent/internal/host/command/commandtest"
)

// Node implements nfs.Node. It is safe for concurrent use.
type Node struct {
	*commandtest.Runner
	// mountable mounts or unmounts a dataset; false when there is none.
	mountable func(dataset string, mounted bool) bool

	mu                  sync.Mutex
	files               map[string]string
	dirs                map[string]bool
	mounts              map[string]mount
	modes               map[string]fs.FileMode // of the roots of datasets
	etab                map[grant]string       // options
	clients             map[string][]int       // minor numbers of what each has open
	minor               int
	stopped, busy, deaf bool
}

var _ nfs.Node = (*Node)(nil)

type mount struct {
	dataset string
	minor   int
}

type grant struct{ path, client string }

// NewNode returns a node whose nfsd runs and exports nothing.
func NewNode(mountable func(dataset string, mounted bool) bool) *Node {
	n := &Node{
		mountable: mountable, files: map[string]string{}, dirs: map[string]bool{}, mounts: map[string]mount{},
		modes: map[string]fs.FileMode{}, etab: map[grant]string{}, clients: map[string][]int{}, minor: 40,
	}
	n.Runner = commandtest.New(map[string]commandtest.Program{"exportfs": n.program(n.exportfs), "mount": n.program(n.mount), "umount": n.program(n.umount)})
	return n
}

func (n *Node) locked(do func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	do()
}

// SetStopped stops nfsd, or starts it.
func (n *Node) SetStopped(is bool) { n.locked(func() { n.stopped = is }) }

// SetBusy keeps all mounts busy, as the kernel's cache does after an unexport.
func (n *Node) SetBusy(is bool) { n.locked(func() { n.busy = is }) }

// SetDeaf has exportfs succeed without doing anything.
func (n *Node) SetDeaf(is bool) { n.locked(func() { n.deaf = is }) }

// Reboot forgets mounts and clients, and exports what the files say.
func (n *Node) Reboot() {
	n.locked(func() {
		clear(n.mounts)
		clear(n.clients)
		n.reexport()
	})
}

// Dump is everything that was made, a line each.
func (n *Node) Dump() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	out := slices.AppendSeq(slices.Collect(maps.Keys(n.files)), maps.Keys(n.dirs))
	for g, options := range n.etab {
		out = append(out, g.path+" to "+g.client+" "+options)
	}
	slices.Sort(out)
	return out
}

const clientsDir = "/proc/fs/nfsd/clients"

// ReadFile implements nfs.Node.
func (n *Node) ReadFile(name string) (string, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	var b strings.Builder
	switch address := path.Base(path.Dir(name)); name {
	case "/proc/fs/nfsd/threads":
		return map[bool]string{false: "4\n", true: "0\n"}[n.stopped], nil
	case "/proc/1/mountinfo":
		for dir, m := range n.mounts {
			fmt.Fprintf(&b, "40 27 0:%d / %s rw,nosuid,nodev shared:10 - zfs %s rw,xattr,noacl\n", m.minor, dir, m.dataset)
		}
	case "/var/lib/nfs/etab":
		for g, options := range n.etab {
			fmt.Fprintf(&b, "%s\t%s(wdelay,hide,%s,sec=sys)\n", g.path, g.client, options)
		}
	case clientsDir + "/" + address + "/info":
		fmt.Fprintf(&b, "clientid: 0xb59bdc1c6b0d013e\naddress: %q\nstatus: confirmed\n", net.JoinHostPort(address, "870"))
	case clientsDir + "/" + address + "/states":
		for _, minor := range n.clients[address] {
			fmt.Fprintf(&b, "- 0x00000001: { type: open, access: -w, deny: --, superblock: \"00:%02x:2\", filename: \"held\" }\n", minor)
		}
	default:
		if text, there := n.files[name]; there {
			return text, nil
		}
		return "", fs.ErrNotExist
	}
	return b.String(), nil
}

// ReadDir implements nfs.Node.
func (n *Node) ReadDir(name string) ([]string, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if name != clientsDir {
		return nil, fs.ErrNotExist
	}
	return slices.Sorted(maps.Keys(n.clients)), nil
}

// effect is a change at which a test can kill.
func (n *Node) effect(do func() error) error {
	done, err := n.Step()
	if err != nil {
		return err
	}
	n.locked(func() { err = do() })
	return cmp.Or(done(), err)
}

// Replace implements nfs.Node.
func (n *Node) Replace(name, text string) error {
	return n.effect(func() error { n.files[name] = text; return nil })
}

// Control implements nfs.Node.
func (n *Node) Control(name, text string) error {
	return n.effect(func() error {
		if path.Base(name) != "ctl" || text != "expire\n" {
			return syscall.EINVAL
		}
		delete(n.clients, path.Base(path.Dir(name)))
		return nil
	})
}

// Remove implements nfs.Node.
func (n *Node) Remove(name string) error {
	return n.effect(func() error {
		if _, mounted := n.mounts[name]; mounted {
			return syscall.EBUSY
		}
		if _, file := n.files[name]; !file && !n.dirs[name] {
			return fs.ErrNotExist
		}
		delete(n.files, name)
		delete(n.dirs, name)
		return nil
	})
}

// MakeDir implements nfs.Node.
func (n *Node) MakeDir(name string) error {
	return n.effect(func() error { n.dirs[name] = true; return nil })
}

// Chmod implements nfs.Node.
func (n *Node) Chmod(name string, mode fs.FileMode) error {
	return n.effect(func() error { n.modes[n.mounts[name].dataset] = mode; return nil })
}

// Mode is what the root of a dataset was given; 0 when nothing.
func (n *Node) Mode(dataset string) (mode fs.FileMode) {
	n.locked(func() { mode = n.modes[dataset] })
	return mode
}
