package prepare

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
)

// EnvKubernetes is the environment variable that chooses the version of Kubernetes.
const EnvKubernetes = "DISTORT_KUBERNETES"

const (
	// oldestMinor is that of the oldest Kubernetes that the chart installs on.
	oldestMinor = 31
	// compiledVersion is the one that e2e/components/kubernetes/go.mod requires.
	compiledVersion = "1.37.2"
	// builtVersion is the default where conda-forge's builds can be had.
	builtVersion = "1.34.3"
)

// knownVersions are what a minor version alone stands for.
var knownVersions = []string{"1.31.4", "1.32.3", "1.33.4", builtVersion, compiledVersion}

// kubernetesPrograms are in the artifact of StepKubernetes, wherever it comes from.
var kubernetesPrograms = []string{"kube-proxy", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kubectl"}

var versionPattern = regexp.MustCompile(`^1\.(\d+)(\.\d+)?$`)

// chooseKubernetes returns the version to run when this one is asked for: "1.31",
// "v1.31.4", or nothing for the one that is quickest to get.
func chooseKubernetes(asked string, conda bool) (string, error) {
	version := strings.TrimPrefix(strings.ToLower(strings.TrimSpace(asked)), "v")
	if version == "" {
		if conda {
			return builtVersion, nil
		}
		return compiledVersion, nil
	}
	parts := versionPattern.FindStringSubmatch(version)
	if parts == nil {
		return "", fmt.Errorf("version %q of Kubernetes: must be like 1.34 or 1.34.3", asked)
	}
	if minor, _ := strconv.Atoi(parts[1]); minor < oldestMinor {
		return "", fmt.Errorf("version %q of Kubernetes: the chart needs 1.%d or later", asked, oldestMinor)
	}
	if i := slices.IndexFunc(knownVersions, func(known string) bool { return strings.HasPrefix(known, version+".") }); i >= 0 {
		version = knownVersions[i]
	}
	if !conda && version != compiledVersion {
		return "", fmt.Errorf("version %q of Kubernetes: only %s can be compiled; put %s in the PATH for conda-forge's builds, or name a directory with the programs in %s",
			asked, compiledVersion, micromamba, EnvKubeBinDir)
	}
	return version, nil
}

// kubernetesSteps returns the steps of Kubernetes and etcd.
func kubernetesSteps(asked string) ([]Step, error) {
	if given := os.Getenv(EnvKubeBinDir); given != "" {
		if asked != "" {
			return nil, fmt.Errorf("version %q of Kubernetes is asked for, and %s names programs: give one of them", asked, EnvKubeBinDir)
		}
		return []Step{givenStep(StepEtcd, given, []string{"etcd"}), givenStep(StepKubernetes, given, kubernetesPrograms)}, nil
	}
	version, err := chooseKubernetes(asked, haveMicromamba())
	if err != nil {
		return nil, err
	}
	if version == compiledVersion {
		return []Step{etcd.step(), compiledKubernetes().step()}, nil
	}
	return []Step{etcd.step(), builtKubernetes(version)}, nil
}

func compiledKubernetes() component {
	numbers := strings.Split(compiledVersion, ".")
	var ldflags []string
	for _, pkg := range []string{"k8s.io/component-base/version", "k8s.io/client-go/pkg/version"} {
		ldflags = append(ldflags, fmt.Sprintf("-X %[1]s.gitVersion=v%s -X %[1]s.gitMajor=%[3]s -X %[1]s.gitMinor=%[4]s", pkg, compiledVersion, numbers[0], numbers[1]))
	}
	return component{
		module: StepKubernetes, summary: "Kubernetes " + compiledVersion + " from source, the long one", pattern: ".",
		ldflags: strings.Join(ldflags, " "), links: kubernetesPrograms,
	}
}

// builtKubernetes also has what a node of kind needs beside the lab's programs.
func builtKubernetes(version string) Step {
	programs := append([]string{"kubeadm"}, kubernetesPrograms...)
	return Step{
		Name: StepKubernetes, Summary: "Kubernetes " + version + " of conda-forge", Lane: LaneConda,
		Key: func(context.Context, *Workshop) (string, error) {
			return cache.NewKey("conda 1").String("version", version).Strings("programs", programs).Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			packages := []string{"kubernetes-server=" + version, "kubernetes-node=" + version, "kubernetes-client=" + version}
			if err := fromConda(ctx, w, dir, packages, programs); err != nil {
				return fmt.Errorf("%w; `%s search -c conda-forge kubernetes-server` lists its versions, and %s=%s compiles Kubernetes instead",
					err, micromamba, EnvKubernetes, compiledVersion)
			}
			return nil
		},
	}
}
