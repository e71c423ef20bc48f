package gpt

import (
	"sync"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

// writers keeps drives open for writing between calls. Each close makes udev probe every
// partition of the drive, which a series of changes should cause once, after its end.
type writers struct {
	blocks Blocks
	linger time.Duration

	mu   sync.Mutex
	idle map[device][]*idleWriter
}

// device tells a drive from one that later gets its name.
type device struct {
	serial, path string
	number       inventory.DevNum
}

func deviceKey(d inventory.Drive) device { return device{d.Serial, d.Path, d.Dev} }

type idleWriter struct {
	blockdev.Writer
	closing *time.Timer
}

// get returns a writer that nobody else has.
func (ws *writers) get(d inventory.Drive) (blockdev.Writer, error) {
	if w := ws.take(deviceKey(d)); w != nil {
		return w, nil
	}
	return ws.blocks.Writer(d.Path)
}

// take returns an idle writer, or nil.
func (ws *writers) take(key device) blockdev.Writer {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for len(ws.idle[key]) > 0 {
		w := ws.idle[key][0]
		if ws.idle[key] = ws.idle[key][1:]; w.closing.Stop() {
			return w.Writer
		}
	}
	delete(ws.idle, key)
	return nil
}

// keep leaves the writer open for the next call.
func (ws *writers) keep(d inventory.Drive, w blockdev.Writer) error {
	if ws.linger == 0 {
		return w.Close()
	}
	ws.mu.Lock()
	defer ws.mu.Unlock()
	// Every write was flushed, so a failed close loses nothing.
	ws.idle[deviceKey(d)] = append(ws.idle[deviceKey(d)], &idleWriter{w, time.AfterFunc(ws.linger, func() { _ = w.Close() })})
	return nil
}

// closeIdle closes what was kept of a drive.
func (ws *writers) closeIdle(d inventory.Drive) {
	for w := ws.take(deviceKey(d)); w != nil; w = ws.take(deviceKey(d)) {
		_ = w.Close()
	}
}
