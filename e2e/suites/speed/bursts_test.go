package speed

import (
	"fmt"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite"
	scenario "github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The kinds of burst.
const creating, deleting, cloning = "create", "delete", "clone"

// storageCPU returns the processor seconds that the storage node takes for something, and for the events that it causes.
func (w *world) storageCPU(do func()) float64 {
	settled := func() float64 {
		w.sh(w.storage, "udevadm settle --timeout 600")
		used, err := w.lab.GuestsCPU(storageNode)
		suite.Must(w.t, err)
		return used.Seconds()
	}
	before := settled()
	do()
	return settled() - before
}

// bursts stops the agent meanwhile, whose answers to the kernel's events would count for the shell.
func (h *hand) bursts(withClones bool) map[string]float64 {
	suite.Must(h.t, h.RunAgent(h.t.Context(), storageNode, false))
	inTurn := func(script string) float64 {
		return h.storageCPU(func() {
			h.run(storageNode, "for n in $(seq $first $last); do first=$n last=$n; "+inTarget+script+"\ndone", 2, 1+burst, smallBytes)
		})
	}
	h.volumes = 0
	h.add(1)
	used := map[string]float64{creating: inTurn(h.create + "\n" + h.export), deleting: inTurn(h.unexport + h.remove)}
	if withClones {
		used[cloning] = inTurn(h.clone + "\n" + h.export)
	}
	h.run(storageNode, h.unexportAll+h.clear, 0, 0, 0)
	suite.Must(h.t, h.RunAgent(h.t.Context(), storageNode, true))
	return used
}

func (w *world) bursts(s *scenario.World, b suite.Backend) map[string]float64 {
	var kind client.ObjectList = &v1alpha1.NVMePartitionList{}
	if b.OnPool {
		kind = &v1alpha1.VolumeList{}
	}
	c := w.newCaller(kind, b.Class("tcp", ""))
	// A claim waits until the agent has started, and has the drive prepared.
	first := s.Bound(s.Request(flow.Claim{Name: name, Size: "4Mi"}, c.parameters))
	c.next(c.clock.created)
	create := func() { c.others = nil; c.add(burst) }
	used := map[string]float64{creating: w.storageCPU(create), deleting: w.storageCPU(func() { c.remove(c.others...) })}
	if b.Snapshots {
		id := s.Kubectl("get", "persistentvolume", first.Volume, "-o", "jsonpath={.spec.csi.volumeHandle}")
		c.source = &csi.VolumeContentSource{Type: &csi.VolumeContentSource_Volume{Volume: &csi.VolumeContentSource_VolumeSource{VolumeId: id}}}
		used[cloning] = w.storageCPU(create)
		c.remove(c.others...)
	}
	s.Remove(first)
	return used
}

func (w *world) handFor(b suite.Backend) *hand {
	switch {
	case b.Is(suite.Dataset):
		return &hand{world: w, tools: datasetTools, protocol: overNFS, drive: "tank"}
	case b.OnPool:
		return &hand{world: w, tools: zfsTools, protocol: overNVMe, drive: "tank"}
	}
	return &hand{world: w, tools: toolsOf[v1alpha1.VolumeManager(b.Name)], protocol: overNVMe, drive: w.driveByHand()}
}

func TestBursts(t *testing.T) {
	page := open(t)
	rows := [][]string{{"backend", "30 volumes", "DISTORT", "by hand", "ratio", "by hand against itself"}}
	scenario.ForEachBackend(t, name, scenario.Scenario{Name: "bursts", Run: func(s *scenario.World, b suite.Backend) {
		w := open(s.T)
		h := w.handFor(b)
		before, ours, after := h.bursts(false), w.bursts(s, b), h.bursts(b.Snapshots)
		for _, step := range []string{creating, deleting, cloning}[:len(ours)] {
			byHand, again := after[step], ""
			if first, twice := before[step]; twice {
				byHand, again = (first+byHand)/2, fmt.Sprintf("%.2f", byHand/first)
			}
			row := []string{b.Name, step, fmt.Sprintf("%.1f s", ours[step]), fmt.Sprintf("%.1f s", byHand), fmt.Sprintf("%.2f", ours[step]/byHand), again}
			s.T.Log(row)
			rows = append(rows, row)
		}
	}})
	page.publish(`Many volumes at once

The processor time of the storage node, udev included, for 30 calls at once with volumes of 4 MiB. By hand, a shell makes the same
changes and exports one after the other, while no agent runs. It creates and deletes both before and after DISTORT's turn, and the
last column is the ratio of those two runs.

` + figures.Table(rows))
}
