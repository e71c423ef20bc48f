package mirror

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// fill makes each write of the state to a directory fail, or work again.
func (m *model) fill(dir string, full bool) {
	aside := filepath.Join(dir, volumeHandle.UID+".json.new")
	m.must(os.RemoveAll(aside))
	if full {
		m.must(os.MkdirAll(filepath.Join(aside, "full"), 0o700))
	}
}

func TestAVolumeNeedsNoSpaceOnTheSystemDisk(t *testing.T) {
	for moment := range time.Duration(16) {
		scenario(t, 2, 1, func(m *model, a, b *replica) {
			m.fill(m.store().Dir, true)
			a.cut = true
			m.request(write, 0)
			m.pass(moment * effectTime)
			m.restart()
			m.awaitOnly(b)
			m.request(write, 1)
			m.restart()
			m.heal()

			mirrors := m.plugin.mirrors
			m.await("the volume is closed", func(ctx context.Context) error { return mirrors.Close(ctx, volumeHandle) })
			m.await("the volume is down", func(ctx context.Context) error { return mirrors.Down(ctx, volumeHandle) })
		})
	}
}
