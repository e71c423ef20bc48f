package prepare

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

const (
	// StepKindNode makes KindNodeArchive.
	StepKindNode = "kind-node"
	// KindNodeArchive is the file system of a node of kind, for docker import.
	KindNodeArchive = "node.tar"
	// KindEtcd is where the node's own etcd listens.
	KindEtcd = "http://127.0.0.1:2379"
	// KindPodSubnet is the range of the node's bridge.
	KindPodSubnet = "10.244.0.0/24"
)

// kindNodeFiles stand in for what kindest/node takes from a registry. etcd is a
// service, because kubeadm's pod needs flags and probes that Debian's etcd lacks.
// Pods are on a bridge, which is enough for a cluster of one node.
var kindNodeFiles = map[string]string{
	"/etc/systemd/system/etcd.service": `[Service]
Type=exec
ExecStart=/usr/bin/etcd --data-dir=/var/lib/etcd --listen-client-urls=` + KindEtcd + ` --advertise-client-urls=` + KindEtcd + `
Restart=always
`,
	"/etc/systemd/system/kubelet.service.d/20-control-plane.conf": `[Unit]
Wants=etcd.service
After=etcd.service containerd.service

[Service]
TimeoutStartSec=10min
ExecStartPre=/bin/sh -eu /kind/bin/shield-sysctls.sh
ExecStartPre=/usr/bin/find /kind/images -type f -exec ctr --namespace=k8s.io images import {} \; -delete
`,
	"/kind/bin/shield-sysctls.sh": `# kubelet sets these, and they belong to the host's kernel: give it copies.
for key in kernel/panic kernel/panic_on_oops kernel/keys/root_maxkeys kernel/keys/root_maxbytes vm/overcommit_memory vm/panic_on_oom; do
  copy=/run/sysctl-$(basename $key)
  [ -e $copy ] || { cat /proc/sys/$key > $copy; mount --bind $copy /proc/sys/$key; }
done
`,
	"/etc/cni/net.d/10-bridge.conflist": `{"cniVersion": "1.0.0", "name": "pods", "plugins": [{
  "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "ipMasq": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "` + KindPodSubnet + `"}}]}
`,
}

// kindNodeStep makes the counterpart of kindest/node.
func kindNodeStep() Step {
	needs := []string{stepKindRoot, StepKubernetes, StepEtcd, StepBaseImages}
	return Step{
		Name: StepKindNode, Summary: "node image for kind", Needs: needs, Keep: 1,
		Key: func(_ context.Context, w *Workshop) (string, error) {
			key := cache.NewKey("kind-node 1").String("files", fmt.Sprint(kindNodeFiles))
			if err := w.AddArtifacts(key, needs...); err != nil {
				return "", err
			}
			return key.Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			made := Artifacts{}
			for _, need := range needs {
				path, err := w.Artifact(need)
				if err != nil {
					return err
				}
				made[need] = path
			}
			return buildKindNode(ctx, w, made, dir)
		},
	}
}

func buildKindNode(ctx context.Context, w *Workshop, made Artifacts, dir string) error {
	programs := made[StepKubernetes]
	version, err := w.Run.Output(ctx, filepath.Join(programs, "kubeadm"), "version", "--output=short")
	if errors.Is(err, fs.ErrNotExist) {
		return errors.New("the node image needs kubeadm, which only conda-forge's Kubernetes has: put micromamba in the PATH, or set KIND_IMAGE to a kindest/node image")
	}
	if err != nil {
		return err
	}
	version = strings.TrimSpace(version)
	// The files of this tree are links to those of the other: replace them, never write to them.
	tree := filepath.Join(dir, kindTree)
	defer os.RemoveAll(tree)
	images := filepath.Join(tree, "kind", "images")
	for _, args := range [][]string{
		{"cp", "--archive", "--link", filepath.Join(made[stepKindRoot], kindTree), tree},
		{"install", "-D", "--mode=644", "--target-directory", images, filepath.Join(made[StepBaseImages], imageName(PauseImage)+ImageSuffix)},
		{"install", "--target-directory", filepath.Join(tree, "usr", "bin"), filepath.Join(made[StepEtcd], "etcd"),
			filepath.Join(programs, "kubeadm"), filepath.Join(programs, "kubelet"), filepath.Join(programs, "kubectl")},
	} {
		if err := w.Run.Run(ctx, args[0], args[1:]...); err != nil {
			return err
		}
	}
	if err := configureKindNode(tree, version); err != nil {
		return fmt.Errorf("configure the node: %w", err)
	}
	if err := controlPlaneImages(ctx, w.Run, tree, programs, version, images); err != nil {
		return err
	}
	return w.Run.Run(ctx, "tar", "--create", "--numeric-owner", "--file", filepath.Join(dir, KindNodeArchive), "--directory", tree, ".")
}

var (
	sandboxImage = regexp.MustCompile(`sandbox_image = ".*"`)
	restrictOOM  = regexp.MustCompile(`restrict_oom_score_adj = \w+`)
)

// configureKindNode writes kindNodeFiles and adapts kind's configuration of containerd:
// the lab's pause image, and no lowering of OOM scores, which needs CAP_SYS_RESOURCE.
func configureKindNode(tree, version string) error {
	const containerdConfig = "/etc/containerd/config.toml"
	original, err := os.ReadFile(filepath.Join(tree, containerdConfig))
	if err != nil {
		return err
	}
	config := sandboxImage.ReplaceAllLiteralString(string(original), `sandbox_image = "`+PauseImage+`"`)
	files := map[string]string{
		"/kind/version":  version,
		containerdConfig: restrictOOM.ReplaceAllLiteralString(config, "restrict_oom_score_adj = true"),
	}
	maps.Copy(files, kindNodeFiles)
	for name, content := range files {
		path := filepath.Join(tree, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.RemoveAll(path), os.WriteFile(path, []byte(content), 0o644)); err != nil {
			return err
		}
	}
	return nil
}
