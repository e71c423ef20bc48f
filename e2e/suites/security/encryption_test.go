package security

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/errortext"
)

func TestEncryption(t *testing.T) {
	w, ctx := watch(t), t.Context()
	first, second, wrong := rand.Text(), rand.Text(), rand.Text()
	w.canaries = map[string]string{"the first passphrase": first, "the second passphrase": second, "the wrong passphrase": wrong}
	w.setSecret(map[string]string{"passphrase": first})
	thin := w.Encrypted(map[string]string{"transport": "rdma", "volume-manager": "lvm-thin"})
	thinDrive, otherDrive := layout.Drives()[0], layout.Drives()[1]
	w.Claim(thinDrive)
	files := w.Bound(w.Request(flow.Claim{Name: "files", Size: "100Mi"}, thin))
	plain := w.Bound(w.Request(flow.Claim{Name: "plain", Size: "64Mi", Block: true}, map[string]string{"transport": "rdma", "volume-manager": "lvm-thin"}))
	w.Claim(otherDrive)
	raw := w.Bound(w.Request(flow.Claim{Name: "raw", Size: "8Mi", Block: true}, w.Encrypted(map[string]string{"transport": "tcp"})))
	w.mustNotShow("processes", w.processes(nodeA, func() { w.Start(nodeA, files, raw, plain) }), "cryptsetup")

	t.Log("a new raw volume has the size that was asked for, and reads as zeros")
	w.mustEndInZeros(raw, 0, 8)

	t.Log("neither the bridge nor the drive has the text of an encrypted volume")
	for v, drive := range map[*world.Volume]string{files: thinDrive, raw: otherDrive, plain: thinDrive} {
		if wire, stored := w.writeText(v), w.onDrive(drive, textOf(v)); wire != (v == plain) || stored != (v == plain) {
			t.Errorf("the text of %s is on the wire: %t, on the drive: %t", v.Claim, wire, stored)
		}
	}

	t.Log("a snapshot and a clone, and expansion in use")
	sum, err := w.Checksum(ctx, files.Name, file)
	w.Must(err)
	_, err = w.TakeSnapshot(ctx, "before", "distort", files.Claim)
	w.Must(err)
	restored := w.Request(flow.Claim{Name: "restored", Size: "160Mi", From: flow.FromSnapshot("before")}, thin)
	clone := &world.Volume{Claim: "clone", Name: "clone"}
	w.Must(w.CreateClaim(ctx, flow.Claim{Name: clone.Claim, Class: w.Namespace + "-" + files.Claim, Size: "100Mi", From: flow.FromClaim(files.Claim)}))
	w.Must(w.RequestSize(ctx, raw.Claim, "16Mi"))
	w.Start(nodeB, w.Bound(restored), w.Bound(clone))
	w.Must(w.GrowClaim(ctx, files.Claim, "200Mi"))
	w.Must(w.GrowClaim(ctx, raw.Claim, "16Mi"))
	w.mustEndInZeros(raw, 1, 16)
	for v, atLeast := range map[*world.Volume]int{files: 170, restored: 130, clone: 80} {
		w.mustHave(v, sum)
		if size, err := w.FilesystemMiB(ctx, v.Name); err != nil || size < atLeast {
			t.Errorf("the filesystem of %s has %d MiB, %v; want at least %d", v.Claim, size, err, atLeast)
		}
	}

	t.Log("a wrong or missing passphrase is refused by name, and nothing is written")
	w.Stop(files)
	digest := "dd if=" + files.Device() + " bs=1M count=24 iflag=direct 2>/dev/null | cksum"
	before := w.On(storage, digest)
	w.setSecret(map[string]string{"passphrase": wrong})
	w.Must(w.CreatePod(ctx, files.Pod(files.Name, nodeB)))
	_, err = w.WaitEvent(ctx, "Pod", files.Name, "FailedMount", errortext.PassphraseRefused, "nothing was written")
	w.Must(err)
	w.setSecret(map[string]string{"password": wrong})
	_, err = w.WaitEvent(ctx, "Pod", files.Name, "FailedMount", errortext.PassphraseRefused, "has no")
	w.Must(err)
	if after := w.On(storage, digest); after != before {
		t.Errorf("the volume had the checksum %s, and has %s", before, after)
	}

	t.Log("the passphrase is changed")
	w.setSecret(map[string]string{"passphrase": second, "previous-passphrase": first})
	w.Must(w.WaitRunning(ctx, files.Name, nodeB))
	w.mustHave(files, sum)
	for passphrase, want := range map[string]string{first: "2", second: "0"} {
		if got := w.On(storage, "printf "+passphrase+" | cryptsetup open --test-passphrase --key-file=- "+files.Device()+" >/dev/null 2>&1 && echo 0 || echo $?"); got != want {
			t.Errorf("cryptsetup on the storage node has the exit code %s, want %s", got, want)
		}
	}
	w.mustKeepSecrets(files)

	t.Log("volumes open again after a reboot of their node")
	w.reboot(nodeA)
	w.Must(w.WaitRestarted(ctx, raw.Name))
	if got := w.In(raw.Name, "head -n 1 "+flow.DevicePath); got != textOf(raw) {
		t.Errorf("%s begins with %q", raw.Claim, got)
	}

	w.Must(w.DeleteSnapshot(ctx, "before"))
	w.end(restored, clone, files, raw, plain)
}

func (w *watched) setSecret(fields map[string]string) {
	w.T.Helper()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: world.PassphraseSecret}, StringData: fields}
	w.Must(client.IgnoreAlreadyExists(w.Client().Create(w.T.Context(), secret.DeepCopy())))
	w.Must(w.Client().Update(w.T.Context(), secret))
}

func (w *watched) mustHave(v *world.Volume, sum string) {
	w.T.Helper()
	if got, err := w.Checksum(w.T.Context(), v.Name, file); err != nil || got != sum {
		w.T.Errorf("the file of %s has the checksum %s, %v; want %s", v.Claim, got, err, sum)
	}
}

// mustEndInZeros checks that a raw volume has only zeros from one MiB to its end at another.
func (w *watched) mustEndInZeros(v *world.Volume, from, size int) {
	w.T.Helper()
	got := w.In(v.Name, fmt.Sprintf("dd if=%s bs=1M skip=%d 2>/dev/null | md5sum", flow.DevicePath, from))
	if want := w.In(v.Name, fmt.Sprintf("dd if=/dev/zero bs=1M count=%d 2>/dev/null | md5sum", size-from)); got != want {
		w.T.Errorf("%s does not have zeros from %d MiB to an end at %d MiB", v.Claim, from, size)
	}
}

// onDrive searches the host's file behind a drive.
func (w *watched) onDrive(serial, text string) bool {
	w.T.Helper()
	drive, err := os.Open(w.Lab.DriveFile(storage, serial))
	w.Must(err)
	defer drive.Close()
	for chunk := make([]byte, 16<<20); ; {
		n, err := drive.Read(chunk)
		if errors.Is(err, io.EOF) {
			return false
		}
		w.Must(err)
		if bytes.Contains(chunk[:n], []byte(text)) {
			return true
		}
	}
}
