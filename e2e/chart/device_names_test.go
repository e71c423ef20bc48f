package chart

import (
	"context"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/identity"
)

func TestAnAgentCreatesNoNVMeDeviceUnderAnotherNodesName(t *testing.T) {
	installed(t)
	long := strings.Repeat("n", 39) + "-pool-"
	nodes := []string{"node", "node-a", "node-a-b", "node.a", "ip-10-0-0-1.eu.internal", long + "1", long + "2"}
	for _, node := range nodes {
		agent := on(t, "agent", node)
		create := func(name string) func(context.Context) error {
			return func(ctx context.Context) error { return agent.Create(ctx, device(node, name), client.DryRunAll) }
		}
		prefix := func(node string) string { name := identity.DeviceName(node, "S1"); return name[:len(name)-16] }
		for _, other := range nodes {
			usual, spare := create(identity.DeviceName(other, "S1")), create(identity.SpareDeviceName(other, "S1"))
			if other == node {
				own(t, node+" creates its usual name", usual(t.Context()))
				own(t, node+" creates its spare name", spare(t.Context()))
				continue
			}
			denied(t, "distort-agent-drives", spare)
			if prefix(other) != prefix(node) {
				denied(t, "distort-agent-drives", usual)
			}
		}
	}
}
