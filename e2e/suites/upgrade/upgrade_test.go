// Package upgrade holds a released commit to account, the last one unless FROM names another: it
// installs that commit, creates a volume of every kind, and upgrades to the checkout while they are written.
package upgrade

import (
	"context"
	"crypto/rand"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const (
	namespace   = "e2e-upgrade"
	storageNode = "storage"
	pool        = "tank"
	// snapshotClass is the one that the chart makes.
	snapshotClass = "distort"
)

// features are the values of the chart that both versions get.
var features = []string{"snapshots.enabled=true", "agent.nfs=true"}

// nodesHeld are the values that leave agents and node plugins as they are.
var nodesHeld = []string{"agent.updateStrategy.type=OnDelete", "csiNode.updateStrategy.type=OnDelete"}

// onConsumers keeps emulated controllers off the storage node, whose one CPU the agent needs.
var onConsumers = ".nodeSelector." + strings.ReplaceAll(layout.RoleLabel, ".", `\.`) + "=" + string(layout.Consumer)

// world is what the steps share.
type world struct {
	*flow.Flow
	lab *lab.Lab
	// released and checkout are artifacts with the images of each version.
	released, checkout string
	// from is the release, kinds are its kinds of volumes, and values those of the chart.
	from   repo.Release
	kinds  []kind
	values []string
	// fixtureSuffix ends the names of the directories that record writes.
	fixtureSuffix string
}

// TestUpgrade has the released version create two sets of volumes. One is moved, expanded
// and deleted while the nodes still run the released programs, the other when all is
// upgraded.
func TestUpgrade(t *testing.T) {
	l := suite.Open(t)
	released := suite.Prepared(t, prepare.StepReleased)
	state, err := l.State()
	suite.Must(t, err)
	w := &world{Flow: suite.Flow(t, l, namespace), lab: l, released: released, checkout: state.Artifacts[prepare.StepProduct], kinds: kinds, values: features}
	w.from = suite.Release(t)
	t.Logf("from %s, commit %.7s", w.from.Version, w.from.Commit)
	keys := w.from.Version != firstVersion
	if !keys {
		w.kinds = firstKinds
	}
	if !state.Fast {
		w.values = append(w.values, "manager"+onConsumers, "csiController"+onConsumers)
	}
	consumers := layout.Consumers()
	early, late := w.newSet("early", consumers[0], consumers[1]), w.newSet("late", consumers[1], consumers[0])

	for _, step := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"the released version is installed", func(t *testing.T) {
			suite.InstallReleased(t, l, w.Flow, w.values)
			w.mustRun(t, w.released, w.released)
			w.provideStorage(t, suite.Prepared(t, prepare.StepZFS))
		}},
		{"it creates volumes, and pods write them", func(t *testing.T) {
			// Only the last partition of a drive can be expanded: the set that is expanded
			// and deleted first is created last.
			w.create(t, late)
			w.create(t, early)
			w.startWriters(t, late, early)
			w.snapshot(t, late, early)
			w.record(t)
			w.recordDrives(t)
		}},
		{"the controllers are upgraded without an I/O error", func(t *testing.T) {
			suite.Upgrade(t, l, install.Chart{Values: append(nodesHeld, w.values...)})
			w.mustRun(t, w.checkout, w.released)
			w.mustBeProtected(t)
			w.mustWriteOn(t, late, early)
		}},
		{"with the nodes one version behind, old volumes move, expand and are deleted", func(t *testing.T) { w.useUp(t, early, keys) }},
		{"the nodes are upgraded without an I/O error", func(t *testing.T) {
			suite.Upgrade(t, l, install.Chart{Values: w.values})
			w.mustRun(t, w.checkout, w.checkout)
			w.mustWriteOn(t, late)
			w.mustHaveKeys(t, keys)
		}},
		{"old volumes move, have keys, expand and are deleted", func(t *testing.T) { w.useUp(t, late, true) }},
		{"nothing is left", w.removeStorage},
	} {
		if !t.Run(step.name, step.run) {
			return // what is left helps to see why
		}
	}
}

func (w *world) provideStorage(t *testing.T, modules string) {
	ctx, storage := t.Context(), suite.Guest(t, w.lab, storageNode)
	suite.Must(t, zpool.Load(ctx, storage, modules))
	suite.Must(t, zpool.ServeNFS(ctx, storage))
	guid, err := zpool.Create(ctx, storage, pool, "3G")
	suite.Must(t, err)
	suite.Must(t, w.DeclarePools(ctx, storageNode, "default", guid))
	_, err = w.WaitStorageNode(ctx, storageNode, v1alpha1.ReasonObservationSucceeded)
	suite.Must(t, err)
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: secretName}, StringData: map[string]string{"passphrase": rand.Text()}}
	suite.Must(t, client.IgnoreAlreadyExists(w.Client().Create(ctx, secret)))
	suite.Must(t, w.ClaimDrives(ctx, layout.Drives()))
	for _, k := range w.kinds {
		suite.Must(t, w.CreateClass(ctx, flow.Class{Name: k.class(), Parameters: k.parameters}))
	}
}

func (w *world) removeStorage(t *testing.T) {
	ctx, storage := t.Context(), suite.Guest(t, w.lab, storageNode)
	for _, k := range w.kinds {
		suite.Must(t, w.DeleteClass(ctx, k.class()))
	}
	suite.Must(t, w.ReleaseDrives(ctx, layout.Drives()))
	_, err := w.NothingLeft(ctx)
	suite.Must(t, err)
	datasets, err := zpool.Datasets(ctx, storage, pool)
	suite.Must(t, err)
	for _, dataset := range datasets {
		if parent := filepath.Dir(dataset); parent != pool && parent != pool+"/distort" {
			t.Errorf("%s is left on the pool", dataset)
		}
	}
	suite.Must(t, w.DeleteStorageNode(ctx, storageNode))
	suite.Must(t, zpool.Destroy(ctx, storage, pool))
	suite.Upgrade(t, w.lab, install.Chart{})
}

// together does something for every item at once: most of each is waiting for kubelet.
func together[T fmt.Stringer](t *testing.T, items []T, do func(context.Context, T) error) {
	t.Helper()
	done := make(chan error)
	for _, item := range items {
		go func() {
			err := do(t.Context(), item)
			if err != nil {
				err = fmt.Errorf("%s: %w", item, err)
			}
			done <- err
		}()
	}
	for range items {
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
	if t.Failed() {
		t.FailNow()
	}
}
