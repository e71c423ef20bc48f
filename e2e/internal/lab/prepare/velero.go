package prepare

import (
	"context"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/oci"
)

// VeleroImage has Velero and its plugin for S3.
const VeleroImage = registry + "/velero:lab"

var velero = component{
	module: StepVelero, summary: "Velero and its plugin for S3", pattern: "tool",
	ldflags: "-X github.com/vmware-tanzu/velero/pkg/buildinfo.Version=v1.18.3",
}

func veleroImageStep() Step {
	return Step{
		Name: StepVeleroImage, Summary: "image of Velero", Needs: []string{StepVelero},
		Key: func(_ context.Context, w *Workshop) (string, error) {
			key := cache.NewKey("velero-image 1")
			if err := w.AddArtifacts(key, StepVelero); err != nil {
				return "", err
			}
			return key.Sum()
		},
		Build: func(_ context.Context, w *Workshop, dir string) error {
			programs, err := w.Artifact(StepVelero)
			if err != nil {
				return err
			}
			return oci.Write(filepath.Join(dir, "velero"+ImageSuffix), oci.Image{Reference: VeleroImage, Entries: []oci.Entry{
				{Path: "/velero", Source: filepath.Join(programs, "velero")},
				{Path: "/plugins/velero-plugin-for-aws", Source: filepath.Join(programs, "velero-plugin-for-aws")},
				{Path: "/tmp", Mode: 0o1777},
			}})
		},
	}
}

func s3Step() Step {
	const seaweedfs = "seaweedfs=4.18"
	return Step{
		Name: StepS3, Summary: "SeaweedFS, which needs micromamba", Lane: LaneConda,
		Key: func(context.Context, *Workshop) (string, error) { return cache.NewKey(seaweedfs).Sum() },
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			return fromConda(ctx, w, dir, []string{seaweedfs}, []string{"weed"})
		},
	}
}
