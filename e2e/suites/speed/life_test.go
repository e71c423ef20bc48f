package speed

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/measure/figures"
	"github.com/distort-io/distort/e2e/internal/suite"
	suiteworld "github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The steps of a volume's life.
const (
	created     = "create and export"
	createCall  = "CreateVolume"
	attached    = "attach"
	firstStaged = "first stage"
	stagedAgain = "later stage"
	unstaged    = "unstage"
	deleted     = "unexport, erase and delete"
	deleteCall  = "DeleteVolume"
)

const (
	lives = 5
	burst = 30
	gib   = 1 << 30
	tib   = 1 << 40
)

// cost has the seconds of each turn: on the clock, and of the guests' processors.
type cost struct{ wall, cpu []float64 }

type costs map[string]cost

func (c costs) add(step string, wall, cpu float64) {
	c[step] = cost{append(c[step].wall, wall), append(c[step].cpu, cpu)}
}

func ratios(a, b []float64) []float64 {
	out := make([]float64, len(a))
	for i := range a {
		out[i] = a[i] / b[i]
	}
	return out
}

func ratioCell(r []float64) string { return fmt.Sprintf("%.2f (%s)", median(r), spread(r)) }

// compare is the row of a step. Some have no counterpart by hand.
func compare(title, step string, ours, byHand costs) []string {
	a, b := ours[step], byHand[step]
	if b.wall == nil {
		return []string{title, step, seconds(a.wall), "", "", ""}
	}
	return []string{title, step, seconds(a.wall), seconds(b.wall), ratioCell(ratios(a.wall, b.wall)), ratioCell(ratios(a.cpu, b.cpu))}
}

// measure adds a turn of the step, which returns its seconds.
func (w *world) measure(all costs, step string, do func() float64) {
	w.quiet()
	before := w.guestsCPU()
	wall := do()
	all.add(step, wall, w.guestsCPU()-before)
}

func (w *world) guestsCPU() float64 {
	used, err := w.lab.GuestsCPU()
	suite.Must(w.t, err)
	return used.Seconds()
}

// quiet waits for udev, so that no step pays for the one before it. udev has to be asked: its queue
// looks empty until it has raised an event for each partition of a drive that was closed.
func (w *world) quiet() {
	guests := []*guestexec.Client{w.storage, w.consumer}
	w.together(len(guests), func(ctx context.Context, i int) error {
		_, err := guests[i].Output(ctx, "udevadm", "settle", "--timeout", "600")
		return err
	})
}

// sparseDrives makes two loop devices, because the lab's drives hold no tebibyte. The agent finds the one
// with the serial number. The chart gets the further values.
func (w *world) sparseDrives(values ...string) (serial, otherPath string, remove func()) {
	const ourFile, handFile = "/var/tmp/speed.img", "/var/tmp/speed-by-hand.img"
	const attach = `truncate -s 1280G "$1"; losetup --find --show --partscan "$1"`
	t := w.t
	ours, other := w.sh(w.storage, attach, ourFile), w.sh(w.storage, attach, handFile)
	serial = identity.LoopSerial(storageNode, ourFile)
	suite.Upgrade(t, w.lab, install.Chart{Values: []string{"agent.blockDevices={" + ours + "}"}, Set: values})
	return serial, other, func() {
		suite.Upgrade(t, w.lab, install.Chart{})
		w.sh(w.storage, `losetup --detach "$1" "$2"; rm "$3" "$4"`, ours, other, ourFile, handFile)
		device := &v1alpha1.NVMeDevice{}
		device.Name = identity.DeviceName(storageNode, serial)
		suite.Must(t, client.IgnoreNotFound(w.Client().Delete(t.Context(), device)))
	}
}

func TestTheLifeOfAVolume(t *testing.T) {
	serial, others, removeDrives := open(t).sparseDrives()
	for _, manager := range []v1alpha1.VolumeManager{v1alpha1.VolumeManagerPartition, v1alpha1.VolumeManagerLVM} {
		if !t.Run(string(manager), func(t *testing.T) {
			w := open(t)
			suite.Must(t, w.ClaimDrives(t.Context(), []string{serial}))
			c := w.newCaller(&v1alpha1.NVMePartitionList{}, map[string]string{"volume-manager": string(manager), "transport": "tcp"})
			tables := measureLife(c, &hand{world: w, tools: toolsOf[manager], protocol: overNVMe, drive: others})
			suite.Must(t, w.ReleaseDrives(t.Context(), []string{serial}))
			w.publish("The life of a volume: " + string(manager) + tables)
		}) {
			return
		}
	}
	removeDrives()
}

// Each side has one of the lab's drives. On a loop device, a thin pool of a tebibyte would fill the
// guest's disk with its metadata.
func TestTheLifeOfAThinVolume(t *testing.T) {
	const manager = v1alpha1.VolumeManagerLVMThin
	w, drives := open(t), layout.Drives()[:1]
	w.claimOvercommitted(drives[0])
	c := w.newCaller(&v1alpha1.NVMePartitionList{}, map[string]string{"volume-manager": string(manager), "transport": "tcp"})
	tables := measureLife(c, &hand{world: w, tools: toolsOf[manager], protocol: overNVMe, drive: w.driveByHand()})
	suite.Must(t, w.ReleaseDrives(t.Context(), drives))
	w.publish("The life of a volume: " + string(manager) + tables)
}

// driveByHand is the path of a drive of the lab that no test claims.
func (w *world) driveByHand() string {
	return w.sh(w.storage, "echo "+suiteworld.DrivePath(layout.Drives()[1]))
}

func TestTheLifeOfAZvol(t *testing.T) {
	w := open(t)
	w.publish("The life of a volume: zvol" + w.lifeInAPool("tcp", zfsTools, overNVMe))
}

func TestTheLifeOfADataset(t *testing.T) {
	w := open(t)
	suite.Must(t, zpool.ServeNFS(t.Context(), w.storage))
	suite.Upgrade(t, w.lab, install.Chart{Values: []string{"agent.nfs=true"}})
	tables := w.lifeInAPool("nfs", datasetTools, overNFS)
	suite.Upgrade(t, w.lab, install.Chart{})
	w.publish("The life of a volume: dataset" + tables)
}

// The shell has LVM and the kernel's target on a drive like SPDK's. Neither holds a tebibyte.
func TestTheLifeOfAnSPDKVolume(t *testing.T) {
	w, target, drives := open(t), suiteworld.Open(t, name), []string{layout.SPDKDrive()}
	target.NeedSPDK()
	target.StartSPDK(suiteworld.ExternalSPDK...)
	suite.Must(t, w.ClaimDrives(t.Context(), drives))
	c := w.newCaller(&v1alpha1.NVMePartitionList{}, map[string]string{"target-backend": "spdk", "transport": "tcp"})
	tables := measureLife(c, &hand{world: w, tools: toolsOf[v1alpha1.VolumeManagerLVM], protocol: overNVMe, drive: w.driveByHand(), small: true})
	suite.Must(t, w.ReleaseDrives(t.Context(), drives))
	target.StopSPDK()
	w.publish("The life of a volume: spdk" + tables)
}

// lifeInAPool is measureLife in one pool for both.
func (w *world) lifeInAPool(transport string, tools tools, protocol protocol) string {
	removePool := w.declarePool()
	c := w.newCaller(&v1alpha1.VolumeList{}, map[string]string{"target-backend": "zfs", "transport": transport})
	tables := measureLife(c, &hand{world: w, tools: tools, protocol: protocol, drive: pool})
	removePool()
	return tables
}

// measureLife returns what follows the heading of its section.
func measureLife(c *caller, h *hand) string {
	t := c.t
	defer c.pauseKubelets()()
	rows := [][]string{{"volume", "step", "DISTORT", "by hand", "ratio", "ratio of CPU"}}
	measure := func(title string, bytes int64) {
		ours, byHand := costs{}, costs{}
		for range lives {
			c.life(bytes, ours)
			h.life(bytes, byHand)
		}
		for _, step := range []string{created, createCall, attached, firstStaged, stagedAgain, unstaged, deleted, deleteCall} {
			row := compare(title, step, ours, byHand)
			t.Log(row)
			rows, title = append(rows, row), ""
		}
	}
	c.add(1)
	h.add(1)
	measure("1 GiB beside 1", gib)
	if !h.small {
		measure("1 TiB beside 1", tib)
	}
	for len(c.others) < 100 {
		c.add(min(burst, 100-len(c.others)))
	}
	h.add(100 - h.volumes)
	measure("1 GiB beside 100", gib)

	for ids := range slices.Chunk(c.others, burst) {
		c.remove(ids...)
	}
	h.run(storageNode, h.unexportAll+h.clear, 0, 0, 0)
	return "\n\nMedians, with the least and the most in brackets; [the method](explanation/cost.md#the-real-path).\n\n" +
		figures.Table(rows)
}
