package gpt_test

import (
	"os"
	"path/filepath"
	"testing"

	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt"
	"github.com/distort-io/distort/modules/agent/internal/storage/gpt/ondisk"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// imageKernel is the kernel's view of an image file, which has no partitions and no users.
type imageKernel struct{}

func (imageKernel) Partitions(string, ...int) ([]inventory.Partition, error) { return nil, nil }
func (imageKernel) UsesNow(string) ([]inventory.Use, error)                  { return nil, nil }

// The fixtures are images of the lab's drives with the volumes of a released commit on them,
// and the objects of those volumes. The host's wipefs reads the images.
func TestDrivesOfReleasedCommitsOpen(t *testing.T) {
	releases, err := filepath.Glob(filepath.Join("testdata", "released", "*"))
	if err != nil || len(releases) == 0 {
		t.Fatalf("no fixtures: %v", err)
	}
	h := newHost(t)
	prober := media.NewProber(h.run, imageKernel{}, h.blocks)
	m, err := gpt.New(gpt.Config{Runner: h.run, Prober: prober, Kernel: imageKernel{}, Blocks: h.blocks, Tables: ondisk.Host{}})
	if err != nil {
		t.Fatal(err)
	}
	for _, release := range releases {
		dir := t.TempDir()
		h.do(t, "tar", "-C", dir, "-xzf", filepath.Join(release, "drives.tar.gz"))
		for serial, partitions := range partitionsByDrive(t, filepath.Join(release, "nvmepartitions.yaml")) {
			d := inventory.Drive{Serial: serial, Name: serial, Path: filepath.Join(dir, serial), BlockBytes: 512}
			info, err := os.Stat(d.Path)
			if err != nil {
				t.Fatal(err)
			}
			d.SizeBytes = info.Size()
			if found := prober.Probe(t.Context(), d); found.Verdict != media.Distort {
				t.Fatalf("%s: drive %s is %s: %s", release, serial, found.Verdict, found.Message)
			}
			volumes, err := m.List(t.Context(), d)
			if err != nil || len(volumes) != len(partitions) {
				t.Fatalf("%s: drive %s has %+v, want %d volumes: %v", release, serial, volumes, len(partitions), err)
			}
			for _, v := range volumes {
				if got := (drive.Spec{UUID: v.UUID, Name: v.Name, SizeBytes: v.SizeBytes}); got != partitions[v.UUID] {
					t.Errorf("%s: drive %s has %+v, its object asks for %+v", release, serial, got, partitions[v.UUID])
				}
			}
		}
	}
}

// partitionsByDrive returns what today's code looks for on each drive, by partition UUID.
func partitionsByDrive(t *testing.T, file string) map[string]map[string]drive.Spec {
	t.Helper()
	var list v1alpha1.NVMePartitionList
	text, err := os.ReadFile(file)
	if err == nil {
		err = yaml.Unmarshal(text, &list)
	}
	if err != nil || len(list.Items) == 0 {
		t.Fatalf("%s has no partitions: %v", file, err)
	}
	drives := map[string]map[string]drive.Spec{}
	for _, p := range list.Items {
		if p.Spec.VolumeManager != v1alpha1.VolumeManagerPartition {
			continue
		}
		serial, uid := p.Spec.ParentDeviceSerialNumber, string(p.UID)
		if drives[serial] == nil {
			drives[serial] = map[string]drive.Spec{}
		}
		drives[serial][identity.PartitionUUID(uid)] = drive.Spec{UUID: identity.PartitionUUID(uid), Name: identity.ExternalID(uid), SizeBytes: p.Spec.Size}
	}
	return drives
}
