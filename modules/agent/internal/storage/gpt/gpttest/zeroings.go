package gpttest

import (
	"context"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
)

// Zeroings is a drive that notes its calls of Zero, each of which ends with a flush.
type Zeroings struct {
	*Drive
	// MiB has the length of each call.
	MiB []int64
}

// Writer opens the drive.
func (z *Zeroings) Writer(path string) (blockdev.Writer, error) {
	open, err := z.Drive.Writer(path)
	return notingWriter{open, z}, err
}

type notingWriter struct {
	blockdev.Writer
	noted *Zeroings
}

func (w notingWriter) Zero(ctx context.Context, offset, length int64) error {
	w.noted.MiB = append(w.noted.MiB, length>>20)
	return w.Writer.Zero(ctx, offset, length)
}
