package mirror

import (
	"bytes"
	"encoding/binary"
	"slices"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Until an administrator has repaired a difference, each of the compared replicas may be the only one with the right data.
// So when one of them returns from an outage, its rebuild leaves the different blocks alone, unless a pod has written them since.
// The result of the verification has a fingerprint of each version of those blocks. A block that was written matches none,
// unless the pod wrote the same data again. The replicas then go on differing there, and the alarm stays.

// fingerprint stands for one version of the block at one offset. It is stored, so its computation must not change.
type fingerprint [8]byte

// maxFingerprints is what the API server takes.
const maxFingerprints = 1024

func fingerprintOf(offset int64, v version) (f fingerprint) {
	binary.BigEndian.PutUint64(f[:], uint64(v)^uint64(offset))
	return f
}

// appendFingerprints adds those of a block, if they all fit.
func appendFingerprints(list []byte, offset int64, block versions) []byte {
	distinct := slices.Compact(slices.Sorted(slices.Values(block)))
	if len(list)/len(fingerprint{})+len(distinct) > maxFingerprints {
		return list
	}
	for _, v := range distinct {
		f := fingerprintOf(offset, v)
		list = append(list, f[:]...)
	}
	return list
}

// dispute is what a rebuild must know of the last verification.
type dispute struct {
	outlier string
	// versions is empty unless the joining replica may be the right one.
	versions map[fingerprint]bool
}

func disputeOf(last *v1alpha1.Verification, joining *v1alpha1.Replica) dispute {
	if last == nil {
		return dispute{}
	}
	d := dispute{outlier: last.Outlier, versions: map[fingerprint]bool{}}
	if !joining.Damaged && joining.Name != last.Outlier && slices.Contains(last.Replicas, joining.Name) {
		for list := last.Fingerprints; len(list) >= len(fingerprint{}); list = list[len(fingerprint{}):] {
			d.versions[fingerprint(list)] = true
		}
	}
	return d
}

// sources returns the members in the order in which a rebuild reads them.
func (d dispute) sources(members []Leg) []Leg {
	ordered := slices.Clone(members)
	if i := slices.IndexFunc(members, func(leg Leg) bool { return leg.Name == d.outlier }); i >= 0 {
		ordered = append(slices.Delete(ordered, i, i+1), members[i])
	}
	return ordered
}

// keep marks the blocks of a chunk in which source and target still differ as they did. unit is the logical block size.
func (d dispute) keep(offset int64, k comparison, unit int) {
	if len(d.versions) == 0 {
		return
	}
	for from := 0; from+blockSize <= len(k.want); from += blockSize {
		at, want, have := offset+int64(from), k.want[from:][:blockSize], k.have[from:][:blockSize]
		if !bytes.Equal(want, have) && d.versions[fingerprintOf(at, versionOf(want))] && d.versions[fingerprintOf(at, versionOf(have))] {
			for part := from; part < from+blockSize; part += unit {
				k.kept[part] = true
			}
		}
	}
}
