package gather

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Replicas lists the objects that are stored on a drive or pool. Callers must not modify them.
func Replicas(ctx context.Context, reader client.Reader, options ...client.ListOption) ([]v1alpha1.Slice, error) {
	return listSlices(ctx, reader, options, &v1alpha1.NVMePartitionList{}, &v1alpha1.VolumeList{})
}

// Objects lists those and the mirrors.
func Objects(ctx context.Context, reader client.Reader, options ...client.ListOption) ([]v1alpha1.Slice, error) {
	return listSlices(ctx, reader, options, &v1alpha1.NVMePartitionList{}, &v1alpha1.VolumeList{}, &v1alpha1.VolumeMirrorList{})
}

func listSlices(ctx context.Context, reader client.Reader, options []client.ListOption, lists ...client.ObjectList) (all []v1alpha1.Slice, err error) {
	for _, list := range lists {
		err = errors.Join(err, reader.List(ctx, list, append(options, client.UnsafeDisableDeepCopy)...), meta.EachListItem(list, func(o runtime.Object) error {
			all = append(all, o.(v1alpha1.Slice))
			return nil
		}))
	}
	if err != nil {
		err = fmt.Errorf("list volumes: %w", err)
	}
	return all, err
}
