package throttle

import (
	"bytes"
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
		got := parseReply(recorded(t, name)[markSize:])
		if got.isWrite != (want >= 0) || got.isWrite && got.written != want {
			t.Errorf("%s: %+v; want the size %d", name, got, want)
		}
	}
}

func TestAPartOfAReplyHasItsSizeOrNone(t *testing.T) {
	for name, want := range recordedSizes {
		message := recorded(t, name)[markSize:]
		for end := range message {
			if got := parseReply(message[:end]); got.isWrite && got.written != want {
				t.Errorf("the first %d bytes of %s are a write of %d bytes", end, name, got.written)
			}
		}
	}
}

// withFewerSlots is a recorded reply as the client gets it. nfsd has offered 30 slots in each.
func withFewerSlots(t testing.TB, records []byte) []byte {
	t.Helper()
	const offered, limited = "\x00\x00\x00\x1d\x00\x00\x00\x1d", "\x00\x00\x00\x1d\x00\x00\x00\x0f"
	return bytes.ReplaceAll(records, []byte(offered), []byte(limited))
}

func TestEachReplyOffersFewerSlots(t *testing.T) {
	for name := range recordedSizes {
		before, record := recorded(t, name), recorded(t, name)
		parseReply(record[markSize:]).limitSlots(maxSlots)
		if bytes.Equal(record, before) || !bytes.Equal(record, withFewerSlots(t, before)) {
			t.Errorf("%s has become %x", name, record)
		}
	}
}
