package world

import (
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
)

// VolumeFailed is the reason of the event on a claim whose pods have lost their volume.
const VolumeFailed = "VolumeFailedOnNode"

// CutStorage drops all packets between a node and the storage node, until heal is called.
func (w *World) CutStorage(node string) (heal func()) { return w.Cut(node, Storage) }

// Cut does so for any storage node.
func (w *World) Cut(node, storage string) (heal func()) {
	w.T.Helper()
	drop := func(at, from string) func() {
		sender, err := layout.FindIn(w.Lab.Nodes(), from)
		w.Must(err)
		return suite.Drop(w.T, suite.Guest(w.T, w.Lab, at), "-s", sender.Address())
	}
	atStorage, atNode := drop(storage, node), drop(node, storage)
	return func() { atStorage(); atNode() }
}

// Isolate cuts a node and its pods off from all other nodes and from the API server, until heal is called. Commands of the test still
// reach it.
func (w *World) Isolate(node string) (heal func()) {
	w.T.Helper()
	rules := func(action string) string {
		return fmt.Sprintf("iptables -w -t mangle %s PREROUTING -i eth0 -j DROP; iptables -w -t mangle %[1]s PREROUTING -i eth0 -p tcp --dport %d -j ACCEPT", action, guestspec.ExecPort)
	}
	w.On(node, rules("-I"))
	return func() { w.On(node, rules("-D")) }
}

// Encrypted adds LUKS to the parameters of a class.
func (w *World) Encrypted(parameters map[string]string) map[string]string {
	w.T.Helper()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: PassphraseSecret}, StringData: map[string]string{"passphrase": passphrase}}
	w.Must(client.IgnoreAlreadyExists(w.Client().Create(w.T.Context(), secret)))
	maps.Copy(parameters, map[string]string{
		"encrypted": "true", "csi.storage.k8s.io/node-stage-secret-name": PassphraseSecret, "csi.storage.k8s.io/node-stage-secret-namespace": w.Namespace,
	})
	return parameters
}

const passphrase = "lab"

// PassphraseSecret is the Secret that Encrypted names, and creates unless it is there.
const PassphraseSecret = "luks"
