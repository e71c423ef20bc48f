package nvmeof_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof"
)

// printed are what `nvme gen-dhchap-key -m N` of nvme-cli 2.3 printed.
var printed = []string{
	"DHHC-1:00:3x4H9VuXb51bIKBDUHuDVto9V54yUCEFY1U1mPPMRCQrKpSA:",
	"DHHC-1:01:P15NnWTyNthzD/bN6C00Jgs8Rt1o8vi5oEO3RVZO3CLeFZRf:",
	"DHHC-1:02:29LB+N3ODezF5YG3xgHeYmBlnKWzKzqwvm8zlcAVwU6OBdKHeKcTLvfsvamGjh+Og769Hw==:",
	"DHHC-1:03:iqGMFoG5IXiFZ9OXwZb3+TE/xuk4MngDd0E3ou4cSAwZrmK8/Yjp93MfVz0VLeoghacp3d7df8LgRc0dFnwY4DYBqjM=:",
}

func TestSecretsOfNVMeCLIAreReadAndNeverShown(t *testing.T) {
	for _, text := range append(printed, nvmeof.NewSecret().Reveal()) {
		s, err := nvmeof.ParseSecret(text + "\n")
		if err != nil || s.Reveal() != text {
			t.Fatalf("%s: %q, %v", text, s.Reveal(), err)
		}
		encoded, err := json.Marshal(nvmeof.HostKeys{Host: s})
		if shown := fmt.Sprintf("%v %#v %+v %s", s, s, struct{ hidden nvmeof.Secret }{s}, encoded); err != nil || strings.Contains(shown, text[10:20]) {
			t.Errorf("shown as %s, %v", shown, err)
		}
	}
}

func TestABadSecretIsRefusedWithoutBeingShown(t *testing.T) {
	good := printed[0]
	for text, rule := range map[string]string{
		good[:len(good)-1]:                       "must be DHHC-1",
		good + ",tls":                            "must be DHHC-1",
		strings.Replace(good, ":00:", ":02:", 1): "[48] bytes",
		strings.Replace(good, "KpSA", "KpSB", 1): "CRC-32",
	} {
		_, err := nvmeof.ParseSecret(text)
		if !errors.Is(err, nvmeof.ErrInvalid) || !strings.Contains(err.Error(), rule) || strings.Contains(err.Error(), good[10:20]) {
			t.Errorf("%s: %v, want %q", text, err, rule)
		}
	}
}

func FuzzParseSecret(f *testing.F) {
	for _, text := range printed {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if s, err := nvmeof.ParseSecret(text); err == nil && (s.Reveal() != strings.TrimSpace(text) || strings.ContainsAny(s.Reveal(), ", \n\x00")) {
			t.Errorf("%q is read as %q", text, s.Reveal())
		}
	})
}
