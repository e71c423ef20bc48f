package mirror

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// annotate gives a replica what its storage node keeps for the time after a loss of etcd.
func (p *plan) annotate(v v1alpha1.Slice) {
	if !v.IsCarved() {
		return
	}
	if b := medium.BindingOf(p); b != nil && b.Claim != "" {
		v.SetAnnotations(labels.Merge(v.GetAnnotations(), labels.Set{v1alpha1.BindingAnnotation: b.String(), v1alpha1.RequestedByAnnotation: b.Claim}))
	}
	if p.Status.Replica(v.GetName()).State != v1alpha1.ReplicaCurrent {
		return
	}
	for _, r := range p.Status.Replicas {
		// Objects from before a guest was current would have it copied again.
		behind := r.State != v1alpha1.ReplicaCurrent && !p.isGuest(r.Name) || r.Name == guestName(p.VolumeMirror)
		if since := r.Since.Truncate(time.Second); behind && since.After(v1alpha1.TimeIn(v, v1alpha1.AheadSinceAnnotation)) {
			v1alpha1.SetTimeIn(v, v1alpha1.AheadSinceAnnotation, since)
		}
	}
}

// binding is that of a replica which is added later. Without one, its label would make a volume that no claim has had
// for long look like the latest of its former claim.
func (p *plan) binding() *medium.Binding {
	known, since := medium.BindingOf(p), p.CreationTimestamp.Unix()
	for _, r := range p.Status.Replicas {
		if v := p.facts[r.Name].volume; v != nil {
			known, since = cmp.Or(known, medium.BindingOf(v)), min(since, v.GetCreationTimestamp().Unix())
		}
	}
	return cmp.Or(known, &medium.Binding{Claim: p.Annotations[v1alpha1.RequestedByAnnotation], Since: since})
}

// clockTolerance is how far the clock of a node may be ahead.
const clockTolerance = time.Minute

// distrust makes all replicas stale when a storage node knows of a later state than the objects have. The replica with
// the latest writes may be on a node that is silent, or one that the objects do not know, so an administrator must choose.
func (p *plan) distrust() {
	chosen, reported := v1alpha1.TimeIn(p, v1alpha1.ChosenAnnotation), map[string]string{}
	for _, r := range p.members() {
		v := p.facts[r.Name].volume
		if v == nil || p.isGuest(r.Name) {
			continue
		}
		// No node knows of the future, and no choice could settle such a report.
		if at := v1alpha1.TimeIn(v, v1alpha1.RolledBackAnnotation); at.After(chosen) && at.Before(p.now.Add(clockTolerance)) {
			reported[r.Name] = "; its node knows that it was current at " + v.GetAnnotations()[v1alpha1.RolledBackAnnotation] + ", when another replica was not"
		}
	}
	for _, r := range p.members() {
		if message := "the objects are older than the replicas" + reported[r.Name]; len(reported) > 0 && (r.State != v1alpha1.ReplicaStale || r.Message != message) {
			r.Set(v1alpha1.ReplicaStale, message, p.now)
		}
	}
}
