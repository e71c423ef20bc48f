package standin

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"

	"github.com/container-storage-interface/spec/lib/go/csi"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// mount is a volume as one pod uses it.
type mount struct {
	*volume
	pod      *pod
	claim    string
	readOnly bool
	// publishedIn and mayBePublished are as those of a stage.
	publishedIn    context.Context
	mayBePublished bool
}

// claimOf returns the claim that a volume of the pod uses, or nil if it uses none.
func (p *pod) claimOf(v corev1.Volume) *corev1.PersistentVolumeClaimVolumeSource {
	if v.Ephemeral != nil {
		return &corev1.PersistentVolumeClaimVolumeSource{ClaimName: p.object.Name + "-" + v.Name}
	}
	return v.PersistentVolumeClaim
}

// newMount finds the PersistentVolume behind a volume of the pod, and counts the pod as its user until release.
func newMount(ctx context.Context, p *pod, v corev1.Volume) (*mount, error) {
	n, source := p.node, p.claimOf(v)
	claim, err := n.Client.CoreV1().PersistentVolumeClaims(p.object.Namespace).Get(ctx, source.ClaimName, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	if v.Ephemeral != nil && !metav1.IsControlledBy(claim, p.object) {
		return nil, fmt.Errorf("PVC %s/%s was not created for %s (pod is not owner)", claim.Namespace, claim.Name, p)
	}
	pv, err := n.Client.CoreV1().PersistentVolumes().Get(ctx, claim.Spec.VolumeName, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	if pv.Spec.CSI == nil {
		return nil, unsupported("PersistentVolumes without a CSI driver")
	}
	m := &mount{pod: p, claim: claim.Name, readOnly: source.ReadOnly || pv.Spec.CSI.ReadOnly}
	n.change(func() {
		if n.inUse[nameOf(pv)] == nil {
			n.inUse[nameOf(pv)] = &volume{node: n, pv: pv, size: *claim.Status.Capacity.Storage()}
		}
		m.volume = n.inUse[nameOf(pv)]
		m.users++
	})
	return m, nil
}

func (m *mount) target() string {
	if m.block() {
		return path.Join(m.publishDir(), string(m.pod.object.UID))
	}
	return path.Join(m.pod.dir(), "volumes/kubernetes.io~csi", m.pv.Name, "mount")
}

// setUp waits for the attachment, stages, publishes, and maps a raw volume.
func (m *mount) setUp(boot, ctx context.Context) error {
	if m.publishedIn == boot {
		return nil
	}
	n := m.node
	publishContext, err := m.awaitAttachment(ctx)
	if err != nil {
		return fmt.Errorf("MountVolume.WaitForAttach failed for volume %q : %w", m.pv.Name, err)
	}
	p, err := n.awaitPlugin(ctx)
	if err != nil {
		return err
	}
	group := ""
	if security := m.pod.object.Spec.SecurityContext; security != nil && security.FSGroup != nil && !m.block() {
		if group = strconv.FormatInt(*security.FSGroup, 10); !p.can(csi.NodeServiceCapability_RPC_VOLUME_MOUNT_GROUP) {
			return unsupported("fsGroup, unless the plugin applies it (csiNode.fsGroup=Always)")
		}
	}
	m.calls.Lock()
	defer m.calls.Unlock()
	if _, err := n.Guest.Output(boot, "mkdir", "-p", "--", path.Dir(m.target())); err != nil {
		return err
	}
	if err := m.stage(boot, p, publishContext, group); err != nil {
		return fmt.Errorf("MountVolume.MountDevice failed for volume %q : %w", m.pv.Name, err)
	}
	secrets, err := n.secret(boot, m.pv.Spec.CSI.NodePublishSecretRef)
	if err != nil {
		return err
	}
	_, err = p.NodePublishVolume(boot, &csi.NodePublishVolumeRequest{
		VolumeId: m.handle(), StagingTargetPath: m.stagingPath(), TargetPath: m.target(), VolumeCapability: m.capability(p, group),
		Readonly: m.readOnly, PublishContext: publishContext, VolumeContext: m.pv.Spec.CSI.VolumeAttributes, Secrets: secrets,
	})
	m.mayBePublished = m.mayBePublished || err == nil || uncertain(err)
	if err != nil {
		return fmt.Errorf("MountVolume.SetUp failed for volume %q : %w", m.pv.Name, err)
	}
	if err := m.mapDevice(boot); err != nil {
		return fmt.Errorf("MapVolume.MapBlockVolume failed for volume %q : %w", m.pv.Name, err)
	}
	m.publishedIn = boot
	return nil
}

func (m *mount) unpublish(boot context.Context) error {
	if !m.mayBePublished {
		return nil
	}
	if err := m.unmapDevice(boot); err != nil {
		return fmt.Errorf("UnmapVolume.UnmapBlockVolume failed for volume %q : %w", m.pv.Name, err)
	}
	p, err := m.node.awaitPlugin(boot)
	if err != nil {
		return err
	}
	m.calls.Lock()
	defer m.calls.Unlock()
	_, err = p.NodeUnpublishVolume(boot, &csi.NodeUnpublishVolumeRequest{VolumeId: m.handle(), TargetPath: m.target()})
	m.mayBePublished = err != nil
	return err
}

// keepExpanded does the node's part of each expansion, until ctx ends.
func (m *mount) keepExpanded(boot, ctx context.Context) {
	n := m.node
	var size resource.Quantity
	due := func() bool {
		pv, err := n.volumes.Get(m.pv.Name)
		if err != nil {
			return false
		}
		claim, err := n.claims.PersistentVolumeClaims(m.pod.object.Namespace).Get(m.claim)
		if size = *pv.Spec.Capacity.Storage(); err != nil || size.Cmp(m.size) <= 0 {
			return false
		}
		// Another node may have completed the claim of a shared volume.
		_, needless := claim.Annotations["volume.kubernetes.io/node-expansion-not-required"]
		return slices.ContainsFunc(claim.Status.Conditions, awaitsNode) || !needless && size.Cmp(*claim.Status.Capacity.Storage()) <= 0
	}
	for n.until(ctx, due) == nil {
		retry(ctx, "expand "+m.pv.Name, func() error {
			if err := m.expand(boot, size); err != nil {
				return m.pod.warn("VolumeResizeFailed", err)
			}
			n.change(func() { m.size = size })
			return nil
		})
	}
}

func awaitsNode(c corev1.PersistentVolumeClaimCondition) bool {
	return c.Type == corev1.PersistentVolumeClaimFileSystemResizePending
}

func (m *mount) expand(boot context.Context, size resource.Quantity) error {
	n := m.node
	p, err := n.awaitPlugin(boot)
	if err != nil {
		return err
	}
	secrets, err := n.secret(boot, m.pv.Spec.CSI.NodeExpandSecretRef)
	if err != nil {
		return err
	}
	m.calls.Lock()
	defer m.calls.Unlock()
	if _, err := p.NodeExpandVolume(boot, &csi.NodeExpandVolumeRequest{
		VolumeId: m.handle(), VolumePath: m.target(), StagingTargetPath: m.stagingPath(), VolumeCapability: m.capability(p, ""),
		CapacityRange: &csi.CapacityRange{RequiredBytes: size.Value()}, Secrets: secrets,
	}); err != nil {
		return err
	}
	claims := n.Client.CoreV1().PersistentVolumeClaims(m.pod.object.Namespace)
	claim, err := claims.Get(boot, m.claim, metav1.GetOptions{})
	if err != nil {
		return err
	}
	claim.Status.Capacity[corev1.ResourceStorage], claim.Status.AllocatedResourceStatuses = size, nil
	claim.Status.Conditions = slices.DeleteFunc(claim.Status.Conditions, func(c corev1.PersistentVolumeClaimCondition) bool {
		return awaitsNode(c) || c.Type == corev1.PersistentVolumeClaimResizing
	})
	_, err = claims.UpdateStatus(boot, claim, metav1.UpdateOptions{})
	return err
}
