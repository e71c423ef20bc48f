package app_test

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/agent/internal/volume/volumetest"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	rightKey = "canary-0123456789-0123456789-key"
	otherKey = "canary-9876543210-9876543210-key"
)

func keyFlows() []flow {
	withKey := func(w *world) { withPool(w); w.create(secret("key", rightKey)) }
	provision := func(w *world) { w.create(encrypted(zvolOf(w), "key")) }
	reboot := func(w *world) { w.node.Reboot() }
	return []flow{
		{name: "encrypted-provision", arrange: withKey, action: provision, meanwhile: reboot, check: fine},
		{
			name: "encrypted-copy", arrange: func(w *world) { withKey(w); provision(w) }, check: fine,
			action: func(w *world) { w.create(encrypted(copied(w), "key")) }, meanwhile: reboot,
		},
	}
}

func secret(name, key string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: volumetest.Namespace, Name: name}, Data: map[string][]byte{"key": []byte(key)}}
}

func encrypted(v *v1alpha1.Volume, secret string) *v1alpha1.Volume {
	if secret != "" {
		v.Spec.Encryption = &v1alpha1.Encryption{SecretName: secret}
	}
	return v
}

func TestVolumeWaitsForItsKeyAndLosesNothing(t *testing.T) {
	for name, of := range map[string]func(*world) *v1alpha1.Volume{"zvol": zvolOf, "dataset": datasetOf} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			withPool(w)
			v := encrypted(of(w), "key")
			w.create(v)
			guids := map[string]bool{}
			for _, step := range []struct{ key, want, says string }{
				{"", "False/KeyMissing", "Secret distort-system/key"},
				{"canary", "False/KeyRefused", "expected 32"},
				{rightKey, "True/Carved", ""},
				{"", "False/KeyMissing", "Secret distort-system/key"},
				{otherKey, "False/KeyRefused", "Incorrect key"},
				{rightKey, "True/Carved", ""},
			} {
				w.must(client.IgnoreNotFound(w.api.Delete(t.Context(), secret("key", ""))))
				if step.key != "" {
					w.create(secret("key", step.key))
				}
				w.node.Reboot()
				a := w.boot()
				a.mustSettle()
				w.mustSay(v, v1alpha1.ConditionProvisioned, step.want, step.says)
				guids[v.Status.DatasetGUID] = true
				if shown := fmt.Sprint(v, a.events(), w.changing(0)); strings.Contains(shown, "canary") {
					t.Errorf("a key shows in %s", shown)
				}
			}
			if left := w.unfinished(); len(guids) != 2 || !guids[""] || len(left) > 0 {
				t.Errorf("its GUIDs were %v; %v", guids, left)
			}
		})
	}
}

func TestCopyHasTheKeyOfItsSource(t *testing.T) {
	for _, c := range []struct{ source, copy, want string }{
		{"key", "key", "True/Carved"}, {"key", "other", "False/KeyRefused"}, {"key", "", "False/CarveFailed"}, {"", "key", "False/CarveFailed"},
	} {
		w := newWorld(t, secret("key", rightKey), secret("other", otherKey))
		withPool(w)
		w.create(encrypted(zvolOf(w), c.source))
		w.create(encrypted(copied(w), c.copy))
		_ = w.boot().settle()
		// The key goes to the copy when the source is no more.
		w.delete(zvolOf(w))
		_ = w.boot().settle()
		w.node.Reboot()
		_ = w.boot().settle()
		w.mustSay(copied(w), v1alpha1.ConditionProvisioned, c.want, "")
	}
}
