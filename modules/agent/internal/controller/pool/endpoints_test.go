package pool_test

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestDomainsAndAnUnusableEndpointAreReported(t *testing.T) {
	w := scenario.NewWorld(t)
	scenario.WithPool(w)
	redeclare(w, func(n *v1alpha1.StorageNode) {
		n.Spec.ReachableFrom = []v1alpha1.DomainName{"edge"}
		n.Spec.Endpoints = []v1alpha1.EndpointHost{{Protocol: v1alpha1.ProtocolNVMeTCP, Host: "192.0.2.77"}}
	})
	w.Boot().MustSettle()
	status := w.StorageNode().Status
	if !slices.Equal(status.ReachableFrom, []v1alpha1.DomainName{"default", "edge"}) {
		t.Errorf("reachable from %v", status.ReachableFrom)
	}
	if c := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionEndpointsResolved); c == nil || c.Status != metav1.ConditionFalse || !strings.Contains(c.Message, `"192.0.2.77"`) {
		t.Errorf("the condition is %+v", c)
	}
	if !slices.ContainsFunc(status.Endpoints, func(e v1alpha1.Endpoint) bool { return e.Protocol == v1alpha1.ProtocolNVMeTCP }) {
		t.Errorf("the node has stopped serving TCP: %+v", status.Endpoints)
	}
}
