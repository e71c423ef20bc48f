package gpt

import (
	"fmt"
	"hash/crc32"
	"testing"
)

func FuzzACleanMapIsReadBack(f *testing.F) {
	f.Add([]byte(`{"clean":[[4194304,8388608],[0,1]],"zeroed":["1"]}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		sum := crc32.ChecksumIEEE(text)
		if torn := decodeCleanMap(fmt.Appendf(nil, "%s%08x %s\n", mapMagic, sum+1, text)); !torn.equal(cleanMap{}) {
			t.Errorf("with a wrong checksum it is read as %+v", torn)
		}
		c := decodeCleanMap(fmt.Appendf(nil, "%s%08x %s\n", mapMagic, sum, text))
		block, err := c.encode()
		if again := decodeCleanMap(block); len(text) < mapBytes/8 && (err != nil || !again.equal(c)) {
			t.Errorf("%+v is read back as %+v, %v", c, again, err)
		}
	})
}
