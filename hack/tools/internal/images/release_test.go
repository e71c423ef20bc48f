package images

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/crane"
	v1 "github.com/google/go-containerregistry/pkg/v1"
)

func (f *fixture) releaseBase(t *testing.T, version string) (string, error) {
	t.Helper()
	return f.ReleaseBase(t.Context(), f.Recipes[0], version)
}

func TestVersionKeepsItsFirstBase(t *testing.T) {
	f := newFixture(t)
	f.serve(t, newRegistry())
	f.Architectures = architectures
	first, err := f.releaseBase(t, "v1.2.3")
	check(t, err)
	if !strings.Contains(first, "/team/distort-manager-base:v1.2.3@sha256:") {
		t.Errorf("the base is %s, want its version and its digest", first)
	}
	f.writeBases(t, "second")
	if again, err := f.releaseBase(t, "v1.2.3"); again != first {
		t.Errorf("the second run gives %s, %v, want %s", again, err, first)
	}
	next, err := f.releaseBase(t, "v1.2.4")
	check(t, err)
	for reference, packages := range map[string]string{first: "first", next: "second"} {
		for _, arch := range architectures {
			base, err := crane.Pull(reference, crane.WithPlatform(&v1.Platform{OS: "linux", Architecture: arch}))
			check(t, err)
			if got := string(filesOf(t, base)["base"]); got != packages+" "+arch {
				t.Errorf("%s has the packages %q, want the %s of %s", reference, got, packages, arch)
			}
			// ko takes the user from the base.
			if config, _ := base.ConfigFile(); config.Config.User != "65532:65532" {
				t.Errorf("%s has the user %q, want the manager's", reference, config.Config.User)
			}
		}
	}
}

func TestVersionKeepsItsFirstPlatforms(t *testing.T) {
	f := newFixture(t)
	f.serve(t, newRegistry())
	f.Architectures = []string{"amd64"}
	_, err := f.releaseBase(t, "v1.2.3")
	check(t, err)
	f.Architectures = architectures
	if _, err := f.releaseBase(t, "v1.2.3"); err == nil || !strings.Contains(err.Error(), "is for [amd64], not for [amd64 arm64]") {
		t.Errorf("ReleaseBase fails with %v, want a refusal of the platforms", err)
	}
}

func TestBaseThatCannotBeReadIsNotReplaced(t *testing.T) {
	f, registry := newFixture(t), newRegistry()
	f.serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.URL.Path, "-base/manifests/") {
			registry.ServeHTTP(w, r)
			return
		}
		if r.Method == http.MethodPut {
			t.Error("the base was pushed")
		}
		w.WriteHeader(http.StatusNotImplemented)
	}))
	if _, err := f.releaseBase(t, "v1.2.3"); err == nil || !strings.Contains(err.Error(), "501 Not Implemented") {
		t.Errorf("ReleaseBase fails with %v, want the registry's error", err)
	}
}
