package speed

import (
	"fmt"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// hand is the shell's side. It works on a drive that DISTORT has not claimed, or in the pool.
type hand struct {
	bench
	tools    tools
	protocol protocol
	// variables begins each script.
	variables string
	// volumes is how many there are. They have the numbers from 1.
	volumes int
}

func (w bench) newHand(b suite.Backend) *hand {
	storage, err := layout.Find(storageNode)
	w.Must(err)
	consumer, err := layout.Find(consumerNode)
	w.Must(err)
	find := "echo " + world.DrivePath(layout.Drives()[1])
	if b.OnPool {
		find = "zpool list -H -o name"
	}
	h := &hand{bench: w, tools: toolsOf[b.Name], protocol: protocolOf(b)}
	h.variables = fmt.Sprintf("drive=%s address=%s host=%s; prefix=%s", w.On(storageNode, find), storage.Address(), consumer.Address(), h.tools.prefix)
	h.run(storageNode, 0, h.tools.prepare+"; udevadm settle\n"+h.protocol.open)
	h.fill(1)
	return h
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
	h.run(storageNode, n, fmt.Sprint("bytes=", bytes, inTurn(script+"\n"+h.protocol.export)))
}

func (h *hand) create(n int, bytes int64) { h.add(n, bytes, h.tools.create) }

func (h *hand) clone(n int) { h.add(n, smallBytes, h.tools.clone) }

func (h *hand) fill(n int) {
	h.volumes += n
	h.run(storageNode, n, h.tools.fill+"\n"+h.protocol.export)
}

func (h *hand) remove(n int) {
	h.run(storageNode, n, inTurn(h.protocol.unexport+h.tools.remove))
	h.volumes -= n
}

func (h *hand) use() {
	h.run(storageNode, 1, h.protocol.admit)
	h.run(consumerNode, 1, h.protocol.connect+h.protocol.mount)
}

func (h *hand) useRaw() {
	h.create(1, largeBytes)
	h.run(storageNode, 1, h.protocol.admit)
	h.run(consumerNode, 1, h.protocol.connect)
}

func (h *hand) release() {
	h.run(consumerNode, 1, "if grep -q $at /proc/mounts; then umount $at; fi\n"+h.protocol.disconnect)
	h.run(storageNode, 1, h.protocol.revoke)
}

func (h *hand) restart() float64 {
	h.run(storageNode, 0, h.protocol.unexportAll+h.tools.deactivate)
	return h.count(onStorage, func() {
		h.run(storageNode, h.volumes, h.tools.activate+"\n"+h.protocol.open+inTurn(h.protocol.export+"\n"+h.protocol.admit))
	})
}

func (h *hand) clear() { h.run(storageNode, 0, h.protocol.unexportAll+h.tools.clear) }
