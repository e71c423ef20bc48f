package nfstest

import (
	"context"
	"maps"
	"net"
	"path"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/distort-io/distort/modules/agent/internal/host/command/commandtest"
)

// program fails with what do says, unless that is nothing.
func (n *Node) program(do func(args []string) string) commandtest.Program {
	return func(_ context.Context, args []string, _ string) (stdout, stderr string, code int) {
		n.locked(func() { stderr = do(args) })
		return "", stderr, min(len(stderr), 1)
	}
}

func (n *Node) exportfs(args []string) string {
	operand := args[len(args)-1]
	client, dir, err := net.SplitHostPort(operand)
	switch g := (grant{dir, client}); {
	case n.deaf, operand == "-f":
	case operand == "-ra":
		n.reexport()
	case err != nil:
		return "exportfs: Invalid export syntax: " + operand
	case args[0] == "-u" && n.etab[g] == "":
		return "exportfs: Could not find '" + operand + "' to unexport."
	case args[0] == "-u":
		delete(n.etab, g)
	default:
		n.etab[g] = args[slices.Index(args, "-o")+1]
		if !n.dirs[dir] {
			return "exportfs: Failed to stat " + dir + ": No such file or directory"
		}
	}
	return ""
}

// reexport makes etab of the files alone.
func (n *Node) reexport() {
	clear(n.etab)
	for name, text := range n.files {
		if counts, _ := path.Match("/etc/exports.d/*.exports", name); !counts {
			continue
		}
		for line := range strings.Lines(text) {
			f := strings.FieldsFunc(line, func(r rune) bool { return strings.ContainsRune(" ()", r) })
			n.etab[grant{f[0], f[1]}] = f[2]
		}
	}
}

func (n *Node) mount(args []string) string {
	dataset, dir := args[len(args)-2], args[len(args)-1]
	if !n.dirs[dir] || !n.mountable(dataset, true) {
		return "mount: " + dir + ": cannot mount " + dataset
	}
	n.minor++
	m := mount{dataset, n.minor}
	for _, other := range n.mounts {
		if other.dataset == dataset {
			m = other
		}
	}
	n.mounts[dir] = m
	return ""
}

func (n *Node) umount(args []string) string {
	dir := args[len(args)-1]
	m, mounted := n.mounts[dir]
	open := slices.Concat(slices.Collect(maps.Values(n.clients))...)
	switch {
	case !mounted:
		return "umount: " + dir + ": not mounted."
	case n.busy || slices.Contains(open, m.minor):
		return "umount: " + dir + ": target is busy."
	}
	n.mountable(m.dataset, false)
	delete(n.mounts, dir)
	return ""
}

var fsid = regexp.MustCompile(`fsid=[^,]*`)

// Open opens a file of an export as the client with that address. What it returns writes
// by the file's handle, which holds the fsid: it works whenever the client has an export
// with that one, also after it had none or was expired.
func (n *Node) Open(address, dir string) (write func() error, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	g := grant{dir, address}
	if n.etab[g] == "" || n.mounts[dir] == (mount{}) {
		return nil, syscall.EACCES
	}
	n.clients[address] = append(n.clients[address], n.mounts[dir].minor)
	handle := fsid.FindString(n.etab[g])
	return func() error {
		n.mu.Lock()
		defer n.mu.Unlock()
		switch options := n.etab[g]; {
		case options == "" || fsid.FindString(options) != handle:
			return syscall.ESTALE
		case n.mounts[dir] == mount{}:
			return syscall.ETIMEDOUT
		case slices.Contains(strings.Split(options, ","), "ro"):
			return syscall.EROFS
		}
		return nil
	}, nil
}
