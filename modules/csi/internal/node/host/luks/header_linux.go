package luks

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/command"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
)

// Linux is the Host with cryptsetup and dmsetup. Secrets reach them through files in memory.
type Linux struct {
	Sys, Dev string
	Mapper   *devmapper.Linux
}

var _ Host = Linux{}

const (
	sectorSize = 512
	// blockSize suits direct I/O on every device.
	blockSize = 4096
	// usedHeader is both copies of the metadata, 16 KiB each, and eight key slots.
	usedHeader = 2 << 20
	slotsSize  = usedHeader - 32<<10
	// exitNoKey is cryptsetup's exit code for a wrong passphrase.
	exitNoKey = 2
)

// unfinished stands in the first block while the rest of a header is written.
var unfinished = []byte("DISTORT: the LUKS header of this volume is unfinished\n")

// derivations bounds the memory that Argon2id takes at a time.
var derivations = make(chan struct{}, 2)

var argonArguments = []string{"--pbkdf=argon2id", "--pbkdf-memory=" + strconv.Itoa(argonMemory), "--pbkdf-parallel=1", "--pbkdf-force-iterations=4"}

func memoryFile(content []byte) (*os.File, error) {
	fd, err := unix.MemfdCreate("luks", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	file := os.NewFile(uintptr(fd), "memory")
	if _, err := file.Write(content); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// run gives a program a file at command.FilePath(0), unless it is nil, and the texts at the next ones.
func run(ctx context.Context, first *os.File, texts [][]byte, name string, args ...string) ([]byte, error) {
	files := []*os.File{first}
	for _, text := range texts {
		file, err := memoryFile(text)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		files = append(files, file)
	}
	return command.Exec{Files: files}.Run(ctx, name, args...)
}

// cryptsetup takes no locks: their folder is read-only, and one call at a time works on a volume.
func cryptsetup(ctx context.Context, header *os.File, texts [][]byte, args ...string) ([]byte, error) {
	return run(ctx, header, texts, "cryptsetup", append([]string{"--batch-mode", "--disable-locks", "--disable-external-tokens"}, args...)...)
}

// derive runs a command that derives keys. The first passphrase is its key file.
func derive(ctx context.Context, header *os.File, passphrases []Passphrase, args ...string) error {
	select {
	case derivations <- struct{}{}:
		defer func() { <-derivations }()
	case <-ctx.Done():
		return ctx.Err()
	}
	var texts [][]byte
	for _, p := range passphrases {
		texts = append(texts, []byte(p.Reveal()))
	}
	_, err := cryptsetup(ctx, header, texts, append([]string{"--key-file=" + command.FilePath(1)}, args...)...)
	if code, _ := command.ExitCode(err); code == exitNoKey {
		return ErrPassphrase
	}
	return err
}

// direct calls do with the device, opened past the page cache, and a buffer for usedHeader that suits that.
func direct(v Volume, flag int, do func(device *os.File, buffer []byte) error) error {
	device, err := os.OpenFile(v.Device, flag|unix.O_DIRECT|unix.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	buffer, err := unix.Mmap(-1, 0, usedHeader, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err == nil {
		err = errors.Join(do(device, buffer), unix.Munmap(buffer))
	}
	return errors.Join(err, device.Close())
}

// Unfinished implements Host.
func (Linux) Unfinished(v Volume) (found bool, err error) {
	err = direct(v, os.O_RDONLY, func(device *os.File, buffer []byte) error {
		_, err := device.ReadAt(buffer[:blockSize], 0)
		found = bytes.HasPrefix(buffer, unfinished)
		return err
	})
	return found, err
}

// Format implements Host. cryptsetup writes a header in many steps, after each of which the device is neither blank
// nor usable. So it writes to memory, and the device gets the first sector last.
func (Linux) Format(ctx context.Context, v Volume, p Passphrase, raw bool) error {
	return direct(v, os.O_WRONLY|unix.O_DSYNC, func(device *os.File, buffer []byte) error {
		// A larger sector could be torn.
		sector, err := unix.IoctlGetUint32(int(device.Fd()), unix.BLKSSZGET)
		if err != nil {
			return fmt.Errorf("read the block size of %s: %w", v.Device, err)
		}
		header, err := newHeader(ctx, p, sector, raw)
		if err != nil {
			return err
		}
		defer header.Close()
		copy(buffer, unfinished)
		if _, err := device.WriteAt(buffer[:blockSize], 0); err != nil {
			return err
		}
		if _, err := header.ReadAt(buffer, 0); err != nil {
			return err
		}
		if _, err := device.WriteAt(buffer[blockSize:], blockSize); err != nil {
			return err
		}
		_, err = device.WriteAt(buffer[:blockSize], 0)
		return err
	})
}

func newHeader(ctx context.Context, p Passphrase, sector uint32, raw bool) (*os.File, error) {
	header, err := memoryFile(nil)
	if err != nil {
		return nil, err
	}
	if err = header.Truncate(2 * HeaderSize); err == nil {
		err = derive(ctx, header, []Passphrase{p}, slices.Concat(argonArguments, []string{
			"--type=luks2", "--cipher=" + cipher, "--key-size=" + strconv.Itoa(8*keyBytes), fmt.Sprint("--sector-size=", sector),
			"--offset=" + strconv.Itoa(HeaderSize/sectorSize), "--luks2-keyslots-size=" + strconv.Itoa(slotsSize), "luksFormat", "--", command.FilePath(0),
		})...)
	}
	if err == nil && raw {
		err = recordZeroed(ctx, header, command.FilePath(0), 0)
	}
	if err != nil {
		return nil, errors.Join(err, header.Close())
	}
	return header, nil
}

func recordZeroed(ctx context.Context, header *os.File, path string, zeroed int64) error {
	text, err := zeroedText(zeroed)
	if err == nil {
		_, err = cryptsetup(ctx, header, [][]byte{text}, "--token-id=0", "--token-replace", "--json-file="+command.FilePath(1), "token", "import", "--", path)
	}
	return err
}

// withHeader calls do with a checked copy of the header, which cannot change between the check and its use.
func withHeader(ctx context.Context, v Volume, do func(header *os.File, zeroed int64) error) error {
	var header *os.File
	err := direct(v, os.O_RDONLY, func(device *os.File, buffer []byte) (err error) {
		if _, err = device.ReadAt(buffer, 0); err == nil {
			header, err = memoryFile(buffer)
		}
		return err
	})
	if header != nil {
		defer header.Close()
	}
	if err != nil {
		return err
	}
	text, err := cryptsetup(ctx, header, nil, "--dump-json-metadata", "luksDump", "--", command.FilePath(0))
	if _, refused := command.ExitCode(err); refused {
		return fmt.Errorf("%w: the LUKS header of %s cannot be read: %w", ErrHeader, v.Device, err)
	} else if err != nil {
		return err
	}
	zeroed, err := parseMetadata(text)
	if err != nil {
		return err
	}
	return do(header, zeroed)
}

// Zeroed implements Host.
func (Linux) Zeroed(ctx context.Context, v Volume) (zeroed int64, err error) {
	err = withHeader(ctx, v, func(_ *os.File, bytes int64) error {
		zeroed = bytes
		return nil
	})
	return zeroed, err
}

// ChangePassphrase implements Host. cryptsetup writes the new slot beside the old one before it swaps them.
func (Linux) ChangePassphrase(ctx context.Context, v Volume, from, to Passphrase) error {
	return derive(ctx, nil, []Passphrase{from, to}, append(slices.Clone(argonArguments), "luksChangeKey", "--", v.Device, command.FilePath(2))...)
}
