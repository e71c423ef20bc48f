package dashboard

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/cri-streaming/pkg/streaming/portforward"
	"k8s.io/cri-streaming/pkg/streaming/remotecommand"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// load is the steady I/O of a device on a node, in requests of 16 KiB each second.
type load struct {
	// volume is the label by which the node counts. It has a mirror's replicas, if that is set.
	volume        string
	mirror        *v1alpha1.VolumeMirror
	reads, writes float64
}

func (v *volume) load(reads, writes float64) load {
	return load{volume: v.persistent.Name, mirror: v.mirror.DeepCopy(), reads: reads, writes: writes}
}

// plugin answers for a node plugin behind its kubelet.
type plugin struct {
	began time.Time
	loads []load
}

// addWorker adds a node whose plugin counts these loads. The API server forwards ports to it as to any kubelet.
func (c *cluster) addWorker(name string, loads ...load) {
	p := plugin{began: time.Now(), loads: loads}
	kubelet := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		portforward.ServePortForward(w, r, p, "", "", &portforward.V4Options{}, 0, remotecommand.DefaultStreamCreationTimeout, portforward.SupportedProtocols)
	}))
	c.t.Cleanup(kubelet.Close)
	address := kubelet.Listener.Addr().(*net.TCPAddr)
	node := &corev1.Node{ObjectMeta: named("", name), Status: corev1.NodeStatus{
		Conditions:      []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}},
		Addresses:       []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: address.IP.String()}},
		DaemonEndpoints: corev1.NodeDaemonEndpoints{KubeletEndpoint: corev1.DaemonEndpoint{Port: int32(address.Port)}},
	}}
	c.store(node, newComponent("csi-node", name))
}

// PortForward implements portforward.PortForwarder.
func (p plugin) PortForward(_ context.Context, _, _ string, port int32, stream io.ReadWriteCloser) error {
	request, err := http.ReadRequest(bufio.NewReader(stream))
	if err != nil {
		return err
	}
	if port != 9812 || request.URL.Path != "/metrics/volumes" {
		return fmt.Errorf("nothing serves %s on port %d", request.URL.Path, port)
	}
	response := http.Response{StatusCode: http.StatusOK, ProtoMajor: 1, ProtoMinor: 1, Body: io.NopCloser(strings.NewReader(p.metrics()))}
	return response.Write(stream)
}

func (p plugin) metrics() string {
	var text strings.Builder
	for _, device := range []string{"volume", "replica"} {
		for _, quantity := range []string{"operations", "bytes", "latency_seconds"} {
			fmt.Fprintf(&text, "# TYPE distort_csi_%s_%s_total counter\n", device, quantity)
		}
	}
	seconds := time.Since(p.began).Seconds()
	count := func(device, labels, operation string, rate float64) {
		operations := math.Floor(rate * seconds)
		for quantity, each := range map[string]float64{"operations": 1, "bytes": 16 << 10, "latency_seconds": 0.0004} {
			fmt.Fprintf(&text, "distort_csi_%s_%s_total{%s,operation=%q} %f\n", device, quantity, labels, operation, each*operations)
		}
	}
	for _, l := range p.loads {
		labels := fmt.Sprintf("volume=%q", l.volume)
		count("volume", labels, "read", l.reads)
		count("volume", labels, "write", l.writes)
		if l.mirror != nil {
			first := fmt.Sprintf("%s,replica=%q", labels, l.mirror.Status.Replicas[0].Name)
			count("replica", first, "read", l.reads)
			count("replica", first, "write", l.writes)
		}
	}
	return text.String()
}
