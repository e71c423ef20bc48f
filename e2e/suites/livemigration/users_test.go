package livemigration

import (
	"fmt"
	"slices"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// A volume of usersSize has a range of rangeMiB for each of four writers.
const (
	usersSize = "32Mi"
	rangeMiB  = 8
)

// runDD takes the first block of its range, and how many blocks that has.
const runDD = reporting + `
n=0
while [ $n -lt $2 ]; do
  printf '%-4096s' "block $(($1 + n))" >/tmp/block
  said=$(dd if=/tmp/block of=` + flow.DevicePath + ` bs=4096 seek=$(($1 + n)) oflag=direct conv=fsync,notrunc 2>&1) || fail $said
  flushed $n
  n=$((n + 1))
  sleep 0.5
done
fail "its range is full"`

// users are pods that write to one volume with dd, each in a range of its own.
type users struct {
	*world.Volume
	// all are the writers that the volume has had, and present those that have not left.
	all, present []*writer
}

// add creates a pod, without waiting for it.
func (u *users) add(w *world.World, node string) *writer {
	w.T.Helper()
	offsetMiB := len(u.all) * rangeMiB
	firstBlock := offsetMiB * blocksPerMiB
	p := &writer{pod: podName(u.Volume, len(u.all)), node: node, offsetMiB: offsetMiB}
	p.content = func(block int) []byte { return fmt.Appendf(nil, "%-4096s", fmt.Sprint("block ", firstBlock+block)) }
	pod := u.Pod(p.pod, node)
	pod.Command = []string{"sh", "-c", runDD, "sh", fmt.Sprint(firstBlock), fmt.Sprint(rangeMiB * blocksPerMiB)}
	w.Must(w.CreatePod(w.T.Context(), pod))
	u.all, u.present = append(u.all, p), append(u.present, p)
	return p
}

// join returns a new pod when it writes.
func (u *users) join(w *world.World, node string) *writer {
	w.T.Helper()
	p := u.add(w, node)
	p.mustWriteOn(w)
	w.Must(w.WaitRunning(w.T.Context(), p.pod, node))
	return p
}

// joinTwo returns the pods of a holder and of a second node.
func (u *users) joinTwo(w *world.World, holderNode, secondNode string) (holder, relayed *writer) {
	w.T.Helper()
	holder, relayed = u.join(w, holderNode), u.join(w, secondNode)
	awaitRelay(w, u.Volume)
	return holder, relayed
}

// forget is for a pod that writes no more.
func (u *users) forget(p *writer) {
	u.present = slices.DeleteFunc(u.present, func(other *writer) bool { return other == p })
}

// leave deletes a pod, unless it has failed.
func (u *users) leave(w *world.World, p *writer) {
	w.T.Helper()
	p.progress(w)
	w.Must(w.DeletePod(w.T.Context(), p.pod))
	u.forget(p)
}

// mustBeWell checks that each pod writes, and reads all that any pod has flushed.
func (u *users) mustBeWell(w *world.World) {
	w.T.Helper()
	for _, reader := range u.present {
		reader.mustWriteOn(w)
	}
	for _, reader := range u.present {
		for _, p := range u.all {
			p.mustBeReadBy(w, reader.pod)
		}
	}
}

// handOver has the holder's pod leave, and waits until the node of another pod has the volume alone.
func (u *users) handOver(w *world.World, from, to *writer) {
	w.T.Helper()
	u.leave(w, from)
	awaitOnlyUser(w, u.Volume, to.node)
	u.mustBeWell(w)
	w.T.Logf("the longest pause on %s was %s, of which it rests 500ms", to.node, to.progress(w).longestPause)
}

// remove deletes the pods and the volume.
func (u *users) remove(w *world.World) {
	w.T.Helper()
	if w.T.Failed() {
		return // what is left helps to see why
	}
	for _, p := range slices.Clone(u.present) {
		u.leave(w, p)
	}
	w.Remove(u.Volume)
}
