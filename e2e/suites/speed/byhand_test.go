package speed

import (
	"fmt"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// hand is the shell's side. It works on a storage node without an agent, on a drive or in a pool.
type hand struct {
	bench
	tools    tools
	protocol protocol
	// variables begins each script.
	variables string
	onPool    bool
	// volumes is how many there are. They have the numbers from 1.
	volumes int
}

const findPool = "zpool list -H -o name"

// newHand prepares for up to so many volumes.
func (w bench) newHand(b suite.Backend, volumes int) *hand {
	h := &hand{bench: w, tools: toolsOf[b.Name], protocol: protocolOf(b), onPool: b.OnPool}
	h.findDrive()
	h.run(h.storage, 0, fmt.Sprintf("entries=%d; %s; udevadm settle\n%s", max(128, volumes), h.tools.prepare, h.protocol.open))
	h.fill(1)
	return h
}

// findDrive sets the variables, and imports the pool first. The name of a drive can change with each boot.
func (h *hand) findDrive() {
	storage, err := layout.FindIn(h.Lab.Nodes(), h.storage)
	h.Must(err)
	consumer, err := layout.Find(h.consumer)
	h.Must(err)
	find := "echo " + world.DrivePath(storage.Drives[1])
	if h.onPool {
		_, err := h.ImportPool(h.T.Context(), h.storage)
		h.Must(err)
		find = findPool
	}
	h.variables = fmt.Sprintf("drive=%s address=%s host=%s; prefix=%s", h.On(h.storage, find), storage.Address(), consumer.Address(), h.tools.prefix)
}

// run runs a script once for the last n volumes.
func (h *hand) run(node string, n int, script string) {
	h.T.Helper()
	h.On(node, fmt.Sprintf("%s; first=%d last=%d; n=$last; %s%s", h.variables, h.volumes-n+1, h.volumes, inTarget, script))
}

// inTurn repeats a script for each of the volumes.
func inTurn(script string) string {
	return "\nn=$first end=$last; while [ $n -le $end ]; do first=$n last=$n; " + inTarget + script + "\nn=$((n + 1)); done"
}

func (h *hand) add(n int, bytes int64, script string) {
	h.volumes += n
	h.run(h.storage, n, fmt.Sprint("bytes=", bytes, inTurn(script+"\n"+h.protocol.export)))
}

func (h *hand) create(n int, bytes int64) { h.add(n, bytes, h.tools.create) }

func (h *hand) clone(n int) { h.add(n, smallBytes, h.tools.clone) }

func (h *hand) fill(n int) {
	h.volumes += n
	h.run(h.storage, n, h.tools.fill+"\n"+h.protocol.export)
}

func (h *hand) remove(n int) {
	h.run(h.storage, n, inTurn(h.protocol.unexport+h.tools.remove))
	h.volumes -= n
}

func (h *hand) use() {
	h.run(h.storage, 1, h.protocol.admit)
	h.run(h.consumer, 1, h.protocol.connect+h.protocol.mount)
}

func (h *hand) useRaw() {
	h.create(1, largeBytes)
	h.run(h.storage, 1, h.protocol.admit)
	h.run(h.consumer, 1, h.protocol.connect)
}

func (h *hand) release() {
	h.run(h.consumer, 1, "if grep -q $at /proc/mounts; then umount $at; fi\n"+h.protocol.disconnect)
	h.run(h.storage, 1, h.protocol.revoke)
}

func (*hand) withoutAgent(measure func()) { measure() }

func (h *hand) restart() float64 {
	h.reboot()
	h.findDrive()
	h.run(h.storage, 0, "udevadm settle --timeout 600; "+h.tools.deactivate)
	return h.count(h.onStorage(), func() {
		h.run(h.storage, h.volumes, h.tools.activate+"\n"+h.protocol.open+inTurn(h.protocol.export+"\n"+h.protocol.admit))
	})
}

func (h *hand) clear() {
	h.run(h.storage, 0, h.protocol.unexportAll+h.tools.clear)
	if h.onPool {
		h.Must(zpool.Destroy(h.T.Context(), suite.Guest(h.T, h.Lab, h.storage), h.On(h.storage, findPool)))
	}
}
