package standin

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"k8s.io/cri-streaming/pkg/streaming/portforward"
	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
)

func (c *cluster) servePortForward(w http.ResponseWriter, r *http.Request) {
	object, err := c.pods.Pods(r.PathValue("namespace")).Get(r.PathValue("pod"))
	var first *process
	if err == nil {
		first, err = c.find(object.Namespace, object.Name, object.Spec.Containers[0].Name)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	portforward.ServePortForward(w, r, first.pod, "", "", &portforward.V4Options{}, 0, remotecommand.DefaultStreamCreationTimeout, portforward.SupportedProtocols)
}

// PortForward implements portforward.PortForwarder. It reaches the loopback address only of a pod in its node's network.
func (p *pod) PortForward(ctx context.Context, _, _ string, port int32, stream io.ReadWriteCloser) error {
	host := "127.0.0.1"
	if p.network != "" {
		host = p.address
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	conn := p.node.Guest.Dial(ctx, "tcp", fmt.Sprintf("%s:%d", host, port))
	defer conn.Close()
	go func() { _, _ = io.Copy(conn, stream) }() // it ends when the stream is closed after the answer
	_, err := io.Copy(stream, conn)
	return err
}
