package noderequest

import (
	"context"
	"fmt"

	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller/refusal"
	"github.com/distort-io/distort/modules/csi/internal/controller/store"
)

// ExpandFilesystem has the node of a shared volume's NFS server expand the filesystem.
// If no server runs, the node of the next server expands the filesystem when it stages the volume.
func (s *Sender) ExpandFilesystem(ctx context.Context, v v1alpha1.Slice) error {
	ctx, cancel := store.WithAnswerMargin(ctx)
	defer cancel()
	writers, err := s.writers(ctx, model.HandleOf(v))
	if err != nil {
		return err
	}
	if len(writers) == 0 {
		return nil
	}
	request := fmt.Sprintf("%d/%s", store.UsableBytes(v), store.NewUUID())
	err = s.ask(ctx, &writers[0], question{
		annotation: v1alpha1.ExpandRequestAnnotation,
		value:      func(string) string { return request },
		answered: func(a *v1alpha1.NVMeVolumeAttachment) (bool, error) {
			answer := a.Status.Expansion
			if answer == nil || answer.Request != request {
				return false, nil
			}
			return true, errorOf(answer.Error)
		},
	})
	if err != nil {
		return refusal.Newf(refusal.ErrNotYet, "expand the filesystem of volume %s on the node of its NFS server: %v", v.GetName(), err)
	}
	return nil
}
