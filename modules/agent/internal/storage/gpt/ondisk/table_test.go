package ondisk

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/modules/agent/internal/host/blockdev"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
)

const (
	diskGUID = "15101fb9-4120-dc4b-af89-186149804bce"
	linux    = "0fc63daf-8483-4772-8e79-3d69d8477de4"
	mib      = 1 << 20
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func run(t testing.TB, stdin, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Stdin, cmd.Env = strings.NewReader(stdin), append(os.Environ(), "LC_ALL=C.UTF-8")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", cmd, err, out)
	}
	return string(out)
}

func entry(number int, start, size int64) Entry {
	return Entry{Number: number, UUID: fmt.Sprintf("aaaaaaaa-0000-4000-8000-%012d", number), Type: linux, Name: fmt.Sprintf("vol-%032d", number), Start: start, Size: size}
}

// image is a file that the real sfdisk has partitioned. Headers and lines are added to its script.
func image(t testing.TB, size int64, script string, entries ...Entry) inventory.Drive {
	t.Helper()
	d := inventory.Drive{Path: filepath.Join(t.TempDir(), "drive"), SizeBytes: size, BlockBytes: 512}
	must(t, os.WriteFile(d.Path, nil, 0o600))
	must(t, os.Truncate(d.Path, size))
	lines := []string{"label: gpt", "label-id: " + diskGUID, script}
	for _, e := range entries {
		lines = append(lines, fmt.Sprintf("%d : start=%d, size=%d, type=%s, uuid=%s, name=%q", e.Number, e.Start/512, e.Size/512, e.Type, e.UUID, e.Name))
	}
	run(t, strings.Join(lines, "\n")+"\n", "sfdisk", "--quiet", "--no-reread", "--no-tell-kernel", d.Path)
	return d
}

func set(d inventory.Drive, e Entry) error {
	w, err := blockdev.Host{}.Writer(d.Path)
	if err != nil {
		return err
	}
	return errors.Join(Host{}.SetEntries(w, d, e), w.Close())
}

func bytesOf(t testing.TB, d inventory.Drive) []byte {
	t.Helper()
	e, err := readEnds(d)
	must(t, err)
	return slices.Concat(e.head, e.tail)
}

func overwrite(t testing.TB, d inventory.Drive, offset int64, data []byte) {
	t.Helper()
	f, err := os.OpenFile(d.Path, os.O_WRONLY, 0)
	must(t, err)
	_, err = f.WriteAt(data, offset)
	must(t, errors.Join(err, f.Close()))
}

func TestEachChangeLeavesTheBytesThatSfdiskWrites(t *testing.T) {
	const foreign = `9 : start=2048, size=2048, uuid=BBBBBBBB-0000-4000-8000-000000000009, name="Größe", attrs="RequiredPartition GUID:60"`
	for _, size := range []int64{1 << 30, 1<<30 + 512*3, 3 << 40} {
		a, b, grown := entry(128, 4*mib, 8*mib), entry(2, 512*mib, size/mib*mib-516*mib), entry(128, 4*mib, 400*mib)
		d := image(t, size, foreign)
		for _, step := range []struct {
			set  Entry
			want []Entry
		}{{a, []Entry{a}}, {b, []Entry{b, a}}, {grown, []Entry{b, grown}}, {Entry{Number: 2}, []Entry{grown}}, {Entry{Number: 128}, nil}} {
			must(t, set(d, step.set))
			if !bytes.Equal(bytesOf(t, d), bytesOf(t, image(t, size, foreign, step.want...))) {
				t.Fatalf("%d bytes: after %+v the drive differs from sfdisk's:\n%s", size, step.set, run(t, "", "sfdisk", "--dump", d.Path))
			}
			got, err := Host{}.Table(d)
			must(t, err)
			got.Entries = slices.DeleteFunc(got.Entries, func(e Entry) bool { return e.Name == "Größe" })
			if got.GUID != diskGUID || got.First != mib || got.Last != size-33*512 || !slices.Equal(got.Entries, step.want) {
				t.Errorf("%d bytes: after %+v the table is %+v", size, step.set, got)
			}
		}
	}
}

// Only fdisk can be told the block size of a file.
func TestBlocksOf4KiB(t *testing.T) {
	d := image(t, 1<<30, "")
	must(t, errors.Join(os.Truncate(d.Path, 0), os.Truncate(d.Path, d.SizeBytes)))
	d.BlockBytes = 4096
	run(t, "g\nw\n", "fdisk", "--sector-size", "4096", d.Path)
	e := entry(3, 4*mib, 8*mib)
	must(t, set(d, e))
	said := strings.Join(strings.Fields(run(t, "v\np\nq\n", "fdisk", "--sector-size", "4096", d.Path)), " ")
	if !strings.Contains(said, "No errors detected") || strings.Contains(said, "corrupt") || !strings.Contains(said, "drive3 1024 3071 2048 8M") {
		t.Errorf("fdisk says: %s", said)
	}
	if got, err := (Host{}).Table(d); err != nil || !slices.Equal(got.Entries, []Entry{e}) {
		t.Errorf("table = %+v, %v", got, err)
	}
}

// dying lets a number of writes through.
type dying struct {
	blockdev.Writer
	writes int
}

var errKilled = errors.New("killed")

func (w *dying) Write(offset int64, blocks []byte) error {
	if w.writes == 0 {
		return errKilled
	}
	w.writes--
	return w.Writer.Write(offset, blocks)
}

func TestAKillBetweenTheCopiesLeavesTheOldTableWhole(t *testing.T) {
	old, added := entry(1, 4*mib, 4*mib), entry(2, 8*mib, 4*mib)
	d := image(t, 1<<30, "", old)
	before := run(t, "", "sfdisk", "--dump", d.Path) + run(t, "", "wipefs", d.Path)
	w, err := blockdev.Host{}.Writer(d.Path)
	must(t, err)
	defer w.Close()
	if err := (Host{}).SetEntries(&dying{w, 1}, d, added); !errors.Is(err, errKilled) {
		t.Fatal(err)
	}
	if diff := cmp.Diff(before, run(t, "", "sfdisk", "--dump", d.Path)+run(t, "", "wipefs", d.Path)); diff != "" {
		t.Errorf("sfdisk and wipefs say (-before +after):\n%s", diff)
	}
	must(t, set(d, added))
	if !bytes.Equal(bytesOf(t, d), bytesOf(t, image(t, 1<<30, "", old, added))) {
		t.Error("the next change does not leave what sfdisk writes")
	}
}

func TestTheTableFollowsAnEnlargedDriveAfterAKillAtAnyWrite(t *testing.T) {
	old := entry(1, 4*mib, 4*mib)
	for writes := range 3 {
		d := image(t, 1<<30, "", old)
		d.SizeBytes = 3 << 40
		must(t, os.Truncate(d.Path, d.SizeBytes))
		w, err := blockdev.Host{}.Writer(d.Path)
		must(t, err)
		if err := errors.Join(Host{}.SetEntries(&dying{w, writes}, d, Entry{}), w.Close()); !errors.Is(err, errKilled) {
			t.Fatal(err)
		}
		if got, err := (Host{}).Table(d); err != nil || !slices.Equal(got.Entries, []Entry{old}) {
			t.Errorf("after %d writes: table = %+v, %v", writes, got, err)
		}
		must(t, set(d, Entry{}))
		if !bytes.Equal(bytesOf(t, d), bytesOf(t, image(t, d.SizeBytes, "", old))) {
			t.Errorf("after %d writes: the drive differs from sfdisk's:\n%s", writes, run(t, "", "sfdisk", "--dump", d.Path))
		}
	}
}

func TestAnUnusualTableIsNeverChanged(t *testing.T) {
	old, added := entry(1, 4*mib, 4*mib), entry(2, 8*mib, 4*mib)
	for name, c := range map[string]struct {
		script   string
		spoil    func(*inventory.Drive)
		set      Entry
		readable bool
	}{
		"a damaged primary header":  {"", func(d *inventory.Drive) { overwrite(t, *d, 512+60, []byte{0xff}) }, added, true},
		"damaged primary entries":   {"", func(d *inventory.Drive) { overwrite(t, *d, 1024+60, []byte{0xff}) }, added, true},
		"a drive that has shrunk":   {"", func(d *inventory.Drive) { d.SizeBytes /= 2; must(t, os.Truncate(d.Path, d.SizeBytes)) }, added, false},
		"another block size":        {"", func(d *inventory.Drive) { d.BlockBytes = 4096 }, added, false},
		"another number of entries": {"table-length: 256", func(*inventory.Drive) {}, added, false},
		"an entry beyond the end":   {"", func(*inventory.Drive) {}, entry(2, 8*mib, 1<<30), true},
	} {
		d := image(t, 1<<30, c.script, old)
		c.spoil(&d)
		before := bytesOf(t, d)
		if got, err := (Host{}).Table(d); c.readable != slices.Equal(got.Entries, []Entry{old}) || c.readable == errors.Is(err, ErrInvalid) {
			t.Errorf("%s: table = %+v, %v", name, got, err)
		}
		if err := set(d, c.set); !errors.Is(err, ErrInvalid) || !bytes.Equal(before, bytesOf(t, d)) {
			t.Errorf("%s: SetEntries = %v, want ErrInvalid and no change", name, err)
		}
	}
}

// The checksums are made right, so that the input gets past them.
func FuzzDecode(f *testing.F) {
	d := image(f, 1<<30, "", entry(1, 4*mib, 4*mib))
	seed := bytesOf(f, d)
	f.Add(seed[512:512+92], seed[1024:1024+256])
	f.Fuzz(func(t *testing.T, header, entries []byte) {
		e := &ends{head: make([]byte, endBytes), tail: make([]byte, endBytes), size: d.SizeBytes}
		h, all, le := e.head[512:][:92], e.head[1024:][:entriesBytes], binary.LittleEndian
		copy(h, header)
		copy(all, entries)
		le.PutUint32(h[88:], crc32.ChecksumIEEE(all))
		le.PutUint32(h[16:], 0)
		le.PutUint32(h[16:], crc32.ChecksumIEEE(h))
		_, got, _ := decode(e, d)
		for _, e := range got.Entries {
			if e.Start < 34*512 || e.Size <= 0 || e.Start+e.Size > d.SizeBytes-33*512 || e.Number < 1 || e.Number > MaxEntries {
				t.Errorf("accepted entry %+v is not between the tables", e)
			}
		}
	})
}
