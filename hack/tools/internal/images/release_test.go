package images

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/crane"
	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// newRelease returns a release of the agent with a syft that prints the name of its input.
func newRelease(t *testing.T, registry http.Handler) *fixture {
	t.Helper()
	f := newFixture(t)
	f.serve(t, registry)
	f.Recipes, f.Release = f.Recipes[1:2], "v1.2.3"
	bin := t.TempDir()
	write(t, filepath.Join(bin, "syft"), "#!/bin/sh\necho \"$3\"\n")
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	return f
}

// pushFirstBase leaves in the registry what the first run of the release leaves.
func (f *fixture) pushFirstBase(t *testing.T) {
	t.Helper()
	bases, err := f.cachedBases(f.Recipes[0])
	check(t, err)
	all, err := combine(bases)
	check(t, err)
	check(t, f.Registry.push(t.Context(), "distort-agent-base", f.Release, all))
}

func TestReleaseKeepsItsFirstBaseAndHasSBOMs(t *testing.T) {
	f := newRelease(t, newRegistry())
	f.Architectures = architectures
	f.pushFirstBase(t)
	f.writeBases(t, "second")
	repository, digest, _ := strings.Cut(f.build(t)["agent"], "@")
	if got, err := crane.Digest(repository + ":v1.2.3"); got != digest {
		t.Errorf("the version's tag names %s, %v, want %s", got, err, digest)
	}
	sboms := map[string]string{digest: "amd64"}
	for _, arch := range architectures {
		image, err := crane.Pull(repository+":v1.2.3", crane.WithPlatform(&v1.Platform{OS: "linux", Architecture: arch}))
		check(t, err)
		wantImage(t, image, "agent", arch)
		digest, err := image.Digest()
		check(t, err)
		sboms[digest.String()] = arch
	}
	for digest, arch := range sboms {
		sbom, err := crane.Pull(repository + ":" + strings.Replace(digest, ":", "-", 1) + ".sbom")
		check(t, err)
		layers, err := sbom.Layers()
		check(t, err)
		blob, err := layers[0].Compressed()
		check(t, err)
		if document, err := io.ReadAll(blob); !strings.HasSuffix(string(document), arch+"/distort-agent\n") {
			t.Errorf("the SBOM of %s is of %q, %v, want the program for %s", digest, document, err, arch)
		}
	}
}

func TestReleaseKeepsItsFirstPlatforms(t *testing.T) {
	f := newRelease(t, newRegistry())
	f.Architectures = []string{"amd64"}
	f.pushFirstBase(t)
	f.Architectures = architectures
	f.wantRefusal(t, "is for linux/amd64 only")
}

func TestReleaseDoesNotReplaceABaseThatItCannotRead(t *testing.T) {
	registry := newRegistry()
	f := newRelease(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "-base/manifests/") {
			w.WriteHeader(http.StatusNotImplemented)
			return
		}
		registry.ServeHTTP(w, r)
	}))
	f.wantRefusal(t, "501 Not Implemented")
}
