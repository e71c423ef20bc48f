// Package outage takes the network or a connection away from volumes in use, and ends pods and nodes meanwhile.
package outage

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

const namespace = "e2e-outage"

var nodeA, nodeB = world.NodeA, world.NodeB

// settleJournals ends every open transaction of the ext4 filesystems on a node. The next buffered write then
// begins a new one, and needs no storage. If it joined one that is due, it would wait for that commit.
// A new filesystem has transactions of its own until it has zeroed its inode tables.
func settleJournals(w *world.World, node string) {
	w.T.Helper()
	w.Until("the inode tables are zeroed", node, "pgrep -cx ext4lazyinit || true", "0")
	w.On(node, "sync")
}

// lateWriter flushes one line, and writes another when it is told to. That write must need no NFS server.
// An append would ask for the file's size, and the close of any descriptor would write the file back.
// So after the write the shell neither starts a child nor redirects its output.
const lateWriter = `exec >` + world.File + `
echo begun | dd conv=fsync
touch /tmp/open
until [ -e /tmp/go ]; do sleep 1; done
echo finished
: 4>/tmp/done
exec sleep 86400`

func awaitFile(w *world.World, v *world.Volume, path string) {
	w.T.Helper()
	w.Must(w.Eventually(w.T.Context(), "pod "+v.Name+" has created "+path, func(context.Context) (string, error) {
		return w.In(v.Name, "test -e "+path+" || echo it is missing"), nil
	}))
}

// The volumes of all backends share one outage, which the kernel has not noticed yet when their pods end.
func TestAPodThatEndsDuringAnOutageKeepsWhatItWrote(t *testing.T) {
	w, ctx := world.Open(t, namespace), t.Context()
	var volumes []*world.Volume
	for _, b := range w.Backends(nil) {
		w.Provide(b)
		volumes = append(volumes, w.Create(b, b.Name, "tcp", "ext4", "64Mi"))
	}
	w.Start(nodeA, volumes...)
	for _, v := range volumes {
		w.In(v.Name, "("+lateWriter+") >/dev/null 2>&1 &")
		awaitFile(w, v, "/tmp/open")
	}
	settleJournals(w, nodeA)
	heal := w.CutStorage(nodeA)
	for _, v := range volumes {
		w.In(v.Name, "touch /tmp/go")
		awaitFile(w, v, "/tmp/done")
		w.Must(w.Client().Delete(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: v.Name}}))
	}
	w.Must(w.Eventually(ctx, "the node says why it does not unstage", func(ctx context.Context) (string, error) {
		log, err := w.Lab.PodLogs(ctx, v1alpha1.DefaultNamespace)
		for _, v := range volumes {
			// kubelet itself waits for an NFS server.
			if v.Claim != suite.Dataset.Name && !strings.Contains(log, "volume "+v.Handle+" stays staged until its storage is back") {
				return "nothing about " + v.Claim, err
			}
		}
		return "", err
	}))
	replacePlugin(w, nodeA)
	heal()

	w.Stop(volumes...)
	w.Start(nodeB, volumes...)
	for _, v := range volumes {
		if got := w.In(v.Name, `tr -d '\000' <`+world.File+" | xargs"); got != "begun finished" {
			t.Errorf("%s has %q", v.Claim, got)
		}
	}
	w.Finish(volumes...)
}

// secondLoss loses the link again in the middle of a reconnect: the first message of the I/O queue's
// connection passes, and its Connect is held back until the target has given the controller up.
const secondLoss = `cut='OUTPUT -p tcp --dport 4420 -j DROP'
tag='POSTROUTING -p tcp --dport 4420 --syn -m statistic --mode nth --every 1000 --packet 1 -j MASQUERADE --to-ports 61999'
queue='OUTPUT -p tcp --dport 4420 --tcp-flags PSH PSH -m conntrack --ctrepldstport 61999 -j flap'
iptables -w -I $cut; iptables -w -t nat -I $tag; iptables -w -N flap; iptables -w -A $queue
iptables -w -A flap -m statistic --mode nth --every 1000 --packet 0 -j ACCEPT; iptables -w -A flap -j DROP
until grep -q connecting /sys/class/nvme/*/state; do sleep 1; done
iptables -w -D $cut
until iptables -w -nvxL flap | grep -qE '^ *[1-9][0-9]* +[0-9]+ +DROP'; do sleep 0.5; done
iptables -w -I $cut; iptables -w -F flap; sleep 14; iptables -w -D $cut
iptables -w -D $queue; iptables -w -X flap; iptables -w -t nat -D $tag`

func TestAPodGoesOnWhenTheKernelGivesItsConnectionUp(t *testing.T) {
	w := world.Open(t, namespace)
	w.Provide(suite.Partition)
	plain := w.Create(suite.Partition, "plain", "tcp", "ext4", "64Mi")
	w.Start(nodeA, plain)
	w.RunWorkload(plain)
	w.Part("after two short losses of the link", func(w *world.World) {
		w.On(nodeA, secondLoss)
		w.MustWriteOn(plain)
	})
	encrypted := w.Bound(w.Request(flow.Claim{Name: "encrypted", Size: "64Mi"}, w.Encrypted(suite.Partition.Class("rdma", "ext4"))))
	w.Start(nodeA, encrypted)
	w.RunWorkload(encrypted)
	w.Part("after its controller was removed", func(w *world.World) {
		for _, v := range []*world.Volume{plain, encrypted} {
			w.On(nodeA, suite.Disconnect(v.Partition.Status.NQN))
			w.MustWriteOn(v)
			w.MustHaveEveryWrite(v)
		}
	})
	w.Finish(plain, encrypted)
}

// The next pod starts while the old one is still there, as that of a Deployment does.
func TestTheNextPodGetsAWorkingVolumeAfterIOHasFailed(t *testing.T) {
	w, ctx := world.Open(t, namespace), t.Context()
	w.Provide(suite.Partition)
	create := func(claim flow.Claim, class map[string]string, timeout string) *world.Volume {
		class["reconnect-delay"], class[timeout] = "5", "10"
		return w.Bound(w.Request(claim, class))
	}
	volumes := []*world.Volume{
		create(flow.Claim{Name: "given-up", Size: "64Mi"}, w.Encrypted(suite.Partition.Class("tcp", "ext4")), "ctrl-loss-tmo"),
		create(flow.Claim{Name: "failed-ext4", Size: "64Mi"}, suite.Partition.Class("tcp", "ext4"), "fast-io-fail-tmo"),
		create(flow.Claim{Name: "failed-xfs", Size: "320Mi"}, suite.Partition.Class("tcp", "xfs"), "fast-io-fail-tmo"),
		create(flow.Claim{Name: "raw", Size: "8Mi", Block: true}, suite.Partition.Class("tcp", ""), "ctrl-loss-tmo"),
	}
	file := func(v *world.Volume) string {
		if v.Block {
			return flow.DevicePath
		}
		return world.File
	}
	write := func(v *world.Volume, block int) string {
		return fmt.Sprintf("echo kept | dd of=%s bs=4096 seek=%d conv=sync,notrunc,fsync 2>/dev/null", file(v), block)
	}
	w.Start(nodeA, volumes...)
	for _, v := range volumes {
		w.In(v.Name, write(v, 0))
	}
	heal := w.CutStorage(nodeA)
	for _, v := range volumes {
		// A filesystem fails for good when its journal cannot be written.
		w.In(v.Name, "! "+write(v, 1)+"; touch "+file(v)+" || true; sync; ! "+write(v, 2))
	}
	w.Until("the kernel has given two connections up", nodeA, "cat /sys/class/nvme/*/state | xargs", "connecting connecting")
	heal()
	replacePlugin(w, nodeA) // which has never seen the passphrase

	for _, v := range volumes {
		_, err := w.WaitEvent(ctx, "PersistentVolumeClaim", v.Claim, world.VolumeFailed, nodeA, "Delete the pods")
		w.Must(err)
		old := v.Name
		v.Name += "-next"
		w.Start(nodeA, v)
		if got := w.In(v.Name, write(v, 1)+"; head -n 1 "+file(v)); got != "kept" {
			t.Errorf("%s begins with %q", v.Claim, got)
		}
		w.Must(w.DeletePod(ctx, old))
		w.In(v.Name, write(v, 2))
	}
	w.Finish(volumes...)
}
