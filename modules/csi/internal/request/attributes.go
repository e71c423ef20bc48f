package request

import (
	"errors"
	"strconv"
	"strings"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Attributes are what a VolumeAttributesClass can change, apart from the replicas.
type Attributes struct {
	// Attributes are those that the storage node sets.
	v1alpha1.Attributes
	IOLimits v1alpha1.IOLimits
}

// set reads those of the values that can change, for a volume of this target-backend; in says where they came from.
func (a *Attributes) set(in, class string, transport v1alpha1.Transport, values map[string]string) (faults error) {
	target, node := &a.RateLimits, &a.IOLimits
	for _, limit := range []struct {
		key string
		// SPDK enforces those that it has, and the pod's node all others.
		bySPDK, byNode *int64
		least, step    int64
	}{
		{ParameterReadWriteIOPS, &target.ReadWriteIOPS, new(int64), v1alpha1.RateLimitIOPSStep, v1alpha1.RateLimitIOPSStep},
		{ParameterReadWriteMiBps, &target.ReadWriteMiBps, new(int64), 1, 1},
		{ParameterReadMiBps, &target.ReadMiBps, &node.ReadMiBps, 1, 1},
		{ParameterWriteMiBps, &target.WriteMiBps, &node.WriteMiBps, 1, 1},
		{ParameterReadIOPS, nil, &node.ReadIOPS, v1alpha1.MinIOPSLimit, 1},
		{ParameterWriteIOPS, nil, &node.WriteIOPS, v1alpha1.MinIOPSLimit, 1},
	} {
		v, given := values[limit.key]
		n, err := strconv.ParseInt(v, 10, 64)
		switch {
		case !given:
		case err != nil || n != 0 && n < limit.least || n > v1alpha1.MaxRateLimit || n%limit.step != 0:
			faults = errors.Join(faults, invalidf("%s %s %s: want 0 for no limit, or %d to %d in steps of %d", in, limit.key, shown(v), limit.least, v1alpha1.MaxRateLimit, limit.step))
		case n != 0 && transport == v1alpha1.TransportNFS:
			faults = errors.Join(faults, invalidf("%s %s %s: only block volumes can be limited, and this one is served over NFS", in, limit.key, shown(v)))
		case class == backendSPDK && limit.bySPDK != nil:
			*limit.bySPDK, *limit.byNode = n, 0 // it may have had another backend
		default:
			*limit.byNode = n
		}
	}
	if v, given := values[ParameterCompression]; given {
		a.Compression, faults = v, errors.Join(faults, checkCompression(in, v))
	}
	return faults
}

// separateLimits is the advice for a limit of reads and writes together, which only SPDK has. It is empty for other parameters.
func separateLimits(key string) string {
	if unit, both := strings.CutPrefix(key, "rw-"); both {
		return "; use r-" + unit + " and w-" + unit
	}
	return ""
}
