package medium

import (
	"encoding/base64"
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Binding is the part of a volume's label that follows its PersistentVolume. Its JSON has short keys, because
// space on the medium is scarce.
type Binding struct {
	// Claim is the PersistentVolumeClaim, as "namespace/name".
	Claim string `json:"c,omitempty"`
	// Since is when the claim was bound, in seconds since 1970. Of two volumes for one claim, the later one is right.
	Since int64 `json:"t,omitempty"`
	// AccessModes, VolumeMode and FSType are absent where the rest of the label has them.
	AccessModes []v1alpha1.AccessMode `json:"a,omitempty"`
	VolumeMode  string                `json:"v,omitempty"`
	FSType      string                `json:"f,omitempty"`
	// AttributesClass is the name of the VolumeAttributesClass.
	AttributesClass string `json:"ac,omitempty"`
	// StageSecret has the passphrase of LUKS, and is given as "namespace/name".
	StageSecret string `json:"s,omitempty"`
	// MountOptions and Attributes are what the StorageClass has put into the PersistentVolume.
	MountOptions []string          `json:"m,omitempty"`
	Attributes   map[string]string `json:"p,omitempty"`
	// RateLimits, IOLimits, Replicas, MinCurrentReplicas and ReplaceAfterSeconds are those of the volume's spec.
	RateLimits          v1alpha1.RateLimits `json:"l,omitzero"`
	IOLimits            v1alpha1.IOLimits   `json:"io,omitzero"`
	Replicas            int32               `json:"r,omitempty"`
	MinCurrentReplicas  int32               `json:"mr,omitempty"`
	ReplaceAfterSeconds int32               `json:"ra,omitempty"`
	// Retired is true for a replica that has left its volume, and only stays for its snapshots. Its data is outdated.
	Retired bool `json:"d,omitempty"`
	// Partial is true if StageSecret, MountOptions and Attributes were left out, because the label had no space for them.
	Partial bool `json:"x,omitempty"`
}

// The most bytes that every backend can store.
const maxLabel, maxBinding = 1000, 690

// bindingEncoding has only characters that SPDK's names and LVM's tags can have.
var bindingEncoding = base64.NewEncoding("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789.-").WithPadding(base64.NoPadding)

// BindingOf reads v1alpha1.BindingAnnotation. It returns nil without a valid one.
func BindingOf(o metav1.Object) *Binding {
	return parseBinding([]byte(o.GetAnnotations()[v1alpha1.BindingAnnotation]))
}

func parseBinding(text []byte) *Binding {
	b := &Binding{}
	if len(text) == 0 || json.Unmarshal(text, b) != nil || b.Claim != "" && !requestedBy.MatchString(b.Claim) {
		return nil
	}
	return b
}

// String is the value of v1alpha1.BindingAnnotation.
func (b Binding) String() string {
	text, _ := json.Marshal(b) // each of its types can be marshalled
	return string(text)
}

func (b *Binding) field() string {
	if b == nil {
		return ""
	}
	return bindingEncoding.EncodeToString([]byte(b.String()))
}

// Relabel returns the text that a volume's label should have, given the one that it has. Only the Binding of a label
// changes, until it is retired. A volume of a release without labels gets a whole one.
func Relabel(text string, v v1alpha1.Slice) string {
	l, ok := ParseLabel(text, Name(v))
	if !ok {
		l, ok = ParseLabel(LabelOf(v).String(), Name(v))
	}
	if l.Retired() {
		return text
	}
	if l.Binding = BindingOf(v); !ok || l.Binding == nil {
		return text
	}
	fits := func() bool { return len(l.String()) <= maxLabel && len(l.Binding.field()) <= maxBinding }
	if b := l.Binding; !fits() {
		b.StageSecret, b.MountOptions, b.Attributes, b.Partial = "", nil, nil, true
	}
	if !fits() {
		l.Binding = &Binding{Claim: l.Binding.Claim, Since: l.Binding.Since, Partial: true}
	}
	if !fits() {
		return text
	}
	return l.String()
}
