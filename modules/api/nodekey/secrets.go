package nodekey

import (
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"hash/crc32"
	"strings"
)

const secretSize = 32

// Secrets are those of one attachment. They print as an address; the zero value is none.
type Secrets struct{ all *[3 * secretSize]byte }

// AsHost derives the secrets on the node that uses the volume.
func (k *Key) AsHost(targetPublic, attachmentID string) (Secrets, error) {
	return k.derive(targetPublic, k.Public(), targetPublic, attachmentID)
}

// AsTarget derives the secrets on the storage node.
func (k *Key) AsTarget(hostPublic, attachmentID string) (Secrets, error) {
	return k.derive(hostPublic, hostPublic, k.Public(), attachmentID)
}

// derive is a stored format: live connections depend on its result across upgrades.
func (k *Key) derive(peer, host, target, attachmentID string) (Secrets, error) {
	shared, err := k.sharedWith(peer)
	if err != nil {
		return Secrets{}, err
	}
	info := strings.Join([]string{"storage.distort.io attachment secrets 1", host, target, attachmentID}, "\n")
	all, err := hkdf.Key(sha256.New, shared, nil, info, 3*secretSize)
	if err != nil {
		return Secrets{}, err
	}
	return Secrets{(*[3 * secretSize]byte)(all)}, nil
}

// IsZero reports whether there are none.
func (s Secrets) IsZero() bool { return s.all == nil }

func (s Secrets) part(n int) []byte { return s.all[n*secretSize : (n+1)*secretSize : (n+1)*secretSize] }

// Host is the DH-HMAC-CHAP secret by which the host proves itself, as "DHHC-1:00:…:".
func (s Secrets) Host() string { return dhchap(s.part(0)) }

// Controller is the one by which the target does.
func (s Secrets) Controller() string { return dhchap(s.part(1)) }

func dhchap(key []byte) string {
	return "DHHC-1:00:" + encoding.EncodeToString(binary.LittleEndian.AppendUint32(key, crc32.ChecksumIEEE(key))) + ":"
}

// PSK is a pre-shared key for NVMe/TCP over TLS.
type PSK struct {
	HostNQN, SubsystemNQN string
	secrets               Secrets
}

// PSK returns the key of this host for this subsystem.
func (s Secrets) PSK(hostNQN, subsystemNQN string) PSK { return PSK{hostNQN, subsystemNQN, s} }

// Bytes are the key itself.
func (p PSK) Bytes() []byte { return p.secrets.part(2) }

// Identity is the name by which kernels look the key up. It ends with a digest, so another key has
// another name.
func (p PSK) Identity() string {
	names := p.HostNQN + " " + p.SubsystemNQN
	digest := hmac.New(sha256.New, p.Bytes())
	digest.Write([]byte(names + " NVMe-over-Fabrics"))
	return pskPrefix + " " + names + " " + encoding.EncodeToString(digest.Sum(nil))
}

// pskPrefix says: version 1, retained, SHA-256.
const pskPrefix = "NVMe1R01"

// ParsePSKIdentity returns the NQNs in what Identity returns; false for any other text.
func ParsePSKIdentity(identity string) (hostNQN, subsystemNQN string, ok bool) {
	f := strings.Split(identity, " ")
	if len(f) != 4 || f[0] != pskPrefix {
		return "", "", false
	}
	return f[1], f[2], true
}
