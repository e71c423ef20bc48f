// Package browser drives a page in a headless Chromium, through the DevTools protocol on a pipe.
package browser

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

// EnvChromium names a Chromium that has no window; `make page-test` sets it.
const EnvChromium = "DISTORT_CHROMIUM"

// callTimeout bounds one call, also on a machine that is overloaded.
const callTimeout = 3 * time.Minute

// chromium is a running browser. It serves one caller at a time.
type chromium struct {
	commands, answers *os.File
	reader            *bufio.Reader
	lastID            int
	// session is that of the page, once there is one.
	session string
	// onEvent gets the events that arrive while a call waits for its answer.
	onEvent func(message)
}

// params are the JSON parameters of a call.
type params map[string]any

// message is a call, its answer or an event.
type message struct {
	ID      int             `json:"id,omitempty"`
	Session string          `json:"sessionId,omitempty"`
	Method  string          `json:"method,omitempty"`
	Params  json.RawMessage `json:"params,omitempty"`
	Result  json.RawMessage `json:"result,omitempty"`
	Error   json.RawMessage `json:"error,omitempty"`
}

// start runs a browser until the test ends.
func start(t *testing.T, program string) (*chromium, error) {
	theirCommands, commands, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer theirCommands.Close()
	t.Cleanup(func() { commands.Close() })
	answers, theirAnswers, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer theirAnswers.Close()
	t.Cleanup(func() { answers.Close() })
	cmd := exec.Command(program, "--remote-debugging-pipe", "--disable-gpu", "--disable-background-networking", "--disable-dev-shm-usage",
		"--no-proxy-server", "--hide-scrollbars", "--user-data-dir="+t.TempDir())
	if os.Geteuid() == 0 {
		cmd.Args = append(cmd.Args, "--no-sandbox") // Chromium refuses to start its sandbox as root.
	}
	cmd.ExtraFiles = []*os.File{theirCommands, theirAnswers}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait()
	})
	return &chromium{commands: commands, answers: answers, reader: bufio.NewReader(answers), onEvent: func(message) {}}, nil
}

// call decodes the answer into result, unless that is nil.
func (c *chromium) call(method string, arguments params, result any) error {
	answer, err := c.exchange(method, arguments)
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", method, err)
	case answer.Error != nil:
		return fmt.Errorf("%s: %s", method, answer.Error)
	case result == nil:
		return nil
	}
	return json.Unmarshal(answer.Result, result)
}

// exchange sends a call and reads until its answer. Each message ends with a zero byte.
func (c *chromium) exchange(method string, arguments params) (message, error) {
	encoded, err := json.Marshal(arguments)
	if err != nil {
		return message{}, err
	}
	c.lastID++
	request, err := json.Marshal(message{ID: c.lastID, Session: c.session, Method: method, Params: encoded})
	if err != nil {
		return message{}, err
	}
	_, err = c.commands.Write(append(request, 0))
	if err := errors.Join(err, c.answers.SetReadDeadline(time.Now().Add(callTimeout))); err != nil {
		return message{}, err
	}
	for {
		text, err := c.reader.ReadBytes(0)
		if err != nil {
			return message{}, err
		}
		var received message
		if err := json.Unmarshal(text[:len(text)-1], &received); err != nil {
			return message{}, err
		}
		if received.ID == c.lastID {
			return received, nil
		}
		c.onEvent(received)
	}
}
