package request

import (
	"cmp"
	"errors"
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
	ParameterFollowAfter  = "follow-pod-after"
)

const (
	maxReplicas         = 3
	defaultReplaceAfter = 10 * 60
	maxDelay            = 365 * 24 * 60 * 60
)

// Replication is what a class says about replicas. It is zero for a volume without any.
type Replication struct {
	Replicas, MinCurrent int32
	// ReplaceAfter is in seconds.
	ReplaceAfter int32
}

// setReplication comes last, since it refuses what replicas cannot be combined with.
func (p *parameters) setReplication(values map[string]string) (faults error) {
	number := func(name string, byDefault, most int32) int32 {
		n, err := strconv.ParseInt(cmp.Or(values[name], strconv.Itoa(int(byDefault))), 10, 32)
		if err != nil || n < 1 || n > int64(most) {
			faults = errors.Join(faults, invalidf("parameter %s %s: want 1 to %d", name, shown(values[name]), most))
			return most
		}
		return int32(n)
	}
	r := Replication{Replicas: number(ParameterReplicas, 1, maxReplicas), ReplaceAfter: number(ParameterReplaceAfter, defaultReplaceAfter, maxDelay)}
	r.MinCurrent = number(ParameterMinCurrent, 1, r.Replicas)
	if values[ParameterFollowAfter] != "" {
		p.placement.Rules.FollowPodAfterSeconds = number(ParameterFollowAfter, 0, maxDelay)
		faults = errors.Join(faults, p.checkMirrorable(ParameterFollowAfter, values[ParameterFollowAfter]))
	}
	if r.Replicas > 1 {
		p.replication = r
		faults = errors.Join(faults, p.checkMirrorable(ParameterReplicas, values[ParameterReplicas]))
	}
	return faults
}

// checkMirrorable refuses what a volume cannot have if it needs a mirror because of this parameter.
func (p *parameters) checkMirrorable(name, value string) (faults error) {
	refuse := func(applies bool, other, why string) {
		if applies {
			faults = errors.Join(faults, invalidf("parameters %s %q and %s: %s", name, value, other, why))
		}
	}
	refuse(p.transport == v1alpha1.TransportNFS, ParameterTransport+` "nfs"`, "only block volumes are replicated or migrated, since the node of their pod mirrors them")
	refuse(len(p.placement.TogetherBy) > 0, ParameterTogetherBy, "replicas and migrations would leave the group's drive")
	refuse(p.context.Connection.FailsFast(), volumecontext.KeyFastIOFailTimeout, waitsForLastReplica)
	refuse(!p.context.Connection.WaitsForever(), volumecontext.KeyCtrlLossTimeout, waitsForLastReplica)
	return faults
}

const (
	noManyReaders       = "a replicated volume serves one node, or two if it is a raw volume with ReadWriteMany"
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
