package attachment_test

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAHostGoesOnOnlyIfNoWriteCanHaveBeenLost(t *testing.T) {
	type node struct {
		*scenario.World
		*agenttest.Caches
		agent *scenario.Agent
	}
	reboot := func(n *node) {
		n.Node.Reboot()
		n.Caches.Boot += "+"
		n.Sequence += "1"
	}
	shutDown := func(t *testing.T, n *node) {
		volatile, err := n.agent.Exporter.ListVolatile(t.Context())
		n.Must(err)
		flushed := 0
		n.Flushing = func(string) error { flushed++; return nil }
		n.Must(n.agent.Exporter.FlushForShutdown(t.Context(), volatile))
		if len(volatile) != 1 || flushed != 1 || !n.States()[0].Namespaces[0].Inaccessible {
			t.Errorf("%d of %d volumes were flushed; the export is %+v", flushed, len(volatile), n.States())
		}
	}
	for name, c := range map[string]struct {
		fixed   bool
		happens func(*testing.T, *node)
		goesOn  bool
	}{
		"a power loss with the cache off": {false, func(_ *testing.T, n *node) { reboot(n) }, true},
		"a power loss":                    {true, func(_ *testing.T, n *node) { reboot(n) }, false},
		"the agent restarts":              {true, func(*testing.T, *node) {}, true},
		"the drive is plugged in again":   {true, func(_ *testing.T, n *node) { n.Sequence += "1" }, false},
		"an orderly reboot":               {true, func(t *testing.T, n *node) { shutDown(t, n); reboot(n) }, true},
		"the drive is plugged in again after an orderly reboot": {true, func(t *testing.T, n *node) {
			shutDown(t, n)
			reboot(n)
			n.World.Boot().MustSettle()
			n.Sequence += "1"
		}, false},
		"a shutdown with a drive that fails": {true, func(t *testing.T, n *node) {
			volatile, _ := n.agent.Exporter.ListVolatile(t.Context())
			n.Flushing = func(string) error { return io.ErrUnexpectedEOF }
			if n.agent.Exporter.FlushForShutdown(t.Context(), volatile) == nil {
				t.Error("the error is hidden")
			}
			reboot(n)
		}, false},
		"a shutdown beside a volume that fails": {true, func(t *testing.T, n *node) {
			volatile, _ := n.agent.Exporter.ListVolatile(t.Context())
			volatile["broken"] = make([]v1alpha1.NVMeVolumeAttachment, 1)
			if n.agent.Exporter.FlushForShutdown(t.Context(), volatile) == nil {
				t.Error("the error is hidden")
			}
			reboot(n)
		}, true},
		"an orderly reboot under version 0.1.0": {true, func(_ *testing.T, n *node) {
			n.Must(os.WriteFile(filepath.Join(n.Dir, "epoch.json"), []byte(`{"id":"first","boot":"first","flushed":true}`), 0o600))
			reboot(n)
		}, true},
		"a cancelled shutdown": {true, shutDown, true},
		"a power loss after a cancelled shutdown": {true, func(t *testing.T, n *node) {
			shutDown(t, n)
			n.World.Boot().MustSettle()
			reboot(n)
		}, false},
		"a power loss right after an orderly reboot": {true, func(t *testing.T, n *node) {
			shutDown(t, n)
			reboot(n)
			n.World.Boot()
			reboot(n)
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := scenario.NewWorld(t)
			w.Node.Caches = &agenttest.Caches{Dir: t.TempDir(), Boot: "first", Sequence: "1", Fixed: c.fixed}
			a, p := w.Exported()
			at := w.Node.Attachment(p, scenario.Consumer)
			w.Create(at)
			a.MustSettle()
			c.happens(t, &node{w, w.Node.Caches, a})

			a = w.Boot()
			if !c.goesOn && !strings.Contains(name, "plugged in") && w.Admits(at, p) {
				t.Error("the host is admitted when the exports are restored")
			}
			a.MustSettle()
			if w.Reload(at); !c.goesOn {
				if got := scenario.Condition(at.Status.Conditions, v1alpha1.ConditionAccessReady); got != "False/WriteCacheLost" || w.Admits(at, p) {
					t.Fatalf("AccessReady is %s; admitted: %t", got, w.Admits(at, p))
				}
				at.Status.AcceptedLoss = at.Status.WriteCache
				w.Must(a.Client.Status().Update(t.Context(), at))
				a.MustSettle()
				w.Reload(at)
			}
			got := scenario.Condition(at.Status.Conditions, v1alpha1.ConditionAccessReady)
			if got != "True/Granted" || !w.Admits(at, p) || w.States()[0].Namespaces[0].Inaccessible || (at.Status.WriteCache != "") != c.fixed || at.Status.AcceptedLoss != "" {
				t.Errorf("AccessReady is %s; status %+v; exports %+v", got, at.Status, w.States())
			}
		})
	}
}

func TestAShutdownWaitsForAsLongAsVolumesAreFlushed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const count, each = 5, 6 * time.Second
		w := scenario.NewWorld(t)
		w.Node.Caches = &agenttest.Caches{Dir: t.TempDir(), Boot: "first", Sequence: "1", Fixed: true}
		for i := range count {
			p := w.Node.Partition(fmt.Sprint("pvc-", i), 4<<20)
			w.Create(p)
			w.AttachUniquely(p, scenario.Consumer)
		}
		a := w.Boot()
		a.MustSettle()
		var flushes atomic.Int64
		w.Node.Caches.Flushing = func(string) error {
			if n := flushes.Add(1); n < count {
				<-time.After(time.Duration(n) * each)
			} else {
				<-t.Context().Done() // the last one hangs
			}
			return nil
		}
		volatile, err := a.Exporter.ListVolatile(t.Context())
		w.Must(err)
		began := time.Now()
		err = a.Exporter.FlushForShutdown(t.Context(), volatile)
		if took := time.Since(began); err == nil || !strings.HasPrefix(err.Error(), "1 volumes do not answer") || took > 40*time.Second {
			t.Errorf("after %s: %v", took, err)
		}
	})
}
