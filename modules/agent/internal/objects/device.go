package objects

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Device reads the NVMeDevice of a drive of this node without copying it; callers must not modify it.
func Device(ctx context.Context, cache client.Reader, node, serial string) (*v1alpha1.NVMeDevice, error) {
	d, name := &v1alpha1.NVMeDevice{}, identity.DeviceName(node, serial)
	err := cache.Get(ctx, client.ObjectKey{Name: name}, d, client.UnsafeDisableDeepCopy)
	if apierrors.IsNotFound(err) && cache.Get(ctx, client.ObjectKey{Name: identity.SpareDeviceName(node, serial)}, d, client.UnsafeDisableDeepCopy) == nil {
		return d, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read NVMeDevice %s: %w", name, err)
	}
	return d, nil
}
