// Package security shows, on the lab's own guests, whom authentication and encryption keep out, and that
// no secret gets anywhere else.
package security

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/install"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/measure/otlp"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

const (
	storage = "storage"
	file    = flow.DataDir + "/file"
	// allAtOnce saves minutes of each upgrade.
	allAtOnce = "csiNode.updateStrategy.rollingUpdate.maxUnavailable=3"
)

var nodeA, nodeB = layout.Consumers()[0], layout.Consumers()[1]

// watched is a lab whose product says all that it can, in metrics and traces too.
type watched struct {
	*world.World
	traces *otlp.Receiver
	// canaries are the secrets that were in use, by what they are.
	canaries map[string]string
}

func watch(t *testing.T) *watched {
	w := &watched{World: world.Open(t, "e2e-security"), canaries: map[string]string{}}
	var tracing string
	w.traces, tracing = suite.ReceiveTraces(t, w.Lab)
	w.Must(w.Lab.ServeSnapshots(t.Context()))
	suite.Upgrade(t, w.Lab, install.Chart{
		Values: []string{"snapshots.enabled=true", "metrics.enabled=true", allAtOnce},
		Set:    []string{tracing},
	})
	return w
}

// end removes the volumes, and goes back to the lab's own installation.
func (w *watched) end(volumes ...*world.Volume) {
	w.T.Helper()
	w.Finish(volumes...)
	if !w.T.Failed() {
		suite.Upgrade(w.T, w.Lab, install.Chart{Values: []string{allAtOnce}})
	}
}

// mustNotShow searches a text for the canaries. The text must have known in it, or the search proves nothing.
func (w *watched) mustNotShow(where, text, known string) {
	w.T.Helper()
	if !strings.Contains(text, known) {
		w.T.Errorf("%s: %q is missing from %d bytes", where, known, len(text))
	}
	for what, canary := range w.canaries {
		for _, form := range []string{canary, base64.RawStdEncoding.EncodeToString([]byte(canary)), fmt.Sprintf("%x", canary)} {
			if at := strings.Index(text, form); at >= 0 {
				w.T.Errorf("%s: %s is shown after %q", where, what, text[max(0, at-200):at])
			}
		}
	}
}

// mustKeepSecrets searches all that the product has said while it served a volume.
func (w *watched) mustKeepSecrets(v *world.Volume) {
	w.T.Helper()
	w.T.Logf("none of %d secrets is in a log, object, Event, metric, trace or support bundle", len(w.canaries))
	logs, err := w.Lab.PodLogs(w.T.Context(), install.Namespace)
	w.Must(err)
	for _, node := range layout.Nodes() {
		logs += w.On(node.Name, "dmesg")
	}
	name := v.Partition.Name
	w.mustNotShow("logs", logs, name)
	w.mustNotShow("objects", w.objects(), name)
	w.mustNotShow("metrics", w.metrics(), "distort_")
	w.mustNotShow("traces", fmt.Sprintf("%+v", w.traces.Spans()), "mkfs.ext4")
	w.mustNotShow("support bundle", w.bundle(), name)
}

// objects are those of every kind but Secret.
func (w *watched) objects() string {
	config, err := w.Lab.Config()
	w.Must(err)
	config.QPS = -1
	server, err := discovery.NewDiscoveryClientForConfig(config)
	w.Must(err)
	groups, err := server.ServerPreferredResources()
	w.Must(err)
	var all bytes.Buffer
	for _, group := range groups {
		root := "/apis"
		if group.GroupVersion == "v1" {
			root = "/api"
		}
		for _, kind := range group.APIResources {
			if kind.Kind != "Secret" && slices.Contains(kind.Verbs, "watch") {
				list, err := server.RESTClient().Get().AbsPath(root, group.GroupVersion, kind.Name).DoRaw(w.T.Context())
				w.Must(err)
				all.Write(list)
			}
		}
	}
	return all.String()
}

func (w *watched) metrics() (all string) {
	pods := &corev1.PodList{}
	w.Must(w.Client().List(w.T.Context(), pods, client.InNamespace(install.Namespace)))
	for _, pod := range pods.Items {
		for _, container := range pod.Spec.Containers {
			for _, port := range container.Ports {
				if port.Name == "metrics" {
					all += w.On(pod.Spec.NodeName, fmt.Sprintf("busybox wget -qO- http://%s:%d/metrics", pod.Status.PodIP, port.ContainerPort))
				}
			}
		}
	}
	return all
}

func (w *watched) bundle() string {
	path := filepath.Join(w.T.TempDir(), "bundle.tar.gz")
	w.Must(w.Lab.Plugin(w.T.Context(), io.Discard, "support-bundle", "--file", path))
	packed, err := os.ReadFile(path)
	w.Must(err)
	archive, err := gzip.NewReader(bytes.NewReader(packed))
	w.Must(err)
	content, err := io.ReadAll(archive)
	w.Must(err)
	return string(content)
}

// processes samples the command lines and environments of a node while during runs.
func (w *watched) processes(node string, during func()) string {
	const script = "while :; do cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ 2>/dev/null; sleep 2; done"
	ctx, stop := context.WithCancel(w.T.Context())
	defer stop()
	guest, ended := suite.Guest(w.T, w.Lab, node), make(chan struct{})
	var samples bytes.Buffer
	go func() {
		defer close(ended)
		// It ends by being killed, and its reader looks for a process that must be among the samples.
		_, _ = guest.Run(ctx, guestexec.Request{Args: []string{"sh", "-c", script}}, guestexec.Streams{Out: &samples})
	}()
	during()
	stop()
	<-ended
	return samples.String()
}

// textOf is what a test writes to a volume. It is no part of the commands, which travel over the bridge too.
func textOf(v *world.Volume) string { return strings.ToUpper("plain text of " + v.Claim) }

// writeText writes 1 MiB of the volume's text, and reports whether the storage node's port of the bridge saw it.
func (w *watched) writeText(v *world.Volume) (onTheWire bool) {
	w.T.Helper()
	const size = 1 << 20
	frames, err := w.Lab.Capture(storage, func() {
		w.In(v.Name, fmt.Sprintf("yes 'plain text of %s' | tr a-z A-Z | head -c %d | dd of=%s bs=64k conv=fsync 2>&1", v.Claim, size, pathOf(v)))
	})
	w.Must(err)
	if len(frames) < size {
		w.T.Fatalf("the capture has %d bytes, and %d were written", len(frames), size)
	}
	return bytes.Contains(frames, []byte(textOf(v)))
}

func pathOf(v *world.Volume) string {
	if v.Block {
		return flow.DevicePath
	}
	return file
}
