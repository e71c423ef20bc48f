package attachment_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof"
)

// attachWithKey attaches the volume to a node with this key, and lets the agent answer.
func attachWithKey(w *scenario.World, a *scenario.Agent, p *v1alpha1.NVMePartition, mode v1alpha1.Authentication, host *nodekey.Key) *v1alpha1.NVMeVolumeAttachment {
	at := w.Node.Attachment(p, scenario.Consumer)
	at.Spec.UniqueNQNs, at.Spec.Authentication = true, mode
	if host != nil {
		at.Spec.HostPublicKey = v1alpha1.PublicKey(host.Public())
	}
	w.Create(at)
	a.MustSettle()
	w.Reload(at)
	return at
}

// mustDemand checks that the target has the secrets which the host derives from the attachment.
func mustDemand(w *scenario.World, p *v1alpha1.NVMePartition, at *v1alpha1.NVMeVolumeAttachment, host *nodekey.Key) nodekey.Secrets {
	w.T.Helper()
	w.Reload(at)
	secrets, err := host.AsHost(string(at.Status.TargetPublicKey), at.Spec.AttachmentID)
	w.Must(err)
	want := nvmeof.KeyState{Host: nvmeof.FingerprintOf(secrets.Host()), Controller: nvmeof.FingerprintOf(secrets.Controller())}
	if s, _ := w.State(p); len(s.AllowedHosts) != 1 || s.Keys[at.Status.HostNQN] != want {
		w.T.Errorf("the target admits %q with %v, want %v", s.AllowedHosts, s.Keys, want)
	}
	if c := scenario.Condition(at.Status.Conditions, v1alpha1.ConditionAuthenticated); c != "True/KeysInstalled" || string(at.Status.ObservedHostPublicKey) != host.Public() {
		w.T.Errorf("Authenticated = %s, for the key %s", c, at.Status.ObservedHostPublicKey)
	}
	return secrets
}

func TestKeysLiveAsLongAsTheirAttachment(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		w := on.Open(t)
		host := scenario.NewKey(w)
		w.Node.Key.Key = scenario.NewKey(w)
		a, p := w.Exported()
		at := attachWithKey(w, a, p, v1alpha1.AuthenticationPreferred, host)
		mustDemand(w, p, at, host)
		if got := a.WritesDuring(a.MustSettle); len(got) != 0 {
			t.Errorf("an idle agent wrote %v", got)
		}

		w.Node.Reboot()
		a = w.Boot()
		a.MustSettle()
		mustDemand(w, p, at, host)

		host = scenario.NewKey(w)
		scenario.SetStatus(w, at, func(at *v1alpha1.NVMeVolumeAttachment) { at.Status.HostPublicKey = v1alpha1.PublicKey(host.Public()) })
		a.MustSettle()
		mustDemand(w, p, at, host)

		w.Node.Key.Key = scenario.NewKey(w)
		a = w.Boot()
		a.MustSettle()
		mustDemand(w, p, at, host)

		w.Delete(at)
		a.MustSettle()
		if s, _ := w.State(p); len(s.AllowedHosts)+len(s.Keys) > 0 || len(w.States()) != 1 {
			t.Errorf("left are %+v", w.States())
		}
	})
}

func TestAnAttachmentSaysWhyItHasNoKeys(t *testing.T) {
	const preferred, required = v1alpha1.AuthenticationPreferred, v1alpha1.AuthenticationRequired
	for _, c := range []struct {
		mode               v1alpha1.Authentication
		hostKey, targetKey bool
		want, says         string
	}{
		{"", false, true, "absent", ""},
		{v1alpha1.AuthenticationOff, false, true, "False/AuthenticationOff", "off"},
		{preferred, false, true, "False/HostCannotAuthenticate", "had published no key"},
		{preferred, true, false, "False/TargetCannotAuthenticate", "its disk is full"},
		{required, false, true, "False/HostCannotAuthenticate", "CONFIG_NVME_HOST_AUTH (CONFIG_NVME_AUTH before Linux 6.7)"},
		{required, true, false, "False/TargetCannotAuthenticate", "its disk is full"},
	} {
		scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
			w := on.Open(t)
			var host *nodekey.Key
			if c.hostKey {
				host = scenario.NewKey(w)
			}
			if w.Node.Key = (export.NodeKey{Missing: "its disk is full"}); c.targetKey {
				w.Node.Key.Key = scenario.NewKey(w)
			}
			a, p := w.Exported()
			at := attachWithKey(w, a, p, c.mode, host)
			got, says := scenario.Condition(at.Status.Conditions, v1alpha1.ConditionAuthenticated), scenario.Message(at.Status.Conditions, v1alpha1.ConditionAuthenticated)
			if s, _ := w.State(p); got != c.want || !strings.Contains(says, c.says) || len(s.Keys) > 0 || (len(s.AllowedHosts) == 0) != (c.mode == required) {
				t.Errorf("%+v: Authenticated = %s, %q; the target admits %q with %v", c, got, says, s.AllowedHosts, s.Keys)
			}
		})
	}
}

// The host is connected without keys, and would be refused when it next reconnects.
func TestAHostThatWasAdmittedWithoutKeysStaysSo(t *testing.T) {
	scenario.OnEachTarget(t, func(t *testing.T, on scenario.Site) {
		for _, olderAgent := range []bool{false, true} {
			w := on.Open(t)
			a, p := w.Exported()
			at := attachWithKey(w, a, p, v1alpha1.AuthenticationPreferred, scenario.NewKey(w))
			if olderAgent {
				scenario.SetStatus(w, at, func(at *v1alpha1.NVMeVolumeAttachment) {
					meta.RemoveStatusCondition(&at.Status.Conditions, v1alpha1.ConditionAuthenticated)
				})
			}
			w.Node.Key.Key = scenario.NewKey(w)
			w.Boot().MustSettle()
			if s, _ := w.State(p); len(s.AllowedHosts) != 1 || len(s.Keys) > 0 {
				t.Errorf("after an older agent %t: the target admits %q with %v", olderAgent, s.AllowedHosts, s.Keys)
			}
		}
	})
}

func TestTheKeyringHasThePSKOfAnAttachmentWhileItLasts(t *testing.T) {
	w := scenario.NewWorld(t)
	host := scenario.NewKey(w)
	w.Node.Key.Key = scenario.NewKey(w)
	a, p := w.Exported(func(p *v1alpha1.NVMePartition) {
		p.Spec.Security = v1alpha1.Security{Authentication: v1alpha1.AuthenticationRequired, TLS: true}
	})
	at := attachWithKey(w, a, p, v1alpha1.AuthenticationRequired, host)
	w.Node.Reboot()
	a = w.Boot()
	a.MustSettle()
	want := mustDemand(w, p, at, host).PSK(at.Status.HostNQN, p.Status.NQN).Identity()
	if got, err := w.Node.Keyring.Identities(); err != nil || !slices.Equal(got, []string{want}) {
		t.Errorf("the keyring has %q, %v; want %s", got, err, want)
	}
	s, _ := w.State(p)
	if first, _ := s.Ports[0].Listener(); len(s.Ports) != 1 || !first.TLS {
		t.Errorf("the volume is served at %v", s.Ports)
	}
	w.Delete(at)
	a.MustSettle()
	if got, err := w.Node.Keyring.Identities(); err != nil || len(got) > 0 {
		t.Errorf("after the detach the keyring has %q, %v", got, err)
	}
}
