package prepare

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/oci"
)

// controlPlaneImages writes into dir the images that kubeadm's pods name. Each has its
// program and, from tree, nft with its libraries: kube-proxy runs nft, and all of
// conda-forge's programs need the dynamic loader.
func controlPlaneImages(ctx context.Context, run command.Runner, tree, programs, version, dir string) error {
	nft, err := programEntries(ctx, run, tree, "/usr/sbin/nft")
	if err != nil {
		return err
	}
	for _, name := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"} {
		err := oci.Write(filepath.Join(dir, name+ImageSuffix), oci.Image{
			Reference: "registry.k8s.io/" + name + ":" + version,
			Entries:   append(slices.Clone(nft), oci.Entry{Path: "/usr/local/bin/" + name, Source: filepath.Join(programs, name)}),
			Config:    v1.Config{Env: []string{"PATH=/usr/local/bin:/usr/sbin"}},
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// programEntries are a program of tree and its libraries.
func programEntries(ctx context.Context, run command.Runner, tree, program string) ([]oci.Entry, error) {
	listed, err := run.Output(ctx, "chroot", tree, "ldd", program)
	if err != nil {
		return nil, err
	}
	paths := slices.DeleteFunc(append(strings.Fields(listed), program), func(word string) bool { return !filepath.IsAbs(word) })
	// Links are resolved inside the tree, since an absolute one would lead to the host's file.
	resolved, err := run.Output(ctx, "chroot", append([]string{tree, "realpath", "--canonicalize-existing"}, paths...)...)
	if err != nil {
		return nil, err
	}
	sources := strings.Fields(resolved)
	if len(sources) != len(paths) {
		return nil, fmt.Errorf("resolve the libraries of %s: got %q for %q", program, sources, paths)
	}
	entries := make([]oci.Entry, len(paths))
	for i, path := range paths {
		entries[i] = oci.Entry{Path: path, Source: filepath.Join(tree, sources[i])}
	}
	return entries, nil
}
