package walk

import (
	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/model"
)

// volumeCopy is a restore or a clone that cannot stay beside its source, so that its data is copied.
type volumeCopy struct {
	walk   *walk
	volume *Volume
	wanted Request
	// uid is that of the first object that the volume has had.
	uid types.UID
}

// chooseCopy chooses a clone if the interruption changes a claim. Kubernetes lets nobody change the new claim before
// it is bound, so the change is that of the source.
func chooseCopy(w *walk, i interruption) operation {
	source := backend.Of(w.object())
	changesClaim := i.name == expandVolume || i.name == limitVolume
	restores := !changesClaim && w.random.IntN(2) == 0
	if restores && len(w.snapshots) == 0 && source.Snapshots {
		w.snapshot()
	}

	c := &volumeCopy{walk: w, wanted: Request{Clone: w.current()}}
	content, destinations := w.current().Content, w.backends()
	switch {
	case restores && len(w.snapshots) > 0:
		s := pick(w.random, w.snapshots)
		w.t.Logf("  from %s on %s", s.Name, s.backend)
		c.wanted = Request{Snapshot: s}
		content, destinations = s.Content, without(destinations, s.backend)
	case source.Snapshots:
		destinations = without(destinations, source.MirrorName())
	}
	if i.name == expandVolume {
		content.MiB += growthMiB // Kubernetes refuses a clone that is smaller than its source has become.
	}
	on := pick(w.random, destinations)
	c.volume = w.newVolume("copy", content)
	c.wanted.Parameters = w.class(on, 1+w.random.IntN(w.mostReplicas(on)))
	return c
}

func (c *volumeCopy) step() string {
	if c.wanted.Snapshot != nil {
		return "restore"
	}
	return "clone"
}

func (c *volumeCopy) request() { c.walk.requestVolume(c.volume, c.wanted) }

func (c *volumeCopy) await() {
	c.walk.AwaitVolume(c.volume, "")
	c.checkNotBegunAgain(c.walk.read())
	c.walk.check() // The source is still the current volume.
	c.walk.switchTo(c.volume)
}

// stored is also true while the copy has no object because its source waits for a mirror.
func (c *volumeCopy) stored(now objects) bool {
	if now.volume(c.volume) != nil {
		return true
	}
	if c.wanted.Clone == nil {
		return false
	}
	mirror := model.Of(now.volume(c.wanted.Clone)).Mirror
	return mirror != nil && mirror.AwaitsOrigin()
}

func (c *volumeCopy) ended(now objects) bool {
	c.checkNotBegunAgain(now)
	o := now.volume(c.volume)
	return o != nil && o.IsCarved() && !model.Of(o).Filling()
}

func (c *volumeCopy) checkNotBegunAgain(now objects) {
	o := now.volume(c.volume)
	if o == nil {
		return
	}
	if c.uid == "" {
		c.uid = o.GetUID()
	}
	if o.GetUID() != c.uid {
		c.walk.t.Fatalf("the copy for %s was begun again: its object had the UID %s, and now has %s\n%s", c.volume.Name, c.uid, o.GetUID(), now)
	}
}

func (c *volumeCopy) cancel() { c.walk.DeletePendingClaim(c.volume) }

// awaitCancellation also waits for the provisioner, whose next call could begin the copy again.
func (c *volumeCopy) awaitCancellation() {
	c.walk.until("the provisioner gives "+c.volume.Name+" up", func() string {
		c.checkNotBegunAgain(c.walk.read())
		if c.walk.Provisioning(c.volume) {
			return "it has no final answer"
		}
		return ""
	})
	c.awaitRemoval()
}

func (c *volumeCopy) awaitRemoval() {
	c.walk.until("the copy for "+c.volume.Name+" is removed", func() string {
		now := c.walk.read()
		c.checkNotBegunAgain(now)
		if o := now.volume(c.volume); o != nil {
			return describe(o)
		}
		return ""
	})
}

func (c *volumeCopy) prepareDeletion() {
	if c.wanted.Clone != nil {
		c.walk.prepareDeletion(c.wanted.Clone)
	}
}

// delete begins with the new claim, because Kubernetes keeps the source of a pending claim. Without a source the
// provisioner calls no more, so DISTORT has to find the copy by itself.
func (c *volumeCopy) delete() {
	c.cancel()
	if c.wanted.Clone != nil {
		c.walk.RequestDeletion(c.wanted.Clone)
	} else {
		c.walk.deleteSnapshot(c.wanted.Snapshot)
	}
}

func (c *volumeCopy) awaitDeletion() {
	c.awaitRemoval()
	if c.wanted.Clone != nil {
		c.walk.awaitDeletion(c.wanted.Clone)
	}
}
