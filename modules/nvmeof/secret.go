package nvmeof

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"hash/crc32"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// Secret is a DH-HMAC-CHAP secret. It prints and marshals as "***"; only Reveal shows it. The zero
// value is no secret.
type Secret struct {
	// A pointer, so that fmt shows an address even where it cannot call String.
	text *string
}

const hiddenSecret = "***"

var secretPattern = regexp.MustCompile(`^DHHC-1:0([0-3]):([A-Za-z0-9+/=]{48,92}):$`)

// secretSizes are the sizes in bytes that go with each hash function, by its number.
var secretSizes = map[string][]int{"0": {32, 48, 64}, "1": {32}, "2": {48}, "3": {64}}

// ParseSecret reads a secret as `nvme gen-dhchap-key` prints it, "DHHC-1:00:BASE64:". White space around
// it is ignored. Its errors do not show the text.
func ParseSecret(text string) (Secret, error) {
	text = strings.TrimSpace(text)
	m := secretPattern.FindStringSubmatch(text)
	if m == nil {
		return Secret{}, invalid("secret", hiddenSecret, "must be DHHC-1:NN:BASE64: with NN from 00 to 03")
	}
	raw, err := base64.StdEncoding.DecodeString(m[2])
	size := len(raw) - crc32.Size
	if err != nil || !slices.Contains(secretSizes[m[1]], size) {
		return Secret{}, invalid("secret", hiddenSecret, fmt.Sprintf("must be the base64 of a key of %v bytes and its checksum", secretSizes[m[1]]))
	}
	if binary.LittleEndian.Uint32(raw[size:]) != crc32.ChecksumIEEE(raw[:size]) {
		return Secret{}, invalid("secret", hiddenSecret, "must end with the CRC-32 of its key")
	}
	return Secret{&text}, nil
}

// NewSecret returns a random secret of 32 bytes.
func NewSecret() Secret {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	return Secret{new("DHHC-1:00:" + base64.StdEncoding.EncodeToString(binary.LittleEndian.AppendUint32(key, crc32.ChecksumIEEE(key))) + ":")}
}

// IsZero reports whether there is no secret.
func (s Secret) IsZero() bool { return s.text == nil }

// Reveal returns the text that ParseSecret reads; empty for the zero value.
func (s Secret) Reveal() string {
	if s.IsZero() {
		return ""
	}
	return *s.text
}

// String hides the secret.
func (Secret) String() string { return hiddenSecret }

// MarshalText hides the secret.
func (Secret) MarshalText() ([]byte, error) { return []byte(hiddenSecret), nil }

// Fingerprint tells secrets apart without showing them.
type Fingerprint string

// UnknownFingerprint stands for a secret that a target has, and that the caller cannot read.
const UnknownFingerprint Fingerprint = "unknown"

// FingerprintOf returns the fingerprint of a secret's text; empty for an empty one.
func FingerprintOf(text string) Fingerprint {
	if text == "" {
		return ""
	}
	sum := sha256.Sum256([]byte("nvmeof fingerprint\x00" + text))
	return Fingerprint(hex.EncodeToString(sum[:16]))
}

// HostKeys are the secrets of one host.
type HostKeys struct {
	// Host is what the host must prove to have.
	Host Secret
	// Controller is what the target proves to have. It is optional.
	Controller Secret
}

// KeyState is HostKeys as read from a target.
type KeyState struct {
	Host       Fingerprint `json:"host"`
	Controller Fingerprint `json:"controller,omitempty"`
}

// State returns what a target with these keys shows.
func (k HostKeys) State() KeyState {
	return KeyState{Host: FingerprintOf(k.Host.Reveal()), Controller: FingerprintOf(k.Controller.Reveal())}
}

func (s Subsystem) validateKeys() []error {
	var errs []error
	for _, host := range slices.Sorted(maps.Keys(s.Keys)) {
		switch keys := s.Keys[host]; {
		case !slices.Contains(s.AllowedHosts, host):
			errs = append(errs, invalid("keys", host, "must be one of allowedHosts"))
		case keys.Host.IsZero():
			errs = append(errs, invalid("keys", host, "must have a host secret"))
		case keys.Host.Reveal() == keys.Controller.Reveal():
			errs = append(errs, invalid("keys", host, "must have different secrets for host and controller"))
		}
	}
	return errs
}
