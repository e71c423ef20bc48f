package world

import (
	"context"

	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/suite/ledger"
)

// RunWorkload is KeepWriting with package workload beside it. MustWriteOn then waits for both,
// and Remove checks the filesystem and the kernels' logs.
func (w *World) RunWorkload(volumes ...*Volume) {
	w.T.Helper()
	w.AddWorkload(volumes...)
	for _, v := range volumes {
		w.KeepWriting(v)
	}
}

// AddWorkload is RunWorkload for pods that keep writing already.
func (w *World) AddWorkload(volumes ...*Volume) {
	w.T.Helper()
	w.together(volumes, func(ctx context.Context, v *Volume) error { return ledger.Start(ctx, w.Flow, v.Name) })
	for _, v := range volumes {
		v.hasWorkload, v.hadWorkload = true, true
	}
}

// checkAfterWorkload takes volumes whose pods are gone. A test's faults explain I/O errors of
// the devices below a volume, but no error of a filesystem.
func (w *World) checkAfterWorkload(volumes []*Volume) {
	w.T.Helper()
	for _, v := range volumes {
		if v.hadWorkload {
			w.MustBeClean(v)
			w.Must(w.Kernels.Check(lab.DeviceError))
		}
	}
}

// endWorkload is called before a pod is deleted, so that a late error is not lost with it.
func (w *World) endWorkload(ctx context.Context, v *Volume) error {
	if !v.hasWorkload {
		return nil
	}
	v.hasWorkload = false
	on, err := w.Lab.Powered(v.Node)
	if on {
		_, err = ledger.Read(ctx, w.Flow, v.Name)
	}
	return err
}

// keepKernelLogs saves them if the test has failed.
func (w *World) keepKernelLogs() {
	if w.T.Failed() {
		w.Must(w.Lab.SaveKernelLogs(context.WithoutCancel(w.T.Context())))
		w.T.Logf("%s has the logs of the kernels (*-dmesg.log), and those of the fast lab's pods (pods/)", w.Lab.LogDir())
	}
}
