package standin

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/e2e/internal/lab/guest/container"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
	"github.com/distort-io/distort/e2e/internal/lab/layers"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// tokenSeconds is longer than a lab lasts, since nothing renews a token.
const tokenSeconds = 90 * 24 * 3600

func unsupported(what string) error {
	return fmt.Errorf("the fast lab has no %s: use the full lab", what)
}

// describe translates a container of a pod's spec.
func (c *process) describe(ctx context.Context, image layers.Image) (container.Spec, error) {
	pod := c.pod.object
	spec := container.Spec{Hostname: pod.Name[:min(len(pod.Name), 63)]}
	if c.spec.RestartPolicy != nil {
		return spec, unsupported("sidecar containers")
	}
	if pod.Spec.HostNetwork {
		spec.Hostname = pod.Spec.NodeName
	}
	for _, layer := range image.Layers {
		spec.Layers = append(spec.Layers, path.Join(guestspec.ImagesDir, layer))
	}
	if err := c.setCommand(&spec, image); err != nil {
		return spec, err
	}
	if err := c.setUser(&spec, image); err != nil {
		return spec, err
	}
	if c.leavesMessage() {
		if _, err := c.pod.node.Guest.Output(ctx, "install", "-D", "-m", "666", "/dev/null", c.messageFile()); err != nil {
			return spec, err
		}
		spec.Mounts = append(spec.Mounts, container.Mount{Source: c.messageFile(), Target: c.spec.TerminationMessagePath})
	}
	for _, d := range c.spec.VolumeDevices {
		spec.Devices = append(spec.Devices, container.Mount{Source: c.pod.mounts[d.Name].deviceLink(), Target: d.DevicePath})
	}
	for _, m := range c.spec.VolumeMounts {
		if err := c.addVolume(ctx, &spec, m); err != nil {
			return spec, fmt.Errorf("volume %s: %w", m.Name, err)
		}
	}
	return spec, nil
}

func (c *process) setCommand(spec *container.Spec, image layers.Image) error {
	pod := c.pod.object
	fields := map[string]string{
		"metadata.name": pod.Name, "metadata.namespace": pod.Namespace, "spec.nodeName": pod.Spec.NodeName,
		"status.hostIP": c.pod.node.Address, "status.podIP": c.pod.address,
	}
	spec.Env = append(slices.Clone(image.Config.Env), "HOSTNAME="+spec.Hostname,
		"KUBERNETES_SERVICE_HOST="+layout.HostAddress, "KUBERNETES_SERVICE_PORT="+strconv.Itoa(layout.APIPort))
	var references []string
	for _, variable := range c.spec.Env {
		value := variable.Value
		switch from := variable.ValueFrom; {
		case from == nil:
		case from.FieldRef != nil && fields[from.FieldRef.FieldPath] != "":
			value = fields[from.FieldRef.FieldPath]
		case from.ResourceFieldRef != nil && from.ResourceFieldRef.Resource == "limits.memory":
			value = strconv.FormatInt(c.spec.Resources.Limits.Memory().Value(), 10)
		default:
			return unsupported("such source as that of variable " + variable.Name)
		}
		spec.Env = append(spec.Env, variable.Name+"="+value)
		references = append(references, "$("+variable.Name+")", value)
	}
	command, args := c.spec.Command, c.spec.Args
	if len(command) == 0 {
		command = image.Config.Entrypoint
		if len(args) == 0 {
			args = image.Config.Cmd
		}
	}
	for _, arg := range slices.Concat(command, args) {
		spec.Args = append(spec.Args, strings.NewReplacer(references...).Replace(arg))
	}
	return nil
}

func (c *process) setUser(spec *container.Spec, image layers.Image) error {
	if image.Config.User != "" {
		if _, err := fmt.Sscanf(image.Config.User, "%d:%d", &spec.User, &spec.Group); err != nil {
			return unsupported("user names, such as " + image.Config.User)
		}
	}
	pod, own := ptr.Deref(c.pod.object.Spec.SecurityContext, corev1.PodSecurityContext{}), ptr.Deref(c.spec.SecurityContext, corev1.SecurityContext{})
	spec.User = int(ptr.Deref(cmp.Or(own.RunAsUser, pod.RunAsUser), int64(spec.User)))
	spec.Group = int(ptr.Deref(cmp.Or(own.RunAsGroup, pod.RunAsGroup), int64(spec.Group)))
	if pod.FSGroup != nil {
		spec.Groups = []int{int(*pod.FSGroup)}
	}
	spec.ReadOnlyRoot = ptr.Deref(own.ReadOnlyRootFilesystem, false)
	return nil
}

func (c *process) addVolume(ctx context.Context, spec *container.Spec, m corev1.VolumeMount) error {
	volumes := c.pod.object.Spec.Volumes
	source := volumes[slices.IndexFunc(volumes, func(v corev1.Volume) bool { return v.Name == m.Name })]
	mount := container.Mount{Target: m.MountPath, ReadOnly: m.ReadOnly, Shared: ptr.Deref(m.MountPropagation, "") == corev1.MountPropagationBidirectional}
	claim := c.pod.claimOf(source)
	switch {
	case m.SubPath != "":
		return unsupported("subPath")
	case claim != nil:
		mount.Source, mount.ReadOnly = c.pod.mounts[m.Name].target(), m.ReadOnly || claim.ReadOnly
	case source.HostPath != nil:
		if mount.Source = source.HostPath.Path; ptr.Deref(source.HostPath.Type, "") == corev1.HostPathDirectoryOrCreate {
			mount.Create = 0o755
		}
	case source.EmptyDir != nil:
		mount.Source, mount.Create = path.Join(c.pod.dir(), "volumes/kubernetes.io~empty-dir", m.Name), 0o777
	case source.Projected != nil && strings.HasPrefix(m.Name, "kube-api-access-"):
		return c.addToken(ctx, spec, m.MountPath)
	case source.ConfigMap != nil && len(source.ConfigMap.Items) == 0:
		return c.addConfigMap(ctx, spec, source.ConfigMap.Name, m.MountPath)
	default:
		return unsupported("volumes of this kind")
	}
	spec.Mounts = append(spec.Mounts, mount)
	return nil
}

// addConfigMap gives the container a file for each key, which later changes do not reach.
func (c *process) addConfigMap(ctx context.Context, spec *container.Spec, name, dir string) error {
	config, err := c.pod.node.Client.CoreV1().ConfigMaps(c.pod.object.Namespace).Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return err
	}
	for key, content := range config.Data {
		spec.Files = append(spec.Files, guestspec.File{Path: path.Join(dir, key), Mode: 0o644, Content: content})
	}
	return nil
}

// addToken gives the container its service account. The token is bound to the pod, so that
// it names the node, which the chart's admission policies check.
func (c *process) addToken(ctx context.Context, spec *container.Spec, dir string) error {
	pod, n := c.pod.object, c.pod.node
	token, err := n.Client.CoreV1().ServiceAccounts(pod.Namespace).CreateToken(ctx, pod.Spec.ServiceAccountName, &authenticationv1.TokenRequest{
		Spec: authenticationv1.TokenRequestSpec{
			ExpirationSeconds: new(int64(tokenSeconds)),
			BoundObjectRef:    &authenticationv1.BoundObjectReference{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	for name, content := range map[string]string{"token": token.Status.Token, "ca.crt": n.CA, "namespace": pod.Namespace} {
		spec.Files = append(spec.Files, guestspec.File{Path: path.Join(dir, name), Mode: 0o644, Content: content})
	}
	return nil
}
