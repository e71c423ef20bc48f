package speed

import "fmt"

const (
	reads, writes      = "read", "write"
	jobTurns, requests = 8, 800
	// topDevice prints the device that a pod would get of the consumer's only volume.
	topDevice = `disk=$(ls /sys/block | grep -x 'nvme[0-9]*n[0-9]*'); top=$(ls /sys/block/$disk/holders); echo /dev/${top:-$disk}`
	// A pool's disk is a sparse file. Its flush would be most of a zvol's write, and costs more where the file has holes.
	setPoolCaches = `for d in /sys/block/loop*/loop; do [ ! -d $d ] || echo %q >${d%%/*}/queue/write_cache; done`
)

// request returns the cost of one request of dd. That of starting it is measured and taken off, which would not
// work with fio: it calibrates its clock by spinning.
func (w bench) request(guests []string, operands string) cost {
	return w.repetition(guests, jobTurns, requests, "dd bs=4k count=$n "+operands)
}

// repetition returns what each further repetition costs in a script of the consumer that does something $n times.
func (w bench) repetition(guests []string, measurements, times int, script string) (c cost) {
	run := func(n int) float64 {
		before := w.instructions(guests)
		w.On(w.consumer, fmt.Sprintf("n=%d; %s", n, script))
		return w.instructions(guests) - before
	}
	var start cost
	for range turns {
		start = append(start, run(1))
	}
	for range measurements {
		c = append(c, (run(1+times)-start.least())/float64(times))
	}
	return c
}

func (r run) readAndWrite() {
	r.useRaw()
	device := r.On(r.consumer, topDevice)
	write := "if=/run/data oflag=direct conv=nocreat of=" + device
	r.On(r.consumer, "head -c 4M /dev/urandom >/run/data; dd bs=1M "+write) // a thin volume then has its blocks
	r.withoutAgent(func() {
		r.settle(r.onBoth())
		r.On(r.storage, fmt.Sprintf(setPoolCaches, "write through"))
		r.On(r.consumer, "udevadm control --stop-exec-queue") // udev would read the device after each dd
		r.note(reads, r.request(r.onBoth(), "of=/dev/null iflag=direct if="+device)...)
		r.note(writes, r.request(r.onBoth(), write)...)
		r.On(r.consumer, "udevadm control --start-exec-queue")
		r.On(r.storage, fmt.Sprintf(setPoolCaches, "write back"))
	})
	r.release()
	r.remove(1)
}
