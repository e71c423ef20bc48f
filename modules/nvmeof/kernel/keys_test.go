package kernel_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest"
)

func withKeys(hosts ...string) nvmeof.Subsystem {
	want := export(hosts...)
	want.Keys = map[string]nvmeof.HostKeys{}
	for _, host := range hosts {
		want.Keys[host] = nvmeof.HostKeys{Host: nvmeof.NewSecret(), Controller: nvmeof.NewSecret()}
	}
	return want
}

func TestNoKillLeavesAHostAdmittedWithoutKeysOrAKeyReadable(t *testing.T) {
	want := withKeys(hostOld)
	for at := 1; ; at++ {
		k := newKernel()
		k.KillAfter(at)
		_, err := newTarget(k).Ensure(t.Context(), want)
		if !k.Revive() {
			if err != nil || at < 10 {
				t.Fatalf("after %d effects: %v", at, err)
			}
			return
		}
		state, _ := newTarget(k).Inspect(t.Context(), volume)
		if slices.Contains(state.AllowedHosts, hostOld) && state.Keys[hostOld] != want.Keys[hostOld].State() {
			t.Errorf("killed after effect %d: admitted with keys %v", at, state.Keys)
		}
		key, _ := k.ReadFile("hosts/" + hostOld + "/dhchap_ctrl_key")
		if private, _ := k.IsPrivate("hosts/" + hostOld); len(key) > 1 && !private {
			t.Errorf("killed after effect %d: everybody can read a key", at)
		}
		if _, err := newTarget(k).Remove(t.Context(), volume); err != nil || len(leftovers(k)) > 0 {
			t.Errorf("killed after effect %d, then removed: %v, left %v", at, err, leftovers(k))
		}
	}
}

func TestAKernelWithoutAuthenticationAdmitsNoHostWithKeys(t *testing.T) {
	k := nvmeoftest.NewKernel(nvmeoftest.WithDevices(disk), nvmeoftest.WithoutAuthentication())
	if _, err := newTarget(k).Ensure(t.Context(), withKeys(hostOld)); !errors.Is(err, nvmeof.ErrUnsupported) {
		t.Errorf("%v, want ErrUnsupported", err)
	}
	if state, err := newTarget(k).Inspect(t.Context(), volume); err != nil || len(state.AllowedHosts) > 0 {
		t.Errorf("admitted are %v, %v", state.AllowedHosts, err)
	}
}

func TestAPortChangesBetweenTLSAndPlainText(t *testing.T) {
	k, want := newKernel(), export(hostOld)
	for _, text := range []string{"tcp+tls://10.0.0.1:4420", "tcp://10.0.0.1:4420", "tcp+tls://10.0.0.1:4420", "rdma://10.0.0.1:4420"} {
		want.Listeners = []nvmeof.Listener{mustListener(text)}
		if _, err := newTarget(k).Revoke(t.Context(), volume, hostOld); err != nil {
			t.Fatal(err)
		}
		ensure(t, k, want)
		required, err := k.ReadFile("ports/1/addr_treq")
		if err != nil || (string(required) == "required\n") != want.Listeners[0].TLS {
			t.Errorf("%s: addr_treq is %q, %v", text, required, err)
		}
	}
}
