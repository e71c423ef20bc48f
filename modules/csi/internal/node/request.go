package node

import (
	"cmp"
	"path/filepath"
	"strings"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/layer"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
	"github.com/distort-io/distort/modules/csi/internal/request/volumecontext"
)

type publishRequest struct {
	layer.Volume
	stage  layer.Request
	target layer.Target
	// group is the pod's fsGroup, where kubelet leaves that to the driver.
	group *int
}

type pathRequest struct {
	layer.Volume
	path string
}

// stageFields are those that a stage and a publish have in common.
type stageFields interface {
	GetVolumeId() string
	GetStagingTargetPath() string
	GetVolumeCapability() *csi.VolumeCapability
	GetPublishContext() map[string]string
	GetVolumeContext() map[string]string
	GetSecrets() map[string]string
}

// parseStage reads how a volume is to be staged. Most classes name no Secret for a publish, which then needs none.
func (s *Server) parseStage(req stageFields, needsSecret bool) (v layer.Volume, r layer.Request, err error) {
	at, err := parsePathRequest(req.GetVolumeId(), "staging_target_path", req.GetStagingTargetPath())
	if err != nil {
		return v, r, err
	}
	if r, err = parseUse(req.GetVolumeCapability(), req.GetPublishContext()); err != nil {
		return v, r, err
	}
	r.StagingPath = at.path
	if r.Context, err = volumecontext.Decode(req.GetVolumeContext()); err != nil {
		return v, r, invalidf("volume_context: %w", err)
	}
	if at.Handle().Shared {
		r.MountFlags = filesystem.ClientOptions(r.MountFlags)
	} else if r.Context.ForNFSServer {
		r.MountFlags = filesystem.ServerOptions(r.MountFlags)
	}
	// Checked again when the filesystem turns out to be another.
	if _, err := filesystem.ParseMountOptions(cmp.Or(r.FSType, r.Publish.Recorded.Type, filesystem.Ext4), r.MountFlags); err != nil {
		return v, r, invalidf("mount_flags: %w", err)
	}
	if r.Publish.Encrypted {
		if r.Passphrases, err = luks.ParsePassphrases(req.GetSecrets()); err != nil && needsSecret {
			return v, r, err
		}
	}
	return at.Volume, r, checkContext(s.host.NodeID, at.Volume, r.Publish)
}

func (s *Server) parsePublish(req *csi.NodePublishVolumeRequest) (r publishRequest, err error) {
	at, err := parsePathRequest(req.GetVolumeId(), "target_path", req.GetTargetPath())
	if err != nil {
		return r, err
	}
	if at.path == req.GetStagingTargetPath() {
		return r, invalidf("target_path and staging_target_path are both %q", at.path)
	}
	if r.Volume, r.stage, err = s.parseStage(req, false); err != nil {
		return r, err
	}
	c := req.GetVolumeCapability()
	r.target = layer.Target{
		Path: at.path, ReadOnly: r.stage.ReadOnly || req.GetReadonly(),
		Only: c.GetAccessMode().GetMode() == csi.VolumeCapability_AccessMode_SINGLE_NODE_SINGLE_WRITER,
	}
	r.group, err = parseGroup(c.GetMount().GetVolumeMountGroup())
	return r, err
}

// checkContext refuses a publish context that is not of this volume or not for this node.
// All of it is derived, so a context of another volume cannot pass.
func checkContext(nodeID string, v layer.Volume, c publishcontext.Context) error {
	host, subsystem := identity.HostNQN(nodeID), v.NQN()
	if unique := identity.AttachmentHostNQN(nodeID, c.AttachmentID); c.HostNQN == unique {
		host = unique
	}
	if dedicated := identity.AttachmentNQN(subsystem, host); c.Namespace.NQN == dedicated {
		subsystem = dedicated
	}
	checks := []struct{ what, got, want string }{
		{"host NQN", c.HostNQN, host},
		{"filesystem UUID", c.FilesystemUUID, identity.FilesystemUUID(v.UID)},
		{"subsystem NQN", c.Namespace.NQN, subsystem},
		{"namespace UUID", c.Namespace.UUID, identity.NamespaceUUID(v.UID)},
	}
	switch {
	case v.CreatedAsMirror() && !c.Attachment.Mirror, v.Handle().Shared && !c.IsNFS():
		return refusef(codes.FailedPrecondition, "publish_context: it is not for the kind of volume %s", v.ID)
	case c.IsNFS():
		checks = checks[:1]
	case c.Attachment.Mirror:
		checks = checks[:2]
	}
	for _, check := range checks {
		if check.got != check.want {
			return refusef(codes.FailedPrecondition, "publish_context: %s is %s, for volume %s on node %s it must be %s",
				check.what, check.got, v.ID, nodeID, check.want)
		}
	}
	return nil
}

func parsePathRequest(id, field, path string) (pathRequest, error) {
	v, err := parseVolume(id)
	if err != nil {
		return pathRequest{}, err
	}
	p, err := parsePath(field, path)
	return pathRequest{Volume: v, path: p}, err
}

// parseVolume accepts the handles of volumes; their grammar does not allow a
// path.
func parseVolume(id string) (layer.Volume, error) {
	if id == "" {
		return layer.Volume{}, invalidf("volume_id is missing")
	}
	h, err := handle.Parse(id)
	if err != nil {
		return layer.Volume{}, invalidf("volume_id: %w", err)
	}
	if h.Kind != handle.NVMePartition && h.Kind != handle.Volume && h.Kind != handle.VolumeMirror {
		return layer.Volume{}, invalidf("volume_id %q is the handle of a %s", id, h.Kind)
	}
	return layer.VolumeOf(h), nil
}

// parsePlace reads the volume and the path of a request about a volume that is
// in use. What cannot be a volume, or a place of one, is not found (CSI spec,
// NodeGetVolumeStats Errors).
func parsePlace(id, path string) (pathRequest, error) {
	switch {
	case id == "":
		return pathRequest{}, invalidf("volume_id is missing")
	case path == "":
		return pathRequest{}, invalidf("volume_path is missing")
	}
	r, err := parsePathRequest(id, "volume_path", path)
	if err != nil {
		return pathRequest{}, refusef(codes.NotFound, "no such volume here: %w", err)
	}
	return r, nil
}

// maxPath is PATH_MAX without the final NUL.
const maxPath = 4095

func parsePath(field, path string) (string, error) {
	switch {
	case path == "":
		return "", invalidf("%s is missing", field)
	case len(path) > maxPath:
		return "", invalidf("%s has %d bytes, at most %d", field, len(path), maxPath)
	case strings.ContainsRune(path, 0):
		return "", invalidf("%s %q holds a NUL byte", field, path)
	case !filepath.IsAbs(path):
		return "", invalidf("%s %q is not absolute", field, path)
	case filepath.Clean(path) != path:
		return "", invalidf("%s %q is not canonical, which would be %q", field, path, filepath.Clean(path))
	case path == "/":
		return "", invalidf("%s is the root directory", field)
	}
	return path, nil
}

func parseUse(c *csi.VolumeCapability, publish map[string]string) (layer.Request, error) {
	access, err := request.ParseCapability(c)
	if err != nil {
		return layer.Request{}, invalidf("volume_capability: %w", err)
	}
	u := layer.Request{
		Block: access.Type == v1alpha1.AccessBlock, FSType: filesystem.Type(access.Filesystem),
		MountFlags: c.GetMount().GetMountFlags(), ReadOnly: access.Mode == v1alpha1.ReadOnlyMany, ManyWriters: access.Mode == v1alpha1.ReadWriteMany,
	}
	if _, err := parseGroup(c.GetMount().GetVolumeMountGroup()); err != nil {
		return layer.Request{}, err
	}
	if len(publish) == 0 {
		return layer.Request{}, invalidf("publish_context is missing")
	}
	if u.Publish, err = publishcontext.Decode(publish); err != nil {
		return layer.Request{}, invalidf("publish_context: %w", err)
	}
	if _, err := access.Over(u.Publish.IsNFS()); err != nil {
		return layer.Request{}, invalidf("volume_capability: %w", err)
	}
	u.FSType = cmp.Or(u.FSType, u.Publish.Filesystem)
	if u.Publish.IsNFS() {
		u.FSType = filesystem.NFS
	}
	return u, nil
}
