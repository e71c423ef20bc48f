package chart

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// sameChangedDefaults sets the values whose defaults have changed since a release and are kept by --reuse-values.
var sameChangedDefaults = []string{
	"--set", "images.manager.tag=new,images.agent.tag=new,images.csi.tag=new,images.provisioner.tag=v6.0.0,images.resizer.tag=v2.0.0",
	"--set", "csiController.volumeAttributesClasses=auto,spdk.queues=100", "--set-json", "storageClasses=[]",
}

func manifests(t *testing.T, chart string, values ...string) string {
	t.Helper()
	out, err := helm(t.Context(), slices.Concat([]string{"template", release, chart, "--kube-version", "v1.37.0"}, values)...)
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func TestReusedValuesRenderWhatAnInstallationDoes(t *testing.T) {
	for name, set := range map[string]string{
		"no choice":      "manager.replicas=1",
		"switched on":    "podFailover.enabled=true,snapshots.enabled=true,metrics.enabled=true,spdk.mode=managed,csiNode.rebuildRate=50Mi",
		"empty or false": "upkeep.trim=,drainGuard=false,autoscalerGuard=false,agent.stateDir=,agent.udevRulesDir=,csiNode.runDir=",
		"null":           `agent.nodeSelector.storage\.distort\.io/storage-node=null,agent.nodeSelector.disk=nvme,manager.resources.limits=null`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			values := slices.Concat(sameChangedDefaults, []string{"--set", set})
			want := manifests(t, chartDir(), values...)
			for _, r := range releases(t) {
				got := manifests(t, chartWithValues(t, releasedValues(t, r)), values...)
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("with the values of %s (-installed +reused):\n%s", r.Version, diff)
				}
			}
		})
	}
}

// The next release names itself in defaultsVersion, so the chart need not recognize it by its keys.
func TestTheValuesOfALaterReleaseAreUpdatedToo(t *testing.T) {
	current := readFile(t, chartDir(), "values.yaml")
	older := regexp.MustCompile(`(?m)^defaultsVersion: .*$`).ReplaceAll(current, []byte("defaultsVersion: v0.2.99"))
	older = bytes.Replace(older, []byte("\ndrainGuard: true\n"), []byte("\n"), 1)
	chart := chartWithValues(t, older)
	if err := os.WriteFile(filepath.Join(chart, "files", "released", "v0.2.99.yaml"), older, 0o600); err != nil {
		t.Fatal(err)
	}
	const null = "--set=upkeep=null"
	if diff := cmp.Diff(manifests(t, chartDir(), null), manifests(t, chart, null)); diff != "" {
		t.Errorf("(-installed +reused):\n%s", diff)
	}
}

func TestAnInstallationKeepsResourcesThatWereOnceTheDefault(t *testing.T) {
	for _, w := range workloads(t, render(t, "--set", "manager.resources.limits.memory=256Mi")) {
		limit := w.pod.Containers[0].Resources.Limits.Memory().String()
		if w.name == "distort-manager" && limit != "256Mi" {
			t.Errorf("the manager may use %s", limit)
		}
	}
}

func TestEveryTemplateThatReadsValuesUpdatesThemFirst(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(chartDir(), "templates", "[^_]*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("templates %q: %v", files, err)
	}
	const first = `{{- include "distort.defaults" . -}}` + "\n"
	for _, file := range files {
		text := string(readFile(t, file))
		if strings.Contains(text, ".Values") && !strings.HasPrefix(text, first) {
			t.Errorf("%s must begin with %s", filepath.Base(file), first)
		}
	}
	if !bytes.Equal(readFile(t, chartDir(), "values.yaml"), readFile(t, chartDir(), "files", "defaults.yaml")) {
		t.Error("files/defaults.yaml differs from values.yaml: run make generate")
	}
}

// helmOfNewCluster starts an API server, since a cluster can have only one release, and returns a function that runs helm there.
func helmOfNewCluster(t *testing.T) func(t *testing.T, args ...string) string {
	t.Helper()
	server := &envtest.Environment{ControlPlaneStartTimeout: 2 * time.Minute, ControlPlaneStopTimeout: time.Minute}
	if _, err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := server.Stop(); err != nil {
			t.Error(err)
		}
	})
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(kubeconfig, server.KubeConfig, 0o600); err != nil {
		t.Fatal(err)
	}
	return func(t *testing.T, args ...string) string {
		t.Helper()
		var said bytes.Buffer
		cmd := exec.CommandContext(t.Context(), here.helm, append(args, "--kubeconfig", kubeconfig, "--namespace", namespace)...)
		cmd.Stderr = &said
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("helm %s: %v: %s", args[0], err, &said)
		}
		return string(out)
	}
}

// The release goes from 0.1.0 to 0.2.0 with --reuse-values too, so it still has the defaults of 0.1.0.
func TestHelmUpgradeWithReuseValues(t *testing.T) {
	t.Parallel()
	charts := map[string]string{}
	for _, r := range releases(t) {
		charts[r.Version] = releasedChart(t, r)
	}
	helm := helmOfNewCluster(t)
	helm(t, "install", release, charts["v0.1.0"], "--create-namespace",
		"--set", "autoscalerGuard=false,agent.udevRulesDir=,agent.resources.limits.memory=300Mi")
	helm(t, "upgrade", release, charts["v0.2.0"], "--reuse-values", "--set", "podFailover.enabled=true")

	notes := helm(t, "upgrade", release, chartDir(), "--reuse-values", "--set", "upkeep.verify=,csiNode.runDir=null")
	for _, want := range []string{"new defaults: csiNode.resources, manager.resources\n", "agent.resources.requests.cpu", "images.manager.tag", "--reset-then-reuse-values"} {
		if !strings.Contains(notes, want) {
			t.Errorf("the notes lack %q:\n%s", want, notes)
		}
	}
	mustHaveDefaultsAndChoices := func(flag string) {
		manifest := helm(t, "get", "manifest", release)
		for text, want := range map[string]bool{
			`DISTORT_TRIM_SCHEDULE, value: "0 2 * * 0"`: true, "memory: 512Mi": true, "memory: 1Gi": true, "--pod-failover-delay=10s": true,
			`DISTORT_VERIFY_SCHEDULE, value: ""`: true, "memory: 300Mi": true,
			"DISTORT_ANNOTATE_NODES": false, "DISTORT_UDEV_RULES_DIR": false, "RUN_DIR": false,
		} {
			if has := strings.Contains(manifest, text); has != want {
				t.Errorf("after %s, the release has %s: %t", flag, text, has)
			}
		}
	}
	mustHaveDefaultsAndChoices("--reuse-values")

	notes = helm(t, "upgrade", release, chartDir(), "--reset-then-reuse-values", "--set", "metrics.enabled=true")
	if strings.Contains(notes, "reuse-values") {
		t.Errorf("the notes still warn:\n%s", notes)
	}
	mustHaveDefaultsAndChoices("--reset-then-reuse-values")
}
