package deadnode

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	// programs has PostgreSQL on each node. The pod mounts it read-only, and the node's libraries too.
	programs  = "/var/tmp/pg"
	libraries = "/usr/lib/x86_64-linux-gnu"
	// nextLabel is on the node that the scheduler should choose, so that each node has its turn.
	nextLabel = "lab.distort.io/next"
	server    = `if [ ! -e /data/created ]; then initdb --no-sync --no-locale --data-checksums --wal-segsize=1; touch /data/created; sync -f /data; fi
rm -f $PGDATA/postmaster.pid
exec postgres -k $PGHOST -c listen_addresses= -c jit=off -c max_wal_size=8MB -c min_wal_size=4MB -c shared_buffers=4MB -c max_connections=10 \
  -c autovacuum=off -c dynamic_shared_memory_type=sysv -c recovery_init_sync_method=syncfs`
)

// database is PostgreSQL in a StatefulSet, on nodes that all store a replica of its volume.
type database struct {
	*world.Volume
	nodes []string
	turns int
}

func asPostgres(_ *metav1.ObjectMeta, spec *corev1.PodSpec) {
	const nobody = int64(65534)
	c, affinity := &spec.Containers[0], spec.Affinity.NodeAffinity
	affinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms[0].MatchExpressions[0].Values = []string{string(layout.Storage)}
	preferred := &affinity.PreferredDuringSchedulingIgnoredDuringExecution[0].Preference.MatchExpressions[0]
	preferred.Key, preferred.Values = nextLabel, []string{"true"}
	spec.SecurityContext = &corev1.PodSecurityContext{RunAsUser: new(nobody), RunAsGroup: new(nobody)}
	c.Command, c.Resources.Requests[corev1.ResourceCPU] = []string{"sh", "-ec", server}, resource.MustParse("500m")
	for name, value := range map[string]string{
		"PATH": programs + "/" + prepare.PostgresPrograms + ":/bin", "LD_LIBRARY_PATH": programs + ":" + libraries, "PGDATA": "/data/db", "PGHOST": "@postgres", "PGDATABASE": "postgres",
	} {
		c.Env = append(c.Env, corev1.EnvVar{Name: name, Value: value})
	}
	for name, path := range map[string]string{"programs": programs, "libraries": libraries, "users": "/etc/passwd", "zones": "/usr/share/zoneinfo"} {
		spec.Volumes = append(spec.Volumes, corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: path}}})
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: name, MountPath: path, ReadOnly: true})
	}
}

func startDatabase(w *world.World, nodes ...string) *database {
	for _, node := range nodes {
		w.Unpack(prepare.StepPostgres, node, programs)
	}
	w.Provide(suite.Thin)
	d := &database{Volume: w.Bound(w.Request(flow.Claim{Name: "postgres", Size: "96Mi"}, class(suite.Thin, "ext4", nodes...))), nodes: nodes}
	d.prefer(w, nodes[0])
	w.Start(nodes[0], d.Volume)
	w.In(d.Name, "chmod 777 "+flow.DataDir) // the fast lab has no fsGroup
	startSet(w, d.Volume, nodes[0], asPostgres)
	w.Must(w.DeletePod(w.T.Context(), d.Claim))
	d.await(w, "create table if not exists commits(turn int, n int, primary key (turn, n)); select 'yes'")
	return d
}

func (d *database) prefer(w *world.World, next string) {
	for _, node := range d.nodes {
		w.Must(w.LabelNode(w.T.Context(), node, nextLabel, strconv.FormatBool(node == next)))
	}
}

// await repeats a statement until it answers "yes".
func (d *database) await(w *world.World, statement string) {
	w.T.Helper()
	until(w, "PostgreSQL answers "+statement, func() string {
		if out, err := w.Exec(w.T.Context(), d.Name, "psql", "-Atqc", statement); err != nil || out != "yes\n" {
			return fmt.Sprint(out, err)
		}
		return ""
	})
}

// turn has a fault hit the pod's node while a client commits. Each commit that the client was told of must be there
// afterwards. The fault returns what ends it.
func (d *database) turn(w *world.World, next string, fault func(w *world.World, node string) (end func())) {
	d.turns++
	d.prefer(w, next)
	ctx, dead, told := w.T.Context(), d.Node, make(chan string, 1)
	writing, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		const commit = `awk 'BEGIN {while (1) print "insert into commits select %d, " ++n " from pg_sleep(0.2) returning n;"}' | psql -Atq -v ON_ERROR_STOP=1`
		out, _ := w.Exec(writing, d.Name, "sh", "-c", fmt.Sprintf(commit, d.turns)) // the fault ends it
		told <- out
	}()
	const least = 20
	d.await(w, fmt.Sprintf("select 'yes' from commits where turn = %d and n = %d", d.turns, least+5))
	if len(told) > 0 {
		w.T.Fatal("the client has ended before the fault")
	}
	end := fault(w, dead)
	w.Must(w.WaitNode(ctx, dead, false))
	marked := time.Now()
	awaitOn(w, d.Volume, next)
	runs := time.Since(marked)
	d.await(w, fmt.Sprintf("insert into commits values (%d, 0) on conflict do nothing; select 'yes'", d.turns))
	writes := time.Since(marked)
	stop()
	count := strings.Count(<-told, "\n")
	found := w.In(d.Name, fmt.Sprintf(`psql -Atc "select count(*) from commits where turn = %d and n between 1 and %d"`, d.turns, count))
	w.T.Logf("after Kubernetes has marked %s, the pod runs in %.0f s and commits in %.0f s; it has %s of %d commits", dead, runs.Seconds(), writes.Seconds(), found, count)
	if count < least || found != strconv.Itoa(count) {
		w.T.Fatal("commits are missing")
	}
	end()
	w.Must(w.WaitNode(ctx, dead, true))
	w.Await(d.Volume, "has all its replicas", flow.Replicated)
	until(w, dead+" has no taint and no unfinished failover", func() string {
		node := &corev1.Node{}
		if w.Must(w.Client().Get(ctx, client.ObjectKey{Name: dead}, node)); len(node.Spec.Taints) > 0 {
			return fmt.Sprint(node.Spec.Taints)
		}
		return node.Annotations["storage.distort.io/failing-over"]
	})
}

func (d *database) stop(w *world.World) {
	w.In(d.Name, "pg_amcheck --install-missing --heapallindexed --table commits postgres")
	w.Must(w.DeleteSet(w.T.Context(), d.Claim))
	w.MustBeClean(d.Volume)
	w.MustHeal(d.Volume)
}

func cutPower(w *world.World, node string) func() {
	w.Must(w.Lab.PowerOff(w.T.Context(), node))
	return func() { w.PowerOn(node) }
}

// cutAPI leaves the node its storage network. The stand-in for its kubelet knocks at the discard port.
func cutAPI(w *world.World, node string) func() {
	return suite.Drop(w.T, suite.Guest(w.T, w.Lab, node), "-s", layout.HostAddress, "-p", "tcp", "-m", "multiport", "--ports", fmt.Sprint("9,", layout.APIPort))
}

func TestPostgreSQLKeepsEveryCommit(t *testing.T) {
	w := world.OpenForReplicas(t, "e2e-night")
	w.Configure(podFailover)
	d := startDatabase(w, first, second, third)
	for _, next := range []string{second, third, first} {
		w.Part(d.Node+" loses its power", func(w *world.World) { d.turn(w, next, cutPower) })
	}
	w.Part(d.Node+" loses the API server", func(w *world.World) { d.turn(w, second, cutAPI) })
	d.stop(w)
	w.Finish(d.Volume)
}

// openWithPodFailover keeps the controllers off the storage nodes, which the tests take down.
func openWithPodFailover(t *testing.T, namespace string) *world.World {
	w := world.Open(t, namespace)
	w.UseAllStorageNodes()
	const on = `.nodeSelector.kubernetes\.io/hostname=`
	suite.Upgrade(t, w.Lab, install.Chart{Values: []string{podFailover, "manager" + on + world.NodeA, "csiController" + on + world.NodeB}})
	return w
}

func TestWithKubeletAndSystemd(t *testing.T) {
	w := openWithPodFailover(t, "e2e-systemd")
	d := startDatabase(w, second, first)
	w.Part("its node loses its power", func(w *world.World) { d.turn(w, first, cutPower) })
	d.stop(w)
	w.Finish(d.Volume)
}
