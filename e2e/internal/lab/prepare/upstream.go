package prepare

import (
	"context"
	"path/filepath"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/oci"
)

// StorageSuite is the program in the artifact of StepUpstreamSuite.
const StorageSuite = "storagesuite"

// UpstreamRegistries is the file, below the checkout, that has the suite use the lab's images.
const UpstreamRegistries = "e2e/upstream/registries.yaml"

var upstreamSuite = component{
	module: StepKubernetes, name: StepUpstreamSuite, summary: "Kubernetes' external storage suite", pattern: "./upstream/...",
}

// upstreamImagesStep makes stand-ins for the suite's images, under the names that it asks for.
// Of nginx it only runs sh, and of glibc-dns-testing GNU dd.
func upstreamImagesStep() Step {
	return Step{
		Name: StepUpstreamImages, Summary: "images for that suite", Needs: []string{"guest-tree", StepUpstreamSuite},
		Key: func(_ context.Context, w *Workshop) (string, error) {
			key := cache.NewKey("upstream-images 3").Files(w.Repo, UpstreamRegistries)
			if err := w.AddArtifacts(key, "guest-tree", StepUpstreamSuite); err != nil {
				return "", err
			}
			return key.Sum()
		},
		Build: buildUpstreamImages,
	}
}

func buildUpstreamImages(ctx context.Context, w *Workshop, dir string) error {
	programs, err := w.Artifact(StepUpstreamSuite)
	if err != nil {
		return err
	}
	references, err := w.Run.Output(ctx, filepath.Join(programs, StorageSuite), "--list-images", "--kube-test-repo-list", filepath.Join(w.Repo, UpstreamRegistries))
	if err != nil {
		return err
	}
	for reference := range strings.FieldsSeq(references) {
		var more []oci.Entry
		var entrypoint, command []string
		switch imageName(reference) {
		case "agnhost", "pause":
			more, entrypoint, command = []oci.Entry{{Path: "/agnhost", Source: filepath.Join(programs, "agnhost")}}, []string{"/agnhost"}, []string{"pause"}
		case "busybox", "nginx":
			command = []string{"sh"}
		case "glibc-dns-testing":
			command = []string{"sh"}
			if more, err = gnuDD(w); err != nil {
				return err
			}
		default:
			continue
		}
		image, err := busyboxImage(ctx, w, reference, more...)
		if err != nil {
			return err
		}
		image.Config.Entrypoint, image.Config.Cmd = entrypoint, command
		if err := oci.Write(filepath.Join(dir, filepath.Base(reference)+ImageSuffix), image); err != nil {
			return err
		}
	}
	return nil
}

// gnuDD is the guests' dd and shell with their libraries. Busybox's dd lacks oflag=nocache, and its
// shell prefers that one to any other.
func gnuDD(w *Workshop) ([]oci.Entry, error) {
	tree, err := w.Artifact("guest-tree")
	from := func(path string) string { return filepath.Join(tree, guestTree, "usr", path) }
	return []oci.Entry{
		{Path: "/bin/dd", Source: from("bin/dd")},
		{Path: "/bin/sh", Source: from("bin/dash")},
		{Path: "/lib/x86_64-linux-gnu/libc.so.6", Source: from("lib/x86_64-linux-gnu/libc.so.6")},
		{Path: "/lib64/ld-linux-x86-64.so.2", Source: from("lib/x86_64-linux-gnu/ld-linux-x86-64.so.2")},
	}, err
}
