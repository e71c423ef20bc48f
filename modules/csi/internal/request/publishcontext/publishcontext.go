// Package publishcontext is the content of the CSI publish context: what
// ControllerPublishVolume tells the node about one attachment.
//
// Both ends are ours but may be of neighbouring versions, and what comes in
// passed through other hands: an unknown version or key is refused, and no
// value may hold a comma or a control byte.
package publishcontext

import (
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
)

// ErrMalformed: the map is not a publish context of this version.
var ErrMalformed = errors.New("malformed publish context")

const version = "1"

// Keys of the map.
const (
	keyVersion             = "version"
	keyNQN                 = "nqn"
	keyNSID                = "nsid"
	keyNamespaceUUID       = "namespace-uuid"
	keyNamespaceNGUID      = "namespace-nguid"
	keyPortals             = "portals" // tcp://10.0.0.1:4420 rdma://[fd00::1]:4420
	keyHostNQN             = "host-nqn"
	keyAttachmentNamespace = "attachment-namespace"
	keyAttachmentName      = "attachment-name"
	keyAttachmentUID       = "attachment-uid"
	keyAttachmentID        = "attachment-id"
	keyFilesystemUUID      = "filesystem-uuid"
	keyFilesystem          = "filesystem-type"
	keyZeroed              = "zeroed"
	keyImported            = "imported"
	keyAdopt               = "adopt"
	keyNFSServer           = "nfs-server"
	keyRecordedType        = "recorded-filesystem-type"
	keyRecordedUUID        = "recorded-filesystem-uuid"
	keyRecordedAt          = "recorded-filesystem-formatted-at"
	keyTraceparent         = "traceparent"
	keyTargetKey           = "target-public-key"
	keyTLS                 = "tls"
	keyEncrypted           = "encrypted"
	keyMirror              = "mirror"
	keyAttachedAt          = "attached-at"
)

// Context is a publish context.
type Context struct {
	// NFSServer is where a dataset or a shared volume is mounted from. With it there is nothing of a device:
	// no namespace, portals or filesystem.
	NFSServer netip.Addr
	// Namespace is what the device must be.
	Namespace initiator.Identity
	// Portals are where the subsystem listens, and the only places to look.
	Portals []initiator.Portal
	// HostNQN is the host that the target admits; a node with another one must
	// not connect.
	HostNQN string
	// TargetKey is the public key of the storage node or of a shared volume's server, if that demands authentication.
	TargetKey string
	// TLS: the portals accept nothing else.
	TLS bool
	// Encrypted: the device holds the volume inside LUKS.
	Encrypted bool
	// Attachment is the object that admits it, and carries the format record. If that is a mirror, there
	// is nothing of a namespace or a target: the node reads the replicas from the object.
	Attachment formatonce.AttachmentRef
	// AttachmentID is this lifetime of the attachment.
	AttachmentID string
	// FilesystemUUID is what a new filesystem gets (identity.FilesystemUUID).
	FilesystemUUID string
	// Filesystem is the type to format with, where the capability names none; empty means ext4.
	Filesystem filesystem.Type
	// Zeroed: the backend is known to return zeros for what was never written.
	Zeroed bool
	// Imported: somebody else made the filesystem, and the device is never formatted.
	Imported bool
	// Adopt: the volume was created raw. The node mounts the filesystem that it finds, and never formats it.
	Adopt bool
	// Recorded is the finished format record; the zero Record when none was
	// finished at the time of the publish. Unfinished ones do not travel.
	Recorded formatonce.Record
	// Traceparent is the W3C trace context of the provisioning; may be empty.
	Traceparent string
	// AttachedAt is when the attachment was made, by the API server's clock; may
	// be zero.
	AttachedAt time.Time
}

var (
	uuidPattern        = regexp.MustCompile(`^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$`)
	namePattern        = regexp.MustCompile(`^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$`)
	idPattern          = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,127}$`)
	traceparentPattern = regexp.MustCompile(`^[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}$`)
)

// MaxPortals bounds what one volume can make a node connect to.
const MaxPortals = 16

// Validate reports what is wrong; its errors are ErrMalformed.
func (c Context) Validate() error {
	if err := initiator.ValidateNQN(c.HostNQN); err != nil {
		return fmt.Errorf("%w: host: %w", ErrMalformed, err)
	}
	for _, field := range []struct {
		key, value string
		pattern    *regexp.Regexp
		optional   bool
	}{
		{keyAttachmentNamespace, c.Attachment.Namespace, namePattern, false},
		{keyAttachmentName, c.Attachment.Name, namePattern, false},
		{keyAttachmentUID, c.Attachment.UID, idPattern, false},
		{keyAttachmentID, c.AttachmentID, idPattern, false},
		{keyFilesystemUUID, c.FilesystemUUID, uuidPattern, c.IsNFS()},
		{keyTraceparent, c.Traceparent, traceparentPattern, true},
	} {
		if (field.value != "" || !field.optional) && !field.pattern.MatchString(field.value) {
			return fmt.Errorf("%w: %s %q does not match %s", ErrMalformed, field.key, field.value, field.pattern)
		}
	}
	if !c.IsNFS() {
		return c.validateDevice()
	}
	if a := c.NFSServer; a.Zone() != "" || a.IsUnspecified() || a.IsMulticast() {
		return fmt.Errorf("%w: %s %q is not the address of a host", ErrMalformed, keyNFSServer, a)
	}
	return c.validateKey()
}

// IsNFS reports whether the volume is a dataset or a shared volume.
func (c Context) IsNFS() bool { return c.NFSServer.IsValid() }

func (c Context) validateTarget() error {
	if err := c.Namespace.Validate(); err != nil {
		return fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	if n := len(c.Portals); n == 0 || n > MaxPortals {
		return fmt.Errorf("%w: %d portals, want 1 to %d", ErrMalformed, n, MaxPortals)
	}
	for _, p := range c.Portals {
		if err := p.Validate(); err != nil {
			return fmt.Errorf("%w: %w", ErrMalformed, err)
		}
	}
	return c.validateKey()
}

func (c Context) validateKey() error {
	if err := nodekey.CheckPublic(c.TargetKey); (c.TargetKey != "" || c.TLS) && err != nil {
		return fmt.Errorf("%w: %s: %w", ErrMalformed, keyTargetKey, err)
	}
	return nil
}

func (c Context) validateDevice() error {
	if err := c.validateTarget(); err != nil && !c.Attachment.Mirror {
		return err
	}
	if _, err := filesystem.ParseType(string(c.Filesystem)); c.Filesystem != "" && err != nil {
		return fmt.Errorf("%w: %s: %w", ErrMalformed, keyFilesystem, err)
	}
	if !c.Recorded.Finished() {
		return nil
	}
	if _, err := filesystem.ParseType(string(c.Recorded.Type)); err != nil {
		return fmt.Errorf("%w: %s: %w", ErrMalformed, keyRecordedType, err)
	}
	if !uuidPattern.MatchString(c.Recorded.UUID) {
		return fmt.Errorf("%w: %s %q is not a canonical UUID", ErrMalformed, keyRecordedUUID, c.Recorded.UUID)
	}
	return nil
}

// Encode writes a valid context as a map.
func (c Context) Encode() (map[string]string, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	m := map[string]string{
		keyVersion:             version,
		keyHostNQN:             c.HostNQN,
		keyAttachmentNamespace: c.Attachment.Namespace,
		keyAttachmentName:      c.Attachment.Name,
		keyAttachmentUID:       c.Attachment.UID,
		keyAttachmentID:        c.AttachmentID,
	}
	if c.Traceparent != "" {
		m[keyTraceparent] = c.Traceparent
	}
	if !c.AttachedAt.IsZero() {
		m[keyAttachedAt] = c.AttachedAt.UTC().Format(time.RFC3339)
	}
	if c.TargetKey != "" {
		m[keyTargetKey] = c.TargetKey
	}
	if c.IsNFS() {
		m[keyNFSServer] = c.NFSServer.String()
		return m, nil
	}
	if !c.Attachment.Mirror {
		m[keyNQN], m[keyNSID], m[keyNamespaceUUID] = c.Namespace.NQN, strconv.FormatUint(uint64(c.Namespace.NSID), 10), c.Namespace.UUID
		m[keyPortals] = strings.Join(initiator.PortalTexts(c.Portals), " ")
	}
	m[keyFilesystemUUID], m[keyZeroed] = c.FilesystemUUID, strconv.FormatBool(c.Zeroed)
	if c.Namespace.NGUID != "" {
		m[keyNamespaceNGUID] = c.Namespace.NGUID
	}
	if c.Filesystem != "" {
		m[keyFilesystem] = string(c.Filesystem)
	}
	for key, set := range c.flags() {
		if *set {
			m[key] = "true"
		}
	}
	if c.Recorded.Finished() {
		m[keyRecordedType] = string(c.Recorded.Type)
		m[keyRecordedUUID] = c.Recorded.UUID
		m[keyRecordedAt] = c.Recorded.FormattedAt.UTC().Format(time.RFC3339)
	}
	return m, nil
}

// flags are the keys that are "true" or absent.
func (c *Context) flags() map[string]*bool {
	return map[string]*bool{keyImported: &c.Imported, keyAdopt: &c.Adopt, keyTLS: &c.TLS, keyEncrypted: &c.Encrypted, keyMirror: &c.Attachment.Mirror}
}

// keysOf says which keys a map must have, and which it may.
func keysOf(m map[string]string) (required, optional []string) {
	required = []string{keyVersion, keyHostNQN, keyAttachmentNamespace, keyAttachmentName, keyAttachmentUID, keyAttachmentID}
	optional = []string{keyTraceparent, keyAttachedAt}
	if m[keyNFSServer] != "" {
		return append(required, keyNFSServer), append(optional, keyTargetKey)
	}
	optional = append(optional, keyFilesystem, keyAdopt, keyEncrypted, keyRecordedType, keyRecordedUUID, keyRecordedAt)
	if m[keyMirror] != "" {
		return append(required, keyMirror, keyFilesystemUUID, keyZeroed), optional
	}
	return append(required, keyNQN, keyNSID, keyNamespaceUUID, keyPortals, keyFilesystemUUID, keyZeroed),
		append(optional, keyNamespaceNGUID, keyImported, keyTargetKey, keyTLS)
}

// Decode reads what Encode writes, and nothing else.
func Decode(m map[string]string) (Context, error) {
	if err := checkShape(m); err != nil {
		return Context{}, err
	}
	c := Context{
		Namespace: initiator.Identity{NQN: m[keyNQN], UUID: m[keyNamespaceUUID], NGUID: m[keyNamespaceNGUID]},
		HostNQN:   m[keyHostNQN],
		Attachment: formatonce.AttachmentRef{
			Namespace: m[keyAttachmentNamespace], Name: m[keyAttachmentName], UID: m[keyAttachmentUID],
		},
		AttachmentID:   m[keyAttachmentID],
		FilesystemUUID: m[keyFilesystemUUID],
		Zeroed:         m[keyZeroed] == "true",
		Traceparent:    m[keyTraceparent],
		TargetKey:      m[keyTargetKey],
	}
	var err error
	if at := m[keyAttachedAt]; at != "" {
		if c.AttachedAt, err = time.Parse(time.RFC3339, at); err != nil {
			return Context{}, fmt.Errorf("%w: %s %q is not a time", ErrMalformed, keyAttachedAt, at)
		}
	}
	if m[keyNFSServer] == "" {
		return decodeDevice(c, m)
	}
	if c.NFSServer, err = netip.ParseAddr(m[keyNFSServer]); err != nil {
		return Context{}, fmt.Errorf("%w: %s %q is not an address", ErrMalformed, keyNFSServer, m[keyNFSServer])
	}
	return c, c.Validate()
}

func decodeDevice(c Context, m map[string]string) (Context, error) {
	for key, set := range c.flags() {
		if _, *set = m[key]; *set && m[key] != "true" {
			return Context{}, fmt.Errorf("%w: %s %q, want true or no such key", ErrMalformed, key, m[key])
		}
	}
	c.Filesystem = filesystem.Type(m[keyFilesystem])
	if v := m[keyZeroed]; v != "true" && v != "false" {
		return Context{}, fmt.Errorf("%w: %s %q, want true or false", ErrMalformed, keyZeroed, v)
	}
	var err error
	if c.Recorded, err = decodeRecord(m); err != nil {
		return Context{}, err
	}
	if c.Attachment.Mirror {
		return c, c.Validate()
	}
	nsid, err := strconv.ParseUint(m[keyNSID], 10, 32)
	if err != nil || strconv.FormatUint(nsid, 10) != m[keyNSID] {
		return Context{}, fmt.Errorf("%w: %s %q is not a number", ErrMalformed, keyNSID, m[keyNSID])
	}
	c.Namespace.NSID = uint32(nsid)
	if c.Portals, err = initiator.ParsePortals(strings.Split(m[keyPortals], " ")); err != nil {
		return Context{}, fmt.Errorf("%w: %s: %w", ErrMalformed, keyPortals, err)
	}
	return c, c.Validate()
}

// Traceparent is the trace context in a map that nobody has checked yet.
func Traceparent(m map[string]string) string { return m[keyTraceparent] }

func checkShape(m map[string]string) error {
	if v := m[keyVersion]; v != version {
		return fmt.Errorf("%w: version %q, this node reads %q", ErrMalformed, v, version)
	}
	required, optional := keysOf(m)
	for _, key := range slices.Sorted(maps.Keys(m)) {
		if !slices.Contains(required, key) && !slices.Contains(optional, key) {
			return fmt.Errorf("%w: unknown key %q", ErrMalformed, key)
		}
		if strings.ContainsFunc(m[key], func(r rune) bool { return r == ',' || r < ' ' || r > '~' }) {
			return fmt.Errorf("%w: %s %q holds a comma or a byte that is not printable ASCII", ErrMalformed, key, m[key])
		}
	}
	for _, key := range required {
		if m[key] == "" {
			return fmt.Errorf("%w: %s is missing", ErrMalformed, key)
		}
	}
	return nil
}

// decodeRecord is all three keys or none.
func decodeRecord(m map[string]string) (formatonce.Record, error) {
	present := 0
	for _, key := range []string{keyRecordedType, keyRecordedUUID, keyRecordedAt} {
		if m[key] != "" {
			present++
		}
	}
	if present == 0 {
		return formatonce.Record{}, nil
	}
	at, err := time.Parse(time.RFC3339, m[keyRecordedAt])
	if present != 3 || err != nil || at.IsZero() {
		return formatonce.Record{}, fmt.Errorf("%w: %s %q, %s %q, %s %q: want type, UUID and time", ErrMalformed,
			keyRecordedType, m[keyRecordedType], keyRecordedUUID, m[keyRecordedUUID], keyRecordedAt, m[keyRecordedAt])
	}
	return formatonce.Record{Type: filesystem.Type(m[keyRecordedType]), UUID: m[keyRecordedUUID], FormattedAt: at}, nil
}
