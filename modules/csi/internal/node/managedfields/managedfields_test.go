package managedfields

import (
	"bufio"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestOnlyTheManagedFieldsAreCut(t *testing.T) {
	const empty = `{"managedFields":[],"name":"a"}`
	for name, c := range map[string]struct{ sent, want string }{
		"plain":               {`{"managedFields":[{"manager":"m"},{"manager":"n"}],"name":"a"}`, empty},
		"brackets in strings": {`{"managedFields":[{"k:{\"name\":\"]\"}":{},"x":"\\","y":["[",[]]}],"name":"a"}`, empty},
		"a list":              {`[{"managedFields":[1],"name":"a"},{"managedFields":[2],"name":"a"}]`, "[" + empty + "," + empty + "]"},
		"a watch":             {strings.Repeat(`{"managedFields":[1],"name":"a"}`+"\n", 2), strings.Repeat(empty+"\n", 2)},
		"a long line":         {`{"managedFields":["` + strings.Repeat("x", 20000) + `"],"name":"a"}`, empty},
		"in an annotation":    {sent: `{"note":"{\"managedFields\":[1]}","managedFields":"[1]"}`},
		"cut short":           {sent: `{"managedFields":[{"manager":"m`},
	} {
		if c.want == "" {
			c.want = c.sent
		}
		if err := iotest.TestReader(&body{lines: bufio.NewReader(strings.NewReader(c.sent))}, []byte(c.want)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestALostConnectionIsAnError(t *testing.T) {
	sent := io.MultiReader(strings.NewReader(`{"name":`), iotest.ErrReader(io.ErrUnexpectedEOF))
	if got, err := io.ReadAll(&body{lines: bufio.NewReader(sent)}); string(got) != `{"name":` || !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("read %q and %v", got, err)
	}
}
