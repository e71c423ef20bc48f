// Package reconcileutil holds what the agent's reconcilers share: failures and their retry
// policies, status and finalizer patches, and common conditions.
package reconcileutil

import (
	"cmp"
	"errors"
	"strings"
)

// Failure is why a reconcile ended early: the reason of a condition, and when to try again.
type Failure struct {
	// Condition is the type of the condition that is false. It is empty for kinds that have only one.
	Condition string
	Reason    string
	Retry     RetryPolicy
	Err       error
}

func (f *Failure) Error() string { return f.Err.Error() }
func (f *Failure) Unwrap() error { return f.Err }

// Rule says what errors that match Is mean. An empty Condition or Reason leaves the default.
type Rule struct {
	Is        error
	Condition string
	Reason    string
	Retry     RetryPolicy
}

// Classify applies the first rule that matches err. Without one, the failure has this condition and
// reason and is retried with back-off. A nil error gives nil.
func Classify(err error, condition, reason string, rules ...Rule) *Failure {
	if err == nil {
		return nil
	}
	for _, r := range rules {
		if errors.Is(err, r.Is) {
			return &Failure{Condition: cmp.Or(r.Condition, condition), Reason: cmp.Or(r.Reason, reason), Retry: r.Retry, Err: err}
		}
	}
	return &Failure{Condition: condition, Reason: reason, Retry: Backoff, Err: err}
}

// The longest texts in bytes: of a condition, well below the API's limit of 32 KiB, and of an event.
const (
	MaxMessage = 2048
	MaxNote    = 1024
)

// Truncate cuts text to at most limit bytes, between two characters.
func Truncate(text string, limit int) string {
	const ellipsis = "…"
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit-len(ellipsis)], "") + ellipsis
}
