package luks

import (
	"encoding/json"
	"fmt"
	"strconv"
)

const (
	cipher = "aes-xts-plain64"
	// keyBytes are two keys of AES-256.
	keyBytes = 64
	// The key of a slot is derived by Argon2id with this many KiB. A slot that somebody added by hand may take
	// more, up to what the plugin's memory limit bears.
	argonMemory    = 32 << 10
	maxArgonMemory = 64 << 10
	// zeroedToken is the type of the token that records how far a raw volume is zeroed.
	zeroedToken = "distort-zeroed"
)

// metadata is what `cryptsetup luksDump --dump-json-metadata` prints.
type metadata struct {
	Keyslots map[string]struct {
		Type    string
		KeySize int `json:"key_size"`
		Area    struct{ Encryption string }
		KDF     struct{ Memory int }
	}
	Segments map[string]struct {
		Type, Offset, Size, Encryption string
	}
	Tokens map[string]token
}

type token struct {
	Type     string   `json:"type"`
	Keyslots []string `json:"keyslots"`
	Bytes    string   `json:"bytes"`
}

// parseMetadata returns how far the volume is zeroed. It refuses other ciphers than ours: the storage node can
// write the header, and with the null cipher cryptsetup would send it plain text.
func parseMetadata(text []byte) (zeroed int64, err error) {
	var m metadata
	if err := json.Unmarshal(text, &m); err != nil {
		return 0, fmt.Errorf("%w: LUKS header: %w", ErrHeader, err)
	}
	if s := m.Segments["0"]; len(m.Segments) != 1 || s.Type != "crypt" || s.Encryption != cipher || s.Offset != strconv.Itoa(HeaderSize) || s.Size != "dynamic" {
		return 0, fmt.Errorf("%w: the LUKS header has %d segments, the first with cipher %.64q at %.20q: must be one, with %s at %d",
			ErrHeader, len(m.Segments), s.Encryption, s.Offset, cipher, HeaderSize)
	}
	for id, slot := range m.Keyslots {
		if slot.Type != "luks2" || slot.Area.Encryption != cipher || slot.KeySize != keyBytes || slot.KDF.Memory > maxArgonMemory {
			return 0, fmt.Errorf("%w: key slot %.8q of the LUKS header has cipher %.64q and takes %d KiB: must have %s and take at most %d",
				ErrHeader, id, slot.Area.Encryption, slot.KDF.Memory, cipher, maxArgonMemory)
		}
	}
	t := m.Tokens["0"]
	if t.Type != zeroedToken {
		return NotZeroed, nil
	}
	if zeroed, err = strconv.ParseInt(t.Bytes, 10, 64); err != nil || zeroed < 0 || zeroed%sectorSize != 0 {
		return 0, fmt.Errorf("%w: token %s of the LUKS header has bytes %.32q: must be a number of whole sectors", ErrHeader, zeroedToken, t.Bytes)
	}
	return zeroed, nil
}

func zeroedText(bytes int64) ([]byte, error) {
	return json.Marshal(token{Type: zeroedToken, Keyslots: []string{}, Bytes: strconv.FormatInt(bytes, 10)})
}
