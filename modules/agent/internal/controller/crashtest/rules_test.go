package crashtest_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/objects"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// hostPrefix starts the NQN of every node of the cluster.
var hostPrefix = strings.TrimRight(identity.HostNQN(""), "0123456789abcdef")

// doubleUses are violations that no moment may show, not even the one after a kill:
// two owners of one region or device, or a host that may write though nothing says
// so any more.
func doubleUses(w *scenario.World) []string {
	var out []string
	entries := w.Node.Drive.Entries()
	uuids := map[string]int{}
	for n, e := range entries {
		uuids[e.UUID]++
		for m, o := range entries {
			if n < m && e.Start < o.Start+o.Size && o.Start < e.Start+e.Size {
				out = append(out, fmt.Sprintf("partitions %d and %d overlap", n, m))
			}
		}
	}
	for uuid, n := range uuids {
		if n > 1 {
			out = append(out, fmt.Sprintf("%d partitions have UUID %s", n, uuid))
		}
	}
	names := map[string]int{}
	if w.Node.SPDK != nil {
		for _, l := range w.Node.SPDK.Lvols() {
			if names[l.Name]++; names[l.Name] > 1 {
				out = append(out, "two logical volumes are named "+l.Name)
			}
		}
	}
	_, attachments := w.Objects()
	devices := map[string][]string{}
	for _, s := range w.States() {
		for _, ns := range s.Namespaces {
			if ns.Enabled {
				devices[ns.DevicePath] = append(devices[ns.DevicePath], s.NQN)
			}
		}
	}
	for path, by := range devices {
		if len(by) > 1 {
			out = append(out, fmt.Sprintf("%s is exported by %v", path, by))
		}
	}
	out = append(out, orphanClients(w, attachments)...)
	// Hosts whose attachment is gone. The orphans that flows put on
	// a list are not the agent's doing.
	for _, p := range w.AllVolumes() {
		s, ok := w.State(p)
		if !ok {
			continue
		}
		for _, host := range s.AllowedHosts {
			held := slices.ContainsFunc(attachments, func(a v1alpha1.NVMeVolumeAttachment) bool {
				if a.Spec.UniqueNQNs {
					return objects.Refers(&a, p) && identity.AttachmentHostNQN(a.Spec.NodeID, a.Spec.AttachmentID) == host
				}
				return objects.Refers(&a, p) && a.Spec.HostNQN == host
			})
			if !held && strings.HasPrefix(host, hostPrefix) {
				out = append(out, fmt.Sprintf("%s admits %s without an attachment", s.NQN, host))
			}
		}
	}
	return out
}

// settleUnless is settle that may fail with this text.
func settleUnless(a *scenario.Agent, text string) error {
	if err := a.Settle(); err != nil && !strings.Contains(err.Error(), text) {
		return err
	}
	return nil
}

// effectSites are the places in the code of the agent, and of the target library
// that it uses, from which something outside the process is changed or a program
// is started.
func effectSites(t *testing.T) []string {
	t.Helper()
	const modules = "github.com/distort-io/distort/modules/"
	api := []agenttest.Effect{
		{On: "Client", Method: "Create"}, {On: "Client", Method: "Delete"}, {On: "Client", Method: "Patch"}, {On: "Client", Method: "Update"},
		{On: "Client.Status()", Method: "Patch"}, {On: "Client.Status()", Method: "Update"},
		{Method: "PatchStatus"}, {Method: "AddFinalizer"}, {Method: "RemoveFinalizer"},
	}
	drive := []agenttest.Effect{{On: "run", Method: "Run"}, {On: "blocks", Method: "Zero"}}
	pools := []agenttest.Effect{{On: "m", Method: "run"}, {On: "m", Method: "feed"}}
	nfsd := []agenttest.Effect{
		{On: "s", Method: "run"}, {On: "node", Method: "Replace"}, {On: "node", Method: "Remove"}, {On: "node", Method: "MakeDir"},
		{On: "node", Method: "Chmod"}, {On: "node", Method: "Control"},
	}
	configfs := []agenttest.Effect{{Method: "mkdir"}, {Method: "rmdir"}, {Method: "link"}, {Method: "unlink"}, {Method: "set"}, {Method: "write"}}
	var out []string
	for pkg, effects := range map[string][]agenttest.Effect{
		"agent/internal/controller/volume": api, "agent/internal/controller/attachment": api, "agent/internal/controller/report": api,
		"agent/internal/controller/pool": api, "agent/internal/controller/snapshot": api, "agent/internal/storage/zfs": pools,
		"agent/internal/storage/gpt": drive, "agent/internal/storage/drive/media": drive, "agent/internal/host/pci": {{On: "b", Method: "write"}},
		"agent/internal/storage/lvm": {{On: "s", Method: "change"}, {On: "open", Method: "Zero"}},
		"nvmeof/kernel":              configfs, "agent/internal/export/nfs": nfsd,
	} {
		dir, err := exec.Command("go", "list", "-f", "{{.Dir}}", modules+pkg).Output()
		if err != nil {
			t.Fatalf("find %s: %v", pkg, err)
		}
		// session.go and osfs.go are below these calls.
		found, err := agenttest.SitesIn(strings.TrimSpace(string(dir)), effects, "session.go", "osfs.go")
		if err != nil {
			t.Fatal(err)
		}
		if len(found) == 0 {
			t.Errorf("%s has no effect: the names that are looked for are wrong", pkg)
		}
		out = append(out, found...)
	}
	return out
}

// spdkMethods are the methods of SPDK's that change something, as the code of the
// packages that the agent uses names them.
func spdkMethods(t *testing.T) []string {
	t.Helper()
	// The agent has no files for devices.
	unused := []string{"bdev_aio_rescan"}
	name := regexp.MustCompile(`"(nvmf_[a-z_]+|bdev_(?:lvol|nvme|aio|set)_[a-z_]+)"`)
	var out []string
	for _, pkg := range []string{"spdk", "spdk/lvol", "spdk/drives"} {
		dir, err := exec.Command("go", "list", "-f", "{{.Dir}}", "github.com/distort-io/distort/modules/nvmeof/"+pkg).Output()
		if err != nil {
			t.Fatalf("find %s: %v", pkg, err)
		}
		files, err := filepath.Glob(filepath.Join(strings.TrimSpace(string(dir)), "*.go"))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range name.FindAllStringSubmatch(string(text), -1) {
				if reads := strings.Contains(m[1], "_get_") || strings.Contains(m[1], "_wait_"); !reads && !slices.Contains(unused, m[1]) {
					out = append(out, m[1])
				}
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
