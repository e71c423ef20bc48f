// Command distort-csi is the CSI driver storage.distort.io: the controller half
// beside the sidecars, the node half for kubelet.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/csi/internal/app"
)

func main() {
	// klog may only be set before any goroutine reads it. This logger forwards to the one that app sets.
	klog.SetLogger(log.Log)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := app.Main(ctx, os.Args[1:], os.Getenv, os.Stderr)
	stop()
	os.Exit(code)
}
