package shared

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestSystemdRebootsClientAndServer(t *testing.T) {
	w := openFull(t, "e2e-shared-reboot")
	s := newStory(w)
	w.Part("the server with a client", func(w *world.World) { s.in(w).rebootTheServer() })
	w.Part("a client without the server", func(w *world.World) { s.in(w).rebootAClient() })
	s.finish()
}

// The client has a backlog for which the limit would need over eight minutes.
func TestSystemdRebootsALimitedClient(t *testing.T) {
	const size = "4194304"
	w := openFull(t, "e2e-shared-limited")
	w.Provide(suite.Thin)
	claim := flow.Claim{Name: "limited", Class: w.Namespace + "-limited", Size: "64Mi", AccessMode: corev1.ReadWriteMany}
	parameters := class(suite.Thin, "ext4", map[string]string{"w-ios-per-sec": "2"}, first)
	w.Must(w.CreateClass(w.T.Context(), flow.Class{Name: claim.Class, Parameters: parameters, MountOptions: []string{"wsize=4096"}}))
	w.Must(w.CreateClaim(w.T.Context(), claim))
	v := w.Bound(&world.Volume{Claim: claim.Name, Name: claim.Name})
	reader := join(w, v, "reader", first)
	node := otherConsumer(w.Server(v).Spec.NodeName)
	writer := join(w, v, "limited", node)
	const script = `cd %s; (head -c %[2]s /dev/urandom | tee /tmp/sent; sleep 2147483647) 2>/dev/null | cat >backlog 2>/dev/null &
until grep -qs '^pos:.*%[2]s' /proc/$!/fdinfo/1; do sleep 1; done; md5sum </tmp/sent`
	sum := w.In(writer.Name, fmt.Sprintf(script, flow.DataDir, size))

	took, err := w.Lab.Shutdown(w.T.Context(), node, 10*time.Minute)
	w.Must(err)
	w.T.Logf("%s has shut down in %s", node, took.Round(time.Second))
	mustPrint(w, reader, "md5sum <backlog", sum)
	w.PowerOn(node)
	leave(w, writer, reader)
	w.Finish(v)
}

// rebootAClient has data in the client's page cache that no server takes.
func (s story) rebootAClient() {
	w, server := s.w, s.w.Server(s.volume)
	node := otherConsumer(server.Spec.NodeName)
	user := join(w, s.volume, "rebooted", node)
	w.In(user.Name, "(exec 3>"+flow.DataDir+"/rebooted; while echo line >&3; do sleep 1; done) >/dev/null 2>&1 &")
	w.Kubectl("cordon", world.NodeA, world.NodeB)
	w.Must(w.Client().Delete(w.T.Context(), server))
	mustWarn(w, s.volume, v1alpha1.ReasonServerNotReady, "is not scheduled")
	took, err := w.Lab.Shutdown(w.T.Context(), node, 10*time.Minute)
	w.Must(err)
	w.T.Logf("%s has shut down in %s", node, took.Round(time.Second))
	w.PowerOn(node)
	w.Kubectl("uncordon", world.NodeA, world.NodeB)
	w.Server(s.volume, server)
	s.mustGoOn()
	leave(w, user)
}

// rebootTheServer has a pod on the server's node that saves its state only when the shutdown has begun.
func (s story) rebootTheServer() {
	w, server := s.w, s.w.Server(s.volume)
	node := server.Spec.NodeName
	user := s.volume.Another("saver")
	pod := user.Pod(user.Name, node)
	pod.Change = func(_ *metav1.ObjectMeta, spec *corev1.PodSpec) {
		const script = `trap 'sleep 10; echo saved >%s/saved; exit' TERM; touch /tmp/ready; while :; do sleep 1; done`
		spec.Containers[0].Command = []string{"sh", "-c", fmt.Sprintf(script, flow.DataDir)}
	}
	_, err := w.StartPod(w.T.Context(), pod)
	w.Must(err)
	w.In(user.Name, "until [ -e /tmp/ready ]; do sleep 1; done")
	took, err := w.Lab.Shutdown(w.T.Context(), node, 10*time.Minute)
	w.Must(err)
	w.T.Logf("%s has shut down in %s", node, took.Round(time.Second))
	w.PowerOn(node)
	s.mustGoOn()
	mustPrint(w, s.writers[0], "cat saved", "saved")
	leave(w, user)
}
