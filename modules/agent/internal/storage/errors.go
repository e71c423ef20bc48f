package storage

import "errors"

// Errors of drivers. Reconcilers choose a condition's reason and a retry policy by them.
var (
	// ErrUnsupported: this agent has no driver for the volume, or the driver cannot do what it asks.
	ErrUnsupported = errors.New("not supported by this agent")
	// ErrMissing: the node does not have the volume's drive or pool.
	ErrMissing = errors.New("drive or pool is missing")
	// ErrUnavailable: the drive or pool cannot be used now.
	ErrUnavailable = errors.New("drive or pool is unavailable")
	// ErrNotOwned: the pool is not one of this node's.
	ErrNotOwned = errors.New("pool is not this node's")
	// ErrLost: the drive or pool was read, and the volume's device is not on it.
	ErrLost = errors.New("backing volume is missing")
	// ErrNoSpace: there is not enough free space.
	ErrNoSpace = errors.New("no space on the drive")
	// ErrBusy: something uses the drive or the device.
	ErrBusy = errors.New("in use")
	// ErrForeign: the drive, or the dataset with the volume's name, was not written by DISTORT.
	ErrForeign = errors.New("drive is not DISTORT's")
	// ErrDamaged: metadata is inconsistent in a way that an administrator must repair.
	ErrDamaged = errors.New("drive needs repair")
	// ErrConflict: a device with the volume's identity exists and is not what was asked for.
	ErrConflict = errors.New("volume exists with other properties")
	// ErrInvalid: the request can never succeed.
	ErrInvalid = errors.New("invalid request")
	// ErrZeroing: the call made progress and must be repeated.
	ErrZeroing = errors.New("zeroing")
	// ErrActivating: the time ran out while the devices of the drive were still appearing. The call may be repeated at once.
	ErrActivating = errors.New("the volumes of the drive are being activated")
	// ErrDependants: snapshots or clones keep the device from being deleted.
	ErrDependants = errors.New("snapshots or clones depend on it")
	// ErrGroupBroken: the snapshots of a group cannot be taken together any more.
	ErrGroupBroken = errors.New("the group is broken")
	// ErrBlocked: a deletion needs an administrator, such as to release a hold.
	ErrBlocked = errors.New("manual intervention required")
	// ErrKeyMissing: the volume is encrypted and its key cannot be read.
	ErrKeyMissing = errors.New("encryption key is not loaded")
	// ErrKeyRefused: the key does not open the volume.
	ErrKeyRefused = errors.New("encryption key was refused")
	// ErrImportNotFound: the dataset to import does not exist.
	ErrImportNotFound = errors.New("dataset to import does not exist")
	// ErrImportType: the dataset to import is of another type than the volume.
	ErrImportType = errors.New("dataset to import has another type")
	// ErrImportTaken: another volume has the dataset to import.
	ErrImportTaken = errors.New("dataset to import belongs to another volume")
)

// Mark returns an error with the text of err that also matches kind in errors.Is.
func Mark(kind, err error) error { return &marked{kind, err} }

type marked struct{ kind, err error }

func (m *marked) Error() string   { return m.err.Error() }
func (m *marked) Unwrap() []error { return []error{m.kind, m.err} }
