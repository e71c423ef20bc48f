// Package cluster compares StorageClasses of any driver in any cluster. It uses only claims and pods.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/distort-io/distort/e2e/internal/await"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
)

// DefaultImage has no fio, so the pod installs Debian's.
const DefaultImage = "debian:12-slim"

// Benchmark is one run.
type Benchmark struct {
	Client  kubernetes.Interface
	Classes []string
	// Image has sh and sleep, and either fio or apt-get.
	Image string
	// Size is that of each claim. fio works on half of it.
	Size resource.Quantity
	// Burst is how many claims and pods are created at once, and Turns how often each class is measured.
	Burst, Turns int
	// Runtime is that of each job of fio.
	Runtime time.Duration
	// Progress is told what is going on.
	Progress io.Writer

	namespace string
	waiter    await.Waiter
	// node is where fio has run first. All classes prefer it.
	node string
}

// figure is one measured value, named with its unit.
type figure struct {
	name  string
	value float64
}

// Run returns the table of results. It removes what it has created, also after an error and after ctx has ended.
func (b *Benchmark) Run(ctx context.Context) (_ string, err error) {
	if err := b.check(ctx); err != nil {
		return "", err
	}
	namespace, err := b.Client.CoreV1().Namespaces().Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "storage-benchmark-"}}, metav1.CreateOptions{})
	if err != nil {
		return "", fmt.Errorf("create a namespace: %w", err)
	}
	b.namespace, b.waiter = namespace.Name, await.Waiter{Out: b.Progress}
	defer func() { err = errors.Join(err, b.cleanUp(context.WithoutCancel(ctx))) }()

	if err := b.awaitServiceAccount(ctx); err != nil {
		return "", err
	}
	turns := make([][][]figure, len(b.Classes))
	for turn := range b.Turns {
		for i := range b.Classes {
			at := (i + turn) % len(b.Classes) // each class goes first in turn
			fmt.Fprintf(b.Progress, "turn %d of %d: class %s, in namespace %s\n", turn+1, b.Turns, b.Classes[at], b.namespace)
			measured, err := b.turn(ctx, b.Classes[at])
			if err != nil {
				return "", fmt.Errorf("class %s: %w", b.Classes[at], err)
			}
			turns[at] = append(turns[at], measured)
		}
	}
	return table(b.Classes, turns), nil
}

func (b *Benchmark) check(ctx context.Context) error {
	switch {
	case len(b.Classes) == 0:
		return errors.New("CLASSES is empty: must name StorageClasses, separated by commas")
	case b.Burst < 2:
		return fmt.Errorf("BURST %d: must be at least 2", b.Burst)
	case b.Turns < 1:
		return fmt.Errorf("TURNS %d: must be at least 1", b.Turns)
	case b.Size.Value() < 16<<20:
		return fmt.Errorf("SIZE %s: must be at least 16Mi", &b.Size)
	case b.Runtime < time.Second || b.Runtime > maxRuntime:
		return fmt.Errorf("RUNTIME %s: must be from 1s to %s", b.Runtime, maxRuntime)
	}
	list, err := b.Client.StorageV1().StorageClasses().List(ctx, metav1.ListOptions{})
	if err != nil {
		return fmt.Errorf("list StorageClasses: %w", err)
	}
	var names []string
	for _, class := range list.Items {
		names = append(names, class.Name)
		// Its claims would bind volumes that somebody else has made.
		if class.Provisioner == "kubernetes.io/no-provisioner" && slices.Contains(b.Classes, class.Name) {
			return fmt.Errorf("CLASSES has %q, which has no provisioner: each must create its volumes", class.Name)
		}
	}
	for _, name := range b.Classes {
		if !slices.Contains(names, name) {
			return fmt.Errorf("CLASSES has %q: each must be one of the cluster's StorageClasses, which are %v", name, names)
		}
	}
	return b.checkNoneAvailable(ctx)
}

// checkNoneAvailable refuses a class with a volume that a claim could bind. The benchmark would write to it and delete it.
func (b *Benchmark) checkNoneAvailable(ctx context.Context) error {
	list, err := b.Client.CoreV1().PersistentVolumes().List(ctx, metav1.ListOptions{})
	if err != nil {
		return fmt.Errorf("list PersistentVolumes: %w", err)
	}
	for _, pv := range list.Items {
		if pv.Spec.ClaimRef == nil && slices.Contains(b.Classes, pv.Spec.StorageClassName) {
			return fmt.Errorf("CLASSES has %q, whose PersistentVolume %s is unclaimed: there must be none that the benchmark could bind", pv.Spec.StorageClassName, pv.Name)
		}
	}
	return nil
}

// awaitServiceAccount waits until the new namespace admits pods.
func (b *Benchmark) awaitServiceAccount(ctx context.Context) error {
	return b.waiter.Eventually(ctx, "the namespace has its ServiceAccount", func(ctx context.Context) (string, error) {
		if _, err := b.Client.CoreV1().ServiceAccounts(b.namespace).Get(ctx, "default", metav1.GetOptions{}); !apierrors.IsNotFound(err) {
			return "", err
		}
		return "it has none", nil
	})
}

// turn begins with fio, whose start is not timed: it pays for pulling the image.
func (b *Benchmark) turn(ctx context.Context, class string) ([]figure, error) {
	ofFio, err := b.fio(ctx, class)
	if err != nil {
		return nil, err
	}
	var starts []figure
	for _, count := range []int{1, b.Burst} {
		if err := b.removeVolumes(ctx); err != nil {
			return nil, err
		}
		began := time.Now()
		if _, err := b.start(ctx, class, count, idle(), corev1.PodRunning); err != nil {
			return nil, err
		}
		starts = append(starts, figure{fmt.Sprintf("claim to running pod, %d at once (s)", count), time.Since(began).Seconds()})
	}
	return append(starts, ofFio...), b.removeVolumes(ctx)
}

func (b *Benchmark) cleanUp(ctx context.Context) error {
	fmt.Fprintf(b.Progress, "removing namespace %s and its volumes\n", b.namespace)
	namespaces := b.Client.CoreV1().Namespaces()
	if err := errors.Join(b.removeVolumes(ctx), namespaces.Delete(ctx, b.namespace, metav1.DeleteOptions{})); err != nil {
		return fmt.Errorf("clean up namespace %s: %w", b.namespace, err)
	}
	return b.waiter.Eventually(ctx, "namespace "+b.namespace+" is gone", func(ctx context.Context) (string, error) {
		if _, err := namespaces.Get(ctx, b.namespace, metav1.GetOptions{}); !apierrors.IsNotFound(err) {
			return "it is terminating", err
		}
		return "", nil
	})
}

// table has a column for each class, whose turns each have the same figures.
func table(classes []string, turns [][][]figure) string {
	rows := [][]string{append([]string{"median (least, most)"}, classes...)}
	for i, first := range turns[0][0] {
		row := []string{first.name}
		for _, ofClass := range turns {
			var values []float64
			for _, turn := range ofClass {
				values = append(values, turn[i].value)
			}
			slices.Sort(values)
			last := len(values) - 1
			row = append(row, fmt.Sprintf("%.1f (%.1f, %.1f)", (values[last/2]+values[(last+1)/2])/2, values[0], values[last]))
		}
		rows = append(rows, row)
	}
	return figures.Table(rows)
}
