package explain

import (
	"regexp"
	"strings"

	"github.com/distort-io/distort/modules/api/errortext"
)

// sign is a phrase in an error message, with the boundary and component that it points to.
type sign struct {
	text     string
	boundary Boundary
	owner    Component
}

// stageSigns are the errors of distort-csi's node service, and of the kubelet
// when it finds no such service. Errors cross the kubelet as text alone.
var stageSigns = []sign{
	{"not found in the list of registered CSI drivers", Connection, CSINode},
	{errortext.TargetRefused, Access, Agent},
	{errortext.KeyRejected, Access, Agent},
	{errortext.PassphraseRefused, Mount, User},
	{errortext.TargetUnreachable, Connection, CSINode},
	{errortext.NFSServer, Connection, CSINode},
	{errortext.HostUnsupported, Connection, CSINode},
	{errortext.SubsystemForeign, Connection, CSINode},
	{errortext.NamespacesSeen, Connection, CSINode},
	{errortext.NamespaceAmbiguous, Connection, CSINode},
	{errortext.DeviceChanged, Connection, CSINode},
	{errortext.Connect, Connection, CSINode},
	{errortext.DeviceRefused, Mount, CSINode},
	{errortext.RecordUnavailable, Mount, CSINode},
}

// createSigns are what distort-csi says of a volume that it waited for: the
// condition that was False, or who has not answered.
var createSigns = []sign{
	{"Placed=False", Placement, Manager},
	{"ClaimAuthorized=False", Storage, Agent},
	{"Provisioned=False", Storage, Agent},
	{"Exported=False", Export, Agent},
	{errortext.AwaitsManager, Placement, Manager},
	{errortext.AwaitsAgent, Storage, Agent},
	{"code = ResourceExhausted", Placement, Manager},
	{"code = InvalidArgument", Claim, User},
	{"code = OutOfRange", Claim, User},
	{"code = AlreadyExists", Claim, User},
}

// sidecarLacksSecret is in the refusal that a sidecar gets when it reads a Secret of a class.
const sidecarLacksSecret = `csi-controller" cannot get resource "secrets"`

// classify returns the first sign that the message contains, or the fallback.
func classify(message string, signs []sign, fallback sign) sign {
	for _, s := range signs {
		if strings.Contains(message, s.text) {
			return s
		}
	}
	return fallback
}

// grpcError matches how sidecars and kubelet write an error of a CSI call.
var grpcError = regexp.MustCompile(`rpc error: code = (\w+) desc = `)

// codeIn is the gRPC code in a message, else the other reason.
func codeIn(message, otherwise string) string {
	if m := grpcError.FindStringSubmatch(message); m != nil {
		return m[1]
	}
	return otherwise
}

// plain is a message without the wrapping of gRPC.
func plain(message string) string {
	return strings.TrimSpace(grpcError.ReplaceAllString(message, ""))
}
