package share_test

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/csi/internal/share"
)

const uid = "7b1c36c5-3a4f-4a0b-9d5e-2f6c1d7e8a90"

// Mounts outlive an upgrade of the server, so a failure here means that the code is wrong.
func TestNamesNeverChange(t *testing.T) {
	plain, keyed := share.ExportOf(uid, "attachment-1", nodekey.Secrets{}), share.ExportOf(uid, "attachment-1", fixedSecrets(t))
	const volume = "/var/lib/distort/nfs/vol-311df81be820b5c56ea4cc4ce181f809"
	for name, c := range map[string]struct{ got, want string }{
		"path":              {plain.Path, volume + "/key-474dde2476ab4df0573c9cebbe7850c8"},
		"ID":                {fmt.Sprintf("%x", plain.ID), "2ab872da18204d05561468775bb2f1a6"},
		"path with secrets": {keyed.Path, volume + "/key-339c0c840be6da7ccfbf53211790c86a"},
		"ID with secrets":   {fmt.Sprintf("%x", keyed.ID), "773015d8ceeea1f7a82a0e7d77e14ccd"},
		"client":            {share.ClientName("consumer-a"), "distort-f1f3dec9-db3d-3db3-4126-6a0d8ca4e1bc"},
	} {
		if c.got != c.want {
			t.Errorf("%s is %s, want %s", name, c.got, c.want)
		}
	}
}

// fixedSecrets come from a key that is the same in each run.
func fixedSecrets(t *testing.T) nodekey.Secrets {
	t.Helper()
	path := filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(path, []byte(base64.StdEncoding.EncodeToString(make([]byte, 32))), 0o600); err != nil {
		t.Fatal(err)
	}
	key, err := nodekey.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	secrets, err := key.AsHost(key.Public(), "attachment-1")
	if err != nil {
		t.Fatal(err)
	}
	return secrets
}

func TestWithoutKeyRemovesOnlyTheSecretOfAnExport(t *testing.T) {
	export, volume := share.ExportOf(uid, "attachment-1", nodekey.Secrets{}).Path, identity.ExportPath(uid)
	const foreign = "10.0.0.1:/data/key-0123456789abcdef0123456789abcdef"
	for text, want := range map[string]string{
		"[fd00::1]:" + export:              "[fd00::1]:" + volume,
		export + "/sub/path":               volume + "/sub/path",
		"bind " + export + " at " + export: "bind " + volume + " at " + volume,
		volume + "/key-of-a-user":          volume + "/key-of-a-user",
		foreign:                            foreign,
	} {
		if got := share.WithoutKey(text); got != want {
			t.Errorf("WithoutKey(%q) = %q, want %q", text, got, want)
		}
	}
}
