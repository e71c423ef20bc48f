package zfstest

import (
	"compress/gzip"
	"embed"
	"io"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// streams are what zfs send --raw of ZFS 2.3.2 printed on amd64 for three zvols of 64 MiB with blocks of 16 KiB:
// "plain" without compression, "compressed" with zstd, and "encrypted". The text "y\n" was written to one block at
// 1 MiB, and the output of seq to two blocks at 40 MiB. Another block at 20 MiB was written and discarded.
//
//go:embed testdata/*.stream.gz
var streams embed.FS

// StreamHoles are the holes of each recorded zvol.
var StreamHoles = []v1alpha1.ByteRange{{Length: 1 << 20}, {Offset: 1<<20 + 16<<10, Length: 39<<20 - 16<<10}, {Offset: 40<<20 + 32<<10, Length: 24<<20 - 32<<10}}

// Stream returns a recording.
func Stream(name string) (string, error) {
	file, err := streams.Open("testdata/" + name + ".stream.gz")
	if err != nil {
		return "", err
	}
	defer file.Close()
	unpacked, err := gzip.NewReader(file)
	if err != nil {
		return "", err
	}
	stream, err := io.ReadAll(unpacked)
	return string(stream), err
}

// send prints a recording for any snapshot that exists, since the fake's zvols have no content.
func (h *Host) send(snapshot string) (string, error) {
	if _, _, err := h.open(snapshot); err != nil {
		return "", err
	}
	return Stream("compressed")
}
