package dashboard

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/runtime"
	kubescheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/e2e/internal/browser"
	"github.com/distort-io/distort/e2e/internal/repo"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// cluster is an API server, with a proxy in front of it for the dashboard.
type cluster struct {
	client.Client
	t     *testing.T
	root  string
	etcd  string
	proxy *httptest.Server
	// down makes the proxy drop every connection.
	down atomic.Bool
	// lists counts the dashboard's requests, without its watches, its pings and its forwarded ports.
	lists atomic.Int64
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startCluster(t *testing.T) *cluster {
	t.Helper()
	if os.Getenv(browser.EnvChromium) == "" {
		t.Skip("run `make page-test`, which installs a browser and sets " + browser.EnvChromium)
	}
	root, err := repo.Root()
	must(t, err)
	ctrllog.SetLogger(logr.Discard())
	env := &envtest.Environment{
		CRDDirectoryPaths: []string{filepath.Join(root, "modules", "api", "config", "crd")}, ErrorIfCRDPathMissing: true,
		CRDInstallOptions:        envtest.CRDInstallOptions{MaxTime: 2 * time.Minute},
		ControlPlaneStartTimeout: 3 * time.Minute, ControlPlaneStopTimeout: 2 * time.Minute,
	}
	config, err := env.Start()
	must(t, err)
	t.Cleanup(func() { must(t, env.Stop()) })
	scheme := runtime.NewScheme()
	must(t, kubescheme.AddToScheme(scheme))
	must(t, v1alpha1.AddToScheme(scheme))
	c := &cluster{t: t, root: root, etcd: env.ControlPlane.Etcd.URL.String()}
	c.Client, err = client.New(config, client.Options{Scheme: scheme})
	must(t, err)
	c.startProxy(config)
	return c
}

func (c *cluster) startProxy(config *rest.Config) {
	config = rest.CopyConfig(config)
	config.NextProtos = []string{"http/1.1"} // HTTP/2 cannot upgrade a connection to SPDY.
	transport, err := rest.TransportFor(config)
	must(c.t, err)
	server, _, err := rest.DefaultServerUrlFor(config)
	must(c.t, err)
	forward := &httputil.ReverseProxy{
		Transport: transport, FlushInterval: -1, ErrorLog: log.New(io.Discard, "", 0),
		Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(server) },
	}
	c.proxy = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c.down.Load() {
			panic(http.ErrAbortHandler)
		}
		isPortForward := strings.HasSuffix(r.URL.Path, "/portforward")
		writes := r.Method != http.MethodGet && !isPortForward
		if writes || strings.Contains(r.URL.Path, "/secrets") {
			c.t.Errorf("the dashboard sent %s %s", r.Method, r.URL.Path)
		}
		isPing := r.URL.Query().Get("limit") == "1"
		isWatch := r.URL.Query().Has("watch")
		if !isPing && !isWatch && !isPortForward {
			c.lists.Add(1)
		}
		forward.ServeHTTP(w, r)
	}))
	c.t.Cleanup(c.proxy.Close)
}

// cutOff makes the API server unreachable for the dashboard.
func (c *cluster) cutOff() (reconnect func()) {
	c.down.Store(true)
	c.proxy.CloseClientConnections()
	return func() { c.down.Store(false) }
}

// buildPlugin builds kubectl-distort once for all tests.
var buildPlugin = sync.OnceValues(func() (string, error) {
	root, err := repo.Root()
	if err != nil {
		return "", err
	}
	program := filepath.Join(root, "bin", "page-test", "kubectl-distort")
	build := exec.Command("go", "build", "-ldflags=-w", "-o", program, "./modules/manager/cmd/kubectl-distort")
	build.Dir = root
	build.Env = append(build.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build kubectl-distort: %w\n%s", err, out)
	}
	return program, nil
})

// dashboard is a running command, and a browser that shows its page.
type dashboard struct {
	*browser.Page
	address string
	process *os.Process
	// stop interrupts the command, and checks that it ends without an error.
	stop        func()
	screenshots string
}

const kubeconfig = `apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: %q}}]
users: [{name: test, user: {}}]
contexts: [{name: test-cluster, context: {cluster: test, user: test}}]
current-context: test-cluster
`

func (c *cluster) openDashboard(flags ...string) *dashboard {
	t := c.t
	t.Helper()
	program, err := buildPlugin()
	must(t, err)
	file := filepath.Join(t.TempDir(), "kubeconfig")
	must(t, os.WriteFile(file, fmt.Appendf(nil, kubeconfig, c.proxy.URL), 0o600))
	command := exec.Command(program, append([]string{"dashboard", "--no-browser", "--kubeconfig", file}, flags...)...)
	command.Stderr = t.Output()
	out, err := command.StdoutPipe()
	must(t, err)
	must(t, command.Start())
	d := &dashboard{process: command.Process, screenshots: filepath.Join(c.root, "bin", "screenshots")}
	d.stop = sync.OnceFunc(func() {
		must(t, command.Process.Signal(os.Interrupt))
		must(t, command.Wait())
	})
	t.Cleanup(d.stop)
	line, err := bufio.NewReader(out).ReadString('\n')
	must(t, err)
	d.address = strings.TrimSpace(strings.TrimPrefix(line, "The dashboard is at "))
	d.Page = browser.Open(t, os.Getenv(browser.EnvChromium))
	t.Cleanup(func() { d.checkConduct(t) })
	d.Visit(d.address)
	return d
}

// origin is the address without the token.
func (d *dashboard) origin() string {
	origin, _, _ := strings.Cut(d.address, "#")
	return origin
}

// checkConduct fails if the page had an error, or has asked another server for anything.
func (d *dashboard) checkConduct(t *testing.T) {
	for _, failure := range d.Errors {
		t.Errorf("the page had an error: %s", failure)
	}
	for _, request := range d.Requests {
		if !strings.HasPrefix(request, d.origin()) {
			t.Errorf("the page has asked for %s", request)
		}
	}
}

func (d *dashboard) screenshot(name string) { d.Screenshot(filepath.Join(d.screenshots, name+".png")) }

// row selects the row of a claim.
func row(claim string) string { return fmt.Sprintf(`#volumes [data-key="%s"]`, claim) }
