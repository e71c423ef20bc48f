package shared

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const podFailover = "podFailover.enabled=true"

func TestTheServerMoves(t *testing.T) {
	w := open(t, "e2e-shared-moves", podFailover)
	s := newStory(w)
	s.moveTheServer()
	w.Part("a stall of the storage", func(w *world.World) { s.in(w).stallTheStorage() })
	w.Part("a killed server", func(w *world.World) { s.in(w).killTheServer() })
	s.finish()
}

// openFull keeps the controllers off the nodes that go down. In the full lab they run in guests.
func openFull(t *testing.T, namespace string) *world.World {
	onFirst := func(component string) string { return component + `.nodeSelector.kubernetes\.io/hostname=` + first }
	return open(t, namespace, podFailover, onFirst("manager"), onFirst("csiController"))
}

func TestWithKubeProxy(t *testing.T) {
	w := openFull(t, "e2e-shared-full")
	s := newStory(w)
	w.Part("fsGroup and subPath", func(w *world.World) { useAsAnotherUser(w, s.volume) })
	s.moveTheServer()
	s.finish()
}

// story keeps two writers on a replicated volume. The first also holds the file "lock", which the second must never get.
type story struct {
	w       *world.World
	volume  *world.Volume
	writers writers
}

func newStory(w *world.World) story {
	w.Provide(suite.Thin)
	v := w.Share(flow.Claim{Name: "data", Size: "64Mi"}, class(suite.Thin, "ext4", nil, first, second))
	s := story{w, v, startWriters(w, v, first, second)}
	takeLock(w, s.writers[0], "lock")
	return s
}

func (s story) in(w *world.World) story {
	s.w = w
	return s
}

func (s story) moveTheServer() {
	s.w.Part("a drain", func(w *world.World) { s.in(w).drain() })
	s.w.Part("a loss of power", func(w *world.World) { s.in(w).cutThePower() })
	s.w.Part("a lost link", func(w *world.World) { s.in(w).cutTheLink() })
	s.w.Part("an upgrade", func(w *world.World) { s.in(w).upgrade() })
	s.w.Part("a dead client", func(w *world.World) { s.in(w).killAClient() })
}

func (s story) finish() {
	s.mustGoOn()
	leave(s.w, s.writers...)
	s.w.MustHeal(s.volume)
	s.w.MustBeClean(s.volume)
	s.w.Finish(s.volume)
}

func (s story) mustGoOn() {
	s.w.T.Helper()
	s.writers.mustGoOn(s.w)
	mustPrint(s.w, s.writers[1], tryLock("lock"), "held")
}

// watchPauses notes the time of each flushed write to an open file, and of each to a file that it opens and locks for that.
// The function that it returns logs the longest pause of each kind, and how long after an event that has ended.
func (s story) watchPauses() (report func(event string, at time.Time)) {
	w, pod := s.w, s.writers[1].Name
	const script = `cd %s; rm -f /tmp/stop /tmp/open /tmp/locking
repeat() { until [ -e /tmp/stop ]; do eval "$2" || exit; date +%%s >>/tmp/$1; sleep 1; done; }
(exec 3>pause; repeat open 'echo | dd conv=fsync,notrunc >&3') >/dev/null 2>&1 &
(repeat locking '(exec 9<>pause-lock; flock 9; echo | dd conv=fsync >&9)') >/dev/null 2>&1 &
until [ -s /tmp/open ] && [ -s /tmp/locking ]; do sleep 1; done; date +%%s`
	began, err := strconv.ParseInt(w.In(pod, fmt.Sprintf(script, flow.DataDir)), 10, 64)
	w.Must(err)
	ahead := began - time.Now().Unix() // of the guest's clock
	return func(event string, at time.Time) {
		w.In(pod, `rm -f /tmp/now; touch /tmp/now; sleep 1; until [ /tmp/open -nt /tmp/now ] && [ /tmp/locking -nt /tmp/now ]; do sleep 1; done; touch /tmp/stop`)
		for _, kind := range [][2]string{{"open", "writes to an open file"}, {"locking", "new opens and locks"}} {
			var pause, end int64
			_, err := fmt.Sscan(w.In(pod, `awk 'NR > 1 && $1-last >= most {most = $1-last; end = $1} {last = $1} END {print most-1, end}' /tmp/`+kind[0]), &pause, &end)
			w.Must(err)
			w.T.Logf("%s paused for %d s, until %d s after %s", kind[1], pause, end-ahead-at.Unix(), event)
		}
	}
}

// awaitMark returns when Kubernetes has marked a node as unreachable.
func (s story) awaitMark(name string) time.Time {
	s.w.Must(s.w.WaitNode(s.w.T.Context(), name, false))
	node := &corev1.Node{}
	s.w.Must(s.w.Client().Get(s.w.T.Context(), client.ObjectKey{Name: name}, node))
	i := slices.IndexFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool { return c.Type == corev1.NodeReady })
	return node.Status.Conditions[i].LastTransitionTime.Time
}

// drain has a client on the server's node, which has data to write while the server moves.
func (s story) drain() {
	w, old := s.w, s.w.Server(s.volume)
	neighbour := join(w, s.volume, "neighbour", old.Spec.NodeName)
	writeUnflushed(w, neighbour, "drained", "saved")
	report, began := s.watchPauses(), time.Now()
	w.Kubectl("drain", old.Spec.NodeName, "--ignore-daemonsets", "--delete-emptydir-data")
	w.Server(s.volume, old)
	s.mustGoOn()
	report("the drain began", began)
	mustPrint(w, s.writers[0], "cat drained", "saved")
	w.Kubectl("uncordon", old.Spec.NodeName)
}

// cutThePower takes a client with the server. The grace period must not wait for that one.
func (s story) cutThePower() {
	w, old := s.w, s.w.Server(s.volume)
	node := old.Spec.NodeName
	victim := join(w, s.volume, "victim", node)
	takeLock(w, victim, "victim")
	report := s.watchPauses()
	w.Must(w.Lab.PowerOff(w.T.Context(), node))
	marked := s.awaitMark(node)
	w.Server(s.volume, old)
	s.mustGoOn()
	report("Kubernetes marked the node", marked)
	mustPrint(w, s.writers[1], tryLock("victim"), "free")
	w.PowerOn(node)
}

// cutTheLink leaves the server alive, without its storage and the API server. Only the test still reaches its node.
func (s story) cutTheLink() {
	w, old := s.w, s.w.Server(s.volume)
	node := old.Spec.NodeName
	connects := fmt.Sprintf("if busybox nc -w 3 %s 2049 -e true 2>/dev/null; then echo answers; else echo silent; fi", old.Status.PodIP)
	w.Until("the server answers its node", node, connects, "answers")
	report := s.watchPauses()
	heal := w.Isolate(node)
	marked := s.awaitMark(node)
	w.Server(s.volume, old)
	s.mustGoOn()
	report("Kubernetes marked the node", marked)
	if got := w.On(node, connects); got != "silent" {
		w.T.Errorf("the former server %s while another one serves", got)
	}
	heal()
	w.Must(w.WaitNode(w.T.Context(), node, true))
	w.Until("the former server has ended", node, "pgrep -cx nfsd || true", "0")
	s.mustGoOn()
}

func (s story) upgrade() {
	w, old := s.w, s.w.Server(s.volume)
	const threads = "sharedVolumes.threads=7"
	w.Configure(threads)
	until(w, "the StatefulSet has the new template", func() string {
		args := w.Kubectl("get", "statefulset", "-n", old.Namespace, strings.TrimSuffix(old.Name, "-0"), "-o", "jsonpath={..args}")
		if strings.Contains(args, "--nfs-threads=7") {
			return ""
		}
		return args
	})
	s.mustGoOn()
	if now := w.Server(s.volume); now.UID != old.UID || now.Status.ContainerStatuses[0].RestartCount != old.Status.ContainerStatuses[0].RestartCount {
		w.T.Fatal("the upgrade has restarted the server")
	}
	w.Must(w.Client().Delete(w.T.Context(), old))
	w.Until("the next server has the new value", w.Server(s.volume, old).Spec.NodeName, "pgrep -cx nfsd", "7")
	s.mustGoOn()
}

// killAClient expects the fence to free its lock. That the attachment goes only then is the proof.
func (s story) killAClient() {
	w := s.w
	node := otherConsumer(w.Server(s.volume).Spec.NodeName)
	victim := join(w, s.volume, "dying", node)
	takeLock(w, victim, "dying")
	mustPrint(w, s.writers[1], tryLock("dying"), "held")
	w.Must(w.Lab.PowerOff(w.T.Context(), node))
	awaitDetached(w, node)
	mustHaveClients(w, s.volume, len(s.writers))
	mustPrint(w, s.writers[1], tryLock("dying"), "free")
	s.mustGoOn()
	w.PowerOn(node)
}

func awaitDetached(w *world.World, node string) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), node+" is no client", func(ctx context.Context) (string, error) {
		var all v1alpha1.NVMeVolumeAttachmentList
		err := w.Client().List(ctx, &all, client.MatchingFields{"spec.nodeID": node})
		if slices.ContainsFunc(all.Items, func(a v1alpha1.NVMeVolumeAttachment) bool { return a.IsClient() }) {
			return "it has its attachment", err
		}
		return "", err
	}))
}

// mustHaveClients counts those for which the kernel of the server keeps state.
func mustHaveClients(w *world.World, v *world.Volume, count int) {
	w.T.Helper()
	script := "ls " + inServer + "/var/lib/nfs/nfsd/clients | wc -l"
	if got := w.On(w.Server(v).Spec.NodeName, script); got != fmt.Sprint(count) {
		w.T.Errorf("the server has %s clients, want %d", got, count)
	}
}

// stallTheStorage lasts longer than a lease. No lock may change hands afterwards.
func (s story) stallTheStorage() {
	w, server := s.w, s.w.Server(s.volume)
	heals := []func(){w.Cut(server.Spec.NodeName, first), w.Cut(server.Spec.NodeName, second)}
	mustWarn(w, s.volume, v1alpha1.ReasonServerNotReady, "has completed no write")
	w.On(server.Spec.NodeName, "sleep 30")
	for _, heal := range heals {
		heal()
	}
	s.mustGoOn()
}

func (s story) killTheServer() {
	for _, program := range []string{"-x nfsdcld", "-f '[-]-mode=nfs-server'"} {
		s.w.On(s.w.Server(s.volume).Spec.NodeName, "pkill -9 "+program)
		s.mustGoOn()
	}
}

// useAsAnotherUser leaves the work to kubelet, which changes the group of each file and binds the directory.
func useAsAnotherUser(w *world.World, v *world.Volume) {
	user := v.Another("unprivileged")
	pod := user.Pod(user.Name, world.NodeA)
	pod.User = 1000
	pod.Change = func(_ *metav1.ObjectMeta, spec *corev1.PodSpec) {
		spec.Containers[0].VolumeMounts[0].SubPath = "home"
		spec.SecurityContext.FSGroup = new(int64(2000))
	}
	_, err := w.StartPod(w.T.Context(), pod)
	w.Must(err)
	mustPrint(w, user, "touch mine; ls; stat -c %u:%g mine", "mine\n1000:2000")
	leave(w, user)
}
