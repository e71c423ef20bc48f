package prepare

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/oci"
)

// References of the lab's images. There is no registry of that name: the images
// are in the guests' stores before they boot.
const (
	registry         = "distort.local"
	PauseImage       = registry + "/pause:lab"
	WorkloadImage    = registry + "/workload:lab"
	BusyboxImage     = registry + "/busybox:lab"
	ProvisionerImage = registry + "/csi-provisioner:v6.4.1"
	AttacherImage    = registry + "/csi-attacher:v4.13.0"
	ResizerImage     = registry + "/csi-resizer:v2.3.1"
	SnapshotterImage = registry + "/csi-snapshotter:v8.7.0"
)

// ImageSuffix ends the names of image files in artifacts.
const ImageSuffix = ".oci.tar"

// baseStep makes the images that are not the product's.
func baseStep() Step {
	return Step{
		Name: StepBaseImages, Summary: "images of sidecars, pause and workloads", Needs: []string{"guest-tree", StepSidecars, StepApplications}, Lane: LaneCompile, Keep: 3,
		Key: func(_ context.Context, w *Workshop) (string, error) {
			key := cache.NewKey("base-images 6").Strings("applications", applications)
			for _, dir := range []string{"cmd/pause", "cmd/fenceio", "internal/flow/fenceio", "cmd/workload", "internal/workload"} {
				key.Tree(filepath.Join(w.Repo, "e2e", dir), "*.go")
			}
			if err := w.AddArtifacts(key, "guest-tree", StepSidecars); err != nil {
				return "", err
			}
			return key.Sum()
		},
		Build: buildBaseImages,
	}
}

func buildBaseImages(ctx context.Context, w *Workshop, dir string) error {
	own := filepath.Join(dir, "programs")
	defer os.RemoveAll(own)
	for _, program := range []string{"pause", "fenceio", "workload"} {
		if err := w.buildProgram(ctx, filepath.Join(own, program), "./e2e/cmd/"+program); err != nil {
			return err
		}
	}
	entries, err := applicationEntries(ctx, w)
	if err != nil {
		return err
	}
	for _, program := range []string{"fenceio", "workload"} {
		entries = append(entries, oci.Entry{Path: "/bin/" + program, Source: filepath.Join(own, program)})
	}
	workload, err := busyboxImage(ctx, w, WorkloadImage, append(entries, oci.Entry{Path: "/data"})...)
	if err != nil {
		return err
	}
	busybox, err := busyboxImage(ctx, w, BusyboxImage, oci.Entry{Path: "/data"})
	if err != nil {
		return err
	}
	images := []oci.Image{workload, busybox, programImage(PauseImage, own, "")}
	programs, err := w.Artifact(StepSidecars)
	if err != nil {
		return err
	}
	for _, reference := range []string{ProvisionerImage, ResizerImage, AttacherImage, SnapshotterImage} {
		images = append(images, programImage(reference, programs, "65532:65532"))
	}
	for _, image := range images {
		if err := oci.Write(filepath.Join(dir, imageName(image.Reference)+ImageSuffix), image); err != nil {
			return err
		}
	}
	return nil
}

// programImage holds the static program in dir that is named as the image.
func programImage(reference, dir, user string) oci.Image {
	name := imageName(reference)
	return oci.Image{
		Reference: reference,
		Entries:   []oci.Entry{{Path: name, Source: filepath.Join(dir, name)}, {Path: "/tmp", Mode: 0o1777}},
		Config:    v1.Config{Entrypoint: []string{"/" + name}, User: user},
	}
}

// busyboxImage has Debian's busybox, its applets, and more.
func busyboxImage(ctx context.Context, w *Workshop, reference string, more ...oci.Entry) (oci.Image, error) {
	tree, err := w.Artifact("guest-tree")
	if err != nil {
		return oci.Image{}, err
	}
	busybox := filepath.Join(tree, guestTree, "usr", "bin", "busybox")
	applets, err := w.Run.Output(ctx, busybox, "--list")
	if err != nil {
		return oci.Image{}, err
	}
	entries := append([]oci.Entry{{Path: "/bin/busybox", Source: busybox}, {Path: "/tmp", Mode: 0o1777}}, more...)
	for _, applet := range strings.Fields(applets) {
		if !slices.ContainsFunc(entries, func(e oci.Entry) bool { return e.Path == "/bin/"+applet }) {
			entries = append(entries, oci.Entry{Path: "/bin/" + applet, Link: "busybox"})
		}
	}
	return oci.Image{Reference: reference, Entries: entries, Config: v1.Config{Entrypoint: []string{"/bin/sh"}, Env: []string{"PATH=/bin"}}}, nil
}

// imageName returns the name of an image without registry and tag.
func imageName(reference string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(reference, registry+"/"), ":")
	return name
}

// Images returns the image files in an artifact.
func Images(artifact string) ([]string, error) {
	return filepath.Glob(filepath.Join(artifact, "*"+ImageSuffix))
}
