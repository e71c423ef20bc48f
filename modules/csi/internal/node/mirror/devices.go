package mirror

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// Prefix begins the names of all devices. Top is <Prefix><volume UID>-<holder ID>-<number>, and the
// devices below it are <top>.<generation>.<role>.
const Prefix = "distort-mirror-"

func prefixOf(uid string) string { return Prefix + uid + "-" }

// The roles of a mirror. The first leg of roleJoin is being rebuilt.
const (
	roleMembers = ".members"
	roleJoin    = ".join"
)

// mirror names that of this generation. A single leg needs none.
func (s *state) mirror() string {
	if s.joined() {
		return fmt.Sprintf("%s.%d%s", s.Top, s.Generation, roleJoin)
	}
	return fmt.Sprintf("%s.%d%s", s.Top, s.Generation, roleMembers)
}

func isTop(d devmapper.Device) bool { return !strings.Contains(d.Name, ".") }

// inherited reports whether a device is a mirror that version 0.1.0 has created.
func inherited(d devmapper.Device) bool {
	return d.Target == devmapper.Mirror && !strings.HasSuffix(d.Name, roleMembers) && !strings.HasSuffix(d.Name, roleJoin)
}

// stuck reports whether a process may have been killed while it waited for a mirror's I/O. Such a device can get
// no other table, and stays until the node reboots.
func stuck(d devmapper.Device) bool { return inherited(d) && d.Interrupted }

var errStuck = errors.New("it can get no other table")

// regionSize is 1 MiB, or more for a volume whose log would have over a million bits.
func regionSize(size int64) int64 {
	region := int64(1 << 20)
	for size/region > 1<<20 {
		region *= 2
	}
	return region
}

// devices are the top device and those below it, by name. The queues of the legs are not among them.
type devices map[string]devmapper.Device

func (s *state) pick(all []devmapper.Device) devices {
	found := devices{}
	for _, d := range all {
		if rest, ours := strings.CutPrefix(d.Name, s.Top); d.Name == s.Front || ours && (rest == "" || rest[0] == '.') {
			found[d.Name] = d
		}
	}
	return found
}

func (m *Mirrors) devicesOf(s *state) (devices, error) {
	all, err := m.list(s.Top, s)
	return s.pick(all), err
}

// list returns the devices with a prefix, and the front of a state, which may be nil.
func (m *Mirrors) list(prefix string, s *state) ([]devmapper.Device, error) {
	all, err := m.Mapper.List(prefix)
	if err != nil || s == nil || s.Front == "" {
		return all, err
	}
	front, err := m.device(s.Front)
	if front.Name != "" {
		all = append(all, front)
	}
	return all, err
}

// old are the devices of earlier generations.
func (all devices) old(s *state) (found []devmapper.Device) {
	for name, d := range all {
		if name != s.top() && name != s.mirror() && !stuck(d) {
			found = append(found, d)
		}
	}
	return found
}

// first returns one that matches, or a zero device.
func (all devices) first(matches func(devmapper.Device) bool) devmapper.Device {
	for _, d := range all {
		if matches(d) {
			return d
		}
	}
	return devmapper.Device{}
}

func (all devices) contain(matches func(devmapper.Device) bool) bool {
	return all.first(matches).Name != ""
}

// call runs something that may wait for I/O, after the earlier call about that device has ended.
func (v *volume) call(ctx context.Context, name string, do func(devmapper.Device) error) error {
	for {
		var own atomic.Bool
		err := v.calls.Do(ctx, "change "+name, func() error {
			own.Store(true)
			d, err := v.device(name)
			if err != nil {
				return err
			}
			return do(d)
		})
		if own.Load() {
			return err
		} else if ctx.Err() != nil {
			return fmt.Errorf("%s is still being changed: %w", name, ctx.Err())
		}
	}
}

// changing reports whether a call about the device has not ended.
func (v *volume) changing(name string) bool {
	return len(v.calls.Running(func(key string) bool { return key == "change "+name })) > 0
}

// device returns the one with this name, or a zero one.
func (m *Mirrors) device(name string) (devmapper.Device, error) {
	all, err := m.Mapper.List(name)
	if i := slices.IndexFunc(all, func(d devmapper.Device) bool { return d.Name == name }); i >= 0 {
		return all[i], nil
	}
	return devmapper.Device{}, err
}

// ensure gives a device a table, and creates it if necessary.
func (v *volume) ensure(ctx context.Context, name string, t devmapper.Table) error {
	return v.call(ctx, name, func(d devmapper.Device) error {
		switch {
		case stuck(d):
			return fmt.Errorf("%s: %w", name, errStuck)
		case d.Table == t && !d.Interrupted:
			return nil
		case d.Target == devmapper.Dead && t.Target != devmapper.Dead:
			return fmt.Errorf("%s has ended", name)
		case d.Name == "":
			if err := v.Mapper.Create(name); err != nil {
				return err
			}
		}
		return v.Mapper.Load(name, t)
	})
}

func (v *volume) remove(ctx context.Context, all []devmapper.Device) (err error) {
	for _, d := range all {
		err = errors.Join(err, v.call(ctx, d.Name, func(devmapper.Device) error { return v.Mapper.Remove(d.Name) }))
	}
	return err
}

func (v *volume) linkOf(leg Leg) (Link, error) {
	link, err := v.Links.Observe(leg)
	if err == nil && link.Queue.Name == "" {
		err = fmt.Errorf("replica %s has no device", leg.Name)
	}
	return link, err
}
