package app

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/agent/internal/host/pci"
	"github.com/distort-io/distort/modules/agent/internal/storage/lvol/spdkdrive"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/spdk"
	"github.com/distort-io/distort/modules/nvmeof/spdk/rpc"
	"github.com/distort-io/distort/modules/nvmeof/spdk/supervisor"
)

// SPDK is what the agent needs of a node to serve volumes with SPDK.
type SPDK struct {
	Client *rpc.Client
	Bus    *pci.Bus
	Kernel spdkdrive.Kernel
	// Run runs the target until its context ends; nil: somebody else runs it.
	Run func(context.Context) error
	// Refused is why the target is not run although it should be.
	Refused error
	// Plan is what the target must have capacity for.
	Plan spdkdrive.Plan
	// KeyDir is a folder that the target sees too.
	KeyDir string
	// MountTable is the file that lists the agent's mounts.
	MountTable string

	// ended is why a target that was run is not any more.
	ended atomic.Pointer[error]
}

// openSPDK returns nil where no flag asks for SPDK.
func openSPDK(o Options, kernel spdkdrive.Kernel, logger logr.Logger) (*SPDK, error) {
	if o.SPDK.Socket == "" {
		return nil, nil
	}
	s := &SPDK{Client: rpc.New(o.SPDK.Socket), Bus: pci.New(pci.OS(o.SysfsRoot)), Kernel: kernel, Plan: o.SPDK.Plan, MountTable: "/proc/self/mounts"}
	s.KeyDir = spdk.KeyDirBeside(o.SPDK.Socket)
	if o.SPDK.Target == "" {
		return s, nil
	}
	// Only root may speak with the target.
	if err := os.MkdirAll(filepath.Dir(o.SPDK.Socket), 0o700); err != nil {
		return nil, fmt.Errorf("create the folder of SPDK's socket: %w", err)
	}
	// A target that would not fit is no end of the agent, which serves the kernel's
	// volumes too: condition SPDKReady says it.
	if s.Refused = o.SPDK.Plan.Admit(s.Bus); s.Refused == nil {
		s.Run = func(ctx context.Context) error { return supervisor.Run(ctx, o.SPDK.target()) }
	} else {
		logger.Error(s.Refused, "SPDK is not started")
	}
	return s, nil
}

// target is how the agent runs one.
func (o SPDKOptions) target() supervisor.Config {
	c := supervisor.Config{
		Program: o.Target, Socket: o.Socket, CoreMask: o.Plan.CoreMask, MemoryMiB: o.Plan.MemoryMiB, Log: os.Stderr,
		Options: []supervisor.Option{{Method: "iobuf_set_options", Params: struct {
			Small int `json:"small_pool_count"`
			Large int `json:"large_pool_count"`
		}{o.Plan.SmallBuffers, o.Plan.LargeBuffers}}, {Method: "bdev_set_options", Params: struct {
			// SPDK would look for a store inside every volume, and claim one in which it finds one.
			AutoExamine bool `json:"bdev_auto_examine"`
		}{false}}, {Method: "nvmf_set_config", Since: rpc.Version{Major: 24, Minor: 5}, Params: struct {
			// SPDK would authenticate every queue with ffdhe8192, and serve no I/O on that core meanwhile.
			Groups []string `json:"dhchap_dhgroups"`
		}{[]string{"ffdhe2048"}}}},
	}
	if o.InterruptMode {
		c.Args = append(c.Args, "--interrupt-mode")
	}
	return c
}

// condition is SPDKReady.
func (s *SPDK) condition(ctx context.Context) metav1.Condition {
	c := metav1.Condition{Type: v1alpha1.ConditionSPDKReady, Status: metav1.ConditionFalse}
	if s.Refused != nil {
		c.Reason, c.Message = v1alpha1.ReasonAdmissionRefused, s.Refused.Error()
		return c
	}
	if ended := s.ended.Load(); ended != nil {
		c.Reason, c.Message = v1alpha1.ReasonTargetUnavailable, (*ended).Error()
		return c
	}
	version, err := s.Client.Version(ctx)
	if err != nil {
		c.Reason, c.Message = v1alpha1.ReasonTargetUnavailable, err.Error()+s.missingHugetlbfs()
		return c
	}
	switch err := s.Plan.AdmitRunning(ctx, s.Client); {
	case errors.Is(err, spdkdrive.ErrRefused):
		c.Reason, c.Message = v1alpha1.ReasonAdmissionRefused, err.Error()
		return c
	case err != nil:
		c.Reason, c.Message = v1alpha1.ReasonTargetUnavailable, err.Error()
		return c
	}
	c.Status, c.Reason, c.Message = metav1.ConditionTrue, v1alpha1.ReasonTargetAnswers, "SPDK "+version.String()
	return c
}

// missingHugetlbfs names a cause that a target which never comes up says only in its log. Agent and
// target both have the node's /dev.
func (s *SPDK) missingHugetlbfs() string {
	if mounts, err := os.ReadFile(s.MountTable); err != nil || bytes.Contains(mounts, []byte(" hugetlbfs ")) {
		return ""
	}
	return "; SPDK does not start without hugetlbfs, and none is mounted: mount it at /dev/hugepages on the node, and restart the pod"
}

// run runs the target, if that is the agent's. That it cannot be run is no end of the
// agent, which serves the kernel's volumes too.
func (s *SPDK) run(ctx context.Context) error {
	if s.Run == nil {
		return nil
	}
	if err := s.Run(ctx); err != nil && ctx.Err() == nil {
		log.FromContext(ctx).Error(err, "SPDK's target is not run any more")
		s.ended.Store(&err)
	}
	return nil
}

// answerPause is the time between two checks whether a stopped target is back;
// there is no event for that.
const answerPause = time.Second

// watch calls again each time another process answers than before: it has forgotten
// all exports.
func (s *SPDK) watch(ctx context.Context, again func()) error {
	logger := log.FromContext(ctx).WithName("spdk")
	for ctx.Err() == nil {
		if s.Client.Wait(ctx) == nil {
			logger.Info("SPDK hung up")
		}
		if wait.PollUntilContextCancel(ctx, answerPause, true, s.answers) == nil {
			logger.Info("SPDK answers")
			again()
		}
	}
	return nil
}

func (s *SPDK) answers(ctx context.Context) (bool, error) {
	_, err := s.Client.Version(ctx)
	return err == nil, nil
}

var errManagedOnly = errors.New("needs --spdk-target: the agent does not start an external target")
