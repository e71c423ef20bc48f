package initiator

import "slices"

// contents are the fabrics controllers of one subsystem instance, and the block devices that they reach.
type contents struct {
	controllers []controller
	namespaces  []namespace
}

func (i *Initiator) readContents(dir string) (c contents, err error) {
	if c.controllers, err = controllersIn(dir); err != nil || len(c.controllers) == 0 {
		return c, err // without one, it is what is left of a subsystem, or a local one
	}
	if err = i.withPortals(c.controllers); err == nil {
		c.namespaces, err = namespaces(dir, c.controllers)
	}
	return c, err
}

// recallContents is readContents that reads only the states and sizes again, as long as the kernel has added nothing.
func (i *Initiator) recallContents(l *listing, dir string) (contents, error) {
	if known, found := l.contents.Load(dir); found {
		if now, valid := i.sysfs.refresh(known.(contents)); valid {
			return now, nil
		}
	}
	c, err := i.readContents(dir)
	complete := len(c.namespaces) > 0 && !slices.ContainsFunc(c.controllers, func(c controller) bool { return c.portal == Portal{} })
	if err == nil && complete {
		l.contents.Store(dir, c)
	} else {
		l.contents.Delete(dir)
	}
	return c, err
}

// refresh returns false if something has gone or cannot be read.
func (s *sysfs) refresh(known contents) (now contents, valid bool) {
	now = contents{slices.Clone(known.controllers), slices.Clone(known.namespaces)}
	var err error
	for n := range now.controllers {
		c := &now.controllers[n]
		if c.state, err = s.poll(c.dir, "state"); err != nil || c.state == "" {
			return now, false
		}
	}
	for i := range now.namespaces {
		n := &now.namespaces[i]
		sectors, err := s.poll(n.dir, "size")
		if err == nil {
			n.size, err = parseSize(sectors)
		}
		if err != nil {
			return now, false
		}
	}
	return now, true
}
