package throttle

import (
	"encoding/hex"
	"os"
	"strings"
	"testing"
)

// recorded returns a reply of Linux 6.12's nfsd to Linux's client, with its record mark.
func recorded(t testing.TB, name string) []byte {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name + ".hex")
	if err != nil {
		t.Fatal(err)
	}
	record, err := hex.DecodeString(strings.Join(strings.Fields(string(text)), ""))
	if err != nil {
		t.Fatal(err)
	}
	return record
}

// recordedSizes has -1 for the replies that are not delayed.
var recordedSizes = map[string]int64{"write-4k": 4096, "write-256k": 256 << 10, "copy-8k": 8192, "read-4k": -1, "commit": -1, "open": -1}

func TestOnlyWritesAndCopiesCount(t *testing.T) {
	for name, want := range recordedSizes {
		size, isWrite := written(recorded(t, name)[markSize:])
		if isWrite != (want >= 0) || isWrite && size != want {
			t.Errorf("%s: a write: %t, of %d bytes; want %d", name, isWrite, size, want)
		}
	}
}

func TestAPartOfAReplyHasItsSizeOrNone(t *testing.T) {
	for name, want := range recordedSizes {
		message := recorded(t, name)[markSize:]
		for end := range message {
			if size, isWrite := written(message[:end]); isWrite && size != want {
				t.Errorf("the first %d bytes of %s are a write of %d bytes", end, name, size)
			}
		}
	}
}
