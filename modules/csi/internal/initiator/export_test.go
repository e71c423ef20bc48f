package initiator

import (
	"io/fs"
	"os"
	"strings"
	"sync"
	"sync/atomic"
)

// opens has a counter for each root of CountOpens.
var opens sync.Map

func init() {
	count := func(name string) string {
		for root, counter := range opens.Range {
			if strings.HasPrefix(name, root.(string)) {
				counter.(*atomic.Int64).Add(1)
			}
		}
		return name
	}
	readFile = func(name string) ([]byte, error) { return os.ReadFile(count(name)) }
	readDir = func(name string) ([]fs.DirEntry, error) { return os.ReadDir(count(name)) }
}

// CountOpens counts the files and directories that are opened below root from now on.
func CountOpens(root string) *atomic.Int64 {
	counter := &atomic.Int64{}
	opens.Store(root, counter)
	return counter
}
