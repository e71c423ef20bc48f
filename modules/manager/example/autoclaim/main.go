// Command autoclaim is an example of an operator that builds on DISTORT's API. It claims every
// available drive of one model. It needs only the module api and controller-runtime.
package main

import (
	"context"
	"flag"
	"log"
	"log/slog"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/manager/signals"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

type claimer struct {
	client client.Client
	model  string
}

func (c claimer) Reconcile(ctx context.Context, drive *v1alpha1.NVMeDevice) (reconcile.Result, error) {
	if drive.Spec.Model != c.model || drive.Status.State != v1alpha1.DeviceAvailable {
		return reconcile.Result{}, nil
	}
	// Named after the drive, so that a second reconcile creates no second claim.
	claim := &v1alpha1.NVMeDeviceClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: v1alpha1.DefaultNamespace, Name: drive.Name},
		Spec:       v1alpha1.NVMeDeviceClaimSpec{SerialNumber: drive.Spec.SerialNumber},
	}
	return reconcile.Result{}, client.IgnoreAlreadyExists(c.client.Create(ctx, claim))
}

func main() {
	model := flag.String("model", "", "claim the drives of this model")
	flag.Parse()
	if *model == "" {
		log.Fatal("--model is required")
	}
	ctrllog.SetLogger(logr.FromSlogHandler(slog.Default().Handler()))
	if err := run(*model); err != nil {
		log.Fatal(err)
	}
}

func run(model string) error {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return err
	}
	m, err := manager.New(config.GetConfigOrDie(), manager.Options{Scheme: scheme})
	if err != nil {
		return err
	}
	err = builder.ControllerManagedBy(m).For(&v1alpha1.NVMeDevice{}).Complete(reconcile.AsReconciler(m.GetClient(), claimer{m.GetClient(), model}))
	if err != nil {
		return err
	}
	return m.Start(signals.SetupSignalHandler())
}
