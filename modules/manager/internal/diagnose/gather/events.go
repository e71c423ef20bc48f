package gather

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/explain"
)

// Events are those about the objects of a volume, of every type. Those that may not
// be read are left out.
func (g *Gatherer) Events(ctx context.Context, s explain.Snapshot) ([]corev1.Event, error) {
	var objects []client.Object
	if s.Claim != nil {
		objects = append(objects, s.Claim)
	}
	if s.Mirror != nil {
		objects = append(objects, s.Mirror)
	}
	if s.Slice() != nil {
		objects = append(objects, s.Slice())
	}
	for i := range s.Attachments {
		objects = append(objects, &s.Attachments[i])
	}
	if server := s.ServerPod(); server != nil {
		objects = append(objects, server)
	}
	for i := range s.Pods {
		objects = append(objects, &s.Pods[i])
	}
	var all []corev1.Event
	for _, o := range objects {
		var events corev1.EventList
		err := g.Reader.List(ctx, &events, client.InNamespace(cmp.Or(o.GetNamespace(), corev1.NamespaceDefault)), client.MatchingFields{fieldRegarding: string(o.GetUID())})
		if missing(err) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("read events about %s: %w", o.GetName(), err)
		}
		all = append(all, events.Items...)
	}
	return all, nil
}
