package luks

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/command"
)

const namePrefix = "distort-luks-"

// A mapping is named after its owner and its backing device, whose number is not reused while it lives. So one
// that outlives its connection is in the way of no other.
var namePattern = regexp.MustCompile("^" + namePrefix + `(.+)-([0-9]+:[0-9]+)(-scratch)?$`)

func (m Mapping) mapperName() string {
	name := namePrefix + m.Owner + "-" + m.Backing.String()
	if m.Scratch {
		name += "-scratch"
	}
	return name
}

// List implements Host.
func (l Linux) List(owner string) ([]Mapping, error) {
	devices, err := l.Mapper.Names(namePrefix + owner)
	if err != nil {
		return nil, err
	}
	var found []Mapping
	for _, d := range devices {
		switch m, ours, err := l.read(filepath.Join(l.Sys, "block", fmt.Sprint("dm-", d.Number.Minor))); {
		case errors.Is(err, fs.ErrNotExist), errors.Is(err, unix.ENODEV), errors.Is(err, unix.EINVAL), errors.Is(err, unix.ENXIO): // it is being removed
		case err != nil:
			return nil, fmt.Errorf("list encrypted devices: %w", err)
		case ours && (owner == "" || m.Owner == owner):
			found = append(found, m)
		}
	}
	return found, nil
}

func (l Linux) read(dir string) (m Mapping, ours bool, err error) {
	attribute := func(name string) string {
		text, failed := os.ReadFile(filepath.Join(dir, name))
		err = errors.Join(err, failed)
		return strings.TrimSpace(string(text))
	}
	name := namePattern.FindStringSubmatch(attribute("dm/name"))
	if name == nil {
		return m, false, err
	}
	dev, size := attribute("dev"), attribute("size")
	if err != nil {
		return m, false, err
	}
	number, badNumber := blockdev.ParseNumber(dev)
	backing, badName := blockdev.ParseNumber(name[2])
	sectors, badSize := strconv.ParseInt(size, 10, 64)
	m = Mapping{Owner: name[1], Path: filepath.Join(l.Dev, filepath.Base(dir)), Number: number, Backing: backing, Size: sectors * sectorSize, Scratch: name[3] != ""}
	return m, badName == nil, errors.Join(badNumber, badSize)
}

// find reads back a mapping that was just created.
func (l Linux) find(want Mapping) (Mapping, error) {
	all, err := l.List(want.Owner)
	if i := slices.IndexFunc(all, func(m Mapping) bool { return m.mapperName() == want.mapperName() && m.Size > 0 }); i >= 0 {
		return all[i], nil
	}
	return Mapping{}, errors.Join(fmt.Errorf("mapping %s was created, and sysfs does not show it", want.mapperName()), err)
}

// Open implements Host. The key goes into the mapping's table instead of the kernel's keyring, so that an
// expansion needs no passphrase.
func (l Linux) Open(ctx context.Context, v Volume, p Passphrase) (Mapping, error) {
	want := Mapping{Owner: v.Owner, Backing: v.Number}
	err := withHeader(ctx, v, func(header *os.File, _ int64) error {
		return derive(ctx, header, []Passphrase{p}, openArguments(v, want)...)
	})
	if err != nil {
		return Mapping{}, err
	}
	return l.find(want)
}

// Reopen implements Host. cryptsetup checks the key against the header.
func (l Linux) Reopen(ctx context.Context, v Volume, like Mapping) (Mapping, error) {
	table, err := tableOf(ctx, like)
	if err != nil {
		return Mapping{}, err
	}
	key, err := hex.DecodeString(table[4])
	if err != nil {
		return Mapping{}, fmt.Errorf("%w: the table of %s has no key", ErrPassphrase, like.mapperName())
	}
	want := Mapping{Owner: v.Owner, Backing: v.Number}
	err = withHeader(ctx, v, func(header *os.File, _ int64) error {
		_, err := cryptsetup(ctx, header, [][]byte{key}, append([]string{"--volume-key-file=" + command.FilePath(1)}, openArguments(v, want)...)...)
		return err
	})
	if err != nil {
		return Mapping{}, err
	}
	return l.find(want)
}

// openArguments has each processor submit the writes that it has encrypted. Otherwise one thread sorts and submits all of them.
func openArguments(v Volume, m Mapping) []string {
	return []string{
		"--header=" + command.FilePath(0), "--type=luks2", "--disable-keyring", "--allow-discards", "--perf-submit_from_crypt_cpus",
		"open", "--", v.Device, m.mapperName(),
	}
}

// tableOf returns the fields of a mapping's table, with its key.
func tableOf(ctx context.Context, m Mapping) ([]string, error) {
	out, err := run(ctx, nil, nil, "dmsetup", "table", "--showkeys", "--", m.mapperName())
	if err != nil {
		return nil, err
	}
	table := strings.Fields(string(out))
	if len(table) < 8 || table[0] != "0" || table[2] != "crypt" || strings.Count(strings.TrimSpace(string(out)), "\n") > 0 {
		return nil, fmt.Errorf("the table of %s is not one line of dm-crypt", m.mapperName())
	}
	return table, nil
}

// load gives a mapping the table of another one, or its own, with this size. verb is dmsetup's.
func load(ctx context.Context, verb string, into, like Mapping, size int64) error {
	table, err := tableOf(ctx, like)
	if err != nil {
		return err
	}
	table[1] = strconv.FormatInt(size/sectorSize, 10)
	_, err = run(ctx, nil, [][]byte{[]byte(strings.Join(table, " ") + "\n")}, "dmsetup", verb, "--", into.mapperName(), command.FilePath(1))
	return err
}

// Resize implements Host.
func (Linux) Resize(ctx context.Context, m Mapping, size int64) error {
	if err := load(ctx, "reload", m, m, size); err != nil {
		return err
	}
	_, err := run(ctx, nil, nil, "dmsetup", "resume", "--nolockfs", "--", m.mapperName())
	return err
}

// Close implements Host.
func (l Linux) Close(ctx context.Context, m Mapping) error {
	args := []string{"remove", "--deferred", "--", m.mapperName()}
	if m.Scratch {
		args[1] = "--retry" // udev may have it open for a moment, and its name is needed again
	}
	_, err := run(ctx, nil, nil, "dmsetup", args...)
	if err == nil {
		return nil
	}
	if all, unread := l.List(m.Owner); unread == nil && !slices.ContainsFunc(all, func(other Mapping) bool { return other.mapperName() == m.mapperName() }) {
		return nil
	}
	return err
}
