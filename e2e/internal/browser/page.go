package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/await"
)

// patience is how long a page may take to show something.
const patience = 3 * time.Minute

// Page is the only tab of a browser. Each error ends the test.
type Page struct {
	// Requests are the addresses that the page has asked for.
	Requests []string
	// Errors are its uncaught exceptions, and what it was refused by its security policy.
	Errors []string

	t       *testing.T
	browser *chromium
}

// Open starts a browser with an empty page.
func Open(t *testing.T, program string) *Page {
	t.Helper()
	p := &Page{t: t}
	var err error
	p.browser, err = start(t, program)
	p.must(err)
	var target struct{ TargetID string }
	p.must(p.browser.call("Target.createTarget", params{"url": "about:blank"}, &target))
	var attached struct{ SessionID string }
	p.must(p.browser.call("Target.attachToTarget", params{"targetId": target.TargetID, "flatten": true}, &attached))
	p.browser.session = attached.SessionID
	p.browser.onEvent = p.record
	for _, domain := range []string{"Runtime", "Log", "Network"} {
		p.do(domain+".enable", params{})
	}
	p.do("Emulation.setFocusEmulationEnabled", params{"enabled": true})
	p.Resize(1280, 900)
	return p
}

func (p *Page) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatalf("browser: %v", err)
	}
}

func (p *Page) do(method string, arguments params) {
	p.t.Helper()
	p.must(p.browser.call(method, arguments, nil))
}

func (p *Page) record(event message) {
	var details struct {
		Request struct{ URL string }
		Entry   struct{ Source string }
	}
	p.must(json.Unmarshal(event.Params, &details))
	switch {
	case event.Method == "Network.requestWillBeSent":
		p.Requests = append(p.Requests, details.Request.URL)
	case event.Method == "Runtime.exceptionThrown", details.Entry.Source == "security":
		p.Errors = append(p.Errors, string(event.Params))
	}
}

// Visit goes to an address.
func (p *Page) Visit(address string) {
	p.t.Helper()
	p.do("Page.navigate", params{"url": address})
}

// Evaluate returns the value of a JavaScript expression as a text.
func (p *Page) Evaluate(expression string) string {
	p.t.Helper()
	value, err := p.evaluate(expression)
	p.must(err)
	return value
}

func (p *Page) evaluate(expression string) (string, error) {
	var answer struct {
		Result           struct{ Value string }
		ExceptionDetails json.RawMessage
	}
	if err := p.browser.call("Runtime.evaluate", params{"expression": "String(" + expression + ")"}, &answer); err != nil {
		return "", err
	}
	if answer.ExceptionDetails != nil {
		return "", fmt.Errorf("%s: %s", expression, answer.ExceptionDetails)
	}
	return answer.Result.Value, nil
}

// textOf is an expression for the visible text of the elements that a selector matches, on one line.
func textOf(selector string) string {
	return fmt.Sprintf(`[...document.querySelectorAll(%q)].filter(e => e.checkVisibility()).map(e => e.innerText).join(" ").replace(/\s+/g, " ")`, selector)
}

// Text returns the visible text of the elements that a selector matches.
func (p *Page) Text(selector string) string {
	p.t.Helper()
	return p.Evaluate(textOf(selector))
}

// Await waits until the elements that a selector matches show all of these texts at the same time.
func (p *Page) Await(selector string, texts ...string) {
	p.t.Helper()
	p.until(fmt.Sprintf("%s shows %q", selector, texts), textOf(selector), func(shown string) bool {
		return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(shown, text) })
	})
}

// AwaitTrue waits until a JavaScript expression is true.
func (p *Page) AwaitTrue(expression string) {
	p.t.Helper()
	p.until(expression, expression, func(value string) bool { return value == "true" })
}

func (p *Page) until(what, expression string, done func(value string) bool) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), patience)
	defer cancel()
	err := await.Waiter{}.Eventually(ctx, what, func(context.Context) (string, error) {
		// An expression fails while the page navigates.
		value, failure := p.evaluate(expression)
		if failure == nil && done(value) {
			return "", nil
		}
		return fmt.Sprintf("it is %.2000q, error %v", value, failure), nil
	})
	if err != nil {
		p.t.Fatalf("%v\nerrors of the page: %q\nthe page: %.3000s", err, p.Errors, p.Text("body"))
	}
}

// Focus gives the keyboard to the first element that a selector matches.
func (p *Page) Focus(selector string) {
	p.t.Helper()
	p.Evaluate(fmt.Sprintf("document.querySelector(%q).focus()", selector))
}

// Activate presses Enter on the first element that a selector matches.
func (p *Page) Activate(selector string) {
	p.t.Helper()
	p.Focus(selector)
	p.Press(Enter)
}

// Key is a key of the keyboard.
type Key struct {
	name, text string
	code       int
}

// Keys.
var (
	Tab    = Key{name: "Tab", code: 9}
	Enter  = Key{name: "Enter", text: "\r", code: 13}
	Escape = Key{name: "Escape", code: 27}
	Slash  = Key{name: "/", text: "/", code: 191}
)

// Press presses a key and releases it.
func (p *Page) Press(key Key) {
	p.t.Helper()
	p.do("Input.dispatchKeyEvent", params{"type": "keyDown", "key": key.name, "text": key.text, "windowsVirtualKeyCode": key.code})
	p.do("Input.dispatchKeyEvent", params{"type": "keyUp", "key": key.name, "windowsVirtualKeyCode": key.code})
}

// Type enters a text into the element that has the focus.
func (p *Page) Type(text string) {
	p.t.Helper()
	p.do("Input.insertText", params{"text": text})
}

// Resize sets the size of the window in pixels.
func (p *Page) Resize(width, height int) {
	p.t.Helper()
	p.do("Emulation.setDeviceMetricsOverride", params{"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false})
}

// SetColorScheme takes "light" or "dark".
func (p *Page) SetColorScheme(scheme string) {
	p.t.Helper()
	p.do("Emulation.setEmulatedMedia", params{"features": []params{{"name": "prefers-color-scheme", "value": scheme}}})
}

// Screenshot writes the whole height of the page to a PNG file.
func (p *Page) Screenshot(file string) {
	p.t.Helper()
	var size struct{ Width, Height int }
	measured := p.Evaluate("JSON.stringify({Width: innerWidth, Height: innerHeight})")
	p.must(json.Unmarshal([]byte(measured), &size))
	var height int
	p.must(json.Unmarshal([]byte(p.Evaluate("document.documentElement.scrollHeight")), &height))
	p.Resize(size.Width, height)
	var picture struct{ Data []byte }
	p.must(p.browser.call("Page.captureScreenshot", params{}, &picture))
	p.Resize(size.Width, size.Height)
	p.must(os.MkdirAll(filepath.Dir(file), 0o755))
	p.must(os.WriteFile(file, picture.Data, 0o644))
	p.t.Logf("screenshot: %s", file)
}
