package workload

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"
	"syscall"
	"time"
)

// Each job writes its area in random order, a few blocks at a time. Then it drops its cache, verifies the area, and begins again.
const fioOptions = `--minimal --status-interval=2 --eta=never --max-jobs=8 --clocksource=clock_gettime --thread --gtod_reduce=1 --disk_util=0
--rw=randwrite --bs=4k --size=64k --loops=1000000 --randrepeat=0 --fadvise_hint=0 --thinktime=3500ms
--verify=xxhash --verify_fatal=1 --verify_state_save=0 --exitall_on_error`

var fioJobs = map[string]string{
	"direct":   "--ioengine=libaio --direct=1 --iodepth=4 --iodepth_batch_submit=4 --thinktime_blocks=4",
	"buffered": "--ioengine=psync --fdatasync=6 --thinktime_blocks=2",
	"mapped":   "--ioengine=mmap --fsync=6 --thinktime_blocks=2",
}

// Fields of a job's line in fio's terse output.
const fioName, fioError, fioRead, fioWritten = 2, 4, 5, 46

// fio has made a step when each of its jobs has.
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
	out, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	var failed error
	transferred, moved := map[string]string{}, map[string]bool{}
	for lines := bufio.NewScanner(out); failed == nil && lines.Scan(); {
		fields := strings.Split(lines.Text(), ";")
		if len(fields) <= fioWritten {
			fmt.Fprintln(v.out, "fio", lines.Text())
			continue
		}
		if len(transferred) == 0 {
			go throttle(cmd.Process)
		}
		name, now := fields[fioName], fields[fioRead]+" "+fields[fioWritten]
		if fields[fioError] != "0" {
			failed = errors.Join(fmt.Errorf("job %s has errno %s", name, fields[fioError]), cmd.Process.Kill())
		} else if now != transferred[name] && now != "0 0" {
			moved[name] = true
		}
		if transferred[name] = now; len(moved) == len(jobs) {
			clear(moved)
			done()
		}
	}
	failed = errors.Join(failed, cmd.Wait())
	if strings.Contains(said.String(), "verify: bad") || strings.Contains(said.String(), "verify failed") {
		failed = errCorrupt
	}
	return errors.Join(failed, fmt.Errorf("it has ended: %.600s", said.String()))
}

// throttle lets fio run for an eighth of the time, until it has ended. Its main thread polls a hundred times
// a second, which costs an emulated guest more than the I/O does.
func throttle(fio *os.Process) {
	for fio.Signal(syscall.SIGCONT) == nil {
		<-time.After(125 * time.Millisecond)
		if fio.Signal(syscall.SIGSTOP) == nil {
			<-time.After(875 * time.Millisecond)
		}
	}
}
