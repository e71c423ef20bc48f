package luks_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/devmapper"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks"
	"github.com/distort-io/distort/modules/csi/internal/node/host/luks/lukstest"
)

const (
	owner         = "aaaaaaaa-0000-4000-8000-00000000000a"
	first, second = "canary-first", "canary-second"
	mib           = 1 << 20
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func secret(t *testing.T, current string, previous ...string) luks.Passphrases {
	fields := map[string]string{"passphrase": current}
	for i, text := range previous {
		fields[fmt.Sprint("previous-passphrase-", i)] = text
	}
	p, err := luks.ParsePassphrases(fields)
	must(t, err)
	return p
}

// life is what the fake and the kernel have in common, for a raw volume of 2 MiB. grow adds 2 MiB to its
// device, and use gets every mapping that a pod would.
func life(t *testing.T, host luks.Host, v luks.Volume, grow func(), use func(luks.Mapping)) {
	ctx, s := t.Context(), luks.New(host)
	own := func() []luks.Mapping {
		all, err := s.List("")
		must(t, err)
		return slices.DeleteFunc(all, func(m luks.Mapping) bool { return m.Owner != owner })
	}
	fit := func(m luks.Mapping, size int64) luks.Mapping {
		t.Helper()
		m, err := s.Fit(ctx, v, m)
		must(t, err)
		if found := own(); !slices.Equal(found, []luks.Mapping{m}) || m.Size != size || m.Backing != v.Number {
			t.Fatalf("listed %+v; want %+v with %d bytes", found, m, size)
		}
		use(m)
		return m
	}
	unlock := func(p luks.Passphrases, wantChange bool) luks.Mapping {
		t.Helper()
		m, changed, err := s.Unlock(ctx, v, p)
		if err != nil || changed != wantChange {
			t.Fatalf("changed %t, %v", changed, err)
		}
		return m
	}
	refused := func(p luks.Passphrases, want error) {
		t.Helper()
		if _, _, err := s.Unlock(ctx, v, p); !errors.Is(err, want) || len(own()) > 0 || strings.Contains(err.Error(), "canary") {
			t.Fatalf("%v, want %v; mappings %v", err, want, own())
		}
	}
	lock := func(m luks.Mapping) {
		_ = exec.Command("udevadm", "settle").Run() // where there is one, it may have the device open
		must(t, s.Close(ctx, m))
		must(t, s.Close(ctx, m))
	}

	refused(secret(t, first), luks.ErrHeader)
	must(t, s.Format(ctx, v, secret(t, first).Current, true))
	if unfinished, err := s.Unfinished(ctx, v); unfinished || err != nil {
		t.Fatalf("unfinished %t, %v", unfinished, err)
	}
	refused(secret(t, second, "canary-third"), luks.ErrPassphrase)
	m := fit(unlock(secret(t, first), false), 2*mib)
	grow()
	v.Size += 2 * mib
	lock(fit(m, 4*mib))

	// A reader of a larger copy writes nothing.
	grow()
	v.Size, v.ReadOnly = v.Size+2*mib, true
	lock(fit(unlock(secret(t, second, first), false), 4*mib))

	v.ReadOnly = false
	lock(fit(unlock(secret(t, second, "canary-third", first), true), 6*mib))
	refused(secret(t, first), luks.ErrPassphrase)
	lock(fit(unlock(secret(t, second+"\n"), false), 6*mib))
}

func TestInMemory(t *testing.T) {
	v := luks.Volume{Owner: owner, Device: "/dev/nvme0n1", Number: blockdev.Number{Major: 259, Minor: 1}, Size: luks.HeaderSize + 2*mib}
	life(t, &lukstest.Host{}, v, func() {}, func(luks.Mapping) {})
}

func TestOnTheRunningHost(t *testing.T) {
	if os.Getenv("DISTORT_TEST_LUKS") == "" {
		t.Skip("needs root, dm-crypt, cryptsetup and DISTORT_TEST_LUKS=1; the lab's suite conformance runs this test")
	}
	for _, sector := range []string{"512", "4096"} {
		t.Run(sector, func(t *testing.T) {
			commandLines := recordCommandLines(t)
			v, image := loopDevice(t, sector)
			host, size, written := luks.Linux{Sys: "/sys", Dev: "/dev", Mapper: &devmapper.Linux{Dev: "/dev"}}, v.Size, []byte(nil)
			life(t, host, v, func() {
				size += 2 * mib
				must(t, os.Truncate(image, size))
				must(t, exec.Command("losetup", "-c", v.Device).Run())
			}, func(m luks.Mapping) {
				if got, err := os.ReadFile(m.Path); err != nil || int64(len(got)) != m.Size || !bytes.Equal(bytes.TrimRight(got, "\x00"), written) {
					t.Fatalf("%d bytes are not what was written followed by zeros: %v", len(got), err)
				}
				written = bytes.Repeat([]byte("plain text here."), int(m.Size/16))
				device, err := os.OpenFile(m.Path, os.O_WRONLY|unix.O_SYNC, 0)
				must(t, err)
				_, err = device.Write(written)
				must(t, errors.Join(err, device.Close()))
			})
			keepsDataUnderAnOlderHeader(t, host, v, size, written)
			if stored, err := os.ReadFile(image); err != nil || bytes.Contains(stored, []byte("plain text")) {
				t.Errorf("the device has plain text: %v", err)
			}
			if lines := commandLines(); !strings.Contains(lines, "luksChangeKey") || !strings.Contains(lines, "reload") ||
				strings.Contains(lines, "canary") || strings.Contains(lines, " crypt ") {
				t.Errorf("command lines:\n%s", lines)
			}

			// The storage node can write any header.
			forge := exec.Command("cryptsetup", "luksFormat", "--batch-mode", "--key-file=-", "--cipher=cipher_null-ecb", "--key-size=512",
				"--pbkdf=pbkdf2", "--pbkdf-force-iterations=1000", v.Device)
			forge.Stdin = strings.NewReader(second)
			if out, err := forge.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			if _, err := host.Open(t.Context(), v, secret(t, second).Current); !errors.Is(err, luks.ErrHeader) {
				t.Errorf("a header with the null cipher: %v", err)
			}
		})
	}
}

// keepsDataUnderAnOlderHeader gives the header the size that it had before the volume was expanded.
func keepsDataUnderAnOlderHeader(t *testing.T, host luks.Linux, v luks.Volume, size int64, written []byte) {
	ctx, s := t.Context(), luks.New(host)
	v.Size = size
	m, _, err := s.Unlock(ctx, v, secret(t, second))
	must(t, err)
	must(t, host.Zero(ctx, v, m, 2*mib, 2*mib))
	m, err = s.Fit(ctx, v, m)
	must(t, err)
	if got, err := os.ReadFile(m.Path); err != nil || !bytes.Equal(got, written) {
		t.Errorf("%d of %d bytes are left: %v", len(bytes.TrimRight(got, "\x00")), len(written), err)
	}
	_ = exec.Command("udevadm", "settle").Run() // it may have the device open
	must(t, s.Close(ctx, m))
}

func loopDevice(t *testing.T, sector string) (v luks.Volume, image string) {
	v, image = luks.Volume{Owner: owner, Size: luks.HeaderSize + 2*mib}, filepath.Join(t.TempDir(), "image")
	must(t, errors.Join(os.WriteFile(image, nil, 0o600), os.Truncate(image, v.Size)))
	out, err := exec.Command("losetup", "-f", "--show", "--sector-size", sector, "--", image).Output()
	must(t, err)
	v.Device = strings.TrimSpace(string(out))
	t.Cleanup(func() { must(t, exec.Command("losetup", "-d", v.Device).Run()) })
	v.Number, err = filesystem.LinuxDevices{}.Number(v.Device)
	must(t, err)
	return v, image
}

// recordCommandLines puts scripts in front of the programs, which note their arguments.
func recordCommandLines(t *testing.T) (read func() string) {
	dir := t.TempDir()
	for _, name := range []string{"cryptsetup", "dmsetup"} {
		script := fmt.Sprintf("#!/bin/sh\necho \"$*\" >>%s/lines\nPATH=/usr/sbin:/sbin exec %s \"$@\"\n", dir, name)
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(script), 0o700))
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	return func() string {
		text, err := os.ReadFile(filepath.Join(dir, "lines"))
		must(t, err)
		return string(text)
	}
}
