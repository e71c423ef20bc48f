package standin

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// proxiedPort names the only port of Services that guests can reach. Other rules would cost every suite time.
const proxiedPort = "nfs"

// keepProxying does the part of kube-proxy for one boot. As there, a rule applies to new connections only.
func (n *node) keepProxying(boot context.Context) {
	var applied, wanted serviceRules
	changed := func() bool {
		wanted = n.serviceRules()
		return wanted != applied && !n.silent
	}
	for n.until(boot, changed) == nil {
		_, err := n.Guest.Output(boot, "sh", "-ec", `printf %s "$1" | iptables-restore --noflush`, "sh", wanted.script(applied == serviceRules{}))
		if err == nil {
			applied = wanted
		} else if boot.Err() == nil {
			slog.Warn("proxy the Services of node "+n.Name, "error", err)
			pause(boot, longestRetry)
		}
	}
}

// serviceRules are lines for iptables-restore.
type serviceRules struct{ redirect, reject string }

func (c *cluster) serviceRules() serviceRules {
	services, _ := c.services.List(labels.Everything()) // a lister has no errors
	var redirect, reject []string
	for _, service := range services {
		i := slices.IndexFunc(service.Spec.Ports, func(p corev1.ServicePort) bool { return p.Name == proxiedPort })
		if i < 0 {
			continue
		}
		match := fmt.Sprintf("-A SERVICES -d %s -p tcp --dport %d", service.Spec.ClusterIP, service.Spec.Ports[i].Port)
		if address := c.endpointOf(service); address != "" {
			redirect = append(redirect, match+" -j DNAT --to-destination "+address+"\n")
		} else {
			reject = append(reject, match+" -j REJECT\n")
		}
	}
	slices.Sort(redirect)
	slices.Sort(reject)
	return serviceRules{strings.Join(redirect, ""), strings.Join(reject, "")}
}

func (c *cluster) endpointOf(service *corev1.Service) string {
	all, _ := c.endpoints.EndpointSlices(service.Namespace).List(labels.SelectorFromSet(labels.Set{discoveryv1.LabelServiceName: service.Name}))
	for _, slice := range all {
		for _, endpoint := range slice.Endpoints {
			if ptr.Deref(endpoint.Conditions.Ready, true) {
				return endpoint.Addresses[0]
			}
		}
	}
	return ""
}

// script replaces the rules. The jumps to them are there exactly while there are any.
func (r serviceRules) script(first bool) string {
	jump := ""
	if first {
		jump = "-A OUTPUT -d " + layout.ServiceCIDR + " -j SERVICES\n"
	} else if r == (serviceRules{}) {
		jump = "-D OUTPUT -d " + layout.ServiceCIDR + " -j SERVICES\n"
	}
	table := func(name, rules string) string {
		return "*" + name + "\n:SERVICES - [0:0]\n" + jump + rules + "COMMIT\n"
	}
	return table("nat", r.redirect) + table("filter", r.reject)
}
