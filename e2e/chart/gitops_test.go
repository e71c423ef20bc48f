package chart

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestKustomizeTakesTheOutput: as kustomize and Argo CD render it, without a cluster and with a
// namespace of their own; and as Flux does, with a cluster and hooks.
func TestKustomizeTakesTheOutput(t *testing.T) {
	installed(t)
	for dryRun, c := range map[string]struct {
		kustomization string
		hook          bool
	}{"client": {"namespace: " + namespace, false}, "server": {"", true}} {
		manifests, err := helm(t.Context(), "template", release, chartDir(), "--kube-version", "v1.37.0", "--dry-run="+dryRun)
		if err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		for name, text := range map[string][]byte{"all.yaml": manifests, "kustomization.yaml": []byte("resources: [all.yaml]\n" + c.kustomization)} {
			if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		out, err := exec.CommandContext(t.Context(), filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), "kubectl"), "kustomize", dir).CombinedOutput()
		if err != nil {
			t.Fatalf("dry run %s: %v: %s", dryRun, err, out)
		}
		if hook := strings.Contains(string(out), "helm.sh/hook"); hook != c.hook {
			t.Errorf("dry run %s: has a hook: %t", dryRun, hook)
		}
	}
}

// TestAChangedClassStopsTheUpgradeBeforeItBegins, and says how to go on.
func TestAChangedClassStopsTheUpgradeBeforeItBegins(t *testing.T) {
	installed(t)
	upgrade := func(class string) error {
		_, err := helm(t.Context(), "upgrade", release, chartDir(), "--dry-run=server", "--set-json", `storageClasses=[{"name":"distort-tcp",`+class+`}]`)
		return err
	}
	if err := upgrade(`"parameters":{"transport":"tcp"},"mountOptions":["noatime"]`); err != nil {
		t.Errorf("mount options may change: %v", err)
	}
	for field, class := range map[string]string{
		"parameters":    `"parameters":{"transport":"rdma"}`,
		"reclaimPolicy": `"parameters":{"transport":"tcp"},"reclaimPolicy":"Retain"`,
	} {
		if err := upgrade(class); err == nil || !strings.Contains(err.Error(), field+" of StorageClass distort-tcp") {
			t.Errorf("%s: %v", field, err)
		}
	}
	if err := here.admin.Delete(t.Context(), &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "distort-tcp"}}); err != nil {
		t.Fatal(err)
	}
	if err := upgrade(`"parameters":{"transport":"rdma"}`); err != nil {
		t.Errorf("after the class was deleted: %v", err)
	}
	if err := install(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// TestPlatforms renders each file of values, and has the API server check what is its own.
func TestPlatforms(t *testing.T) {
	installed(t)
	want := map[string]struct{ has, lacks string }{
		"k3s":           {has: "--kubelet-dir=/var/lib/kubelet"},
		"k0s":           {"--kubelet-dir=/var/lib/k0s/kubelet", `"/var/lib/kubelet`},
		"microk8s":      {"--registration-dir=/var/snap/microk8s/common/var/lib/kubelet/plugins_registry", `"/var/lib/kubelet`},
		"talos":         {"--load-modules=false", "/etc/udev"},
		"openshift":     {has: "system:openshift:scc:privileged"},
		"gke":           {has: "distort-critical-pods"},
		"gke-local-ssd": {has: "nvme_card*"},
	}
	files, err := filepath.Glob(filepath.Join(chartDir(), "platforms", "*.yaml"))
	if err != nil || len(files) != len(want) {
		t.Fatalf("files %v, %v; want %d", files, err, len(want))
	}
	for _, file := range files {
		var text strings.Builder
		for _, u := range render(t, "--values", file) {
			data, err := u.MarshalJSON()
			if err != nil {
				t.Fatal(err)
			}
			text.Write(data)
			if u.GetKind() != "DaemonSet" && u.GetLabels()["app.kubernetes.io/component"] != "platform" {
				continue
			}
			if err := here.admin.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(u.DeepCopy()), client.DryRunAll, client.FieldOwner("chart-test"), client.ForceOwnership); err != nil {
				t.Errorf("%s: %s %s: %v", file, u.GetKind(), u.GetName(), err)
			}
		}
		w := want[strings.TrimSuffix(filepath.Base(file), ".yaml")]
		if w.has == "" || !strings.Contains(text.String(), w.has) || w.lacks != "" && strings.Contains(text.String(), w.lacks) {
			t.Errorf("%s: want %q and no %q", file, w.has, w.lacks)
		}
	}
}
