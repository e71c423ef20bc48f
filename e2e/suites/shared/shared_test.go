// Package shared has filesystems that pods on several nodes mount, and takes their servers and clients away.
package shared

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/ledger"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// The replicas and the clients that last are on these nodes, and the servers on the two consumers.
const first, second = world.Storage, "storage-2"

func open(t *testing.T, namespace string, values ...string) *world.World {
	w := world.Open(t, namespace)
	w.UseAllStorageNodes()
	w.Configure(append(values, world.SharedVolumes, world.ServersOnConsumers)...)
	return w
}

// class has a keep-alive that leaves an emulated guest time to authenticate. There is a replica on each of the nodes.
func class(b suite.Backend, filesystem string, more map[string]string, nodes ...string) map[string]string {
	all := b.Class("tcp", filesystem)
	all["keep-alive-tmo"], all["replicas"] = "15", fmt.Sprint(len(nodes))
	all["node-selector"] = "kubernetes.io/hostname in (" + strings.Join(nodes, ",") + ")"
	maps.Copy(all, more)
	return all
}

func otherConsumer(node string) string {
	if node == world.NodeA {
		return world.NodeB
	}
	return world.NodeA
}

// join starts a further pod, which pod failover may delete.
func join(w *world.World, v *world.Volume, name, node string) *world.Volume {
	w.T.Helper()
	user := v.Another(name)
	user.Node = node
	w.Must(w.CreateMovablePod(w.T.Context(), user.Pod(name, node)))
	w.Must(w.WaitRunning(w.T.Context(), name, node))
	return user
}

func leave(w *world.World, users ...*world.Volume) {
	w.T.Helper()
	for _, user := range users {
		w.Must(w.DeletePod(w.T.Context(), user.Name))
	}
}

// writers are pods that take turns under locks, and each hold a lock of their own.
type writers []*world.Volume

func startWriters(w *world.World, v *world.Volume, nodes ...string) (all writers) {
	w.T.Helper()
	for _, node := range nodes {
		user := join(w, v, v.Claim+"-"+node, node)
		w.Must(ledger.StartTurns(w.T.Context(), w.Flow, user.Name))
		all = append(all, user)
	}
	all.mustGoOn(w)
	return all
}

// mustGoOn waits until each has written under each of its locks, and returns their logs.
func (all writers) mustGoOn(w *world.World) (logs []ledger.Log) {
	w.T.Helper()
	for _, user := range all {
		log, err := ledger.AwaitRound(w.T.Context(), w.Flow, user.Name)
		w.Must(err)
		logs = append(logs, log)
	}
	w.Must(ledger.CheckTurns(logs...))
	return logs
}

// until waits for a check, which returns what is missing.
func until(w *world.World, what string, missing func() string) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), what, func(context.Context) (string, error) { return missing(), nil }))
}

// mustPrint runs a script in a pod.
func mustPrint(w *world.World, user *world.Volume, script, want string) {
	w.T.Helper()
	if got := w.In(user.Name, "cd "+flow.DataDir+"; "+script); got != want {
		w.T.Fatalf("%s in pod %s printed %q, want %q", script, user.Name, got, want)
	}
}

// tryLock returns a script that prints whether a file can be locked now.
func tryLock(file string) string {
	return "exec 9<>" + file + "; if flock -n 9; then echo free; else echo held; fi"
}

// takeLock locks a file until the pod ends.
func takeLock(w *world.World, user *world.Volume, file string) {
	w.T.Helper()
	const script = "cd %s; (exec 9<>%s; flock 9; touch /tmp/locked; sleep 2147483647) >/dev/null 2>&1 & until [ -e /tmp/locked ]; do sleep 1; done"
	w.In(user.Name, fmt.Sprintf(script, flow.DataDir, file))
}

func mustWarn(w *world.World, v *world.Volume, reason string, parts ...string) {
	w.T.Helper()
	_, err := w.WaitEvent(w.T.Context(), "PersistentVolumeClaim", v.Claim, reason, parts...)
	w.Must(err)
}

// writeUnflushed leaves a line in the page cache of a client. NFS would flush it if any process closed the file.
func writeUnflushed(w *world.World, user *world.Volume, file, line string) {
	w.T.Helper()
	const script = "cd %s; mkfifo /tmp/line; cat /tmp/line - >%s 2>/dev/null 0<>/tmp/never & echo %s >/tmp/line; until grep -qs '^pos:.*[1-9]' /proc/$!/fdinfo/1; do sleep 1; done"
	w.In(user.Name, "mkfifo /tmp/never; "+fmt.Sprintf(script, flow.DataDir, file, line))
}

// inServer is the root of the only server's container, for a script on its node.
const inServer = "/proc/$(pgrep -f '[-]-mode=nfs-server')/root"
