package health

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

// Monitor keeps the latest log of each drive. A drive that does not answer holds up neither its caller nor other
// drives. A nil Monitor knows nothing.
type Monitor struct {
	// Read returns the log of a drive.
	Read func(context.Context, inventory.Drive) ([]byte, error)
	// Changed is called when the condition of a drive has changed.
	Changed func()

	mu sync.Mutex
	// By serial number.
	logs    map[string]Log
	reading map[string]bool
}

// Refresh begins to read the logs of these drives, and forgets all others.
func (m *Monitor) Refresh(ctx context.Context, drives []inventory.Drive) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.logs == nil {
		m.logs, m.reading = map[string]Log{}, map[string]bool{}
	}
	maps.DeleteFunc(m.logs, func(serial string, _ Log) bool {
		return !slices.ContainsFunc(drives, func(d inventory.Drive) bool { return d.Serial == serial })
	})
	for _, d := range drives {
		if d.NamedPath == "" && d.State == inventory.StateLive && !m.reading[d.Serial] {
			m.reading[d.Serial] = true
			go m.read(context.WithoutCancel(ctx), d)
		}
	}
}

// read keeps the earlier log if it fails, so a warning does not end because its drive has stopped answering.
func (m *Monitor) read(ctx context.Context, d inventory.Drive) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var now Log
	page, err := m.Read(ctx, d)
	if err == nil {
		now, err = Parse(page)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.reading, d.Serial)
	if err != nil {
		log.FromContext(ctx).V(1).Info("the health of a drive is not known", "serial", d.Serial, "reason", err.Error())
		return
	}
	before, known := m.logs[d.Serial]
	m.logs[d.Serial] = now
	if !known || before.Condition() != now.Condition() {
		m.Changed()
	}
}

// Logs returns the latest ones by serial number.
func (m *Monitor) Logs() map[string]Log {
	if m == nil {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.logs)
}
