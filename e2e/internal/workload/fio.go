package workload

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Each job writes its area in random order, a few blocks at a time. Then it drops its cache, verifies the area, and begins again.
const fioOptions = `--minimal --eta=never --max-jobs=8 --clocksource=clock_gettime --thread --gtod_reduce=1 --disk_util=0
--rw=randwrite --bs=4k --size=64k --loops=1000000 --randrepeat=0 --fadvise_hint=0 --thinktime=3500ms
--verify=xxhash --verify_fatal=1 --verify_state_save=0 --exitall_on_error`

var fioJobs = map[string]string{
	"direct":   "--ioengine=libaio --direct=1 --iodepth=4 --iodepth_batch_submit=4 --thinktime_blocks=4",
	"buffered": "--ioengine=psync --fdatasync=6 --thinktime_blocks=2",
	"mapped":   "--ioengine=mmap --fsync=6 --thinktime_blocks=2",
}

// fio has made a step when each of its jobs has written.
func (v *volume) fio(ctx context.Context, done func()) error {
	args, jobs := strings.Fields(fioOptions), maps.Clone(fioJobs)
	if v.raw {
		delete(jobs, "mapped") // fio 3.33 maps the beginning of a device, whatever the offset
	}
	for name, options := range jobs {
		path, offset := v.locate(name)
		args = append(append(args, "--name="+name, "--filename="+path, fmt.Sprint("--offset=", offset)), strings.Fields(options)...)
	}
	var said strings.Builder
	cmd := child(ctx, &said, "fio", args...)
	cmd.Stdout = v.out
	if err := cmd.Start(); err != nil {
		return err
	}
	go follow(cmd.Process, len(jobs), done)
	err := cmd.Wait()
	if strings.Contains(said.String(), "verify: bad") || strings.Contains(said.String(), "verify failed") {
		err = errCorrupt
	}
	return errors.Join(err, fmt.Errorf("it has ended: %.600s", said.String()))
}

// follow reports the steps of fio until it has ended. It asks the kernel for them, because with
// --status-interval fio gives up when one job waits for its volume while another does not.
//
// Once fio writes, it gets an eighth of the time. Its main thread polls a hundred times a second, which is expensive in an emulated guest.
func follow(fio *os.Process, jobs int, done func()) {
	written, moved := map[string]int{}, map[string]bool{}
	for fio.Signal(syscall.SIGCONT) == nil {
		<-time.After(250 * time.Millisecond)
		if len(written) > 0 && fio.Signal(syscall.SIGSTOP) != nil {
			return
		}
		for thread, now := range writtenByThreads(fio.Pid) {
			if now > written[thread] {
				written[thread], moved[thread] = now, true
			}
		}
		if len(moved) >= jobs {
			clear(moved)
			done()
		}
		<-time.After(1750 * time.Millisecond)
	}
}

// writtenByThreads counts the bytes of each thread but the main one. A thread that cannot be read makes no step.
func writtenByThreads(pid int) map[string]int {
	dir, written := fmt.Sprintf("/proc/%d/task", pid), map[string]int{}
	threads, _ := os.ReadDir(dir)
	for _, thread := range threads {
		if thread.Name() != strconv.Itoa(pid) {
			text, _ := os.ReadFile(filepath.Join(dir, thread.Name(), "io"))
			_, rest, _ := strings.Cut(string(text), "\nwrite_bytes: ")
			count, _, _ := strings.Cut(rest, "\n")
			written[thread.Name()], _ = strconv.Atoi(count)
		}
	}
	return written
}
