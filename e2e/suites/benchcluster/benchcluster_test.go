// Package benchcluster runs make bench-cluster's command as a user does, with small numbers.
package benchcluster

import (
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/cli"
	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestClassesAreCompared(t *testing.T) {
	w, ctx := world.Open(t, "benchcluster"), t.Context()
	w.Provide(suite.Partition)
	w.Must(w.CreateClass(ctx, flow.Class{Name: "plain", Parameters: suite.Partition.Class("tcp", "ext4")}))
	w.Must(w.Client().Create(ctx, &storagev1.StorageClass{
		ObjectMeta: metav1.ObjectMeta{Name: "retained"}, Provisioner: v1alpha1.DriverName, Parameters: suite.Partition.Class("tcp", "ext4"),
		ReclaimPolicy: new(corev1.PersistentVolumeReclaimRetain), VolumeBindingMode: new(storagev1.VolumeBindingWaitForFirstConsumer),
	}))
	t.Setenv("KUBECONFIG", w.Lab.Kubeconfig())
	run := func(flags ...string) (code int, stdout, stderr string) {
		var out, errOut strings.Builder
		args := []string{"bench-cluster", "--classes=plain, retained", "--size=32Mi", "--burst=3", "--turns=1", "--runtime=1s", "--image=" + prepare.WorkloadImage}
		code = cli.Run(ctx, append(args, flags...), nil, &out, &errOut)
		if left := w.Kubectl("get", "namespaces,persistentvolumes"); strings.Contains(left, "storage-benchmark") {
			t.Fatalf("%v has left:\n%s\n%s", flags, left, &errOut)
		}
		return code, out.String(), errOut.String()
	}

	code, table, progress := run()
	t.Log(progress, table)
	if rows := regexp.MustCompile(`(?m)(\| [\d.]+ \(.*){2}$`).FindAllString(table, -1); code != 0 || len(rows) != 10 || strings.Contains(table, "| 0.0 ") {
		t.Fatalf("exit code %d and %d rows, want 0 and 10 with figures for both classes", code, len(rows))
	}
	for flag, want := range map[string]string{
		"--classes=plain,fast": `CLASSES has "fast"`, "--classes=": "CLASSES is empty", "--size=1GB": `SIZE "1GB"`, "--turns=0": "TURNS 0",
		"--image=" + prepare.BusyboxImage: "apt-get: not found",
	} {
		if code, table, said := run(flag); code == 0 || table != "" || !strings.Contains(said, want) {
			t.Errorf("%s: exit code %d, %s%s; want a failure with %s", flag, code, table, said, want)
		}
	}
	w.Kubectl("delete", "storageclass", "plain", "retained")
	w.Finish()
}
