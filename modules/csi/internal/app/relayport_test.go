package app

import "testing"

// Volumes with TLS use the next port, so the last one is refused.
func TestRelayPort(t *testing.T) {
	const refused = 0
	for text, want := range map[string]uint16{"": 4430, "1": 1, "65534": 65534, "0": refused, "65535": refused, "65536": refused, "-1": refused, "nvme": refused} {
		if got, err := (Options{RelayPort: text}).relayPort(); (err != nil) != (want == refused) || got != want {
			t.Errorf("%q is %d, %v", text, got, err)
		}
	}
}
