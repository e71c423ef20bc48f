package reconcileutil_test

import (
	"errors"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/distort-io/distort/modules/agent/internal/controller/reconcileutil"
)

func TestTheFirstMatchingRuleDecides(t *testing.T) {
	full, gone := errors.New("full"), errors.New("gone")
	rules := []reconcileutil.Rule{{Is: gone, Condition: "Present", Reason: "Gone", Retry: reconcileutil.Poll}, {Is: full, Retry: reconcileutil.Terminal}}
	for err, want := range map[error]reconcileutil.Failure{
		errors.Join(full, gone): {Condition: "Present", Reason: "Gone", Retry: reconcileutil.Poll},
		full:                    {Condition: "Ready", Reason: "Failed", Retry: reconcileutil.Terminal},
		errors.New("other"):     {Condition: "Ready", Reason: "Failed", Retry: reconcileutil.Backoff},
	} {
		want.Err = err
		if got := reconcileutil.Classify(err, "Ready", "Failed", rules...); *got != want {
			t.Errorf("%v: %+v, want %+v", err, *got, want)
		}
	}
	if got := reconcileutil.Classify(nil, "Ready", "Failed", rules...); got != nil {
		t.Errorf("success is the failure %+v", *got)
	}
}

func TestTruncateKeepsCharactersWhole(t *testing.T) {
	for limit := 3; limit < 30; limit++ {
		if got := reconcileutil.Truncate(strings.Repeat("ä", 10), limit); len(got) > limit || !utf8.ValidString(got) || limit >= 20 != (got == strings.Repeat("ä", 10)) {
			t.Errorf("limit %d: %q", limit, got)
		}
	}
}
