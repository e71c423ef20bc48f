package gpt

import (
	"context"
	"errors"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// ErrNotInitialised: the drive is blank, and Init must be called first.
var ErrNotInitialised = errors.New("drive is not initialised")

// Partitioner edits partition tables; Manager does on real drives. Changes of one drive happen one at a
// time. When the context ends, a method returns, but the drive stays locked until
// what it started has really ended.
//
// Create, Grow and Delete zero for a limited time, during which the drive is not locked. A
// *drive.ZeroingError says that there is more to zero, and the next call goes on with it.
type Partitioner interface {
	// Init prepares a blank drive. A drive that is prepared already keeps its volumes, and gains what it was enlarged by;
	// one with anything else on it is refused with ErrForeign or ErrDamaged.
	Init(ctx context.Context, d inventory.Drive) error
	// List returns the volumes on the drive by their start.
	List(ctx context.Context, d inventory.Drive) ([]drive.Volume, error)
	// Create makes sure that the volume exists with exactly its size, and returns it
	// with a device node that is there. A region that is not known to be clean is zeroed
	// before it becomes a volume; an existing volume's data is never touched. A drive that Init
	// has not prepared is refused with ErrNotInitialised.
	Create(ctx context.Context, d inventory.Drive, s drive.Spec) (drive.Volume, error)
	// Grow makes sure that the volume has at least the spec's size, in place and
	// while it is in use, and returns it; a larger one stays as it is. It refuses
	// with ErrNoSpace, and changes nothing, where the region behind the volume is
	// too small, or where what stays free could no longer hold the volumes that kept
	// names, in whatever order they are made. kept is asked when the drive is locked;
	// those of them that exist already do not count.
	Grow(ctx context.Context, d inventory.Drive, s drive.Spec, kept func(context.Context) ([]drive.Spec, error)) (drive.Volume, error)
	// Contents says what the drive's table holds, without waiting for a change that
	// is under way. A drive that is known to be blank is listed as Init
	// would leave it.
	Contents(ctx context.Context, d inventory.Drive, blank bool) (drive.Contents, error)
	// Describe reads the label of a volume of Contents, or else its filesystem.
	Describe(d inventory.Drive, v drive.Volume) (v1alpha1.Orphan, error)
	// Relabel replaces the label of a volume by what change makes of it, and returns that.
	Relabel(ctx context.Context, d inventory.Drive, uuid string, change func(string) string) (string, error)

	// Changes counts the changes of a drive by this process: while the count stays
	// the same, so does Contents.
	Changes(serial string) uint64
	// Delete makes sure that no volume with the UUID exists, on the drive and in
	// the kernel, and that its region reads zero. A volume that is open, mounted or
	// held is refused with ErrBusy and keeps its data.
	Delete(ctx context.Context, d inventory.Drive, uuid string) error
}
