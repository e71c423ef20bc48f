package nodekey

import (
	"errors"
	"slices"
	"testing"
)

func TestKeyringsHoldExactlyWhatIsWanted(t *testing.T) {
	for name, ring := range map[string]Keyring{"memory": &MemoryKeyring{}, "kernel": KernelKeyring{}} {
		t.Run(name, func(t *testing.T) {
			if _, err := nvmeKeyring(); name == "kernel" && errors.Is(err, ErrNoKeyring) {
				t.Skip("no keyring .nvme here; the lab's suite conformance runs this test")
			}
			const ours, theirs = "nqn.2026-01.io.distort.test:ours", "nqn.2026-01.io.distort.test:theirs"
			old, now := secretsOf(t, "1").PSK("host", ours), secretsOf(t, "2").PSK("host", ours)
			other := secretsOf(t, "3").PSK("host", theirs)
			for _, step := range []struct {
				subsystem  string
				want, left []PSK
			}{
				{theirs, []PSK{other}, []PSK{other}}, {ours, []PSK{old}, []PSK{other, old}}, {ours, []PSK{now}, []PSK{other, now}},
				{ours, []PSK{now}, []PSK{other, now}}, {ours, nil, []PSK{other}}, {theirs, nil, nil},
			} {
				if err := SyncPSKs(ring, step.want, func(_, subsystem string) bool { return subsystem == step.subsystem }); err != nil {
					t.Fatal(err)
				}
				have, err := ring.Identities()
				have = slices.DeleteFunc(have, func(identity string) bool { host, _, _ := ParsePSKIdentity(identity); return host != "host" })
				if err != nil || len(have) != len(step.left) || slices.ContainsFunc(step.left, func(p PSK) bool { return !slices.Contains(have, p.Identity()) }) {
					t.Fatalf("the keyring has %q, %v; want %d keys", have, err, len(step.left))
				}
			}
		})
	}
}
