package request

import (
	"regexp"
	"strconv"
)

// Limits of volblocksize and recordsize in bytes.
const (
	minBlockSize  = 512
	maxBlockSize  = 128 << 10
	maxRecordSize = 16 << 20
)

// compressions are the values of the ZFS property that a Volume can have.
var compressions = regexp.MustCompile(`^(on|off|lz4|lzjb|zle|gzip(-[1-9])?|zstd(-([1-9]|1[0-9]))?|zstd-fast(-([1-9]|10|20|30|40|50|60|70|80|90|100|500|1000))?)$`)

// setZvol reads how the zvol is made.
func (p *parameters) setZvol(values map[string]string) error {
	for _, key := range []string{ParameterNFSCIDRs, ParameterNFSAccessMode, ParameterNFSRootSquash, ParameterRecordSize} {
		if v, given := values[key]; given {
			return invalidf("parameter %s %s: needs %s %q", key, shown(v), ParameterTransport, transportNFS)
		}
	}
	var err error
	p.blockSize, err = powerOfTwo(values, ParameterBlockSize, maxBlockSize)
	return err
}

// powerOfTwo reads a block size in bytes; 0 when the parameter is absent.
func powerOfTwo(values map[string]string, key string, most int64) (int32, error) {
	v, given := values[key]
	if !given {
		return 0, nil
	}
	bytes, err := strconv.ParseInt(v, 10, 32)
	if err != nil || bytes < minBlockSize || bytes > most || bytes&(bytes-1) != 0 {
		return 0, invalidf("parameter %s %s: want a power of two from %d to %d bytes", key, shown(v), minBlockSize, most)
	}
	return int32(bytes), nil
}

// checkCompression refuses what is no value of the property; in says where it came
// from.
func checkCompression(in, v string) error {
	if !compressions.MatchString(v) {
		return invalidf("%s %s %s: want a value of the ZFS property compression, such as \"lz4\", \"zstd\" or \"off\"", in, ParameterCompression, shown(v))
	}
	return nil
}
