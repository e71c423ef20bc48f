package soak

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/suite/ledger"
)

// addPartner gives a shared volume its second writer.
func (s *soak) addPartner(w *writer) {
	s.writers = append(s.writers, &writer{soak: s, backend: w.backend, Volume: w.Another(w.Name), role: "b", sizeMiB: w.sizeMiB})
}

// deleteServer moves it as a drain does.
func (s *soak) deleteServer(ctx context.Context, w *writer) error {
	key := w.ServerKey()
	return s.Eventually(ctx, "the server of "+w.Claim+" is deleted", func(ctx context.Context) (string, error) {
		s.disturbed.set()
		err := client.IgnoreNotFound(s.Client().Delete(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}}))
		if err != nil {
			return err.Error(), nil //nolint:nilerr // the API server may be stopped
		}
		return "", nil
	})
}

// checkTurns compares the logs of all pods that have shared a volume.
func (s *soak) checkTurns() error {
	logs := map[string][]ledger.Log{}
	for _, w := range s.writers {
		logs[w.Claim] = append(logs[w.Claim], w.logs...)
	}
	for claim, all := range logs {
		if err := ledger.CheckTurns(all...); err != nil {
			return fmt.Errorf("%s: %w", claim, err)
		}
		var turns, rows int
		for _, log := range all {
			turns, rows = turns+len(log.Turns), rows+len(log.Rows)
		}
		if s.shared {
			s.T.Logf("%s: %d turns and %d rows of the shared database, none of them given twice", claim, turns, rows)
		}
	}
	return nil
}
