package initiator

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// These begin the kernel's events about subsystems, fabrics controllers and their namespaces. It has none for a
// connection that is lost.
const (
	AddedEvent   = "add@/devices/virtual/nvme-"
	ChangedEvent = "change@/devices/virtual/nvme-"
	RemovedEvent = "remove@/devices/virtual/nvme-"
)

// listing has the subsystems. It is valid until the kernel adds something: what has gone is noticed when it is read.
type listing struct {
	// dirs has the directories that each NQN covers, and all of them under "".
	dirs map[string][]string
	// controllers is nil until they were asked for. Their states are those of that time.
	controllers atomic.Pointer[[]controller]
	// contents has those of the directories that were observed.
	contents sync.Map
}

// subsystems lists the directories of the subsystem instances that this NQN covers,
// or of all when nqn is empty. An instance may have no controller any more, or be gone.
func (s *sysfs) subsystems(nqn string) ([]string, error) {
	l, err := s.list()
	if err != nil {
		return nil, err
	}
	return l.dirs[nqn], nil
}

func (s *sysfs) invalidate() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.listed = nil
}

func (s *sysfs) list() (*listing, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.added != nil && !s.added() && s.listed != nil {
		return s.listed, nil
	}
	s.listed = nil
	class := s.classDir("nvme-subsystem")
	all, err := entries(class)
	if err != nil {
		return nil, err
	}
	l, reusesInodes := &listing{dirs: make(map[string][]string, len(all))}, !isSysfs(class)
	for _, entry := range all {
		nqn, err := s.subsystemNQN(class, entry, reusesInodes)
		if err != nil {
			return nil, err
		}
		for dir, more := class+"/"+entry.name, nqn != ""; more; {
			l.dirs[nqn] = append(l.dirs[nqn], dir)
			nqn, more = nqn[:max(0, strings.LastIndexByte(nqn, ':'))], nqn != ""
		}
	}
	s.listed = l
	return l, nil
}

// allControllers reads only the state of those that it has seen before.
func (i *Initiator) allControllers(isOurs func(hostNQN string) bool) (ours []controller, err error) {
	l, err := i.sysfs.list()
	if err != nil {
		return nil, err
	}
	var all []controller
	known := l.controllers.Load()
	if known != nil {
		all = slices.Clone(*known)
	} else if all, err = controllersOf(l.dirs[""]); err != nil {
		return nil, err
	}
	for n := range all {
		c := &all[n]
		if c.state == "" || !isOurs(c.hostNQN) {
			continue
		}
		if known != nil {
			c.state, err = i.sysfs.poll(c.dir, "state")
		}
		if err == nil && c.portal == (Portal{}) {
			err = i.withPortals(all[n : n+1])
		}
		if err != nil {
			return nil, err
		}
		ours = append(ours, *c)
	}
	l.controllers.Store(&all)
	return ours, nil
}

// knownSubsystem is valid for as long as the name is the same kernel object:
// sysfs never reuses an inode number in the life of a system, and the time
// covers file systems that do.
type knownSubsystem struct {
	inode   uint64
	changed int64
	nqn     string
}

func (s *sysfs) subsystemNQN(class string, entry entry, reusesInodes bool) (_ string, err error) {
	key := knownSubsystem{inode: entry.inode}
	if reusesInodes {
		info, err := os.Lstat(filepath.Join(class, entry.name))
		if vanished(err) {
			return "", nil
		} else if err != nil {
			return "", err
		}
		key.changed = info.ModTime().UnixNano()
	}
	known, found := s.nqns[entry.name]
	if found && known.inode == key.inode && known.changed == key.changed {
		return known.nqn, nil
	}
	if key.nqn, err = attribute(filepath.Join(class, entry.name), "subsysnqn"); err != nil || key.nqn == "" {
		return "", err
	}
	if s.nqns == nil {
		s.nqns = map[string]knownSubsystem{}
	}
	s.nqns[entry.name] = key
	return key.nqn, nil
}
