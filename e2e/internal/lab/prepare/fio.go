package prepare

import (
	"context"
	"path/filepath"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/oci"
)

// FioImage has the host's fio beside busybox.
const FioImage = registry + "/fio:lab"

const fioProgram = "/usr/bin/fio"

func fioImageStep() Step {
	return Step{
		Name: StepFioImage, Summary: "image of fio", Needs: []string{StepFio, "guest-tree"},
		Key: func(context.Context, *Workshop) (string, error) {
			return cache.NewKey("fio-image 1").File("fio", fioProgram).Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			libraries, err := w.Run.Output(ctx, "ldd", fioProgram)
			if err != nil {
				return err
			}
			entries := []oci.Entry{{Path: "/bin/fio", Source: fioProgram}, {Path: "/data"}}
			for _, word := range strings.Fields(libraries) {
				if filepath.IsAbs(word) {
					entries = append(entries, oci.Entry{Path: word, Source: word})
				}
			}
			image, err := busyboxImage(ctx, w, FioImage, entries...)
			if err != nil {
				return err
			}
			return oci.Write(filepath.Join(dir, "fio"+ImageSuffix), image)
		},
	}
}
