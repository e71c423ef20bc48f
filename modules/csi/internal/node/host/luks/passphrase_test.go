package luks_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
)

func TestASecretIsReadInEveryOrdinarySpelling(t *testing.T) {
	for _, fields := range []map[string]string{
		{"passphrase": first}, {"Passphrase": first + "\r\n", "comment": "x"}, {"encryptionPassphrase": first + "\n"},
		{"CRYPTO_KEY_VALUE": first, "passphrase": first, "previous-passphrase": ""},
	} {
		p, err := luks.ParsePassphrases(fields)
		if err != nil || p.Current.Reveal() != first || len(p.Previous) > 0 || strings.Contains(fmt.Sprintf("%v %#v", p, p), first) {
			t.Errorf("%q: %v, %v", fields, p, err)
		}
	}
}

func TestABadSecretIsRefusedWithoutItsValues(t *testing.T) {
	many := map[string]string{"passphrase": first}
	for i := range 9 {
		many[fmt.Sprint("previousPassphrase", i)] = second
	}
	for want, fields := range map[string]map[string]string{
		"node-stage-secret-name": nil, `no field "passphrase"`: {"password": first}, "has 0 bytes": {"passphrase": "\n"},
		"1 to 512": {"passphrase": strings.Repeat(first, 50)}, "differs": {"passphrase": first, "encryptionPassphrase": second}, "at most 8": many,
	} {
		if _, err := luks.ParsePassphrases(fields); !errors.Is(err, luks.ErrPassphrase) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "canary") {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func FuzzParsePassphrases(f *testing.F) {
	f.Add("passphrase", "a", "previous-passphrase", "b\n")
	f.Fuzz(func(t *testing.T, field, value, other, otherValue string) {
		p, err := luks.ParsePassphrases(map[string]string{field: value, other: otherValue})
		if err == nil && (p.Current.Reveal() == "" || !strings.HasPrefix(value, p.Current.Reveal()) && !strings.HasPrefix(otherValue, p.Current.Reveal())) {
			t.Errorf("the passphrase is %q", p.Current.Reveal())
		}
	})
}
