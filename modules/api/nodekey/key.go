package nodekey

import (
	"crypto/ecdh"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Key is a node's private key.
type Key struct {
	private *ecdh.PrivateKey
	peers   *peers
}

// ErrPublicKey: a text is no usable public key.
var ErrPublicKey = errors.New("invalid public key")

var encoding = base64.StdEncoding.Strict()

// Generate returns a key that is stored nowhere.
func Generate() (*Key, error) {
	private, err := ecdh.X25519().GenerateKey(rand.Reader)
	return &Key{private, &peers{}}, err
}

// Open reads the key in a file, and creates file and folder if there is none. A damaged file is an error
// and stays: another key would lock out the node's attachments.
func Open(path string) (*Key, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		if err = create(path); err == nil || errors.Is(err, fs.ErrExist) {
			text, err = os.ReadFile(path)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("node key: %w", err)
	}
	raw, malformed := encoding.DecodeString(strings.TrimSpace(string(text)))
	private, err := ecdh.X25519().NewPrivateKey(raw)
	if malformed != nil || err != nil {
		return nil, fmt.Errorf("node key %s: must be 32 bytes in base64; restore the file, or delete it to get a new key", path)
	}
	return &Key{private, &peers{}}, nil
}

// create leaves a whole file or none, and never replaces one.
func create(path string) error {
	key, err := Generate()
	if err != nil {
		return err
	}
	dir := filepath.Dir(path)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	file, err := os.CreateTemp(dir, ".key-")
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	_, err = file.WriteString(encoding.EncodeToString(key.private.Bytes()) + "\n")
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := os.Link(file.Name(), path); err != nil {
		return err
	}
	return errors.Join(syncDir(dir), syncDir(filepath.Dir(dir)))
}

func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// Public is the public key in base64.
func (k *Key) Public() string { return encoding.EncodeToString(k.private.PublicKey().Bytes()) }

// CheckPublic reports whether Public could have returned the text.
func CheckPublic(text string) error {
	_, err := parsePublic(text)
	return err
}

func parsePublic(text string) (*ecdh.PublicKey, error) {
	raw, malformed := encoding.DecodeString(text)
	public, err := ecdh.X25519().NewPublicKey(raw)
	if malformed != nil || err != nil || encoding.EncodeToString(raw) != text {
		return nil, fmt.Errorf("%w %.64q: must be 32 bytes in base64", ErrPublicKey, text)
	}
	return public, nil
}
