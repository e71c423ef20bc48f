package powerloss

import (
	"context"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// unflushed writes new blocks past the page cache, and flushes only when /tmp/stop appears. The lab's drives lose
// such blocks with their power. It leaves in /tmp/result how many it has written, or that there was an error.
const unflushed = `echo 0 >/tmp/count; (exec 3<>` + flow.DevicePath + `; i=0; result=error
while [ ! -e /tmp/stop ] && echo block | dd of=` + flow.DevicePath + ` bs=4096 seek=$((i * 16)) conv=sync,notrunc oflag=direct; do
  i=$((i + 1)); echo $i >/tmp/next; mv /tmp/next /tmp/count; sleep 0.3
done
if [ -e /tmp/stop ] && dd if=/dev/null conv=fsync >&3; then result=$i; fi
echo $result >/tmp/result) >/dev/null 2>&1 &`

// createRaw has room for an hour of unflushed.
func createRaw(w *world.World, b suite.Backend) *world.Volume {
	v := w.Create(b, b.Name+"-raw", "tcp", "", "768Mi")
	w.Start(world.NodeB, v)
	return v
}

// mustWriteMore waits until unflushed has written more blocks than now.
func mustWriteMore(w *world.World, v *world.Volume) {
	w.T.Helper()
	before := w.In(v.Name, "cat /tmp/count")
	w.Must(w.Eventually(w.T.Context(), v.Name+" writes", func(context.Context) (string, error) {
		switch w.In(v.Name, "cat /tmp/result 2>/dev/null || [ $(cat /tmp/count) -gt $(("+before+" + 3)) ] || echo few") {
		case "error":
			return "", fmt.Errorf("a write to %s has failed", v.Name)
		case "few":
			return "it has not got far beyond block " + before, nil
		}
		return "", nil
	}))
}

// mustHaveAllAfterAFlush ends unflushed.
func mustHaveAllAfterAFlush(w *world.World, v *world.Volume) {
	w.T.Helper()
	mustWriteMore(w, v)
	result := w.In(v.Name, "touch /tmp/stop; until [ -s /tmp/result ]; do sleep 1; done; cat /tmp/result")
	if _, err := strconv.Atoi(result); err != nil {
		w.T.Fatalf("the writer of %s ended with %q", v.Name, result)
	}
	if found := w.In(v.Name, "dd if="+flow.DevicePath+" bs=64k count="+result+` iflag=direct 2>/dev/null | tr -d '\000' | grep -c ^block`); found != result {
		w.T.Errorf("the flush has succeeded, and %s has %s of %s blocks", v.Name, found, result)
	}
}

// mustFailAndRecover checks that the pod of a volume with a lost cache is told, and that the next one gets the volume.
// failed is the file that its writer leaves after an error.
func mustFailAndRecover(w *world.World, v *world.Volume, failed string) {
	w.T.Helper()
	_, err := w.WaitEvent(w.T.Context(), "PersistentVolumeClaim", v.Claim, world.VolumeFailed, "may have lost writes")
	w.Must(err)
	w.In(v.Name, "until [ -s "+failed+" ]; do sleep 1; done")
	old := v.Name
	v.Name += "-next"
	w.Start(v.Node, v)
	w.Must(w.DeletePod(w.T.Context(), old))
}

func TestThinVolumesGoOnAfterAnOrderlyReboot(t *testing.T) {
	w, ctx := world.Open(t, namespace), t.Context()
	w.Provide(w.Backends(suite.Thin.Is)[0])
	v := createRaw(w, suite.Thin)
	w.In(v.Name, unflushed)
	mustWriteMore(w, v)
	_, err := w.Lab.Shutdown(ctx, storage, 10*time.Minute)
	w.Must(err)
	w.PowerOn(storage)
	mustHaveAllAfterAFlush(w, v)
	w.Finish(v)
}
