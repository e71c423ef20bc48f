package parameter_test

import (
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/request/parameter"
)

func FuzzTheOneSpellingOfAValueStays(f *testing.F) {
	for _, value := range []string{" Yes", "10m", "16K", "nvme-TCP", "-1"} {
		f.Add(value)
	}
	f.Fuzz(func(t *testing.T, value string) {
		for _, p := range parameter.All() {
			once, err := p.Canonical(value)
			if twice, other := p.Canonical(once); err == nil && (other != nil || twice != once) && p.Type != parameter.Arguments {
				t.Errorf("%s: %q becomes %q, and then %q, %v", p.Name, value, once, twice, other)
			}
		}
	})
}
