package layer

import (
	"errors"
	"fmt"
)

// Errors that callers branch on. Their own text is in no message.
var (
	// ErrConflict: the request contradicts what is on this node.
	ErrConflict = errors.New("conflict")
	// ErrNotHere: the volume is not on this node, or not at that path.
	ErrNotHere = errors.New("not here")
	// ErrAway: the storage does not answer now.
	ErrAway = errors.New("storage is away")
	// ErrTooLarge: the volume is larger than the request allows.
	ErrTooLarge = errors.New("too large")
)

type kindError struct {
	kind    error
	message string
}

func (e *kindError) Error() string { return e.message }
func (e *kindError) Unwrap() error { return e.kind }

// Errorf returns an error of one of these kinds.
func Errorf(kind error, format string, args ...any) error {
	return &kindError{kind: kind, message: fmt.Sprintf(format, args...)}
}
