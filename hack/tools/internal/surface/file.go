package surface

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
)

// WriteFile records the surface, one item of JSON on each line.
func (s Surface) WriteFile(name string) error {
	var lines bytes.Buffer
	encoder := json.NewEncoder(&lines)
	for _, item := range slices.Sorted(maps.Keys(s)) {
		if err := encoder.Encode(s[item]); err != nil {
			return err
		}
	}
	return os.WriteFile(name, lines.Bytes(), 0o644)
}

// ReadFile reads what WriteFile recorded.
func ReadFile(name string) (Surface, error) {
	raw, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	s := Surface{}
	for line := range bytes.Lines(raw) {
		var item Item
		if err := json.Unmarshal(line, &item); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		s.add(item)
	}
	if len(s) == 0 {
		return nil, fmt.Errorf("%s is empty", name)
	}
	return s, nil
}
