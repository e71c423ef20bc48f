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

// reply is what the relay needs to know of an RPC message (RFC 5531) from nfsd.
type reply struct {
	// slots is the part of the message that tells the client the highest slot that it should use. It may be nil.
	slots []byte
	// isWrite is true for a WRITE or COPY that has succeeded, and written is its size.
	isWrite bool
	written int64
}

// parseReply also takes the start of a message. It returns the zero value for a callback.
func parseReply(message []byte) (r reply) {
	const isReply, accepted, success = 1, 0, 0
	x := xdr{rest: message}
	x.skip(4) // the ID of the call
	if x.uint32() != isReply || x.uint32() != accepted {
		return r
	}
	x.skip(4) // the flavor of the verifier
	x.skipOpaque()
	if x.uint32() != success {
		return r
	}
	x.skip(4)      // the status of the last operation
	x.skipOpaque() // the tag
	for range x.uint32() {
		operation := x.uint32()
		if x.uint32() != success {
			return r
		}
		switch operation {
		case opPutFH, opSaveFH:
		case opSequence:
			x.skip(28)
			r.slots = x.next(4)
			x.skip(4)
		case opCopy:
			x.skip(16 * x.uint32()) // the ID of a copy that goes on in the background
			x.skip(4)               // nfsd copies less than 4 GiB before it replies
			fallthrough
		case opWrite:
			r.written = x.uint32()
			r.isWrite = !x.short
			return r
		default:
			return r
		}
	}
	return r
}

// limitSlots changes the message, so that the client keeps at most so many requests in flight.
func (r reply) limitSlots(most uint32) {
	if r.slots != nil {
		binary.BigEndian.PutUint32(r.slots, min(binary.BigEndian.Uint32(r.slots), most-1))
	}
}

// xdr reads the encoding of RFC 4506. Beyond its end it returns zeros, and notes that it is short.
type xdr struct {
	rest  []byte
	short bool
}

// next returns nil beyond the end.
func (x *xdr) next(size int64) []byte {
	if size > int64(len(x.rest)) {
		x.rest, x.short = nil, true
		return nil
	}
	part := x.rest[:size]
	x.rest = x.rest[size:]
	return part
}

func (x *xdr) skip(size int64) { x.next(size) }

func (x *xdr) uint32() int64 {
	word := x.next(4)
	if word == nil {
		return 0
	}
	return int64(binary.BigEndian.Uint32(word))
}

// skipOpaque skips a length, as many bytes, and their padding.
func (x *xdr) skipOpaque() { x.skip((x.uint32() + 3) &^ 3) }
