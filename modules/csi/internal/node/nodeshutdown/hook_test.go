package nodeshutdown_test

import (
	"bufio"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node/host/systemd/systemdtest"
	"github.com/distort-io/distort/modules/csi/internal/node/nodeshutdown"
)

const (
	podA = "0a000000-0000-4000-8000-000000000001"
	podB = "0b000000-0000-4000-8000-000000000002"
	// These are the cgroups of a container with the two cgroup drivers.
	systemdCgroupA  = "kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod0a000000_0000_4000_8000_000000000001.slice/cri-containerd-1.scope"
	cgroupfsCgroupB = "kubepods/besteffort/pod" + podB + "/2"
)

// host is a directory in which the script finds kubelet's files, cgroups and commands, and only the test's own processes.
// Commands and processes note in a log what happens to them.
type host struct {
	t     *testing.T
	root  string
	units systemdtest.Manager
}

func newHost(t *testing.T) *host {
	h := &host{t: t, root: t.TempDir(), units: systemdtest.Manager{Timeout: 90 * time.Second}}
	h.write("log", "")
	h.write("bin/systemctl", "#!/bin/sh\ncat $ROOT/systemctl/$1\n")
	h.write("systemctl/list-units", "")
	h.write("bin/dmsetup", "#!/bin/sh\nif [ $1 = ls ]; then cat $ROOT/dmsetup; else echo dmsetup $* >>$LOG; fi\n")
	h.write("dmsetup", "")
	h.write("bin/sync", "#!/bin/sh\necho sync >>$LOG\n")
	h.write("bin/umount", "#!/bin/sh\necho umount ${2#*/pods/} >>$LOG\n")
	h.must(os.Mkdir(h.path("proc"), 0o700))
	h.must(os.Symlink("/proc/uptime", h.path("proc/uptime")))
	h.install(time.Minute)
	return h
}

func (h *host) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *host) path(name string) string { return filepath.Join(h.root, name) }

func (h *host) write(name, text string) {
	h.t.Helper()
	h.must(os.MkdirAll(filepath.Dir(h.path(name)), 0o700))
	h.must(os.WriteFile(h.path(name), []byte(text), 0o700))
}

func (h *host) hook(grace time.Duration) nodeshutdown.Hook {
	return nodeshutdown.Hook{Units: &h.units, PluginDir: h.path("kubelet/plugins/" + v1alpha1.DriverName), GracePeriod: grace}
}

func (h *host) install(grace time.Duration) {
	h.t.Helper()
	h.must(h.hook(grace).Install(h.t.Context()))
}

// recording returns what kubelet or a command has written on a node of the lab.
func (h *host) recording(name string) string {
	h.t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	h.must(err)
	return string(text)
}

func (h *host) volumeData(recording, driver string) string {
	return strings.ReplaceAll(h.recording(recording), v1alpha1.DriverName, driver)
}

func (h *host) mountVolume(pod, driver string) {
	h.write("kubelet/pods/"+pod+"/volumes/kubernetes.io~csi/pv/vol_data.json", h.volumeData("filesystem.json", driver))
}

func (h *host) mapVolume(pod, driver string) {
	const dir = "kubelet/plugins/kubernetes.io/csi/volumeDevices/pv/"
	h.write(dir+"data/vol_data.json", h.volumeData("raw.json", driver))
	h.write(dir+"dev/"+pod, "")
}

// start runs a process with that name in a cgroup. It runs atTerm when it gets SIGTERM. The channel is closed at its end.
func (h *host) start(name, cgroup, atTerm string, args ...string) <-chan struct{} {
	h.t.Helper()
	h.write("bin/"+name, "#!/bin/sh\ntrap '"+atTerm+"' TERM\necho ready\nwhile :; do sleep 0.1; done\n")
	process := exec.CommandContext(h.t.Context(), h.path("bin/"+name), args...)
	process.Env = append(os.Environ(), "LOG="+h.path("log"))
	out, err := process.StdoutPipe()
	h.must(err)
	h.must(process.Start())
	_, err = bufio.NewReader(out).ReadString('\n')
	h.must(err)
	ended := make(chan struct{})
	go func() {
		_ = process.Wait() // it may be killed, which the tests see by the log
		close(ended)
	}()
	h.t.Cleanup(func() { <-ended })
	pid := strconv.Itoa(process.Process.Pid)
	h.write("proc/"+pid+"/cgroup", "0::/"+cgroup+"\n")
	h.must(os.Symlink("/proc/"+pid+"/comm", h.path("proc/"+pid+"/comm")))
	h.must(os.Symlink("/proc/"+pid+"/cmdline", h.path("proc/"+pid+"/cmdline")))
	h.write("sys/fs/cgroup/"+cgroup+"/cgroup.procs", pid+"\n")
	return ended
}

// startPolite runs a process that logs its name and ends when it gets SIGTERM.
func (h *host) startPolite(name, cgroup string) {
	h.t.Helper()
	h.start(name, cgroup, "echo "+name+" >>$LOG; exit")
}

// stopUnit runs the unit's command while systemd is in that state, and compares the log.
func (h *host) stopUnit(state string, want ...string) {
	h.t.Helper()
	unit, exists := h.units.Unit(nodeshutdown.UnitName)
	if !exists {
		h.t.Fatal("there is no unit")
	}
	h.write("systemctl/is-system-running", state+"\n")
	stop := exec.CommandContext(h.t.Context(), unit.Command[0], unit.Command[1:]...)
	stop.Env = []string{
		"PATH=" + h.path("bin") + ":" + os.Getenv("PATH"), "LOG=" + h.path("log"), "ROOT=" + h.root,
		"DISTORT_SYS=" + h.path("sys"), "DISTORT_PROC=" + h.path("proc"), "DISTORT_RUN=" + h.root,
	}
	out, err := stop.CombinedOutput()
	h.t.Logf("the script printed:\n%s", out)
	h.must(err)
	log, err := os.ReadFile(h.path("log"))
	h.must(err)
	if diff := cmp.Diff(strings.Join(want, "\n"), strings.TrimSpace(string(log))); diff != "" {
		h.t.Errorf("what happened (-want +got):\n%s", diff)
	}
}

const unmountA = "umount " + podA + "/volumes/kubernetes.io~csi/pv/mount"

func TestPodsEndBeforeThePluginAndThePluginBeforeTheAgent(t *testing.T) {
	h := newHost(t)
	h.mountVolume(podA, v1alpha1.DriverName)
	h.start("database", systemdCgroupA, "sleep 2; echo database >>$LOG; exit")
	h.startPolite("pause", filepath.Dir(systemdCgroupA)+"/cri-containerd-0.scope")
	h.startPolite("distort-agent", "agent")
	h.startPolite("distort-csi", "plugin")
	h.stopUnit("stopping", "database", unmountA, "sync", "distort-csi", "sync", "distort-agent")
}

// systemd removes the cgroup of a container that has ended.
func TestASlowPodIsAwaitedAfterAQuickOneHasEnded(t *testing.T) {
	h := newHost(t)
	h.mountVolume(podA, v1alpha1.DriverName)
	h.mapVolume(podB, v1alpha1.DriverName)
	h.start("database", systemdCgroupA, "sleep 3; echo database >>$LOG; exit")
	h.start("web", cgroupfsCgroupB, "rm -r "+h.path("sys/fs/cgroup/"+cgroupfsCgroupB)+"; echo web >>$LOG; exit")
	h.stopUnit("stopping", "web", "database", unmountA, "sync", "sync")
}

func TestSubPathsAreUnmountedToo(t *testing.T) {
	h := newHost(t)
	h.mountVolume(podA, v1alpha1.DriverName)
	const subPath = podA + "/volume-subpaths/pv/main/0"
	h.write("kubelet/pods/"+subPath, "")
	h.write("kubelet/pods/"+podA+"/volume-subpaths/config/main/1", "")
	h.stopUnit("stopping", "umount "+subPath, unmountA, "sync", "sync")
}

func TestThePluginOutlastsThePods(t *testing.T) {
	h := newHost(t)
	h.mountVolume(podA, v1alpha1.DriverName)
	ended := h.start("database", systemdCgroupA, "sleep 2; echo database >>$LOG; exit")
	waited := make(chan error)
	go func() {
		err := h.hook(time.Minute).AwaitPods(t.Context())
		select {
		case <-ended:
		default:
			err = errors.Join(err, errors.New("the plugin has ended before the pod"))
		}
		waited <- err
	}()
	h.stopUnit("stopping", "database", unmountA, "sync", "sync")
	h.must(<-waited)

	h.install(time.Minute)
	if _, err := os.Stat(h.path("kubelet/plugins/" + v1alpha1.DriverName + "/pods-stopped")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the next plugin finds the file of the last shutdown: %v", err)
	}
}

func TestTheServerOfASharedVolumeOutlastsItsClients(t *testing.T) {
	h := newHost(t)
	h.mountVolume(podA, v1alpha1.DriverName)
	h.mapVolume(podB, v1alpha1.DriverName)
	ended := h.start("database", systemdCgroupA, "sleep 1; echo database >>$LOG; exit")
	h.start("distort-csi", cgroupfsCgroupB, "echo server >>$LOG; exit", "--mode=nfs-server")
	h.must(nodeshutdown.AwaitClients(t.Context(), &h.units, h.path("missing"))) // as in a drain
	h.units.ShutsDown = true
	waited := make(chan error)
	go func() {
		err := nodeshutdown.AwaitClients(t.Context(), &h.units, h.root)
		select {
		case <-ended:
		default:
			err = errors.Join(err, errors.New("the server has ended before its client"))
		}
		waited <- err
	}()
	h.stopUnit("stopping", "database", unmountA, "sync", "server", "sync", "sync")
	h.must(<-waited)
	_, err := os.Stat(h.path("distort-clients-stopped"))
	h.must(err)
}

func TestThePodOfARawVolumeEndsWithoutAPlugin(t *testing.T) {
	h := newHost(t)
	h.mapVolume(podB, v1alpha1.DriverName)
	h.startPolite("machine", cgroupfsCgroupB)
	h.stopUnit("stopping", "machine", "sync", "sync")
}

func TestPodsOfOtherDriversAreLeftAlone(t *testing.T) {
	h := newHost(t)
	h.mountVolume(podA, "other.example.com")
	h.mapVolume(podB, "other.example.com")
	h.startPolite("database", systemdCgroupA)
	h.startPolite("machine", cgroupfsCgroupB)
	h.stopUnit("stopping", "sync", "sync")
}

func TestAContainerThatSystemdIsStoppingGetsNoSecondSIGTERM(t *testing.T) {
	h := newHost(t)
	h.install(time.Second)
	h.mountVolume(podA, v1alpha1.DriverName)
	units := h.recording("list-units.txt")
	h.write("systemctl/list-units", units)
	h.startPolite("database", filepath.Join(filepath.Dir(systemdCgroupA), strings.Fields(units)[0]))
	h.stopUnit("stopping", unmountA, "sync", "sync")
}

func TestIOStopsWaitingWithoutAPlugin(t *testing.T) {
	h := newHost(t)
	devices := h.recording("dmsetup-ls.txt")
	h.write("dmsetup", devices+strings.ReplaceAll(devices, "distort", "other"))
	hosts := map[string]string{"nvme0": identity.HostNQN("node"), "nvme1": "nqn.2014-08.com.example:other"}
	for controller, nqn := range hosts {
		h.write("sys/class/nvme/"+controller+"/hostnqn", nqn+"\n")
		h.write("sys/class/nvme/"+controller+"/ctrl_loss_tmo", "off\n")
	}
	want := []string{"sync"}
	for line := range strings.Lines(devices) {
		want = append(want, "dmsetup message "+strings.Fields(line)[0]+" 0 fail_if_no_path")
	}
	h.stopUnit("stopping", append(want, "sync")...)
	for controller, want := range map[string]string{"nvme0": "0\n", "nvme1": "off\n"} {
		got, err := os.ReadFile(h.path("sys/class/nvme/" + controller + "/ctrl_loss_tmo"))
		if err != nil || string(got) != want {
			t.Errorf("ctrl_loss_tmo of %s is %q, want %q: %v", controller, got, want, err)
		}
	}
}

func TestNothingEndsUnlessTheHostShutsDown(t *testing.T) {
	h := newHost(t)
	h.mountVolume(podA, v1alpha1.DriverName)
	h.startPolite("database", systemdCgroupA)
	h.startPolite("distort-csi", "plugin")
	h.stopUnit("running")
}

// The unit is that of the first plugin, whose grace period was a minute.
func TestAPodIsKilledAfterTheGracePeriodOfTheLatestPlugin(t *testing.T) {
	h := newHost(t)
	h.install(time.Second)
	h.mountVolume(podA, v1alpha1.DriverName)
	ended := h.start("database", systemdCgroupA, "for i in $(seq 30); do sleep 1; done; echo database >>$LOG; exit")
	h.stopUnit("stopping", unmountA, "sync", "sync")
	<-ended
}

// On a busy host, one round of the script's wait takes much longer than the second that it sleeps.
func TestTheGracePeriodGoesByTheClock(t *testing.T) {
	h := newHost(t)
	h.must(os.Remove(h.path("proc/uptime")))
	h.write("proc/uptime", "100.00 0.00\n")
	h.write("bin/sleep", "#!/bin/sh\necho 200.00 0.00 >$ROOT/proc/uptime\nexec /bin/sleep $1\n")
	h.mountVolume(podA, v1alpha1.DriverName)
	ended := h.start("database", systemdCgroupA, "for i in $(seq 30); do sleep 1; done; echo database >>$LOG; exit")
	h.stopUnit("stopping", unmountA, "sync", "sync")
	<-ended
}

func TestThePluginStopsWaitingForPodsBeforeSystemdKillsIt(t *testing.T) {
	for name, c := range map[string]struct{ stopTimeout, want time.Duration }{
		"systemd's default":                 {90 * time.Second, 50 * time.Second},
		"Fedora's default":                  {45 * time.Second, 5 * time.Second},
		"too short for any wait":            {10 * time.Second, 0},
		"longer than CRI-O's, from the pod": {time.Hour, 50 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				hook := nodeshutdown.Hook{Units: &systemdtest.Manager{Timeout: c.stopTimeout}, PluginDir: t.TempDir()}
				began := time.Now()
				if err := hook.AwaitPods(t.Context()); err != nil {
					t.Fatal(err)
				}
				if got := time.Since(began); got != c.want {
					t.Errorf("the plugin has waited %s, want %s", got, c.want)
				}
			})
		})
	}
}

func TestAGracePeriodOfZeroRemovesTheScript(t *testing.T) {
	h := newHost(t)
	unit, _ := h.units.Unit(nodeshutdown.UnitName)
	for range 2 {
		h.install(0)
		if _, err := os.Stat(unit.Command[1]); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("the script is still there: %v", err)
		}
	}
}
