package ledger

import (
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// CanMove reports whether a node has a drive or pool for next, which is to replace a placed volume. It reserves nothing.
func (l *Ledger) CanMove(old, next v1alpha1.Slice, node string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	pending := l.change
	trial, err := Preview{l}.Try(old, next)
	l.change = pending // a trial frees no capacity
	if err != nil {
		return false
	}
	for _, a := range l.accounts {
		for _, c := range a.candidates {
			if c.Node != node || c.Kind() != trial.Kind {
				continue
			}
			if scheduler.RefusesDestination(trial.Request, scheduler.Place{Candidate: c, On: l.nodeNamed(node)}) == "" {
				return true
			}
		}
	}
	return false
}
