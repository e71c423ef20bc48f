package standin

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

const (
	probePause = 300 * time.Millisecond
	// readyPause is the pause between the probes of a container that is ready. It is long, so that an idle guest stays idle.
	readyPause = 20 * time.Second
)

// keepProbing probes the readiness of a container while it runs. Once the container is ready, only probes that time out count against it.
func (c *process) keepProbing(life context.Context, probe *corev1.Probe) {
	timeouts := int32(0)
	for next := probePause; life.Err() == nil; pause(life, next) {
		err := c.probe(life, probe)
		switch {
		case err == nil:
			timeouts, next = 0, readyPause
			c.pod.node.change(func() { c.status.Ready = true })
		case os.IsTimeout(err):
			timeouts, next = timeouts+1, probePause
		}
		if timeouts >= probe.FailureThreshold {
			c.pod.node.change(func() { c.status.Ready = false })
		}
	}
}

func (c *process) portOf(port intstr.IntOrString) int32 {
	for _, p := range c.spec.Ports {
		if p.Name == port.StrVal {
			return p.ContainerPort
		}
	}
	return port.IntVal
}

func (c *process) probe(life context.Context, probe *corev1.Probe) error {
	ctx, cancel := context.WithTimeout(life, time.Duration(probe.TimeoutSeconds)*time.Second)
	defer cancel()
	if socket := probe.TCPSocket; socket != nil {
		_, err := c.pod.node.Guest.Output(ctx, "busybox", "nc", "-w", fmt.Sprint(probe.TimeoutSeconds+1), c.pod.address, fmt.Sprint(c.portOf(socket.Port)), "-e", "true")
		return cmp.Or(ctx.Err(), err)
	}
	get := probe.HTTPGet
	port := c.portOf(get.Port)
	dial := func(_ context.Context, network, address string) (net.Conn, error) {
		return c.pod.node.Guest.Dial(ctx, network, address), nil
	}
	url := fmt.Sprintf("http://%s:%d%s", cmp.Or(get.Host, c.pod.address), port, get.Path)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	answer, err := (&http.Transport{DisableKeepAlives: true, DialContext: dial}).RoundTrip(request)
	if err != nil {
		return cmp.Or(ctx.Err(), err)
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("%s answers %s", url, answer.Status)
	}
	return nil
}
