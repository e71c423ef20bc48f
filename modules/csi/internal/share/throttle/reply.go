package throttle

import "encoding/binary"

// The operations of NFS 4.1 (RFC 8881) and 4.2 (RFC 7862) that Linux sends to write.
const (
	opPutFH    = 22
	opSaveFH   = 32
	opWrite    = 38
	opSequence = 53
	opCopy     = 60
)

// written reads an RPC message (RFC 5531). It returns false unless that is the reply to a WRITE or COPY that has succeeded.
func written(message []byte) (size int64, isWrite bool) {
	const reply, accepted, success = 1, 0, 0
	x := xdr{rest: message}
	x.skip(4) // the ID of the call
	if x.uint32() != reply || x.uint32() != accepted {
		return 0, false
	}
	x.skip(4) // the flavor of the verifier
	x.skipOpaque()
	if x.uint32() != success || x.uint32() != success { // of the call, and of its operations
		return 0, false
	}
	x.skipOpaque() // the tag
	for range x.uint32() {
		operation := x.uint32()
		x.skip(4) // its status
		switch operation {
		case opPutFH, opSaveFH:
		case opSequence:
			x.skip(36)
		case opWrite:
			size = x.uint32()
			return size, !x.short
		case opCopy:
			x.skip(16 * x.uint32()) // the ID of a copy that goes on in the background
			x.skip(4)               // nfsd copies less than 4 GiB before it replies
			size = x.uint32()
			return size, !x.short
		default:
			return 0, false
		}
	}
	return 0, false
}

// xdr reads the encoding of RFC 4506. Beyond its end it returns zeros, and notes that it is short.
type xdr struct {
	rest  []byte
	short bool
}

func (x *xdr) skip(size int64) {
	if size > int64(len(x.rest)) {
		x.rest, x.short = nil, true
		return
	}
	x.rest = x.rest[size:]
}

func (x *xdr) uint32() int64 {
	word := x.rest
	x.skip(4)
	if x.short {
		return 0
	}
	return int64(binary.BigEndian.Uint32(word))
}

// skipOpaque skips a length, as many bytes, and their padding.
func (x *xdr) skipOpaque() { x.skip((x.uint32() + 3) &^ 3) }
