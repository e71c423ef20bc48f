package speed

import (
	"fmt"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// replicated is a lab in which two storage nodes have given their first drive.
type replicated struct {
	bench
	stores [2]layout.Node
}

func openReplicated(t *testing.T) replicated {
	r := replicated{bench: open(t), stores: [2]layout.Node{layout.Nodes()[0], layout.SecondStorage()}}
	r.Claim(r.stores[0].Drives[0], r.stores[1].Drives[0])
	return r
}

// start creates raw volumes with two replicas, and gives each a pod.
func (r replicated) start(manager, size string, claims ...string) (volumes []*world.Volume) {
	class := map[string]string{"transport": "tcp", "replicas": "2", "volume-manager": manager, "authentication": "off"}
	for _, claim := range claims {
		volumes = append(volumes, r.Request(flow.Claim{Name: claim, Size: size, Block: true}, class))
	}
	for _, v := range volumes {
		pod := r.Bound(v).Pod(v.Name, consumerNode)
		pod.CPU = "1m"
		r.Must(r.CreatePod(r.T.Context(), pod))
	}
	for _, v := range volumes {
		r.Must(r.WaitRunning(r.T.Context(), v.Name, consumerNode))
	}
	r.awaitReplicas(volumes)
	return volumes
}

func numbered(from, to int) (claims []string) {
	for i := from; i < to; i++ {
		claims = append(claims, fmt.Sprint(name, "-", i))
	}
	return claims
}

// fillUp starts small volumes until there are so many.
func (r replicated) fillUp(volumes []*world.Volume, count int) []*world.Volume {
	return append(volumes, r.start("partition", "4Mi", numbered(len(volumes), count)...)...)
}

// awaitCalm returns when the work that follows a start or a rebuild is done.
func (r replicated) awaitCalm(volumes []*world.Volume) {
	for _, v := range volumes {
		r.Await(v, "has a checkpoint", func(m *v1alpha1.VolumeMirror) bool { return flow.Replicated(m) && m.Status.Checkpoint != nil })
	}
	r.On(consumerNode, "udevadm settle --timeout 600")
}

func (r replicated) awaitReplicas(volumes []*world.Volume) {
	for _, v := range volumes {
		r.Await(v, "has all its replicas", flow.Replicated)
	}
}

// mirrors lists the devices of all replicated volumes on the consumer.
func (r replicated) mirrors() []string {
	return strings.Fields(r.On(consumerNode, `grep -lx 'distort-mirror-[^.]*' /sys/block/dm-*/dm/name | sed 's|/sys/block|/dev|; s|/dm/name||'`))
}
