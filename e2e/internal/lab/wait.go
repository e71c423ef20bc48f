package lab

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/distort-io/distort/e2e/internal/await"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestspec"
	"github.com/distort-io/distort/e2e/internal/lab/process"
)

const (
	guestPoll = 250 * time.Millisecond
	// guestProbe bounds one question to a guest that may not answer yet.
	guestProbe = 5 * time.Second
)

// waitGuest waits until the guest says that it is set up, or that it is not.
func (l *Lab) waitGuest(ctx context.Context, name string, id process.Identity) error {
	client, err := l.Guest(name)
	if err != nil {
		return err
	}
	what := fmt.Sprintf("guest %s is set up (console: %s)", name, l.Console(name))
	return await.Waiter{Out: l.out, Busy: l.Busy}.Eventually(ctx, what, func(ctx context.Context) (string, error) {
		if ready, err := askGuest(ctx, client); ready || err != nil {
			return "", err
		}
		if !l.table.Running(id) {
			return "", errors.Join(fmt.Errorf("its emulator ended (logs: %s)", l.LogDir()), l.Panicked())
		}
		return "it boots", nil
	})
}

// askGuest says whether set-up has succeeded; an error means it has failed.
// Neither means that it goes on.
func askGuest(ctx context.Context, client *guestexec.Client) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, guestProbe)
	defer cancel()
	out, err := client.Output(ctx, "ls", guestspec.RunDir)
	if err != nil {
		// Not reachable yet.
		return false, nil
	}
	files := strings.Fields(out)
	for _, file := range files {
		switch file {
		case "ready":
			return true, nil
		case "failed":
			reason, err := client.Output(ctx, "cat", guestspec.RunDir+"/failed")
			if err != nil {
				return false, err
			}
			return false, errors.New("set-up failed: " + reason)
		}
	}
	return false, nil
}

// Config returns the client configuration of the running lab.
func (l *Lab) Config() (*rest.Config, error) {
	config, err := clientcmd.BuildConfigFromFlags("", l.Kubeconfig())
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotUp, err)
	}
	// The lab has one user; a limit would only hide which wait timed out.
	config.QPS = -1
	return config, nil
}

// waitNodes waits until every guest is a Ready node.
func (l *Lab) waitNodes(ctx context.Context, clock *clock) error {
	client, err := l.clientset()
	if err != nil {
		return err
	}
	told := map[string]bool{}
	return l.Waiter().Eventually(ctx, "the nodes are Ready", func(ctx context.Context) (string, error) {
		list, err := client.CoreV1().Nodes().List(ctx, metav1.ListOptions{})
		if err != nil {
			return err.Error(), nil //nolint:nilerr // the API server may be slow
		}
		for _, node := range list.Items {
			if NodeReady(node) && !told[node.Name] {
				told[node.Name] = true
				clock.say("node %s is Ready (%s, %s)", node.Name, node.Status.NodeInfo.KubeletVersion, node.Status.NodeInfo.KernelVersion)
			}
		}
		for _, node := range l.Nodes() {
			if !told[node.Name] {
				return fmt.Sprintf("%s is not (see: lab logs %[1]s/kubelet)", node.Name), nil
			}
		}
		return "", nil
	})
}

func (l *Lab) clientset() (*kubernetes.Clientset, error) {
	config, err := l.Config()
	if err != nil {
		return nil, err
	}
	return kubernetes.NewForConfig(config)
}

// Waiter waits for something in the lab's cluster.
func (l *Lab) Waiter() await.Waiter {
	waiter := await.Waiter{Out: l.out, Busy: l.Busy}
	if client, err := l.clientset(); err == nil {
		waiter.Activity = await.ClusterActivity(client)
	}
	return waiter
}

// NodeReady reports whether the node's condition Ready is true.
func NodeReady(node corev1.Node) bool {
	for _, condition := range node.Status.Conditions {
		if condition.Type == corev1.NodeReady {
			return condition.Status == corev1.ConditionTrue
		}
	}
	return false
}
