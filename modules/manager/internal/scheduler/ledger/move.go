package ledger

import (
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/scheduler"
)

// RefusesMove says why a node has no drive or pool for next, which is to replace a placed volume. It returns an empty text
// if the node has one, and reserves nothing.
func (l *Ledger) RefusesMove(old, next v1alpha1.Slice, node string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	pending := l.change
	trial, err := Preview{l}.Try(old, next)
	l.change = pending // a trial frees no capacity
	if err != nil {
		return err.Error()
	}
	reasons := sets.New[string]()
	for _, a := range l.accounts {
		for _, c := range a.candidates {
			if c.Node != node || c.Kind() != trial.Kind {
				continue
			}
			reason := scheduler.RefusesDestination(trial.Request, scheduler.Place{Candidate: c, On: l.nodeNamed(node)})
			if reason == "" {
				return ""
			}
			reasons.Insert(string(reason))
		}
	}
	if reasons.Len() == 0 {
		return "it has no drive or pool of the volume's kind"
	}
	return strings.Join(sets.List(reasons), "; ")
}
