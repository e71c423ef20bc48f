package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/measure/programs"
	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// statedFor is the number of volumes for which the chart's limits of memory are enough.
const statedFor = 10000

// These tests add their sections to the page that TestMeasure has written.

func TestMeasureAnIdleNode(t *testing.T) {
	const volumes = 1000
	skipUnlessMeasuring(t)
	b := start(t, volumes/volumesPerDrive, nil)
	b.attached(volumes)
	// Go collects garbage each two minutes at least.
	used := b.rest(time.Minute, 3**idle).perMinute(programs.Agent)
	writeSection(t, "An idle storage node\n\nThis is the CPU time that an agent uses while its volumes are attached and nothing changes.\n\n"+figures.Table([][]string{
		{"drives", "attached volumes", "CPU of the agent in a minute"},
		{strconv.Itoa(volumes / volumesPerDrive), strconv.Itoa(volumes), fmt.Sprintf("%.3f s", used)},
	}))
}

func TestMeasureMemoryWithAttachedVolumes(t *testing.T) {
	skipUnlessMeasuring(t)
	limits := chartsLimits(t)
	b := start(t, statedFor/volumesPerDrive+1, []string{fmt.Sprint("GOMEMLIMIT=", limits[programs.CSI])}, fmt.Sprint("GOMEMLIMIT=", limits[programs.Manager]))
	b.attached(statedFor)
	rows := [][]string{{"program", "while they are created", "while it starts again", "limit of the chart"}}
	for _, program := range []string{programs.Manager, programs.CSI} {
		filling, limit := b.system.Usage(program).Peak, limits[program]
		b.system.Restart(program)
		b.attached(1) // which needs its caches filled
		b.settle(10 * time.Second)
		starting := b.system.Usage(program).Peak
		rows = append(rows, []string{program, mib(filling), mib(starting), mib(limit)})
		if peak := max(filling, starting); peak > limit {
			t.Errorf("%s takes %s with %d attached volumes, and the chart limits it to %s", program, mib(peak), statedFor, mib(limit))
		}
	}
	writeSection(t, fmt.Sprintf("Memory with %d attached volumes\n\nThis is the peak of each program's resident memory. Each volume has a PersistentVolume, and `GOMEMLIMIT` is set as the chart sets it.\n\n%s",
		statedFor, figures.Table(rows)))
}

// attached creates volumes that stay, each with a PersistentVolume and an attachment.
func (b *bench) attached(n int) {
	calls := b.product.calls()
	_, err := run(b.t.Context(), 64, b.more(n), call{create, func(ctx context.Context, name string) error {
		if err := calls[0].do(ctx, name); err != nil {
			return err
		}
		if err := b.system.API.Create(ctx, persistentVolume(name, b.product.id(name))); err != nil {
			return err
		}
		return calls[1].do(ctx, name)
	}})
	must(b.t, err)
}

func persistentVolume(name, id string) *corev1.PersistentVolume {
	return &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.PersistentVolumeSpec{
		Capacity:               corev1.ResourceList{corev1.ResourceStorage: *resource.NewQuantity(volumeBytes, resource.BinarySI)},
		AccessModes:            []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		ClaimRef:               &corev1.ObjectReference{Namespace: "default", Name: name},
		PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: id}},
	}}
}

// chartsLimits are the default memory limits of manager and CSI controller, in bytes.
func chartsLimits(t *testing.T) map[string]int64 {
	root, err := repo.Root()
	must(t, err)
	text, err := os.ReadFile(filepath.Join(root, "charts", "distort", "values.yaml"))
	must(t, err)
	var values struct {
		Manager, CSIController struct{ Resources corev1.ResourceRequirements }
	}
	must(t, yaml.Unmarshal(text, &values))
	return map[string]int64{programs.Manager: values.Manager.Resources.Limits.Memory().Value(), programs.CSI: values.CSIController.Resources.Limits.Memory().Value()}
}

func writeSection(t *testing.T, text string) {
	t.Log(text)
	root, err := repo.Root()
	must(t, err)
	must(t, figures.ReplaceSection(filepath.Join(root, *doc, "performance.md"), text))
}
