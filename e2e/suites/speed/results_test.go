package speed

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// result has the costs of a backend by step.
type result struct {
	Backend      string
	Ours, ByHand map[string]cost
}

// resume returns the backends that an interrupted run has finished, and the file that keeps them.
func (w bench) resume(volumes int) (results []result, file string) {
	file = w.path("dist", fmt.Sprintf("bench-data-%s-%d.json", w.T.Name(), volumes))
	if data, err := os.ReadFile(file); !errors.Is(err, fs.ErrNotExist) {
		w.Must(errors.Join(err, json.Unmarshal(data, &results)))
		w.T.Logf("resuming after %d backends; remove %s to start over", len(results), file)
	}
	return results, file
}

func (w bench) save(file string, results []result) {
	data, err := json.Marshal(results)
	w.Must(errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, data, 0o644)))
}
