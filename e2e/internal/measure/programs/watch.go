package programs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/procfs"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// output is a log in memory.
type output struct {
	mu   sync.Mutex
	text strings.Builder
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

// Until waits until an object of the list's kind is as wanted.
func Until[T client.Object](s *System, list client.ObjectList, what string, is func(T) bool) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	events, err := s.API.Watch(ctx, list)
	must(s.t, err)
	defer events.Stop()
	for {
		select {
		case event, open := <-events.ResultChan():
			if !open {
				must(s.t, errors.New("the watch ended before: "+what))
			}
			if o, ok := event.Object.(T); ok && is(o) {
				return
			}
		case <-ctx.Done():
			s.t.Fatalf("not within a minute: %s", what)
		}
	}
}

// Scrape reads a program's own metrics.
func (s *System) Scrape(program string) string {
	s.t.Helper()
	var own strings.Builder
	served, err := s.serve(program)
	must(s.t, err)
	for line := range strings.Lines(served) {
		if strings.HasPrefix(line, "distort_") {
			own.WriteString(line)
		}
	}
	return own.String()
}

// serve reads all that a program tells Prometheus.
func (s *System) serve(program string) (string, error) {
	response, err := http.Get("http://" + s.metrics[program] + "/metrics")
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("metrics of %s: %s: %s", program, response.Status, body)
	}
	return string(body), err
}

// Usage is what a process has cost.
type Usage struct {
	// CPU is the time on a processor since the process began.
	CPU time.Duration
	// RSS is its memory now, and Peak the most that it has had, in bytes.
	RSS, Peak int64
}

// Usage reads what a program has cost.
func (s *System) Usage(program string) Usage {
	s.t.Helper()
	process, err := procfs.NewProc(s.PID(program))
	must(s.t, err)
	stat, err := process.Stat()
	must(s.t, err)
	status, err := process.NewStatus()
	must(s.t, err)
	return Usage{CPU: time.Duration(stat.CPUTime() * float64(time.Second)), RSS: int64(status.VmRSS), Peak: int64(status.VmHWM)}
}
