package media

import (
	"bytes"
	"cmp"
	"encoding/binary"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

// blobstore starts a drive with SPDK's format. Neither blkid nor wipefs knows it: to them such a
// drive is blank.
const blobstore = "SPDKBLOB"

// StoreName reads the attribute "name" of the super blob, which is in the page of metadata that the
// low half of its ID numbers. No volume covers that page. It is empty if anything is not as expected.
func StoreName(blocks Blocks, d inventory.Drive, head []byte) string {
	const (
		superBlobAt, firstPageAt, pageSizeAt = 20, 48, 92 // in the super block
		minPage, descriptorsAt               = 4096, 16
		attribute                            = 2 // a type of descriptor
		headerBytes, lengthsBytes            = 5, 4
	)
	if !bytes.HasPrefix(head, []byte(blobstore)) {
		return ""
	}
	le := binary.LittleEndian
	pageSize := int64(cmp.Or(le.Uint32(head[pageSizeAt:]), minPage))
	number := int64(le.Uint32(head[firstPageAt:])) + int64(le.Uint32(head[superBlobAt:]))
	if pageSize%minPage != 0 || number >= d.SizeBytes/pageSize {
		return ""
	}
	page, err := blocks.Read(d.Path, number*pageSize, minPage)
	if err != nil {
		return ""
	}
	for rest := page[descriptorsAt:]; len(rest) >= headerBytes; {
		kind, end := rest[0], headerBytes+int64(le.Uint32(rest[1:]))
		if end > int64(len(rest)) {
			break
		}
		// An attribute has the lengths of its name and value, then both.
		if body := rest[headerBytes:end]; kind == attribute && len(body) > lengthsBytes && int(le.Uint16(body)) == len("name") {
			if value, ok := bytes.CutPrefix(body[lengthsBytes:], []byte("name")); ok {
				return string(bytes.TrimRight(value, "\x00"))
			}
		}
		rest = rest[end:]
	}
	return ""
}
