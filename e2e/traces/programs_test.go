package traces

import (
	"testing"

	"google.golang.org/grpc"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/measure/otlp"
	"github.com/distort-io/distort/e2e/internal/measure/programs"
)

const (
	namespace = programs.Namespace
	storage   = programs.Storage
	consumer  = programs.Consumer
	serial    = "TRACED-1"
	// firstDevice is the device of the first volume on the agent's drive.
	firstDevice = "nvme3n1p1"
)

// system is the control plane with the three programs, and a receiver of their spans.
type system struct {
	*programs.System
	t        *testing.T
	api      client.WithWatch
	receiver *otlp.Receiver
	csi      *grpc.ClientConn
}

// startSystem starts everything.
func startSystem(t *testing.T) *system {
	t.Helper()
	s := &system{t: t, receiver: otlp.NewReceiver()}
	return s.start(programs.Receive(t, s.receiver))
}

// start starts programs that export their spans as these environments say.
func (s *system) start(overGRPC, overHTTP []string) *system {
	s.t.Helper()
	o := agentWith(serial, overGRPC)
	o.ManagerEnv = overHTTP
	s.System = programs.Start(s.t, o)
	s.api, s.csi = s.API, s.CSI
	return s
}

// agentWith describes a storage node with one drive. It has LVM only together with a pool, which nothing declares.
func agentWith(drive string, env []string) programs.Options {
	return programs.Options{
		Env: env, Node: []string{"DISTORT_HELPER_SERIAL=" + drive, "DISTORT_HELPER_POOL=1"},
		Flags: map[string][]string{programs.Agent: {"--check-interval=1s", "--scan-interval=1s"}},
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
