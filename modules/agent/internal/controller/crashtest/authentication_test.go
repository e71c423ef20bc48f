package crashtest_test

import (
	"fmt"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof"
)

func attachWithKeys(w *scenario.World) {
	w.Node.Key.Key = scenario.NewKey(w)
	a := w.Node.Attachment(scenario.VolumeOf(w), scenario.Consumer)
	a.Spec.UniqueNQNs = true // keys belong to a host NQN of one attachment
	a.Spec.Authentication, a.Spec.HostPublicKey = v1alpha1.AuthenticationRequired, v1alpha1.PublicKey(scenario.NewKey(w).Public())
	w.Create(a)
}

// hasKeys checks that the target demands the secrets that follow from today's key of the node.
func hasKeys(w *scenario.World) []string {
	p := scenario.VolumeOf(w)
	w.Reload(p)
	a := w.Node.Attachment(p, scenario.Consumer)
	w.Reload(a)
	secrets, err := w.Node.Key.Key.AsTarget(string(a.Spec.HostPublicKey), a.Spec.AttachmentID)
	w.Must(err)
	want := nvmeof.KeyState{Host: nvmeof.FingerprintOf(secrets.Host()), Controller: nvmeof.FingerprintOf(secrets.Controller())}
	if s, _ := w.State(p); s.Keys[a.Status.HostNQN] != want || string(a.Status.TargetPublicKey) != w.Node.Key.Key.Public() {
		return []string{fmt.Sprintf("the target has the keys %v, want %v; the attachment says %s", s.Keys, want, a.Status.TargetPublicKey)}
	}
	return nil
}
