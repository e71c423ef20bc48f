package kernel

import (
	"bytes"
	"encoding/binary"
	"errors"
	"path"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sys/unix"
)

// source is the part of an FS that reads.
type source interface {
	DebugFS
	Readlink(path string) (string, error)
}

// cache keeps what was read of configfs until inotify reports a change of it, by whichever process. It is only for what
// the kernel never changes by itself: directories, links, and the devices and identities of namespaces. What cannot be watched is
// read each time.
type cache struct {
	source source
	root   string

	mu sync.Mutex
	fd int // -1 until inotify has started
	// Both have the watched directories. The parent of each is watched too.
	byPath  map[string]*watched
	byWatch map[int]*watched
}

type watched struct {
	path  string
	watch int
	// version counts its events.
	version uint64
	// known has each attribute and link by its name, and the names in the directory under ".".
	known map[string][]string
}

func newCache(root string, from source) *cache {
	return &cache{source: from, root: root, fd: -1, byPath: map[string]*watched{}, byWatch: map[int]*watched{}}
}

// current returns a source that shows every change made before the call.
func (c *cache) current() source {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.fd < 0 {
		fd, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
		if err != nil {
			return c.source
		}
		c.fd = fd
		runtime.AddCleanup(c, func(fd int) { _ = unix.Close(fd) }, fd)
	}
	// The root is another one after the module was loaded again.
	if root := c.byPath["."]; root != nil {
		if watch, err := c.addWatch("."); err != nil || watch != root.watch {
			c.forget(".")
		}
	}
	var events [4096]byte
	for {
		n, err := unix.Read(c.fd, events[:])
		if err != nil {
			if !errors.Is(err, unix.EAGAIN) {
				c.forget(".")
			}
			return c
		}
		c.apply(events[:n])
	}
}

// apply takes events as inotify(7) has them: watch, mask, cookie, length and name.
func (c *cache) apply(events []byte) {
	for order := binary.NativeEndian; len(events) > 0; {
		dir, mask, end := c.byWatch[int(order.Uint32(events))], order.Uint32(events[4:]), unix.SizeofInotifyEvent+order.Uint32(events[12:])
		name := string(bytes.TrimRight(events[unix.SizeofInotifyEvent:end], "\x00"))
		switch events = events[end:]; {
		case mask&unix.IN_Q_OVERFLOW != 0:
			c.forget(".")
		case dir != nil:
			dir.version++
			delete(dir.known, name)
			delete(dir.known, ".")
			c.forget(path.Join(dir.path, name))
		}
	}
}

// forget drops a directory with all that is below it.
func (c *cache) forget(top string) {
	if c.byPath[top] == nil {
		return
	}
	below := top + "/"
	for p, dir := range c.byPath {
		if top == "." || p == top || strings.HasPrefix(p, below) {
			_, _ = unix.InotifyRmWatch(c.fd, uint32(dir.watch)) // it may have ended with its directory
			delete(c.byPath, p)
			delete(c.byWatch, dir.watch)
		}
	}
}

func (c *cache) addWatch(dir string) (int, error) {
	return unix.InotifyAddWatch(c.fd, path.Join(c.root, dir), unix.IN_MODIFY|unix.IN_CREATE|unix.IN_DELETE|unix.IN_MOVE|unix.IN_ONLYDIR)
}

// watch returns nil for a directory that cannot be watched.
func (c *cache) watch(p string) *watched {
	if dir := c.byPath[p]; dir != nil || p != "." && c.watch(path.Dir(p)) == nil {
		return dir
	}
	watch, err := c.addWatch(p)
	if err != nil {
		return nil
	}
	dir := &watched{path: p, watch: watch, known: map[string][]string{}}
	c.byPath[p], c.byWatch[watch] = dir, dir
	return dir
}

// get does not hold the mutex during read, which may wait for a namespace that drains.
func (c *cache) get(p, name string, read func() ([]string, error)) ([]string, error) {
	c.mu.Lock()
	dir := c.watch(p)
	if dir == nil {
		c.mu.Unlock()
		return read()
	}
	value, known := dir.known[name]
	version := dir.version
	c.mu.Unlock()
	if known {
		return value, nil
	}
	value, err := read()
	c.mu.Lock()
	defer c.mu.Unlock()
	if err == nil && dir.version == version {
		dir.known[name] = value
	}
	return value, err
}

func (c *cache) ReadDir(p string) ([]string, error) {
	names, err := c.get(p, ".", func() ([]string, error) { return c.source.ReadDir(p) })
	return slices.Clone(names), err
}

func (c *cache) ReadFile(p string) ([]byte, error) {
	text, err := c.text(p, func(p string) (string, error) {
		raw, err := c.source.ReadFile(p)
		return string(raw), err
	})
	return []byte(text), err
}

func (c *cache) Readlink(p string) (string, error) { return c.text(p, c.source.Readlink) }

func (c *cache) text(p string, read func(string) (string, error)) (string, error) {
	dir, name := path.Split(p)
	value, err := c.get(strings.TrimSuffix(dir, "/"), name, func() ([]string, error) {
		text, err := read(p)
		return []string{text}, err
	})
	return value[0], err
}
