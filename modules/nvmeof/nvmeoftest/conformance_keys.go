package nvmeoftest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof"
)

// keys: they are set, replaced and kept through another host's fence, shown by no report, and gone with
// their host.
func (s suite) keys(t *testing.T) {
	if !s.Keys {
		t.Skip("this target takes no keys")
	}
	fresh := func() nvmeof.HostKeys {
		return nvmeof.HostKeys{Host: nvmeof.NewSecret(), Controller: nvmeof.NewSecret()}
	}
	a, b := hostName("keys-a"), hostName("keys-b")
	want := s.subsystem(t, "keys", 0)
	first := fresh()
	want.AllowedHosts, want.Keys = []string{a, b}, map[string]nvmeof.HostKeys{a: first}
	if shown := fmt.Sprintf("%+v %#v", s.ensure(t, want), want); strings.Contains(shown, "DHHC") {
		t.Errorf("a secret is shown: %s", shown)
	}
	s.authenticates(t, want, a, fresh())

	want.Keys = map[string]nvmeof.HostKeys{a: {Host: nvmeof.NewSecret()}, b: fresh()}
	s.ensure(t, want)
	s.authenticates(t, want, a, first)

	if _, err := s.Target.Revoke(s.ctx(t), want.NQN, a); err != nil {
		t.Fatalf("Revoke: %v", err)
	}
	want.AllowedHosts = []string{b}
	delete(want.Keys, a)
	s.exact(t, want)

	want.AllowedHosts = []string{a, b}
	s.ensure(t, want)
	if state, err := s.Target.Inspect(s.ctx(t), want.NQN); err != nil || len(state.Keys) != 1 {
		t.Errorf("a host that was revoked still has its keys: %v, %v", state.Keys, err)
	}
}

// authenticates: the host connects with its keys, and neither without nor with the wrong ones.
func (s suite) authenticates(t *testing.T, want nvmeof.Subsystem, host string, wrong nvmeof.HostKeys) {
	t.Helper()
	if s.ConnectWithKeys == nil {
		return
	}
	right := want.Keys[host]
	for name, keys := range map[string]nvmeof.HostKeys{
		"no key": {}, "another host key": {Host: wrong.Host, Controller: right.Controller},
		"another controller key": {Host: right.Host, Controller: wrong.Controller},
	} {
		if disconnect, err := s.ConnectWithKeys(host, want.NQN, want.Listeners[0], keys); err == nil {
			t.Errorf("a host with %s was connected (disconnect: %v)", name, disconnect())
		}
	}
	disconnect, err := s.ConnectWithKeys(host, want.NQN, want.Listeners[0], right)
	if err == nil {
		err = disconnect()
	}
	if err != nil {
		t.Errorf("a host with its keys: %v", err)
	}
}
