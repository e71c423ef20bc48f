package initiator

import (
	"strings"
	"sync"
	"sync/atomic"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
)

// counted is a kind of file: those below root whose paths end in suffix.
type counted struct{ root, suffix string }

// opens has a counter for each counted.
var opens sync.Map

func init() {
	note := func(name string) string {
		for key, counter := range opens.Range {
			if c := key.(counted); strings.HasPrefix(name, c.root) && strings.HasSuffix(name, c.suffix) {
				counter.(*atomic.Int64).Add(1)
			}
		}
		return name
	}
	readFile = func(name string) (string, error) { return blockdev.ReadAttribute(note(name)) }
	pollFile = func(p *blockdev.Polled, name string) (string, error) { return p.Read(note(name)) }
	readDir = func(name string) ([]entry, error) { return readEntries(note(name)) }
}

// CountOpens counts the files and directories that are opened below root from now on.
func CountOpens(root string) *atomic.Int64 { return count(counted{root: root}) }

// CountReads counts the reads of one attribute of any object below root from now on.
func CountReads(root, attribute string) *atomic.Int64 { return count(counted{root, "/" + attribute}) }

func count(c counted) *atomic.Int64 {
	counter := &atomic.Int64{}
	opens.Store(c, counter)
	return counter
}
