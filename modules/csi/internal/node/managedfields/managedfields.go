// Package managedfields cuts metadata.managedFields out of the API server's answers before they are decoded. A node
// never reads them. They are half of a VolumeMirror, which a failover decodes several times while other volumes wait.
package managedfields

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"strings"
)

// Drop wraps the transport of a client. The API server keeps the managed fields of an object that is written without them.
func Drop(next http.RoundTripper) http.RoundTripper { return transport{next} }

type transport struct{ next http.RoundTripper }

// WrappedRoundTripper lets client-go reach the connections.
func (t transport) WrappedRoundTripper() http.RoundTripper { return t.next }

func (t transport) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(request)
	if err == nil && strings.HasPrefix(response.Header.Get("Content-Type"), "application/json") {
		response.Body, response.ContentLength = &body{Closer: response.Body, lines: bufio.NewReader(response.Body)}, -1
	}
	return response, err
}

// body works line by line, since a watch has one event on each.
type body struct {
	io.Closer
	lines *bufio.Reader
	// unread is the rest of the last line, and err what has ended it.
	unread []byte
	err    error
}

func (b *body) Read(p []byte) (int, error) {
	if len(b.unread) == 0 && b.err == nil {
		b.unread, b.err = b.lines.ReadBytes('\n')
		b.unread = cut(b.unread)
	}
	if len(b.unread) == 0 {
		return 0, b.err
	}
	n := copy(p, b.unread)
	b.unread = b.unread[n:]
	return n, nil
}

// opening cannot be part of a string, whose quotes are escaped.
var opening = []byte(`"managedFields":[`)

// cut empties the lists in place.
func cut(line []byte) []byte {
	kept := line[:0]
	for {
		at := bytes.Index(line, opening)
		if at < 0 {
			return append(kept, line...)
		}
		kept, line = append(kept, line[:at+len(opening)]...), line[at+len(opening):]
		line = line[endOfList(line):]
	}
}

// endOfList returns the index of the bracket that closes a list, or 0 if there is none.
func endOfList(items []byte) int {
	depth, quoted := 0, false
	for i := 0; i < len(items); i++ {
		switch c := items[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '[':
			depth++
		case c == ']' && depth == 0:
			return i
		case c == ']':
			depth--
		}
	}
	return 0
}
