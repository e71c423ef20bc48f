package scenario

import "github.com/distort-io/distort/modules/api/nodekey"

// NewKey generates the key of a node.
func NewKey(w *World) *nodekey.Key {
	key, err := nodekey.Generate()
	w.Must(err)
	return key
}
