// Package sanity runs csi-sanity against the driver as it is installed in the
// lab: the controller's socket, a node's socket, and that node's kernel.
package sanity

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/kubernetes-csi/csi-test/v5/pkg/sanity"
	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"

	"github.com/distort-io/distort/e2e/internal/lab/guest/guestexec"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/driver"
)

const (
	// root is where the driver may mount.
	root = "/var/lib/kubelet/csi-sanity"

	volumeBytes = 64 << 20
	grownBytes  = 128 << 20
)

// These give TestSanity other volumes than partitions with one replica.
const envVolumeManager, envReplicas = "TEST_SANITY_VOLUME_MANAGER", "TEST_SANITY_REPLICAS"

// TestSanityOfThinVolumes includes the specs about snapshots and clones.
func TestSanityOfThinVolumes(t *testing.T) { runWith(t, envVolumeManager+"=lvm-thin") }

func TestSanityOfReplicatedVolumes(t *testing.T) {
	runWith(t, envVolumeManager+"=lvm-thin", envReplicas+"=2")
}

// runWith runs TestSanity in a process of its own, since a suite of csi-sanity runs only once in each.
func runWith(t *testing.T, env ...string) {
	self := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestSanity$", "-test.v")
	self.Env, self.Stdout, self.Stderr = append(os.Environ(), env...), os.Stdout, os.Stderr
	suite.Must(t, self.Run())
}

func TestSanity(t *testing.T) {
	manager, skip, least := os.Getenv(envVolumeManager), modifications, leastThinSpecs
	if manager == "" {
		manager, skip, least = "partition", modifications+"|"+copies, leastSpecs
	}
	l := suite.Open(t)
	f := suite.Flow(t, l, "e2e-sanity")
	drives, parameters := layout.Drives(), map[string]string{"transport": "tcp", "volume-manager": manager}
	if replicas := os.Getenv(envReplicas); replicas != "" {
		drives, parameters["replicas"] = nil, replicas
		for _, node := range l.Nodes() {
			drives = append(drives, node.Drives...)
		}
	}
	suite.Must(t, f.ClaimDrives(t.Context(), drives))
	name := layout.Consumers()[0]
	host := suite.Guest(t, l, name)
	dirs := &directories{ctx: t.Context(), guest: host}
	_, err := dirs.make(root)
	suite.Must(t, err)

	config := sanity.NewTestConfig()
	controller, err := driver.Controller(t.Context(), f.Client())
	suite.Must(t, err)
	config.Address, config.ControllerAddress = driver.Target, driver.Target
	config.DialOptions = driver.Options(t.Context(), host, driver.Node(name))
	config.ControllerDialOptions = driver.Options(t.Context(), suite.Guest(t, l, controller.Node), controller)
	config.TestVolumeSize, config.TestVolumeExpandSize = volumeBytes, grownBytes
	config.TestVolumeParameters = parameters
	// A retry is a retry; ten of each take an emulated node minutes.
	config.IdempotentCount = 2
	config.TargetPath, config.StagingPath = path.Join(root, "target"), path.Join(root, "staging")
	config.CreateTargetDir, config.CreateStagingDir = dirs.make, dirs.make
	config.RemoveTargetPath, config.RemoveStagingPath = dirs.remove, dirs.remove
	config.CheckPath = dirs.kind

	suite.Must(t, flag.Set("ginkgo.skip", skip))
	ginkgo.ReportAfterSuite("specs", func(r ginkgo.Report) {
		for _, s := range r.SpecReports {
			if s.State.Is(types.SpecStateSkipped) {
				if why := reason(s.FullText(), manager); why == "" {
					t.Errorf("skipped without a reason: %s: %s", s.FullText(), s.Failure.Message)
				} else {
					t.Logf("skipped, %s: %s", why, s.FullText())
				}
			}
		}
		ran := r.SpecReports.CountWithState(types.SpecStatePassed | types.SpecStateFailed)
		t.Logf("%d specs ran", ran)
		if ran < least {
			t.Errorf("%d specs ran, want at least %d: the rest was skipped", ran, least)
		}
	})
	sanity.Test(t, config)

	suite.Must(t, dirs.remove(root))
	if t.Failed() {
		return // what is left helps to see why
	}
	suite.Must(t, f.ReleaseDrives(t.Context(), drives))
	_, err = f.NothingLeft(t.Context())
	suite.Must(t, err)
}

// Specs about what the driver offers for other backends.
const (
	copies        = "napshot|existing source volume|volume source volume is not found"
	modifications = "should modify a volume created with"
)

// So many specs run with partitions and with thin volumes.
const leastSpecs, leastThinSpecs = 57, 97

// reason tells why a spec cannot run against these volumes of the kernel's target.
func reason(spec, manager string) string {
	if manager == "partition" && regexp.MustCompile(copies).MatchString(spec) {
		return "partitions have no snapshots, and the suite walk clones volumes without them"
	}
	for part, why := range map[string]string{
		modifications:                           "no parameter of such a volume can change later",
		"with accessibility requirements":       "a snapshot is where its volume is",
		"added between pages":                   "csi-sanity leaves it out (csi-test#223)",
		"already published but is incompatible": "a volume is not published read-only",
		"more volumes than the node max attach": "the drives of the lab do not hold the 128 volumes of a node's limit",
	} {
		if strings.Contains(spec, part) {
			return why
		}
	}
	return ""
}

// directories of a guest.
type directories struct {
	ctx   context.Context
	guest *guestexec.Client
}

func (d *directories) make(name string) (string, error) {
	_, err := d.guest.Output(d.ctx, "mkdir", "-p", "--", name)
	return name, err
}

func (d *directories) remove(name string) error {
	_, err := d.guest.Output(d.ctx, "rmdir", "--", name)
	return err
}

func (d *directories) kind(name string) (sanity.PathKind, error) {
	out, err := d.guest.Output(d.ctx, "stat", "-c", "%F", "--", name)
	var failure *guestexec.Error
	if errors.As(err, &failure) && strings.Contains(failure.Output, "No such file") {
		return sanity.PathIsNotFound, nil
	}
	if err != nil {
		return "", fmt.Errorf("check %s: %w", name, err)
	}
	switch strings.TrimSpace(out) {
	case "directory":
		return sanity.PathIsDir, nil
	case "regular file", "regular empty file":
		return sanity.PathIsFile, nil
	}
	return sanity.PathIsOther, nil
}
