package suite

import (
	"bytes"
	"regexp"
	"strings"
)

const (
	// keptMessages is how many of a test's messages an error repeats.
	keptMessages = 3
	// keptBytes bounds each of them.
	keptBytes = 1000
)

// testMessage matches the first line of what go test -v prints for t.Log, t.Error and t.Fatal.
var testMessage = regexp.MustCompile(`^\s+\w+\.go:\d+: `)

// lastMessages keeps the last messages in the output of go test. The error
// repeats them, since CI services show only the end of a log.
type lastMessages struct {
	line     []byte
	messages []string
}

func (m *lastMessages) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		m.line = append(m.line, part[:min(len(part), keptBytes-len(m.line))]...)
		if !bytes.HasSuffix(part, []byte("\n")) {
			break
		}
		if testMessage.Match(m.line) {
			m.messages = append(m.messages[max(0, len(m.messages)+1-keptMessages):], strings.TrimSpace(string(m.line)))
		}
		m.line = m.line[:0]
	}
	return len(p), nil
}

// String returns each message on an indented line of its own.
func (m *lastMessages) String() string {
	return strings.Join(append([]string{""}, m.messages...), "\n  ")
}
