package medium

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Label is written before or with its volume or snapshot, and only its Binding changes. Its text is "1" and the fields in
// this order, joined by "_", which no Kubernetes name has. Empty fields at the end are left out, and a
// reader ignores further ones. Only NFSExport has characters that SPDK's names and LVM's tags cannot.
type Label struct {
	// UID and Name are those in its handle.
	UID  types.UID
	Name string
	// Created is in seconds since 1970.
	Created int64
	// Transport, AccessMode, Filesystem and Security of a snapshot are those of its source. A raw volume and a
	// dataset have no Filesystem.
	Transport  v1alpha1.Transport
	AccessMode v1alpha1.AccessMode
	Filesystem v1alpha1.FilesystemType
	// RequestedBy is the PersistentVolumeClaim or VolumeSnapshot, if known.
	RequestedBy types.NamespacedName
	// SourceUID and SourceName are those of a snapshot's volume.
	SourceUID  types.UID
	SourceName string
	// EncryptionSecret is a name, not a key.
	EncryptionSecret string
	// NFSExport is written as its access mode, its root squash and its networks, joined by commas.
	NFSExport *v1alpha1.NFSExport
	// Security is written as its authentication, "tls" and "luks", as far as they are set, joined by dots.
	Security v1alpha1.Security
	// ParentUID and ParentName are those in the handle of the replicated volume or snapshot that it belongs to.
	ParentUID  types.UID
	ParentName string
	// Binding is added by Relabel, and is written in base64 with "." and "-" as the last two digits.
	Binding *Binding
}

const (
	version   = "1"
	separator = "_"
	fields    = 17
	// exportField is the only one that is no word.
	exportField = 12
	tls, luks   = "tls", "luks"
)

var (
	// word admits every name of Kubernetes, and nothing that a terminal or a command would interpret.
	word        = regexp.MustCompile(`^[A-Za-z0-9.-]{0,253}$`)
	requestedBy = regexp.MustCompile(`^([a-z0-9-]{1,63})/([a-z0-9.-]{1,253})$`)
	nfsExport   = regexp.MustCompile(`^(ro|rw),(true|false)(,[0-9a-fA-F.:/]{1,49})+$`)
)

// LabelOf returns the label of a volume.
func LabelOf(v v1alpha1.Slice) Label {
	l := Label{
		UID: v1alpha1.OriginalUID(v), Name: v.GetName(), Created: max(0, v.GetCreationTimestamp().Unix()),
		Transport: v.GetTransport(), AccessMode: v.GetAccessMode(), Filesystem: v.GetFilesystem(), RequestedBy: requester(v.GetAnnotations()),
		Security: v1alpha1.SecurityOf(v),
	}
	if parent, ok := v1alpha1.ReplicaOf(v); ok {
		l.ParentUID, l.ParentName = types.UID(parent.UID), parent.Name
	}
	stored := model.StorageOf(v)
	l.NFSExport = stored.NFSExport
	if stored.Encryption != nil {
		l.EncryptionSecret = stored.Encryption.SecretName
	}
	return l
}

// SnapshotLabelOf returns the label of a snapshot.
func SnapshotLabelOf(s *v1alpha1.Snapshot, source v1alpha1.Slice) Label {
	parent, _ := v1alpha1.ReplicaOf(s)
	return Label{
		UID: v1alpha1.OriginalUID(s), Name: s.Name, Created: max(0, s.CreationTimestamp.Unix()),
		Transport: source.GetTransport(), AccessMode: source.GetAccessMode(), Filesystem: source.GetFilesystem(),
		RequestedBy: requester(s.Annotations), SourceUID: v1alpha1.OriginalUID(source), SourceName: source.GetName(),
		Security: v1alpha1.SecurityOf(source), ParentUID: types.UID(parent.UID), ParentName: parent.Name,
	}
}

func requester(annotations map[string]string) types.NamespacedName {
	if m := requestedBy.FindStringSubmatch(annotations[v1alpha1.RequestedByAnnotation]); m != nil {
		return types.NamespacedName{Namespace: m[1], Name: m[2]}
	}
	return types.NamespacedName{}
}

// Retired reports whether its Binding says so.
func (l Label) Retired() bool { return l.Binding != nil && l.Binding.Retired }

// String is the text on the medium.
func (l Label) String() string {
	var export []string
	if e := l.NFSExport; e != nil {
		export = append([]string{string(cmp.Or(e.AccessMode, v1alpha1.NFSReadWrite)), strconv.FormatBool(e.RootSquash == nil || *e.RootSquash)}, e.CIDRs...)
	}
	return strings.TrimRight(strings.Join([]string{
		version, string(l.UID), l.Name, strconv.FormatInt(l.Created, 10), string(l.Transport), string(l.AccessMode), string(l.Filesystem),
		l.RequestedBy.Namespace, l.RequestedBy.Name, string(l.SourceUID), l.SourceName, l.EncryptionSecret, strings.Join(export, ","),
		securityText(l.Security), string(l.ParentUID), l.ParentName, l.Binding.field(),
	}, separator), separator)
}

// ParseLabel reads the label of the volume or snapshot with this name on the medium. It reports false
// for anything else, such as the label of a former volume in the same place.
func ParseLabel(text, name string) (Label, bool) {
	f := append(strings.Split(text, separator), make([]string, fields)...)[:fields]
	created, err := strconv.ParseInt(f[3], 10, 64)
	export := f[exportField]
	switch {
	case f[0] != version, err != nil, name != identity.ExternalID(f[1]) && name != identity.SnapshotID(f[1]),
		slices.ContainsFunc(slices.Concat(f[:exportField], f[14:16]), func(s string) bool { return !word.MatchString(s) }),
		export != "" && !nfsExport.MatchString(export):
		return Label{}, false
	}
	l := Label{
		UID: types.UID(f[1]), Name: f[2], Created: created,
		Transport: v1alpha1.Transport(f[4]), AccessMode: v1alpha1.AccessMode(f[5]), Filesystem: v1alpha1.FilesystemType(f[6]),
		RequestedBy: types.NamespacedName{Namespace: f[7], Name: f[8]}, SourceUID: types.UID(f[9]), SourceName: f[10], EncryptionSecret: f[11],
		Security: parseSecurity(f[13]), ParentUID: types.UID(f[14]), ParentName: f[15],
	}
	if binding, err := bindingEncoding.DecodeString(f[16]); err == nil {
		l.Binding = parseBinding(binding)
	}
	if export != "" {
		e := strings.Split(export, ",")
		l.NFSExport = &v1alpha1.NFSExport{AccessMode: v1alpha1.NFSAccessMode(e[0]), RootSquash: new(e[1] == "true"), CIDRs: e[2:]}
	}
	return l, true
}

func securityText(s v1alpha1.Security) string {
	words := []string{string(s.Authentication)}
	if s.TLS {
		words = append(words, tls)
	}
	if s.Encrypted {
		words = append(words, luks)
	}
	return strings.TrimPrefix(strings.Join(words, "."), ".")
}

// parseSecurity ignores words that a later version may add.
func parseSecurity(text string) (s v1alpha1.Security) {
	for word := range strings.SplitSeq(text, ".") {
		switch mode := v1alpha1.Authentication(word); mode {
		case v1alpha1.AuthenticationRequired, v1alpha1.AuthenticationPreferred, v1alpha1.AuthenticationOff:
			s.Authentication = mode
		}
		s.TLS, s.Encrypted = s.TLS || word == tls, s.Encrypted || word == luks
	}
	return s
}
