package preflight_test

import (
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/diagnose/preflight"
)

func TestNodesAreCheckedForRelaysIfAClassNeedsThem(t *testing.T) {
	const tcp, rdma = v1alpha1.TransportTCP, v1alpha1.TransportRDMA
	const able = "nvme-tcp,mirror," + v1alpha1.FeatureRelay
	const noTarget = able + "," + v1alpha1.FeatureNoTarget
	for name, tc := range map[string]struct {
		replicas    int32
		multiWriter string
		transport   v1alpha1.Transport
		features    string
		want        string
	}{
		"all is there":     {2, "true", tcp, able, ""},
		"no nvmet":         {2, "true", tcp, noTarget, "nvmet is missing on a"},
		"another spelling": {2, " Yes", tcp, noTarget, "nvmet is missing on a"},
		"no replicas":      {0, "true", tcp, noTarget, ""},
		"one writer":       {2, "false", tcp, noTarget, ""},
		"an older plugin":  {2, "true", tcp, "nvme-tcp,mirror", "the plugin on a does not know"},
		"no mirror at all": {2, "true", tcp, "nvme-tcp", ""},
		"only RDMA":        {2, "true", rdma, "nvme-rdma,mirror," + v1alpha1.FeatureRelay, "nvme-tcp is missing on a"},
	} {
		t.Run(name, func(t *testing.T) {
			c := ready()
			c.Targets[0].Spec.Portals[0].Transport = tc.transport
			c.Targets = append(c.Targets, v1alpha1.RDMAStorageNode{ObjectMeta: metav1.ObjectMeta{Name: "b"}, Spec: c.Targets[0].Spec})
			c.Classes[0].Parameters = map[string]string{"allow-multi-writer": tc.multiWriter}
			c.ClassChecks["fast"] = v1alpha1.ClassCheck{Backend: v1alpha1.BackendKernel, Transport: tc.transport, Replicas: tc.replicas}
			announce(c, "modules,"+tc.features)
			got := slices.DeleteFunc(preflight.Check(c).Findings, func(f preflight.Finding) bool { return f.Check != "second node" })
			if len(got) != min(len(tc.want), 1) {
				t.Fatalf("got %+v, want %q", got, tc.want)
			}
			if len(got) > 0 && (got[0].Result != preflight.Warning || !strings.Contains(got[0].Message, tc.want)) {
				t.Errorf("got %+v, want a warning with %q", got[0], tc.want)
			}
		})
	}
}
