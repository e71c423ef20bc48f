package lvm_test

import (
	"errors"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/host/command/commandtest"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// TestKilledOnTheRunningHost kills the real lvm in the middle of each command, before its first,
// second, ... change, and has a new agent repeat the call. DISTORT_TEST_LVM_STRIDE=n takes every nth.
func TestKilledOnTheRunningHost(t *testing.T) {
	newMachine := realMachines(t)
	stride := 1
	if text := os.Getenv("DISTORT_TEST_LVM_STRIDE"); text != "" {
		var err error
		stride, err = strconv.Atoi(text)
		shell{t}.must(err)
	}
	for _, manager := range []v1alpha1.VolumeManager{linear, thin} {
		for _, story := range []struct {
			name string
			tell func(*crashes)
		}{{"volumes", (*crashes).volumes}, {"burst", (*crashes).burst}, {"group", (*crashes).group}} {
			t.Run(string(manager)+"/"+story.name, func(t *testing.T) {
				c := &crashes{env: newEnv(t, newMachine(t)), manager: manager, finished: map[string]bool{}}
				c.killer = &killer{shell{t}, c.config.Runner, -1}
				c.config.Runner = c.killer
				c.restart()
				for c.at = 1; ; c.at += stride {
					t.Logf("after %d changes", c.at)
					before := c.kills
					if story.tell(c); c.kills == before {
						break
					}
				}
				if t.Logf("%d kills", c.kills); c.kills == 0 {
					t.Error("no command was killed")
				}
			})
		}
	}
}

type crashes struct {
	*env
	manager v1alpha1.VolumeManager
	killer  *killer
	// at is how many changes each step may make.
	at, kills int
	// finished are the steps that need no more changes than that.
	finished map[string]bool
	// bystander has data throughout.
	bystander *v1alpha1.NVMePartition
}

// step runs do until it is killed, and then to its end.
func (c *crashes) step(name string, do func(drive.Driver) error) {
	c.Helper()
	if !c.finished[name] {
		c.killer.left = c.at
	}
	err := do(c.driver(c.manager))
	c.finished[name], c.killer.left = c.killer.left >= 0 || c.finished[name], -1
	if !c.finished[name] {
		if c.kills++; err != nil && !errors.Is(err, commandtest.ErrKilled) {
			c.Fatalf("%s, killed after %d changes: %v", name, c.at, err)
		}
		c.restart()
		if c.bystander != nil {
			c.find(c.bystander) // as a new agent does for every volume
		}
		err = do(c.driver(c.manager))
	}
	h := shell{c.T}
	mappings := h.run("dmsetup", "info", "--columns", "--noheadings", "--options", "name,attr", "--select", "name=~^"+identity.VolumeGroup(serial))
	if err != nil || strings.Count(mappings, ":") != strings.Count(mappings, ":L--") {
		c.Fatalf("%s, repeated after %d changes: %v; every mapping must be live and not suspended:\n%s", name, c.at, err, mappings)
	}
}

func (c *crashes) create(name string, p *v1alpha1.NVMePartition, from *objects.Source) (d storage.Device) {
	c.Helper()
	c.step(name, func(l drive.Driver) (err error) {
		d, err = l.Create(c.Context(), p, from)
		return err
	})
	p.Status.Backend = drive.Identity(d)
	return d
}

func (c *crashes) delete(name string, p *v1alpha1.NVMePartition) {
	c.Helper()
	c.step(name, func(l drive.Driver) error { return l.Delete(c.Context(), p) })
}

func (c *crashes) holds(p *v1alpha1.NVMePartition, written int64) {
	c.Helper()
	if d := c.find(p); d.SizeBytes != p.Spec.Size || c.dirty(d) != written {
		c.Fatalf("after %d changes, %s has %d bytes of data in %d, want %d in %d", c.at, p.Name, c.dirty(d), d.SizeBytes, written, p.Spec.Size)
	}
}

func (c *crashes) volumes() {
	c.ensureBystander()
	p := c.volume(c.manager, "a", 4*mib)
	d := c.create("create", p, nil)
	c.holds(p, 0)
	c.write(d)
	closeIt := sync.OnceFunc(c.open(d))
	defer closeIt()
	p.Spec.Size += 4 * mib
	c.step("expand", func(l drive.Driver) error {
		_, err := l.Expand(c.Context(), p)
		return err
	})
	c.holds(p, 4*mib)
	if c.manager == thin {
		c.copies(p)
	}
	closeIt()
	c.delete("delete", p)
	c.onlyBystanderIsLeft()
}

func (c *crashes) ensureBystander() {
	if c.bystander == nil {
		c.bystander = c.volume(c.manager, "bystander", 4*mib)
		c.write(c.env.create(c.bystander, nil))
	}
}

func (c *crashes) onlyBystanderIsLeft() {
	c.holds(c.bystander, 4*mib)
	if left, err := c.driver(c.manager).List(c.Context(), c.drive, media.VolumeGroup); err != nil || len(left.Volumes) != 1 {
		c.Fatalf("after %d changes, the drive has %+v, %v", c.at, left.Volumes, err)
	}
}

// burst deletes three volumes at once. Two of them wait for the first, and are removed by one command.
func (c *crashes) burst() {
	c.ensureBystander()
	var volumes [3]*v1alpha1.NVMePartition
	for i := range volumes {
		volumes[i] = c.volume(c.manager, strconv.Itoa(i), 4*mib)
		c.env.create(volumes[i], nil)
	}
	c.step("delete", func(l drive.Driver) error {
		var errs [len(volumes)]error
		var all sync.WaitGroup
		for i, p := range volumes {
			all.Go(func() { errs[i] = l.Delete(c.Context(), p) })
		}
		all.Wait()
		return errors.Join(errs[:]...)
	})
	c.onlyBystanderIsLeft()
}

func (c *crashes) copies(p *v1alpha1.NVMePartition) {
	s, restored := c.node.Snapshot("s", p), c.volume(thin, "restored", p.Spec.Size)
	c.step("snapshot", func(l drive.Driver) error {
		taken, err := l.(storage.Snapshotter).CreateSnapshot(c.Context(), p, s)
		s.Status.BackendGUID = taken.ID
		return err
	})
	shell{c.T}.scribble(c.find(p).Path, 4*mib, 5*mib, mib) // not in the snapshot
	c.create("restore", restored, &objects.Source{Snapshot: s})
	c.step("delete the snapshot", func(l drive.Driver) error { return l.(storage.Snapshotter).DeleteSnapshot(c.Context(), p, s) })
	c.holds(restored, 4*mib)
	c.holds(p, 5*mib)
	c.must(c.of(restored).Delete(c.Context(), restored))
}

// group kills the creation of the volume group, with its pool, and its removal.
func (c *crashes) group() {
	p := c.volume(c.manager, "a", 4*mib)
	c.create("create", p, nil)
	c.holds(p, 0)
	c.must(c.of(p).Delete(c.Context(), p))
	c.step("release", func(l drive.Driver) error {
		_, err := l.Release(c.Context(), p)
		return err
	})
	if c.verdict() != media.Blank {
		c.Fatalf("after %d changes, the released drive is %s", c.at, c.verdict())
	}
}
