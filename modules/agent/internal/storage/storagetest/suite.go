package storagetest

import (
	"errors"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/capacity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	size     = 64 << 20
	tooLarge = 1 << 40
)

// Run checks what every storage.Driver must do. newEnv is called for each case.
func Run(t *testing.T, newEnv func(t *testing.T) Env) {
	for name, test := range map[string]func(*run){
		"a device is found again after a restart":       foundAfterRestart,
		"Create is idempotent and never resizes":        createIsIdempotent,
		"Find never creates a device":                   findNeverCreates,
		"a volume that does not fit leaves nothing":     createWithoutSpace,
		"Expand is idempotent and never shrinks":        expand,
		"Delete is idempotent and keeps other volumes":  deleteKeepsOthers,
		"Delete finds a device that was never recorded": deleteUnrecorded,
		"a missing drive or pool is not data loss":      missingIsNotLost,
		"snapshots and copies follow the backend's row": capabilities,
		"a restored volume outlives its snapshot":       restore,
		"a clone outlives its source":                   clone,
		"Modify sets attributes that Find reports":      modify,
		"the label follows the claim":                   relabel,
	} {
		t.Run(name, func(t *testing.T) {
			e := newEnv(t)
			test(&run{T: t, Env: e, driver: e.NewDriver()})
		})
	}
}

// run is one case.
type run struct {
	*testing.T
	Env
	driver storage.Driver
}

func (r *run) restart() { r.driver = r.NewDriver() }

func (r *run) must(what string, err error) {
	r.Helper()
	if err != nil {
		r.Fatalf("%s: %v", what, err)
	}
}

func (r *run) want(what string, err, kind error) {
	r.Helper()
	if !errors.Is(err, kind) {
		r.Errorf("%s: error %v, want %v", what, err, kind)
	}
}

// create creates the volume's device and records it in the status, as the reconciler does.
func (r *run) create(v v1alpha1.Slice, from *objects.Source) storage.Device {
	r.Helper()
	d, err := r.driver.Create(r.Context(), v, from)
	r.must("Create", err)
	if d.ID == "" || d.Path == "" || d.SizeBytes != v.GetSize() {
		r.Fatalf("created %+v, want an ID, a path and %d bytes", d, v.GetSize())
	}
	switch v := v.(type) {
	case *v1alpha1.NVMePartition:
		v.Status.Backend = drive.Identity(d)
	case *v1alpha1.Volume:
		v.Status.DatasetGUID = d.ID
	}
	return d
}

// present checks that both Find and Scan see the device.
func (r *run) present(v v1alpha1.Slice, want storage.Device) {
	r.Helper()
	got, err := r.driver.Find(r.Context(), v)
	if err != nil || got.ID != want.ID || got.Path != want.Path || got.SizeBytes != want.SizeBytes {
		r.Errorf("Find = %+v, %v; want %+v", got, err, want)
	}
	if path, err := r.driver.Scan(r.Context())(v); err != nil || path != want.Path {
		r.Errorf("Scan = %q, %v; want %s", path, err, want.Path)
	}
}

// absent checks that neither does.
func (r *run) absent(v v1alpha1.Slice) {
	r.Helper()
	_, err := r.driver.Find(r.Context(), v)
	r.want("Find", err, storage.ErrLost)
	if path, err := r.driver.Scan(r.Context())(v); err == nil {
		r.Errorf("Scan finds %s at %s", v.GetName(), path)
	}
}

func foundAfterRestart(r *run) {
	v := r.NewVolume("a", size)
	d := r.create(v, nil)
	if !d.Zeroed {
		r.Error("an empty volume is not known to read zero")
	}
	r.restart()
	r.present(v, d)
}

func createIsIdempotent(r *run) {
	first := r.create(r.NewVolume("a", size), nil)
	for _, wanted := range []int64{size, 2 * size} {
		r.restart()
		again, err := r.driver.Create(r.Context(), r.NewVolume("a", wanted), nil)
		if err != nil || again.ID != first.ID || again.SizeBytes != size {
			r.Errorf("Create with %d bytes = %+v, %v; want %+v", wanted, again, err, first)
		}
	}
}

func findNeverCreates(r *run) {
	r.absent(r.NewVolume("a", size))
	r.create(r.NewVolume("b", size), nil)
	r.absent(r.NewVolume("a", size))
}

func createWithoutSpace(r *run) {
	v := r.NewVolume("a", tooLarge)
	_, err := r.driver.Create(r.Context(), v, nil)
	r.want("Create", err, storage.ErrNoSpace)
	r.absent(v)
}

func expand(r *run) {
	v := r.NewVolume("a", size)
	d := r.create(v, nil)
	d.SizeBytes = 2 * size
	for _, wanted := range []int64{2 * size, 2 * size, size} {
		v.SetSize(wanted)
		if got, err := r.driver.Expand(r.Context(), v); err != nil || got != d.SizeBytes {
			r.Errorf("Expand to %d = %d, %v; want %d", wanted, got, err, d.SizeBytes)
		}
	}
	v.SetSize(tooLarge)
	_, err := r.driver.Expand(r.Context(), v)
	r.want("Expand", err, storage.ErrNoSpace)
	r.present(v, d)
}

func deleteKeepsOthers(r *run) {
	deleted, kept := r.NewVolume("a", size), r.NewVolume("b", size)
	r.create(deleted, nil)
	d := r.create(kept, nil)
	for range 2 {
		r.must("Delete", r.driver.Delete(r.Context(), deleted))
	}
	r.absent(deleted)
	r.present(kept, d)
}

func deleteUnrecorded(r *run) {
	recorded := r.NewVolume("a", size)
	r.create(recorded, nil)
	r.restart()
	r.must("Delete", r.driver.Delete(r.Context(), r.NewVolume("a", size)))
	r.absent(recorded)
}

func missingIsNotLost(r *run) {
	v := r.NewVolume("a", size)
	r.create(v, nil)
	r.Remove()
	_, err := r.driver.Find(r.Context(), v)
	r.want("Find", err, storage.ErrMissing)
	if errors.Is(err, storage.ErrLost) {
		r.Errorf("Find reports data loss: %v", err)
	}
	r.want("Delete", r.driver.Delete(r.Context(), v), storage.ErrMissing)
}

func modify(r *run) {
	modifier, ok := r.driver.(storage.Modifier)
	if ok != (r.Attributes != v1alpha1.Attributes{}) {
		r.Fatalf("Modifier: %t, but the Env has attributes %+v", ok, r.Attributes)
	} else if !ok {
		r.Skip("the driver has no attributes")
	}
	v := r.NewVolume("a", size)
	d := r.create(v, nil)
	r.must("export", r.Export(v.DeepCopyObject().(v1alpha1.Slice), d))
	v.SetAttributes(r.Attributes)
	for _, modified := range []bool{false, true} {
		found, err := r.driver.Find(r.Context(), v)
		r.must("Find", err)
		if (found.Attributes == r.Attributes) != modified {
			r.Errorf("modified %t: attributes %+v", modified, found.Attributes)
		}
		r.must("Modify", modifier.Modify(r.Context(), v, d))
	}
}

func relabel(r *run) {
	v := r.NewVolume("a", 4*capacity.Unit)
	d := r.create(v, nil)
	for _, claim := range []string{"shop/second", "shop/" + strings.Repeat("third", 20), "shop/fourth"} {
		v.SetAnnotations(map[string]string{v1alpha1.BindingAnnotation: medium.Binding{Claim: claim}.String()})
		_, err := r.driver.(storage.Labeler).Relabel(r.Context(), v)
		r.must("Relabel", err)

		r.restart()
		v.SetAnnotations(nil) // so that Relabel only reads
		text, err := r.driver.(storage.Labeler).Relabel(r.Context(), v)
		if l, _ := medium.ParseLabel(text, medium.Name(v)); err != nil || l.Binding == nil || l.Binding.Claim != claim {
			r.Fatalf("the label is %q, %v; want the claim %s", text, err, claim)
		}
	}
	r.present(v, d)
	_, err := r.driver.(storage.Labeler).Relabel(r.Context(), r.NewVolume("b", capacity.Unit))
	r.want("Relabel of a missing volume", err, storage.ErrLost)
}
