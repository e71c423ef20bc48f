package export_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/export"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof"
)

// Each broken part is found by the bulk check, repaired, or
// the export is no longer verified.
func TestBrokenExportsAreFoundAndRepaired(t *testing.T) {
	for name, spoil := range map[string]func(*scenario.World, string) error{
		"namespace disabled": func(w *scenario.World, dir string) error {
			return w.Node.Kernel.WriteFile(dir+"/namespaces/1/enable", []byte("0"))
		},
		"any host allowed": func(w *scenario.World, dir string) error {
			if err := w.Node.Kernel.Remove(dir + "/allowed_hosts/" + identity.HostNQN(scenario.Consumer)); err != nil {
				return err
			}
			return w.Node.Kernel.WriteFile(dir+"/attr_allow_any_host", []byte("1"))
		},
		"host taken off": func(w *scenario.World, dir string) error {
			return w.Node.Kernel.Remove(dir + "/allowed_hosts/" + identity.HostNQN(scenario.Consumer))
		},
		"intruder admitted": func(w *scenario.World, dir string) error {
			host := "hosts/nqn.2014-08.org.example:intruder"
			if err := w.Node.Kernel.Mkdir(host); err != nil {
				return err
			}
			return w.Node.Kernel.Symlink(host, dir+"/allowed_hosts/nqn.2014-08.org.example:intruder")
		},
		"address moved": func(w *scenario.World, _ string) error {
			w.Node.SetPortals(inventory.Portal{Fabric: inventory.FabricTCP, Address: scenario.Addr("10.0.0.7"), NUMANode: -1})
			return nil
		},
		"address added": func(w *scenario.World, _ string) error {
			w.Node.SetPortals(inventory.Portal{Fabric: inventory.FabricTCP, Address: scenario.Addr("10.0.0.1"), NUMANode: -1},
				inventory.Portal{Fabric: inventory.FabricTCP, Address: scenario.Addr("10.0.0.7"), NUMANode: -1})
			return nil
		},
		"namespace removed": func(w *scenario.World, dir string) error { return w.Node.Kernel.Rmdir(dir + "/namespaces/1") },
		"namespace with another device": func(w *scenario.World, dir string) error {
			w.Node.Kernel.AddDevice("/dev/sdz")
			return spoiled(w, dir, "device_path", "/dev/sdz")
		},
		"namespace with another UUID":  func(w *scenario.World, dir string) error { return spoiled(w, dir, "device_uuid", foreignID) },
		"namespace with another NGUID": func(w *scenario.World, dir string) error { return spoiled(w, dir, "device_nguid", foreignID) },
		"a second namespace": func(w *scenario.World, dir string) error {
			return w.Node.Kernel.Mkdir(dir + "/namespaces/2")
		},
		"another serial": func(w *scenario.World, dir string) error {
			return w.Node.Kernel.WriteFile(dir+"/attr_serial", []byte("X"))
		},
		"another model": func(w *scenario.World, dir string) error {
			return w.Node.Kernel.WriteFile(dir+"/attr_model", []byte("X"))
		},
		"not on its port": func(w *scenario.World, dir string) error {
			return w.Node.Kernel.Remove(portOf(w) + "/" + dir)
		},
		"port removed": func(w *scenario.World, dir string) error {
			port := portOf(w)
			if err := w.Node.Kernel.Remove(port + "/" + dir); err != nil {
				return err
			}
			return w.Node.Kernel.Rmdir(port)
		},
		"on a port too many": func(w *scenario.World, dir string) error {
			if err := w.Node.Kernel.Mkdir("ports/99"); err != nil {
				return err
			}
			for attr, value := range map[string]string{"trtype": "tcp", "adrfam": "ipv4", "traddr": "0.0.0.0", "trsvcid": "9999"} {
				if err := w.Node.Kernel.WriteFile("ports/99/addr_"+attr, []byte(value)); err != nil {
					return err
				}
			}
			return w.Node.Kernel.Symlink(dir, "ports/99/"+dir)
		},
		"all of it gone": func(w *scenario.World, dir string) error {
			for _, step := range []error{
				w.Node.Kernel.Remove(portOf(w) + "/" + dir), w.Node.Kernel.Rmdir(dir + "/namespaces/1"),
				w.Node.Kernel.Remove(dir + "/allowed_hosts/" + identity.HostNQN(scenario.Consumer)), w.Node.Kernel.Rmdir(dir),
			} {
				if step != nil {
					return step
				}
			}
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := scenario.NewWorld(t)
			p := w.Node.Partition("pvc-1", scenario.VolumeSize)
			w.Create(p)
			w.Create(w.Node.Attachment(p, scenario.Consumer))
			a := w.Boot()
			a.MustSettle()
			w.Reload(p)
			check := export.NewVerifier(a.Exporter, a.Drivers)
			verify := func() export.Verification {
				v, err := check.Verify(t.Context(), []v1alpha1.Slice{p})
				if err != nil {
					t.Fatal(err)
				}
				return v
			}
			w.Node.Kernel.Trace()
			if v := verify(); len(v.Broken) != 0 || len(w.Node.Kernel.Trace()) != 0 {
				t.Fatalf("before anything broke: %v", v.Broken)
			}
			if err := spoil(w, "subsystems/"+agenttest.NQN(p)); err != nil {
				t.Fatal(err)
			}
			if v := verify(); len(v.Broken[p.UID]) == 0 {
				t.Fatal("the check found nothing")
			}
			a.MustSettle()
			if v := verify(); len(v.Broken) != 0 {
				t.Errorf("after the repair: %v", v.Broken)
			}
			s, _ := w.State(p)
			if diff := cmp.Diff([]string{identity.HostNQN(scenario.Consumer)}, s.AllowedHosts); diff != "" || s.AllowAnyHost {
				t.Errorf("hosts (-want +got, any %v):\n%s", s.AllowAnyHost, diff)
			}
		})
	}
}

const foreignID = "11111111-2222-4333-8444-555555555555"

// spoiled changes an attribute of the namespace behind the agent's back.
func spoiled(w *scenario.World, dir, attr, value string) error {
	for _, step := range [][2]string{{"enable", "0"}, {attr, value}, {"enable", "1"}} {
		if err := w.Node.Kernel.WriteFile(dir+"/namespaces/1/"+step[0], []byte(step[1])); err != nil {
			return err
		}
	}
	return nil
}

// portOf is the port that serves the only volume.
func portOf(w *scenario.World) string {
	w.T.Helper()
	s, _ := w.State(scenario.VolumeOf(w))
	if len(s.Ports) != 1 {
		w.T.Fatalf("ports = %v", s.Ports)
	}
	return fmt.Sprintf("ports/%d", s.Ports[0].ID)
}

func TestExportedIsWithdrawnWhileTheTargetRefusesAndComesBack(t *testing.T) {
	w := scenario.NewWorld(t)
	p := w.Node.Partition("pvc-1", scenario.VolumeSize)
	w.Create(p)
	a := w.Boot()
	a.MustSettle()
	if err := w.Node.Kernel.WriteFile("subsystems/"+agenttest.NQN(p)+"/namespaces/1/enable", []byte("0")); err != nil {
		t.Fatal(err)
	}
	w.Node.Kernel.FailAt(1, errors.New("input/output error"))
	if _, err := a.ReconcilePartition(p); err == nil || errors.Is(err, reconcile.TerminalError(nil)) {
		t.Errorf("error = %v, want one that is tried again", err)
	}
	w.Reload(p)
	if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionExported); got != "False/ExportFailed" {
		t.Errorf("Exported = %s while the namespace is off", got)
	}
	a.MustSettle()
	w.Reload(p)
	if got := scenario.Condition(p.Status.Conditions, v1alpha1.ConditionExported); got != "True/Exported" {
		t.Errorf("Exported = %s after the repair", got)
	}
}

// What the agent did not make it does not touch. Somebody else's export is
// none of its business unless it has a drive that DISTORT was given.
func TestOrphansOnTheTargetAreLeftAlone(t *testing.T) {
	const theirs, onOurs = "nqn.2014-08.org.example:theirs", "nqn.2014-08.org.example:ours"
	w := scenario.NewWorld(t)
	orphan := agenttest.NQN(w.Node.Partition("gone", scenario.VolumeSize))
	drive := "/dev/" + w.Node.Drive.Inventory().Name
	intruder := createOrphans(w, map[string]string{"/dev/sdy": orphan, "/dev/sdz": theirs, drive: onOurs})
	p := w.Node.Partition("pvc-1", scenario.VolumeSize)
	w.Create(p)
	a := w.Boot()
	a.MustSettle()
	w.Reload(p)
	found, err := export.NewVerifier(a.Exporter, a.Drivers).Verify(t.Context(), []v1alpha1.Slice{p})
	if err != nil {
		t.Fatal(err)
	}
	want := []string{orphan, "subsystem " + onOurs + " with " + drive + " of the claimed drive " + scenario.Serial}
	slices.Sort(want)
	if diff := cmp.Diff(want, found.Orphans); diff != "" {
		t.Errorf("orphans (-want +got):\n%s", diff)
	}
	w.Delete(p)
	a.MustSettle()
	if diff := cmp.Diff(intruder, w.Node.Dump()); diff != "" {
		t.Errorf("node (-before +after):\n%s", diff)
	}
}

// createOrphans makes subsystems that no object speaks of, by the path of their
// device, and returns the node then.
func createOrphans(w *scenario.World, nqns map[string]string) []string {
	w.T.Helper()
	for path, nqn := range nqns {
		uuid := nvmeof.DeriveUUID(nqn)
		w.Node.Kernel.AddDevice(path)
		_, err := w.Node.Boot(w.T, nil).Target.Ensure(w.T.Context(), nvmeof.Subsystem{
			NQN: nqn, Serial: nvmeof.DeriveSerial(nqn),
			Namespaces: []nvmeof.Namespace{{NSID: 1, DevicePath: path, UUID: uuid, NGUID: uuid.NGUID()}},
			Listeners:  []nvmeof.Listener{{Transport: nvmeof.TCP, Address: scenario.Addr("10.0.0.1"), Port: 4420}},
		})
		if err != nil {
			w.T.Fatal(err)
		}
	}
	return w.Node.Dump()
}

func TestAHostThatIsConnectedWithoutAnAttachmentIsNamed(t *testing.T) {
	w, a, p := scenario.Exported(t)
	anyone := identity.HostNQN("somebody")
	dir := "subsystems/" + agenttest.NQN(p)
	w.Must(w.Node.Kernel.Mkdir("hosts/" + anyone))
	w.Must(w.Node.Kernel.Symlink("hosts/"+anyone, dir+"/allowed_hosts/"+anyone))
	if _, err := w.Node.Kernel.Connect(anyone, agenttest.NQN(p), scenario.Listener()); err != nil {
		t.Fatal(err)
	}
	w.Must(w.Node.Kernel.Remove(dir + "/allowed_hosts/" + anyone))
	found, err := export.NewVerifier(a.Exporter, a.Drivers).Verify(t.Context(), []v1alpha1.Slice{p})
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"host " + anyone + " connected to " + agenttest.NQN(p)}; !cmp.Equal(want, found.Orphans) {
		t.Errorf("orphans = %v, want %v", found.Orphans, want)
	}
}

func TestVerificationSeesAZvolThatHasDrifted(t *testing.T) {
	w, a, v := scenario.ZvolExported(t)
	verify := func() error {
		found, err := a.Verifier().Verify(t.Context(), w.AllVolumes())
		w.Must(err)
		if len(found.Broken) == 0 {
			return nil
		}
		return errors.New(fmt.Sprint(found.Broken[v.UID]))
	}
	if err := verify(); err != nil {
		t.Errorf("all is well: %v", err)
	}
	w.Must(w.Node.Kernel.WriteFile("subsystems/"+agenttest.NQN(v)+"/namespaces/1/enable", []byte("0")))
	if err := verify(); err == nil {
		t.Error("a namespace that is off was not seen")
	}
	a.MustSettle()
	w.Node.Pools.Take("tank")
	if err := verify(); err == nil || !strings.Contains(err.Error(), "not imported") {
		t.Errorf("a pool that is gone: %v", err)
	}
}
