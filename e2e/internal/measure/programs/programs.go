// Package programs runs the three programs as processes of their own, as built from
// their modules, against one kube-apiserver and etcd. distort-manager and distort-csi
// (controller) are the products' binaries. distort-agent needs a kernel with nvmet and
// drives, so it is the test binary of its module, which runs the product's wiring from
// options to controllers on a storage node in memory (TestHelperAgent there).
package programs

import (
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Names of what there is.
const (
	Namespace = v1alpha1.DefaultNamespace
	// Storage is the agent's node, Consumer one that volumes are published to.
	Storage  = "storage-1"
	Consumer = "consumer-1"

	Manager = "manager"
	CSI     = "csi"
	Agent   = "agent"
)

// System is the control plane with the three programs. It ends with the test.
type System struct {
	// API speaks with the API server as an administrator, Config is how.
	API    client.WithWatch
	Config *rest.Config
	// Kubeconfig is Config as a file.
	Kubeconfig string
	// CSI is the connection to distort-csi.
	CSI *grpc.ClientConn

	t         *testing.T
	agents    map[string]io.Writer
	logs      map[string]*output
	metrics   map[string]string
	processes map[string]process
}

type process struct {
	command *exec.Cmd
	stop    func()
}

// Options change how the programs run.
type Options struct {
	// Env is the further environment of all programs but the manager, ManagerEnv the
	// manager's.
	Env, ManagerEnv []string
	// Node describes the agent's node, as the environment of TestHelperAgent.
	Node []string
	// Flags are further flags of each program.
	Flags map[string][]string
	// Fsync makes etcd wait for its disk, as in a real cluster.
	Fsync bool
	// Keys makes attachments authenticate.
	Keys bool
}

// Start starts everything.
func Start(t *testing.T, o Options) *System {
	t.Helper()
	config, kubeconfig := startAPIServer(t, o.Fsync)
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{v1alpha1.AddToScheme, corev1.AddToScheme, storagev1.AddToScheme} {
		must(t, add(scheme))
	}
	config.QPS = -1
	api, err := client.NewWithWatch(config, client.Options{Scheme: scheme})
	must(t, err)
	s := &System{t: t, API: api, Config: config, Kubeconfig: kubeconfig, logs: map[string]*output{}, metrics: map[string]string{}, processes: map[string]process{}, agents: map[string]io.Writer{}}
	must(t, api.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: Namespace}}))
	consumer := metav1.ObjectMeta{Name: Consumer}
	if o.Keys {
		key, err := nodekey.Generate()
		must(t, err)
		consumer.Annotations = map[string]string{v1alpha1.NodeFeaturesAnnotation: v1alpha1.FeatureUniqueNQNs, v1alpha1.PublicKeyAnnotation: key.Public()}
		o.Env = append(slices.Clone(o.Env), "DISTORT_AUTHENTICATION="+string(v1alpha1.AuthenticationRequired))
	}
	must(t, api.Create(t.Context(), &storagev1.CSINode{
		ObjectMeta: consumer,
		Spec:       storagev1.CSINodeSpec{Drivers: []storagev1.CSINodeDriver{{Name: v1alpha1.DriverName, NodeID: Consumer}}},
	}))

	s.run(Manager, o.ManagerEnv, exec.Command(s.path(managerProgram), append([]string{
		"--kubeconfig=" + kubeconfig, "--leader-elect=false", "--health-probe-bind-address=0", "--metrics-bind-address=" + s.free(Manager),
	}, o.Flags[Manager]...)...))
	// A socket's path is bounded.
	dir, err := os.MkdirTemp("", "csi")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	socket := filepath.Join(dir, "private", "csi.sock")
	s.run(CSI, o.Env, exec.Command(s.path(csiProgram), append([]string{
		"--kubeconfig=" + kubeconfig, "--mode=controller", "--endpoint=unix://" + socket, "--namespace=" + Namespace,
		"--health-probe-bind-address=0", "--metrics-bind-address=" + s.free(CSI),
	}, o.Flags[CSI]...)...))
	s.StartAgent(Agent, Storage, o)

	s.CSI, err = grpc.NewClient("unix://"+socket, grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(t, err)
	t.Cleanup(func() { must(t, s.CSI.Close()) })
	return s
}

// StartAgent starts the agent of a storage node, as the program with this name.
func (s *System) StartAgent(program, node string, o Options) {
	agent := exec.Command(s.path(agentProgram), "-test.run=^TestHelperAgent$", "-test.timeout=0")
	agent.Env = append([]string{
		"DISTORT_HELPER_KUBECONFIG=" + s.Kubeconfig,
		"DISTORT_HELPER_FLAGS=--node-name=" + node + " --namespace=" + Namespace + " --health-probe-bind-address=0 --metrics-bind-address=" +
			s.free(program) + " " + strings.Join(o.Flags[Agent], " "),
	}, o.Node...)
	orders, err := agent.StdinPipe()
	must(s.t, err)
	s.agents[program] = orders
	s.run(program, o.Env, agent)
}

// path returns where a program is, and ends the test if it cannot be built.
func (s *System) path(program func() (string, error)) string {
	s.t.Helper()
	path, err := program()
	must(s.t, err)
	return path
}

// free is a loopback address for a program's metrics.
func (s *System) free(program string) string {
	s.metrics[program] = FreeAddress(s.t)
	return s.metrics[program]
}

// FreeAddress is one of the loopback at which nobody listens now.
func FreeAddress(t *testing.T) string {
	t.Helper()
	var config net.ListenConfig
	l, err := config.Listen(t.Context(), "tcp", "127.0.0.1:0")
	must(t, err)
	defer l.Close()
	return l.Addr().String()
}

// run starts a program, which ends with the test.
func (s *System) run(name string, env []string, command *exec.Cmd) {
	s.t.Helper()
	command.Env = append(append(append(os.Environ(), "POD_NAMESPACE="+Namespace), env...), command.Env...)
	s.start(name, command)
}

func (s *System) start(name string, command *exec.Cmd) {
	s.t.Helper()
	log := &output{}
	s.logs[name] = log
	command.Stdout, command.Stderr = log, log
	must(s.t, command.Start())
	stop := sync.OnceFunc(func() {
		must(s.t, command.Process.Signal(syscall.SIGTERM))
		if err := command.Wait(); err != nil {
			s.t.Errorf("%s: %v", name, err)
		}
		if s.t.Failed() {
			const most = 16 << 10
			text := log.String()
			s.t.Logf("the log of %s ends with:\n%s", name, text[max(0, len(text)-most):])
		}
	})
	s.processes[name] = process{command, stop}
	s.t.Cleanup(stop)
}

// Restart replaces the process of manager or CSI driver.
func (s *System) Restart(program string) {
	s.t.Helper()
	s.Stop(program)
	s.StartAgain(program)
}

// Stop ends the process of manager or CSI driver.
func (s *System) Stop(program string) { s.processes[program].stop() }

// StartAgain starts a program that was stopped, with a new log.
func (s *System) StartAgain(program string) {
	s.t.Helper()
	old := s.processes[program]
	command := exec.Command(old.command.Path, old.command.Args[1:]...)
	command.Env = old.command.Env
	s.start(program, command)
}

// Order tells the agent's storage node what happens to it (TestHelperAgent).
func (s *System) Order(text string) { s.OrderAgent(Agent, text) }

// OrderAgent is Order for any agent.
func (s *System) OrderAgent(program, text string) {
	s.t.Helper()
	_, err := fmt.Fprintln(s.agents[program], text)
	must(s.t, err)
}

// Kubectl runs kubectl-distort and returns what it prints.
func (s *System) Kubectl(args ...string) string {
	s.t.Helper()
	out, err := s.Plugin(args...)
	if err != nil {
		s.t.Fatalf("kubectl distort %v: %v\n%s", args, err, out)
	}
	return out
}

// Plugin is Kubectl for a command that may fail.
func (s *System) Plugin(args ...string) (string, error) {
	out, err := exec.CommandContext(s.t.Context(), s.path(pluginProgram), append([]string{"--kubeconfig=" + s.Kubeconfig}, args...)...).CombinedOutput()
	return string(out), err
}

// PID is the process of a program.
func (s *System) PID(program string) int { return s.processes[program].command.Process.Pid }

// Log is what a program has logged.
func (s *System) Log(program string) string { return s.logs[program].String() }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
