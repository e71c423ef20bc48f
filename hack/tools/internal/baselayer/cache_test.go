package baselayer

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var bases = []Base{{Name: "tools", Packages: []string{"kmod"}}}

// newCache returns an empty cache whose mirror has no files.
func newCache(t *testing.T) Cache {
	t.Helper()
	mirror := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(mirror.Close)
	keyring := filepath.Join(t.TempDir(), "keyring.gpg")
	if err := os.WriteFile(keyring, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	t.Setenv("DISTORT_CACHE", t.TempDir())
	t.Setenv("DEBIAN_MIRROR", mirror.URL+"/debian")
	t.Setenv("DEBIAN_KEYRING", keyring)
	cache, err := CacheFromEnvironment(io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	return cache
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("Fill fails with %v, want %q", err, text)
	}
}

func TestFillNamesWhatIsMissing(t *testing.T) {
	if _, err := exec.LookPath("apt-get"); err != nil {
		t.Skip("the bases need apt")
	}
	cache := newCache(t)
	wantError(t, cache.Fill(t.Context(), bases, "amd64", false), "name another mirror in DEBIAN_MIRROR")
	if left, _ := os.ReadDir(cache.Dir); len(left) > 0 {
		t.Errorf("the failure left %v in the cache", left)
	}
	cache.Keyring += ".missing"
	wantError(t, cache.Fill(t.Context(), bases, "amd64", false), "install the package debian-archive-keyring")
}

func TestFillNeedsAptOnlyForWhatIsNotCached(t *testing.T) {
	cache := newCache(t)
	t.Setenv("PATH", t.TempDir())
	if err := os.MkdirAll(cache.Dir, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(cache.Path(bases[0], "amd64"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	if err := cache.Fill(t.Context(), bases, "amd64", false); err != nil {
		t.Errorf("Fill of a cached base: %v", err)
	}
	const noApt = "apt-get is not in the PATH"
	wantError(t, cache.Fill(t.Context(), bases, "amd64", true), noApt)
	wantError(t, cache.Fill(t.Context(), bases, "arm64", false), noApt)
	wantError(t, cache.Fill(t.Context(), []Base{{Name: "tools", Packages: []string{"kmod", "fdisk"}}}, "amd64", false), noApt)
}
