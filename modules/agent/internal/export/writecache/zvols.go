package writecache

import (
	"context"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
)

// Zvols reads and sets the property sync. After a start the agent asks for all attached zvols at once, so those of
// a pool share a read.
type Zvols struct {
	runner command.Runner
	reads  *lock.Queue[string, string, bool]
}

// NewZvols returns Zvols that start zfs with this runner.
func NewZvols(runner command.Runner) *Zvols {
	z := &Zvols{runner: runner}
	z.reads = lock.NewQueue(lock.New("pool"), func(pool string) string { return pool }, z.readAll)
	return z
}

func (z *Zvols) syncAlways(ctx context.Context, dataset string) error {
	pool, _, _ := strings.Cut(dataset, "/")
	always, err := z.reads.Do(ctx, pool, dataset)
	if err == nil && !always {
		// This waits for a transaction group, which also holds the writes so far.
		_, err = z.runner.Run(ctx, command.New("zfs", "set", "sync=always", dataset))
	}
	return err
}

// readAll finds the zvols that have sync=always. One that cannot be read gets its own error when it is set.
func (z *Zvols) readAll(ctx context.Context, _ string, calls []*lock.Call[string, bool]) error {
	args := []string{"get", "-Hp", "-o", "name,value", "sync", "--"}
	for _, c := range calls {
		args = append(args, c.In)
	}
	result, _ := z.runner.Run(ctx, command.New("zfs", args...))
	lines := strings.Split(string(result.Stdout), "\n")
	for _, c := range calls {
		c.Out = slices.Contains(lines, c.In+"\talways")
	}
	return nil
}
