package request

import (
	"cmp"
	"strconv"

	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request/volumecontext"
)

// Canonical names of the parameters of replication.
const (
	ParameterReplicas     = "replicas"
	ParameterMinCurrent   = "min-current-replicas"
	ParameterReplaceAfter = "replace-replica-after"
)

const (
	maxReplicas         = 3
	defaultReplaceAfter = 10 * 60
	maxReplaceAfter     = 365 * 24 * 60 * 60
)

// Replication is what a class says about replicas. It is zero for a volume without any.
type Replication struct {
	Replicas, MinCurrent int32
	// ReplaceAfter is in seconds.
	ReplaceAfter int32
}

// setReplication comes last, since it refuses what replicas cannot be combined with.
func (p *parameters) setReplication(values map[string]string) error {
	number := func(name string, byDefault, most int32) (int32, error) {
		n, err := strconv.ParseInt(cmp.Or(values[name], strconv.Itoa(int(byDefault))), 10, 32)
		if err != nil || n < 1 || n > int64(most) {
			return 0, invalidf("parameter %s %s: want 1 to %d", name, shown(values[name]), most)
		}
		return int32(n), nil
	}
	var r Replication
	var err error
	if r.Replicas, err = number(ParameterReplicas, 1, maxReplicas); err != nil {
		return err
	}
	if r.MinCurrent, err = number(ParameterMinCurrent, 1, r.Replicas); err != nil {
		return err
	}
	if r.ReplaceAfter, err = number(ParameterReplaceAfter, defaultReplaceAfter, maxReplaceAfter); err != nil || r.Replicas == 1 {
		return err
	}
	refuse := func(other, why string) error {
		return invalidf("parameters %s \"%d\" and %s: %s", ParameterReplicas, r.Replicas, other, why)
	}
	switch connection := p.context.Connection; {
	case p.transport == v1alpha1.TransportNFS:
		return refuse(ParameterTransport+` "nfs"`, "only block volumes are replicated, since the node of their pod mirrors them")
	case p.allowMultiWriter:
		return refuse(ParameterAllowMultiWriter, oneNodeMirrors)
	case len(p.placement.TogetherBy) > 0:
		return refuse(ParameterTogetherBy, "replicas are on different nodes")
	case connection.FailsFast():
		return refuse(volumecontext.KeyFastIOFailTimeout, waitsForLastReplica)
	case !connection.WaitsForever():
		return refuse(volumecontext.KeyCtrlLossTimeout, waitsForLastReplica)
	}
	p.replication = r
	return nil
}

const (
	oneNodeMirrors      = "only one node at a time can mirror a volume"
	waitsForLastReplica = "I/O leaves a lost replica after " + volumecontext.KeyKeepAliveTimeout + ", and waits for the last one without a limit"
)

// mirrored returns a mirror whose replicas are like this volume, or the volume itself if it needs none.
func (c CreateVolume) mirrored(v v1alpha1.Slice) v1alpha1.Slice {
	r, seed := c.Replication, ptr.Deref(c.Source, Source{}).Seed
	if r.Replicas == 0 && seed == nil {
		return v
	}
	m := &v1alpha1.VolumeMirror{Spec: v1alpha1.VolumeMirrorSpec{Replicas: max(1, r.Replicas), MinCurrentReplicas: r.MinCurrent, ReplaceAfterSeconds: r.ReplaceAfter, Seed: seed}}
	m.Name, m.Annotations = v.GetName(), v.GetAnnotations()
	m.SetTemplate(v)
	return m
}
