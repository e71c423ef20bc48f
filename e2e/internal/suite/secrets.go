package suite

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// HostKeyFile is where the node plugin keeps its private key.
const HostKeyFile = "/var/lib/kubelet/plugins/" + v1alpha1.DriverName + "/node.key"

// Secrets derives those of an attachment as the plugin in its guest does; none if it has no keys.
func Secrets(t *testing.T, guest *guestexec.Client, a *v1alpha1.NVMeVolumeAttachment) nodekey.Secrets {
	t.Helper()
	if a.Status.TargetPublicKey == "" {
		return nodekey.Secrets{}
	}
	text, err := guest.Output(t.Context(), "cat", HostKeyFile)
	Must(t, err)
	path := filepath.Join(t.TempDir(), "node.key")
	Must(t, os.WriteFile(path, []byte(text), 0o600))
	key, err := nodekey.Open(path)
	Must(t, err)
	secrets, err := key.AsHost(string(a.Status.TargetPublicKey), a.Spec.AttachmentID)
	Must(t, err)
	return secrets
}

// SecretOptions are what the options of /dev/nvme-fabrics end with for these secrets.
func SecretOptions(s nodekey.Secrets) string {
	if s.IsZero() {
		return ""
	}
	return ",dhchap_secret=" + s.Host() + ",dhchap_ctrl_secret=" + s.Controller()
}
