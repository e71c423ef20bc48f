package ledger

import (
	"cmp"
	"context"
	"fmt"

	"github.com/distort-io/distort/e2e/internal/flow"
)

const logFile = "/tmp/workload.log"

// Start runs the workload on the filesystem of a pod that waits for commands.
func Start(ctx context.Context, f *flow.Flow, pod string) error {
	return start(ctx, f, pod, flow.DataDir+" 1")
}

// StartTurns is Start for the parts that take locks on a shared volume.
func StartTurns(ctx context.Context, f *flow.Flow, pod string) error {
	return start(ctx, f, pod, "--turns="+pod+" "+flow.DataDir)
}

func start(ctx context.Context, f *flow.Flow, pod, args string) error {
	_, err := f.Exec(ctx, pod, "sh", "-c", fmt.Sprintf(`: >%[1]s; (workload %[2]s; echo error exit status $?) >>%[1]s 2>&1 &`, logFile, args))
	return err
}

// Read returns the log of the workload that Start has started, and its error if it has failed.
func Read(ctx context.Context, f *flow.Flow, pod string) (Log, error) {
	text, err := f.Exec(ctx, pod, "cat", logFile)
	if err != nil {
		return Log{}, err
	}
	log, err := Parse(1, text)
	if err == nil && log.Error != "" {
		err = fmt.Errorf("the workload of %s has failed: %s", pod, log.Error)
	}
	return log, err
}

// AwaitRound waits for a round of that workload that begins after the call.
func AwaitRound(ctx context.Context, f *flow.Flow, pod string) (Log, error) {
	before, err := Read(ctx, f, pod)
	if err != nil {
		return before, err
	}
	ctx, cancel := context.WithTimeoutCause(ctx, StallLimit, ErrStalled)
	defer cancel()
	// One command waits in the pod, because each costs an emulated guest more than a round does.
	script := fmt.Sprintf(`until awk '/^round / {n++} /^error / {failed=1} END {exit !(failed || n >= %d)}' %s; do sleep 1; done`, before.Rounds+2, logFile)
	if _, err := f.Exec(ctx, pod, "sh", "-c", script); err != nil {
		return before, fmt.Errorf("wait for the workload of %s: %w", pod, cmp.Or(context.Cause(ctx), err))
	}
	return Read(ctx, f, pod)
}
