package identity

import "testing"

func TestEachAttachmentHasItsOwnNames(t *testing.T) {
	volume := VolumeNQN(ExternalID("uid"))
	first, second := AttachmentHostNQN("node", "1"), AttachmentHostNQN("node", "2")
	if first == second || first == HostNQN("node") || !IsHostNQN(first) || HostIDOf(first) == HostIDOf(second) {
		t.Errorf("host NQNs %s and %s, the node's %s", first, second, HostNQN("node"))
	}
	if id := HostIDOf("nqn.2014-08.org.example:host"); id != "" {
		t.Errorf("somebody else's host has the ID %q", id)
	}
	for nqn, ours := range map[string]bool{
		volume: true, AttachmentNQN(volume, first): true,
		volume + ":": false, volume + ":backup": false, volume + "0": false, first: false, "": false,
	} {
		if got, ok := VolumeNQNOf(nqn); ok != ours || ok && got != volume {
			t.Errorf("VolumeNQNOf(%q) = %q, %t", nqn, got, ok)
		}
	}
}
