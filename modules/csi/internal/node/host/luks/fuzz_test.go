package luks

import (
	"bytes"
	"errors"
	"fmt"
	"testing"
)

// The storage node can write the header.
func FuzzNoHeaderGetsAnotherCipher(f *testing.F) {
	f.Add(fmt.Appendf(nil, `{"segments":{"0":{"type":"crypt","offset":"%d","size":"dynamic","encryption":%q}},"tokens":{"0":{"type":%q,"bytes":"4096"}}}`, HeaderSize, cipher, zeroedToken))
	f.Fuzz(func(t *testing.T, text []byte) {
		zeroed, err := parseMetadata(text)
		if err != nil {
			if !errors.Is(err, ErrHeader) {
				t.Errorf("error of no kind: %v", err)
			}
			return
		}
		if zeroed != NotZeroed && (zeroed < 0 || zeroed%sectorSize != 0) || !bytes.Contains(text, []byte(cipher)) && !bytes.Contains(text, []byte(`\u`)) {
			t.Errorf("accepted, with %d bytes zeroed", zeroed)
		}
	})
}
