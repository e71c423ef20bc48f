package nfsd

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"github.com/distort-io/distort/modules/csi/internal/share"
)

// nfsd asks a program what it exports, and caches the answers (Documentation/filesystems/nfs/rpc-cache.rst of Linux).
// rpc.mountd cannot be that program here. It also accepts file handles that name an export by its device and inode
// numbers, which anybody can guess.
const (
	cachesDir    = "/proc/net/rpc"
	addressCache = "auth.unix.ip"
	handleCache  = "nfsd.fh"
	exportCache  = "nfsd.export"
)

// everybody is the group of all addresses. Pod networks rewrite addresses, so none of them admits a client.
const everybody = "*"

// Flags of an export, from linux/nfsd/export.h.
const (
	readOnly       = 0x1
	anyPort        = 0x2
	squashRoot     = 0x4
	squashAll      = 0x8
	noSubtreeCheck = 0x400
	numericID      = 0x2000
)

const nobody = 65534

// Types of the filesystem's ID in a file handle, from fs/nfsd/nfsfh.h.
const (
	idNumber       = "1"
	idUUID         = "6"
	idInodeAndUUID = "7"
)

// table is what the answers follow from.
type table struct {
	root    string
	exports []share.Export
}

// answerer returns the line for a question. A line that ends after its time of expiry says that there is no such thing.
type answerer func(question string, t table) (string, error)

// expiry lets the kernel keep what exists for longer, since each question delays a request.
func expiry(exists bool) int64 {
	if exists {
		return time.Now().AddDate(1, 0, 0).Unix()
	}
	return time.Now().Add(time.Minute).Unix()
}

func fieldsOf(question string, count int) ([]string, error) {
	fields := strings.Fields(question)
	if len(fields) != count {
		return nil, fmt.Errorf("the kernel's question has %d fields, want %d", len(fields), count)
	}
	return fields, nil
}

// answerAddress answers "nfsd ADDRESS" with the group of the address.
func answerAddress(question string, _ table) (string, error) {
	fields, err := fieldsOf(question, 2)
	return fmt.Sprintf("%s %d %s", strings.Join(fields, " "), expiry(true), everybody), err
}

// answerHandle answers "GROUP TYPE \xID" with the path of the export.
func answerHandle(question string, t table) (string, error) {
	fields, err := fieldsOf(question, 3)
	if err != nil {
		return "", err
	}
	id, err := hex.DecodeString(strings.TrimPrefix(fields[2], `\x`))
	if err != nil {
		return "", err
	}
	path, found := t.pathOf(fields[1], id)
	return strings.TrimSpace(fmt.Sprintf("%s %d %s", strings.Join(fields, " "), expiry(found), path)), nil
}

func (t table) pathOf(idType string, id []byte) (string, bool) {
	switch idType {
	case idNumber:
		if bytes.Equal(id, make([]byte, 4)) {
			return t.root, true
		}
	case idUUID, idInodeAndUUID:
		for _, export := range t.exports {
			if bytes.HasSuffix(id, export.ID[:]) {
				return t.root + export.Path, true
			}
		}
	}
	return "", false
}

// answerExport answers "GROUP PATH" with flags, anonymous user and group, and ID.
func answerExport(question string, t table) (string, error) {
	fields, err := fieldsOf(question, 2)
	if err != nil {
		return "", err
	}
	key, path := strings.Join(fields, " "), fields[1]
	if path == t.root {
		// Everybody is nobody there, who cannot list the directories.
		const flags = readOnly | anyPort | squashRoot | squashAll | noSubtreeCheck | numericID
		return fmt.Sprintf("%s %d %d %d %d 0", key, expiry(true), flags, nobody, nobody), nil
	}
	for _, export := range t.exports {
		if path == t.root+export.Path {
			return fmt.Sprintf(`%s %d %d %d %d 0 uuid \x%x`, key, expiry(true), anyPort|noSubtreeCheck, nobody, nobody, export.ID), nil
		}
	}
	return fmt.Sprintf("%s %d", key, expiry(false)), nil
}
