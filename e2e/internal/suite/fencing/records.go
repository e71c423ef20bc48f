package fencing

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/distort-io/distort/e2e/internal/flow/fenceio"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/identity"
)

// findDevice notes what the storage node exports, which may have another name when
// it has booted.
func (s *stage) findDevice(ctx context.Context) {
	s.t.Helper()
	if s.backend.Is(suite.SPDK) {
		return
	}
	path, err := s.guests[storage].Output(ctx, "cat",
		fmt.Sprintf("/sys/kernel/config/nvmet/subsystems/%s/namespaces/%d/device_path", s.nqn, identity.NSID))
	s.must(err)
	s.device = strings.TrimSpace(path)
}

// records are what the volume has now, read past the target.
func (s *stage) records(ctx context.Context) []fenceio.Record {
	s.t.Helper()
	if s.backend.Is(suite.SPDK) {
		return s.recordsOnDrive(ctx)
	}
	out, err := s.run(ctx, storage, "read", s.device)
	s.must(err)
	var records []fenceio.Record
	s.must(json.Unmarshal([]byte(out), &records))
	return records
}

// clusterBytes is the unit in which SPDK allocates. All slots are in a volume's first one.
const clusterBytes = 4 << 20

// readDrive reads the records at an offset of the file behind the emulated drive.
func (s *stage) readDrive(offset int64, slots int) ([]fenceio.Record, error) {
	s.t.Helper()
	drive, err := os.Open(s.lab.DriveFile(storage, layout.SPDKDrive()))
	s.must(err)
	defer drive.Close()
	blocks := make([]byte, slots*fenceio.BlockSize)
	_, err = drive.ReadAt(blocks, offset)
	s.must(err)
	return fenceio.Decode(blocks)
}

// locate reports whether it is known where the volume is. One of SPDK is found by its first writer.
func (s *stage) locate(writer string) bool {
	s.t.Helper()
	for offset := int64(clusterBytes); s.backend.Is(suite.SPDK) && s.offset == 0; offset += clusterBytes {
		if offset >= layout.DriveBytes {
			return false
		}
		// Other clusters have something else than records.
		if first, err := s.readDrive(offset, 1); err == nil && first[0].Writer() == writer {
			s.offset = offset
		}
	}
	return true
}

// recordsOnDrive reads again if it has met the emulator in the middle of a write.
func (s *stage) recordsOnDrive(ctx context.Context) (records []fenceio.Record) {
	s.t.Helper()
	s.must(s.flow.Eventually(ctx, "the drive has whole records", func(context.Context) (string, error) {
		var torn error
		if records, torn = s.readDrive(s.offset, fenceio.Slots); torn != nil {
			return fmt.Sprint(torn), nil
		}
		return "", nil
	}))
	return records
}
