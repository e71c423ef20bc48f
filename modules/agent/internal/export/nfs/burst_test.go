package nfs_test

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/export/nfs"
	"github.com/distort-io/distort/modules/agent/internal/export/nfs/nfstest"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
)

// slowNode needs a second for each program.
type slowNode struct{ *nfstest.Node }

func (n slowNode) Run(ctx context.Context, c command.Cmd) (command.Result, error) {
	<-time.After(time.Second)
	return n.Node.Run(ctx, c)
}

// Each dataset takes up to four seconds, and 16 are worked on at a time. That leaves six seconds for flushes.
func TestDatasetsThatAreMountedTogetherShareAFlush(t *testing.T) {
	for title, c := range map[string]struct{ clients, least, most int }{"attached": {1, 1, 6}, "not attached": {0, 0, 0}} {
		t.Run(title, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				node := slowNode{nfstest.NewNode(func(string, bool) bool { return true })}
				all := make([]export.Volume, 30)
				for i := range all {
					id := fmt.Sprintf("00000000-0000-4000-8000-%012d", i)
					all[i] = export.Volume{UID: types.UID(id), DevicePath: "tank/" + id}
					for range c.clients {
						all[i].Share.Clients = []export.Client{{Address: netip.MustParseAddr("10.0.0.11"), Host: "host", AttachmentID: id}}
					}
				}
				if err := errors.Join(nfs.New(node).EnsureAll(t.Context(), time.Hour, all)...); err != nil {
					t.Fatal(err)
				}
				ran := fmt.Sprint(node.Calls())
				if mounts, flushes := strings.Count(ran, "mount --internal-only"), strings.Count(ran, "exportfs -f"); mounts != len(all) || flushes < c.least || flushes > c.most {
					t.Errorf("%d mounts and %d flushes for %d datasets", mounts, flushes, len(all))
				}
			})
		})
	}
}
