package media_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/identity"
)

type noPartitions struct{}

func (noPartitions) Partitions(string, ...int) ([]inventory.Partition, error) { return nil, nil }

// With the real sfdisk, blkid and wipefs, on a file whose last partition can end 1 MiB before
// the drive does.
func TestWhatIsInsideVolumesDoesNotMakeADriveForeign(t *testing.T) {
	const (
		driveBytes = 65 << 20
		luks2      = "SKUL\xba\xbe\x00\x02"
	)
	for name, c := range map[string]struct {
		guid    string
		written map[int64]string
		want    media.Verdict
	}{
		"a second LUKS header in the first volume": {identity.DiskGUID(serial), map[int64]string{4 << 20: luks2}, media.Distort},
		"the same before any volume":               {identity.DiskGUID(serial), map[int64]string{2 << 20: luks2}, media.Foreign},
		"the same in somebody else's table":        {identity.DiskGUID("OTHER"), map[int64]string{4 << 20: luks2}, media.Foreign},
	} {
		t.Run(name, func(t *testing.T) {
			d := inventory.Drive{Serial: serial, Name: "drive", Path: filepath.Join(t.TempDir(), "drive"), SizeBytes: driveBytes, BlockBytes: 512}
			f, err := os.Create(d.Path)
			if err != nil {
				t.Fatal(err)
			}
			defer f.Close()
			if err := f.Truncate(driveBytes); err != nil {
				t.Fatal(err)
			}
			run := command.NewExec()
			table := command.New("sfdisk", "--quiet", "--no-reread", "--no-tell-kernel", "--", d.Path).WithStdin("label: gpt\nlabel-id: " + c.guid + "\nstart=8192,size=122880\n")
			if _, err := run.Run(t.Context(), table); err != nil {
				t.Fatal(err)
			}
			for at, text := range c.written {
				if _, err := f.WriteAt([]byte(text), at); err != nil {
					t.Fatal(err)
				}
			}
			if got := media.NewProber(run, noPartitions{}, blockdev.Host{}).Probe(t.Context(), d); got.Verdict != c.want {
				t.Errorf("%s: %s; want %s", got.Verdict, got.Message, c.want)
			}
		})
	}
}
