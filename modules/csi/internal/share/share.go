// Package share has the names on which the server of a shared volume and its clients must agree. Mounts that outlive
// an upgrade depend on them, so they never change.
package share

import (
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"strings"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
)

// Export is the directory through which one attachment reaches the volume. Whoever knows its path or its ID is admitted.
type Export struct {
	Path string
	// ID is the fsid in its file handles.
	ID [16]byte
}

// ExportOf derives the export of an attachment. Without secrets, everybody who may read the attachment can do so.
func ExportOf(sharedUID, attachmentID string, secrets nodekey.Secrets) Export {
	seed := "storage.distort.io NFS export 1\n" + attachmentID
	if !secrets.IsZero() {
		seed += "\n" + secrets.Host()
	}
	digest := sha256.Sum256([]byte(seed))
	return Export{Path: identity.ExportPath(sharedUID) + "/key-" + hex.EncodeToString(digest[:16]), ID: [16]byte(digest[16:])}
}

var keyInPath = regexp.MustCompile(`(/vol-[0-9a-f]{32})/key-[0-9a-f]{32}`)

// WithoutKey removes the secret part of an export's path from a text. What is left of the path is the same for all
// attachments of the volume.
func WithoutKey(text string) string {
	if !strings.Contains(text, "/key-") {
		return text
	}
	return keyInPath.ReplaceAllString(text, "$1")
}

// ClientName is the host name under which a node mounts shared volumes. The server tells clients apart by it, and the
// machines' own host names need not be unique or equal to the names of their Nodes.
func ClientName(nodeID string) string { return "distort-" + identity.HostID(nodeID) }
