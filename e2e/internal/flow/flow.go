// Package flow has the steps of using DISTORT, from claiming a drive to proving
// that nothing is left, as one would do them by hand. The demo and the suites
// are made of them.
package flow

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/e2e/internal/await"
	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Lab is what a flow needs of the lab beside its API server.
type Lab interface {
	// Guest gives access to a guest by its name.
	Guest(name string) (*guestexec.Client, error)
	// Nodes are the guests.
	Nodes() []layout.Node
	// Explain says which boundary each volume did not pass.
	Explain(ctx context.Context, out io.Writer, flags ...string) error
	// Busy reports whether a node is computing at this moment.
	Busy() bool
}

// Flow works in one namespace of a running lab.
type Flow struct {
	await.Waiter
	// Namespace is where claims and pods are made.
	Namespace string

	config *rest.Config
	client client.Client
	set    kubernetes.Interface
	lab    Lab
}

// New returns a flow in that namespace.
func New(config *rest.Config, lab Lab, namespace string) (*Flow, error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{corev1.AddToScheme, appsv1.AddToScheme, coordinationv1.AddToScheme, policyv1.AddToScheme, storagev1.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			return nil, fmt.Errorf("create a client: %w", err)
		}
	}
	// The client library would print a stack trace for want of a logger; what it
	// has to say is in the errors it returns.
	ctrllog.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	direct, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}
	set, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("create a client: %w", err)
	}
	waiter := await.Waiter{Out: os.Stdout, Activity: await.ClusterActivity(set), Busy: func() bool { return lab != nil && lab.Busy() }}
	return &Flow{Waiter: waiter, Namespace: namespace, config: config, client: direct, set: set, lab: lab}, nil
}

// Client returns the client that the flow uses.
func (f *Flow) Client() client.Client { return f.client }

// EnsureNamespace makes the flow's namespace.
func (f *Flow) EnsureNamespace(ctx context.Context) error {
	namespace := &corev1.Namespace{}
	namespace.Name = f.Namespace
	if err := f.client.Create(ctx, namespace); client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("make namespace %s: %w", f.Namespace, err)
	}
	return nil
}
