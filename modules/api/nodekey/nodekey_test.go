package nodekey

import (
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The private keys of RFC 7748, section 6.1.
const (
	hostKey   = "77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a"
	targetKey = "5dab087e624a8a4b79e17f8b83800ee66f3bb1292618b6fd1c2f8b27ff88e0eb"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func stored(t testing.TB, digits string) *Key {
	path := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(path, []byte(encoding.EncodeToString(must(hex.DecodeString(digits)))), 0o600); err != nil {
		t.Fatal(err)
	}
	return must(Open(path))
}

func secretsOf(t *testing.T, attachmentID string) Secrets {
	return must(stored(t, hostKey).AsHost(stored(t, targetKey).Public(), attachmentID))
}

func all(s Secrets) [3]string {
	return [3]string{s.Host(), s.Controller(), hex.EncodeToString(s.PSK("h", "s").Bytes())}
}

// The values were computed from the RFC's shared secret with Python's hmac and zlib.
func TestBothNodesDeriveTheSameSecretsInEveryVersion(t *testing.T) {
	want := [3]string{
		"DHHC-1:00:Lkvh86WTJ2pQvguDlX3yZwoMccNC3MmsAiaKFdXjh+QcmAUC:",
		"DHHC-1:00:MVgzei8dDEJRnJhMui50oam10LCcUKhQ8VzXHRPoxP8uJdAL:",
		"1a4f4bcce72f4b00c9d34ac980df27b73ed0315edf35b75d42a18abbe530e697",
	}
	if got := all(secretsOf(t, "id")); got != want {
		t.Errorf("the host derives %q, want %q", got, want)
	}
	if got := all(must(stored(t, targetKey).AsTarget(stored(t, hostKey).Public(), "id"))); got != want {
		t.Errorf("the target derives %q, want %q", got, want)
	}
}

func TestNoOtherNodeOrAttachmentHasTheSameSecrets(t *testing.T) {
	host, target, third := stored(t, hostKey), stored(t, targetKey), must(Generate())
	seen := map[string]bool{}
	for _, s := range []Secrets{
		secretsOf(t, "1"), secretsOf(t, "2"), must(host.AsTarget(target.Public(), "1")),
		must(third.AsHost(target.Public(), "1")), must(third.AsTarget(host.Public(), "1")),
	} {
		for _, secret := range all(s) {
			if seen[secret] {
				t.Errorf("%s is derived twice", secret)
			}
			seen[secret] = true
		}
	}
}

func TestSecretsAreNotPrinted(t *testing.T) {
	s := secretsOf(t, "1")
	var shown string
	for _, verb := range []string{"%v", "%+v", "%#v", "%x"} {
		shown += fmt.Sprintf(verb+verb, s, s.PSK("h", "s"))
	}
	if first := s.all[:4]; strings.Contains(shown, strings.Trim(fmt.Sprintf("%d", first), "[]")) || strings.Contains(shown, hex.EncodeToString(first)) {
		t.Errorf("printed as %s", shown)
	}
}

func TestAKeyIsCreatedOnceAndADamagedOneIsKept(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state", "key")
	if first, second := must(Open(path)), must(Open(path)); first.Public() != second.Public() {
		t.Error("the key has changed")
	}
	if mode, files := must(os.Stat(path)).Mode(), must(os.ReadDir(filepath.Dir(path))); mode != 0o600 || len(files) != 1 {
		t.Errorf("mode %s, files %v", mode, files)
	}
	if err := os.Truncate(path, 7); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(path); err == nil || !strings.Contains(err.Error(), path) || len(must(os.ReadFile(path))) != 7 {
		t.Errorf("a damaged key: %v", err)
	}
}

func TestAPublicKeyThatFixesTheSecretIsRefused(t *testing.T) {
	if _, err := must(Generate()).AsTarget(encoding.EncodeToString(make([]byte, 32)), "1"); !errors.Is(err, ErrPublicKey) {
		t.Errorf("%v, want ErrPublicKey", err)
	}
}

func FuzzPublicKey(f *testing.F) {
	key := stored(f, hostKey)
	f.Add(key.Public())
	f.Add(key.Public()[:20] + "\n" + key.Public()[20:])
	f.Fuzz(func(t *testing.T, text string) {
		if CheckPublic(text) != nil {
			return
		}
		if _, err := key.AsHost(text, "1"); len(text) != 44 || err != nil && !errors.Is(err, ErrPublicKey) {
			t.Errorf("%q is accepted: %v", text, err)
		}
	})
}

func FuzzParsePSKIdentity(f *testing.F) {
	f.Add("NVMe1R01 nqn.host nqn.subsystem digest")
	f.Fuzz(func(t *testing.T, identity string) {
		if host, subsystem, ok := ParsePSKIdentity(identity); ok && !strings.Contains(identity, " "+host+" "+subsystem+" ") {
			t.Errorf("read as %q and %q", host, subsystem)
		}
	})
}
