package suite

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab"
)

// MustBreakAt waits until kubectl distort explain calls that boundary the first one that
// a claim does not pass, with a message that has this part.
func MustBreakAt(t *testing.T, l *lab.Lab, claim, boundary, part string) {
	t.Helper()
	Must(t, l.Waiter().Eventually(t.Context(), "claim "+claim+" is broken at "+boundary, func(ctx context.Context) (string, error) {
		var out bytes.Buffer
		if err := l.Explain(ctx, &out, "--output=json"); err != nil {
			return "", err
		}
		var said struct {
			Verdicts []struct {
				Subject                  struct{ Name string }
				State, Boundary, Message string
			}
		}
		err := json.NewDecoder(&out).Decode(&said)
		for _, v := range said.Verdicts {
			if v.Subject.Name == claim && v.State == "broken" && v.Boundary == boundary && strings.Contains(v.Message, part) {
				return "", nil
			}
		}
		return fmt.Sprintf("%+v", said), err
	}))
}
