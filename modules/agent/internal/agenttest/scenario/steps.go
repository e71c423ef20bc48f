package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest"
)

// Keep is a finalizer of the test: it lets it check an attachment that the agent
// has released.
const Keep = "example.org/keep"

// Listener is where the node serves volumes over TCP.
func Listener() nvmeof.Listener {
	return nvmeof.Listener{Transport: nvmeof.TCP, Address: Addr("10.0.0.1"), Port: 4420}
}

// Exported is a world with one exported partition.
func Exported(t *testing.T, change ...func(*v1alpha1.NVMePartition)) (*World, *Agent, *v1alpha1.NVMePartition) {
	t.Helper()
	w := NewWorld(t)
	a, p := w.Exported(change...)
	return w, a, p
}

// Exported makes a partition that an agent exports.
func (w *World) Exported(change ...func(*v1alpha1.NVMePartition)) (*Agent, *v1alpha1.NVMePartition) {
	w.T.Helper()
	p := VolumeOf(w)
	for _, c := range change {
		c(p)
	}
	w.Create(p)
	a := w.Boot()
	a.MustSettle()
	w.Reload(p)
	return a, p
}

// VolumeOf is the world's first NVMePartition.
func VolumeOf(w *World) *v1alpha1.NVMePartition { return w.Node.Partition("pvc-1", VolumeSize) }

// CreateVolume creates VolumeOf.
func CreateVolume(w *World) { w.Create(VolumeOf(w)) }

// Attach attaches VolumeOf to the Consumer.
func Attach(w *World) { w.Create(w.Node.Attachment(VolumeOf(w), Consumer)) }

// Attached creates VolumeOf and attaches it.
func Attached(w *World) { CreateVolume(w); Attach(w) }

// Nothing is a step that does nothing.
func Nothing(*World) {}

// Detach deletes the attachment after its node has formatted the volume.
func Detach(w *World) {
	at := w.Node.Attachment(VolumeOf(w), Consumer)
	SetStatus(w, at, func(at *v1alpha1.NVMeVolumeAttachment) { at.Status.Filesystem = agenttest.Formatted(VolumeOf(w)) })
	w.Delete(at)
}

// Grow asks for more, as distort-csi does.
func Grow(w *World, size int64) {
	p := VolumeOf(w)
	w.Reload(p)
	before := p.DeepCopy()
	p.Spec.Size, p.Generation = size, p.Generation+1
	if err := w.API.Patch(w.T.Context(), p, client.MergeFrom(before)); err != nil {
		w.T.Fatal(err)
	}
}

// Intruder puts a host on the volume's list that no attachment asks for.
func Intruder(w *World) {
	w.Must(w.Node.AllowHost(VolumeOf(w), "nqn.2014-08.org.example:intruder"))
}

// Must ends the test on an error.
func (w *World) Must(err error) {
	w.T.Helper()
	if err != nil {
		w.T.Fatal(err)
	}
}

// Larger is the size that volumes are expanded to.
const Larger = 2 * VolumeSize

// Gone checks that the volume left nothing.
func Gone(w *World) []string {
	var out []string
	if p := VolumeOf(w); w.Reload(p) {
		out = append(out, "the object is still there: "+Message(p.Status.Conditions, v1alpha1.ConditionExported))
	}
	if left := w.Node.Dump(); !slices.Equal(left, w.fresh().Node.Dump()) {
		out = append(out, fmt.Sprintf("the node has %v", left))
	}
	return out
}

// Grown checks that object, volume and target have the new size.
func Grown(size int64) func(*World) []string {
	return func(w *World) []string {
		p := VolumeOf(w)
		w.Reload(p)
		var out []string
		if got := Condition(p.Status.Conditions, v1alpha1.ConditionResized); got != "True/Resized" {
			out = append(out, "Resized = "+got)
		}
		host, err := w.Node.Connect(Consumer, p)
		if err != nil {
			return append(out, "the host cannot connect: "+err.Error())
		}
		if served, err := host.Size(identity.NSID); err != nil || served != size || p.Status.AllocatedCapacity != size {
			out = append(out, fmt.Sprintf("served are %d bytes (%v), allocated %d, want %d", served, err, p.Status.AllocatedCapacity, size))
		}
		return out
	}
}

// fresh is a world like this one in which nothing has happened.
func (w *World) fresh() *World {
	if w.Node.SPDK != nil {
		return NewSPDKWorld(w.T)
	}
	return NewWorld(w.T)
}

// AttachUniquely creates an attachment as the driver does for a node with unique NQNs.
func (w *World) AttachUniquely(s v1alpha1.Slice, node string) *v1alpha1.NVMeVolumeAttachment {
	a := w.Node.Attachment(s, node)
	a.UID, a.Spec.UniqueNQNs, a.Spec.AttachmentID = "", true, string(agenttest.UID(node+string(rune('a'+w.made))))
	if v1alpha1.AttachesSideBySide(s) {
		a.Name = identity.SharedAttachmentName(string(v1alpha1.OriginalUID(s)), node)
	}
	v1alpha1.CreateFor(a, s)
	w.Create(a)
	return a
}

// Connect connects as the node's plugin does, by what the objects say.
func (w *World) Connect(a *v1alpha1.NVMeVolumeAttachment, s v1alpha1.Slice) *nvmeoftest.Controller {
	w.T.Helper()
	w.Reload(a)
	w.Reload(s)
	portal := s.GetPortals()[0]
	at := nvmeof.Listener{Transport: nvmeof.Transport(portal.Transport), Address: Addr(portal.Address), Port: uint16(portal.Port)}
	c, err := w.Node.Kernel.Connect(cmp.Or(a.Status.HostNQN, a.Spec.HostNQN), cmp.Or(a.Status.SubsystemNQN, s.GetNQN()), at)
	if err != nil {
		w.T.Fatal(err)
	}
	return c
}

// NewPoolWorld is NewWorld with a pool.
func NewPoolWorld(t *testing.T) *World {
	w := NewWorld(t)
	WithPool(w)
	return w
}

func noDelay() time.Duration { return time.Millisecond }
