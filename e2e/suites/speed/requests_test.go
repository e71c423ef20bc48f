package speed

import "fmt"

const (
	reads, writes = "read", "write"
	// A job has many short turns, because now and then a guest spins while it waits for its emulator.
	jobTurns, requests = 12, 320
	// topDevice prints the device that a pod would get of the consumer's only volume.
	topDevice = `disk=$(ls /sys/block | grep -x 'nvme[0-9]*n[0-9]*'); top=$(ls /sys/block/$disk/holders); echo /dev/${top:-$disk}`
)

// request returns the cost of one request of dd. That of starting it is measured and taken off, which would not
// work with fio: it calibrates its clock by spinning.
func (w bench) request(operands string) (c cost) {
	run := func(n int) float64 {
		return w.count(w.onBoth(), func() { w.On(w.consumer, fmt.Sprintf("dd bs=4k count=%d %s", n, operands)) })
	}
	var start cost
	for range turns {
		start = append(start, run(1))
	}
	for range jobTurns {
		c = append(c, (run(1+requests)-start.least())/requests)
	}
	return c
}

func (r run) readAndWrite() {
	r.useRaw()
	device := r.On(r.consumer, topDevice)
	write := "if=/run/data oflag=direct conv=nocreat of=" + device
	r.On(r.consumer, "head -c 2M /dev/urandom >/run/data; dd bs=1M "+write) // a thin volume then has its blocks
	r.note(reads, r.request("of=/dev/null iflag=direct if="+device)...)
	r.note(writes, r.request(write)...)
	r.release()
	r.remove(1)
}
