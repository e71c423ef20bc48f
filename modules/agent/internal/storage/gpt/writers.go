package gpt

import (
	"errors"
	"sync"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

// writers has one writer of a drive for all calls, and keeps it open between them. Each close makes
// udev probe every partition of the drive, which a series of changes should cause once, after its end.
type writers struct {
	blocks Blocks
	linger time.Duration

	mu   sync.Mutex
	open map[device]*sharedWriter
}

// device tells a drive from one that later gets its name.
type device struct {
	serial, path string
	number       inventory.DevNum
}

func deviceKey(d inventory.Drive) device { return device{d.Serial, d.Path, d.Dev} }

type sharedWriter struct {
	blockdev.Writer
	key     device
	opening sync.Once
	failed  error
	// users counts the calls that have it, and the timer while there is one.
	users int
	idle  *time.Timer
}

// get returns the drive's writer, which the caller gives to keep or close.
func (ws *writers) get(d inventory.Drive) (*sharedWriter, error) {
	w := ws.join(deviceKey(d))
	// Opening may hang, and other drives must not wait.
	w.opening.Do(func() { w.Writer, w.failed = ws.blocks.Writer(d.Path) })
	if w.failed != nil {
		return nil, errors.Join(w.failed, ws.close(w))
	}
	return w, nil
}

func (ws *writers) join(key device) *sharedWriter {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if ws.open[key] == nil {
		ws.open[key] = &sharedWriter{key: key}
	}
	w := ws.open[key]
	// A timer that is stopped hands its share to this call.
	if w.idle == nil || !w.idle.Stop() {
		w.users++
	}
	return w
}

// keep leaves the writer open for the next call.
func (ws *writers) keep(w *sharedWriter) error {
	ws.mu.Lock()
	if ws.linger == 0 || ws.open[w.key] != w {
		ws.mu.Unlock()
		return ws.close(w)
	}
	defer ws.mu.Unlock()
	if w.users > 1 {
		w.users--
		return nil
	}
	// Every write was flushed, so a failed close loses nothing.
	w.idle = time.AfterFunc(ws.linger, func() { _ = ws.close(w) })
	return nil
}

// close gives the writer to no further call, and closes it when the last has given it back.
func (ws *writers) close(w *sharedWriter) error {
	ws.mu.Lock()
	if ws.open[w.key] == w {
		delete(ws.open, w.key)
	}
	w.users--
	last := w.users == 0
	ws.mu.Unlock()
	if !last || w.Writer == nil {
		return nil
	}
	return w.Close()
}
