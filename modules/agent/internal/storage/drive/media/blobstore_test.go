package media_test

import (
	"bytes"
	"os"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/gpttest"
)

// recordedStore is the first five pages of a file of 1 GiB on which SPDK 26.05 created lvs_FAKE0001.
func recordedStore(tb testing.TB) []byte {
	tb.Helper()
	head, err := os.ReadFile("testdata/lvstore.bin")
	if err != nil {
		tb.Fatal(err)
	}
	return head
}

func probeHead(t *testing.T, head []byte) media.Finding {
	t.Helper()
	d := gpttest.NewDrive(serial, size)
	d.SetHead(string(head))
	return media.NewProber(d.Runner(), d, d).Probe(t.Context(), d.Inventory())
}

func TestTheNameOfAStoreIsReadWithoutSPDK(t *testing.T) {
	head := recordedStore(t)
	for want, content := range map[string][]byte{"lvs_FAKE0001": head, "": head[:4096]} {
		if got := probeHead(t, content); got.Verdict != media.Blobstore || got.StoreName != want {
			t.Errorf("verdict %s, store %q, want %q", got.Verdict, got.StoreName, want)
		}
	}
}

func FuzzStoreName(f *testing.F) {
	f.Add(recordedStore(f)[len("SPDKBLOB"):])
	f.Fuzz(func(t *testing.T, rest []byte) {
		head := append([]byte("SPDKBLOB"), rest...)
		if got := probeHead(t, head); got.Verdict != media.Blobstore || !bytes.Contains(head, []byte(got.StoreName)) {
			t.Errorf("verdict %s, store %q", got.Verdict, got.StoreName)
		}
	})
}
