package storage

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Registry holds the drivers that this node has.
type Registry map[backend.Name]Driver

// For returns the driver of a volume, or ErrUnsupported.
func (r Registry) For(v v1alpha1.Slice) (Driver, error) {
	if d := r[backend.Of(v).Name]; d != nil {
		return d, nil
	}
	if p, ok := v.(*v1alpha1.NVMePartition); ok {
		return nil, fmt.Errorf("targetBackend %q with volumeManager %q is %w", p.Spec.TargetBackend, p.Spec.VolumeManager, ErrUnsupported)
	}
	return nil, fmt.Errorf("%s is %w", objects.Name(v), ErrUnsupported)
}

// Path returns the Path of a volume's device.
func (r Registry) Path(ctx context.Context, v v1alpha1.Slice) (string, error) {
	driver, err := r.For(v)
	if err != nil {
		return "", err
	}
	d, err := driver.Find(ctx, v)
	return d.Path, err
}

// Scan is Driver.Scan for all drivers. Each one scans when it is first asked.
func (r Registry) Scan(ctx context.Context) Lookup {
	scans := map[Driver]Lookup{}
	return func(v v1alpha1.Slice) (string, error) {
		driver, err := r.For(v)
		if err != nil {
			return "", err
		}
		if scans[driver] == nil {
			scans[driver] = driver.Scan(ctx)
		}
		return scans[driver](v)
	}
}
