package top

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"
)

// ReadPod reads the statistics of one node plugin. It opens no local port, which other users of the machine could connect to.
func (p Plugins) ReadPod(ctx context.Context, pod *corev1.Pod) (Sample, error) {
	ctx, cancel := context.WithTimeout(ctx, p.Timeout)
	defer cancel()
	// Dialing cannot be cancelled, so it must not hold up the caller.
	done := make(chan Reading, 1)
	go func() {
		sample, err := p.readThroughTunnel(ctx, pod)
		done <- Reading{Sample: sample, Err: err}
	}()
	select {
	case <-ctx.Done():
		return Sample{}, fmt.Errorf("pod %s does not answer: %w", pod.Name, ctx.Err())
	case reading := <-done:
		return reading.Sample, reading.Err
	}
}

func (p Plugins) readThroughTunnel(ctx context.Context, pod *corev1.Pod) (Sample, error) {
	connection, err := p.connect(pod)
	if err != nil {
		return Sample{}, fmt.Errorf("forward a port of pod %s: %w", pod.Name, err)
	}
	defer connection.Close()
	stop := context.AfterFunc(ctx, func() { connection.Close() })
	defer stop()
	stream, err := openStream(connection, healthPort(pod))
	if err != nil {
		return Sample{}, fmt.Errorf("forward a port of pod %s: %w", pod.Name, err)
	}
	response, err := requestStatistics(ctx, stream)
	if err != nil {
		return Sample{}, fmt.Errorf("pod %s does not answer: %w", pod.Name, err)
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
		return Parse(response.Body, time.Now())
	case http.StatusNotFound:
		return Sample{}, fmt.Errorf("pod %s is too old to count I/O; upgrade it", pod.Name)
	}
	return Sample{}, fmt.Errorf("pod %s answers %s", pod.Name, response.Status)
}

func (p Plugins) connect(pod *corev1.Pod) (httpstream.Connection, error) {
	if healthPort(pod) == 0 {
		return nil, errors.New("it has no port named health")
	}
	dialer, err := p.dialer(pod)
	if err != nil {
		return nil, err
	}
	connection, _, err := dialer.Dial(portforward.PortForwardProtocolV1Name)
	return connection, err
}

// openStream returns the data stream to a port. The kubelet forwards it only after it has also got a stream for errors.
func openStream(connection httpstream.Connection, port int32) (httpstream.Stream, error) {
	create := func(streamType string) (httpstream.Stream, error) {
		headers := http.Header{}
		headers.Set(corev1.StreamType, streamType)
		headers.Set(corev1.PortHeader, strconv.Itoa(int(port)))
		headers.Set(corev1.PortForwardRequestIDHeader, "0")
		return connection.CreateStream(headers)
	}
	errorStream, err := create(corev1.StreamTypeError)
	if err != nil {
		return nil, err
	}
	errorStream.Close()
	// A message that nobody reads would block the connection. The data stream ends after an error, which fails the request.
	go func() { _, _ = io.Copy(io.Discard, errorStream) }()
	return create(corev1.StreamTypeData)
}

func requestStatistics(ctx context.Context, stream io.ReadWriter) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://127.0.0.1/metrics/volumes", nil)
	if err != nil {
		return nil, err
	}
	request.Close = true
	if err := request.Write(stream); err != nil {
		return nil, err
	}
	return http.ReadResponse(bufio.NewReader(stream), request)
}

// dialer tries WebSockets first, which pass more proxies.
func (p Plugins) dialer(pod *corev1.Pod) (httpstream.Dialer, error) {
	url := p.Clientset.CoreV1().RESTClient().Post().Namespace(pod.Namespace).Resource("pods").Name(pod.Name).SubResource("portforward").URL()
	transport, upgrader, err := spdy.RoundTripperFor(p.Config)
	if err != nil {
		return nil, err
	}
	tunnel, err := portforward.NewSPDYOverWebsocketDialerForStreamingWithLogger(logr.Discard(), url, p.Config)
	if err != nil {
		return nil, err
	}
	direct := spdy.NewDialerForStreaming(upgrader, &http.Client{Transport: transport}, http.MethodPost, url)
	return portforward.NewFallbackDialerForStreaming(tunnel, direct, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	}), nil
}

func healthPort(pod *corev1.Pod) int32 {
	for _, container := range pod.Spec.Containers {
		for _, port := range container.Ports {
			if port.Name == "health" {
				return port.ContainerPort
			}
		}
	}
	return 0
}
