package standin

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"sync"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
)

const csiDir = kubeletDir + "/plugins/kubernetes.io/csi"

// volume is a PersistentVolume on one node, which its pods there share.
type volume struct {
	node *node
	pv   *corev1.PersistentVolume
	// users counts the pods that want it, and size is what the node has expanded it to. The cluster's mutex guards them.
	users int
	size  resource.Quantity

	// calls is held during a call of the plugin, and guards the rest.
	calls sync.Mutex
	// stagedIn is the boot in which it was staged. kubelet does not stage again for a second pod.
	stagedIn context.Context
	// mayBeStaged is set once a stage has succeeded, or has ended with an uncertain result.
	mayBeStaged bool
}

// nameOf is how the status of a Node names a volume.
func nameOf(pv *corev1.PersistentVolume) string {
	return "kubernetes.io/csi/" + pv.Spec.CSI.Driver + "^" + pv.Spec.CSI.VolumeHandle
}

func (v *volume) handle() string { return v.pv.Spec.CSI.VolumeHandle }

func (v *volume) block() bool {
	return ptr.Deref(v.pv.Spec.VolumeMode, "") == corev1.PersistentVolumeBlock
}

func (v *volume) stagingPath() string {
	if v.block() {
		return path.Join(csiDir, "volumeDevices/staging", v.pv.Name)
	}
	return fmt.Sprintf("%s/%s/%x/globalmount", csiDir, v.pv.Spec.CSI.Driver, sha256.Sum256([]byte(v.handle())))
}

// uncertain reports whether a call that failed may have had an effect, by kubelet's rule.
func uncertain(err error) bool {
	return slices.Contains([]codes.Code{codes.Canceled, codes.DeadlineExceeded, codes.Unavailable, codes.ResourceExhausted, codes.Aborted}, status.Code(err))
}

// capability has the volume's first access mode. group is the pod's fsGroup, if the plugin applies it.
func (v *volume) capability(p *plugin, group string) *csi.VolumeCapability {
	mode := csi.VolumeCapability_AccessMode_SINGLE_NODE_WRITER
	switch access := v.pv.Spec.AccessModes[0]; {
	case access == corev1.ReadOnlyMany:
		mode = csi.VolumeCapability_AccessMode_MULTI_NODE_READER_ONLY
	case access == corev1.ReadWriteMany:
		mode = csi.VolumeCapability_AccessMode_MULTI_NODE_MULTI_WRITER
	case !p.can(csi.NodeServiceCapability_RPC_SINGLE_NODE_MULTI_WRITER):
	case access == corev1.ReadWriteOncePod:
		mode = csi.VolumeCapability_AccessMode_SINGLE_NODE_SINGLE_WRITER
	default:
		mode = csi.VolumeCapability_AccessMode_SINGLE_NODE_MULTI_WRITER
	}
	c := &csi.VolumeCapability{AccessMode: &csi.VolumeCapability_AccessMode{Mode: mode}, AccessType: &csi.VolumeCapability_Block{Block: &csi.VolumeCapability_BlockVolume{}}}
	if !v.block() {
		c.AccessType = &csi.VolumeCapability_Mount{Mount: &csi.VolumeCapability_MountVolume{
			FsType: v.pv.Spec.CSI.FSType, MountFlags: v.pv.Spec.MountOptions, VolumeMountGroup: group,
		}}
	}
	return c
}

func (n *node) secret(ctx context.Context, ref *corev1.SecretReference) (map[string]string, error) {
	if ref == nil {
		return nil, nil
	}
	secret, err := n.Client.CoreV1().Secrets(ref.Namespace).Get(ctx, ref.Name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	fields := map[string]string{}
	for key, value := range secret.Data {
		fields[key] = string(value)
	}
	return fields, nil
}

// reportInUse writes the Node's volumesInUse. Kubernetes does not detach those from a node that is Ready.
func (n *node) reportInUse(ctx context.Context) error {
	n.reporting.Lock()
	defer n.reporting.Unlock()
	n.mutex.Lock()
	names, err := json.Marshal(slices.Sorted(maps.Keys(n.inUse)))
	n.mutex.Unlock()
	if err == nil {
		patch := fmt.Appendf(nil, `{"status":{"volumesInUse":%s}}`, names)
		_, err = n.Client.CoreV1().Nodes().Patch(ctx, n.Name, types.MergePatchType, patch, metav1.PatchOptions{}, "status")
	}
	return err
}

// awaitAttachment reports the volume as in use, waits until it is attached, and returns its publish context.
func (v *volume) awaitAttachment(ctx context.Context) (map[string]string, error) {
	n := v.node
	if err := n.reportInUse(ctx); err != nil {
		return nil, err
	}
	if err := n.until(ctx, func() bool {
		object, err := n.nodes.Get(n.Name)
		return err == nil && slices.ContainsFunc(object.Status.VolumesAttached, func(a corev1.AttachedVolume) bool { return string(a.Name) == nameOf(v.pv) })
	}); err != nil {
		return nil, err
	}
	name := fmt.Sprintf("csi-%x", sha256.Sum256([]byte(v.handle()+v.pv.Spec.CSI.Driver+n.Name)))
	attachment, err := n.Client.StorageV1().VolumeAttachments().Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	if attachment.DeletionTimestamp != nil || !attachment.Status.Attached {
		return nil, fmt.Errorf("VolumeAttachment %s is not attached", name)
	}
	return attachment.Status.AttachmentMetadata, nil
}

// stage stages the volume unless that was done in this boot. The caller holds calls.
func (v *volume) stage(boot context.Context, p *plugin, publishContext map[string]string, group string) error {
	if v.stagedIn == boot {
		return nil
	}
	secrets, err := v.node.secret(boot, v.pv.Spec.CSI.NodeStageSecretRef)
	if err != nil {
		return err
	}
	if _, err := v.node.Guest.Output(boot, "mkdir", "-p", "--", v.stagingPath()); err != nil {
		return err
	}
	_, err = p.NodeStageVolume(boot, &csi.NodeStageVolumeRequest{
		VolumeId: v.handle(), StagingTargetPath: v.stagingPath(), VolumeCapability: v.capability(p, group),
		PublishContext: publishContext, VolumeContext: v.pv.Spec.CSI.VolumeAttributes, Secrets: secrets,
	})
	v.mayBeStaged = v.mayBeStaged || err == nil || uncertain(err)
	if err == nil {
		v.stagedIn = boot
	}
	return err
}

// release gives up one pod's use. After the last it unstages the volume and lets Kubernetes detach it.
func (v *volume) release(ctx context.Context) {
	n := v.node
	n.change(func() { v.users-- })
	n.persist(ctx, "unstage "+v.pv.Name, func(boot context.Context) error {
		v.calls.Lock()
		defer v.calls.Unlock()
		var wanted bool
		if n.change(func() { wanted = v.users > 0 }); wanted {
			return nil
		}
		if err := v.unstage(boot); err != nil {
			return err
		}
		n.change(func() {
			if v.users == 0 && n.inUse[nameOf(v.pv)] == v {
				delete(n.inUse, nameOf(v.pv))
			}
		})
		return n.reportInUse(boot)
	})
}

func (v *volume) unstage(boot context.Context) error {
	if !v.mayBeStaged {
		return nil
	}
	p, err := v.node.awaitPlugin(boot)
	if err != nil {
		return err
	}
	v.stagedIn = nil
	if _, err := p.NodeUnstageVolume(boot, &csi.NodeUnstageVolumeRequest{VolumeId: v.handle(), StagingTargetPath: v.stagingPath()}); err != nil {
		return err
	}
	// This fails if the plugin has left a mount or a file there.
	_, err = v.node.Guest.Output(boot, append([]string{"rm", "-df", "--"}, v.directories()...)...)
	v.mayBeStaged = err != nil
	return err
}
