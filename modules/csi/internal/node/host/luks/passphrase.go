package luks

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Fields of the Secret.
const (
	currentField  = "passphrase"
	previousField = "previous-passphrase"
)

// Limits of the Secret. Each previous passphrase may cost a derivation.
const (
	maxPassphrase = 512
	maxPrevious   = 8
)

// Passphrase prints as an address.
type Passphrase struct{ text *string }

// Reveal returns the text.
func (p Passphrase) Reveal() string { return *p.text }

// Passphrases are those of a Secret.
type Passphrases struct {
	Current Passphrase
	// Previous may still be those of the header.
	Previous []Passphrase
}

// IsZero reports whether there is none.
func (p Passphrases) IsZero() bool { return p.Current.text == nil }

// currentNames are ours, ceph-csi's and Longhorn's, as plainName spells them.
var currentNames = []string{"passphrase", "encryptionpassphrase", "cryptokeyvalue"}

func plainName(field string) string {
	return strings.NewReplacer("-", "", "_", "", ".", "").Replace(strings.ToLower(field))
}

// ParsePassphrases reads a Secret, whose other fields are ignored. A line break at the end is no part of a
// passphrase, as at cryptsetup's prompt. Its errors are ErrPassphrase, and show no value.
func ParsePassphrases(secret map[string]string) (Passphrases, error) {
	var p Passphrases
	refuse := func(format string, args ...any) (Passphrases, error) {
		return Passphrases{}, fmt.Errorf("%w: "+format, append([]any{ErrPassphrase}, args...)...)
	}
	if len(secret) == 0 {
		return refuse("it is encrypted, and its PersistentVolume names no node-stage Secret, or an empty one (csi.storage.k8s.io/node-stage-secret-name of the class)")
	}
	for _, field := range slices.Sorted(maps.Keys(secret)) {
		text := strings.TrimRight(secret[field], "\r\n")
		current, previous := slices.Contains(currentNames, plainName(field)), strings.HasPrefix(plainName(field), plainName(previousField))
		switch {
		case !current && !previous, previous && text == "":
		case text == "" || len(text) > maxPassphrase:
			return refuse("field %.64q of the Secret has %d bytes: must have 1 to %d", field, len(text), maxPassphrase)
		case previous:
			p.Previous = append(p.Previous, Passphrase{&text})
		case p.Current.text != nil && p.Current.Reveal() != text:
			return refuse("field %.64q of the Secret differs from another field that is the passphrase too", field)
		default:
			p.Current = Passphrase{&text}
		}
	}
	switch {
	case p.Current.text == nil:
		return refuse("the node-stage Secret has no field %q", currentField)
	case len(p.Previous) > maxPrevious:
		return refuse("the Secret has %d fields %q: at most %d", len(p.Previous), previousField+"…", maxPrevious)
	}
	return p, nil
}
