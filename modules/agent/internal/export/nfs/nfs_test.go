package nfs_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// datasetShared is a world with a dataset that two nodes are admitted to.
func datasetShared(t *testing.T) (*scenario.World, *scenario.Agent, *v1alpha1.Volume) {
	t.Helper()
	w, a, v := scenario.ZvolExported(t, func(v *v1alpha1.Volume) { scenario.OverNFS(v) })
	w.Create(scenario.Mounter(w, 0))
	w.Create(scenario.Mounter(w, 1))
	a.MustSettle()
	return w, a, v
}

// onNode runs a program of NFS as somebody else would.
func onNode(w *scenario.World, name string, args ...string) {
	w.T.Helper()
	_, err := w.Node.NFS.Run(w.T.Context(), command.New(name, args...))
	w.Must(err)
}

func TestDatasetIsExportedToItsAttachmentsAndNoNetwork(t *testing.T) {
	w, a, v := datasetShared(t)
	id := identity.ExternalID(string(v.UID))
	if st := v.Status; st.NFSServer != "10.0.0.1" || st.ExportPath != "/var/lib/distort/nfs/"+id || st.DatasetPath != "tank/distort/fs/"+id || st.TargetNQN != "" {
		t.Errorf("status %+v", st)
	}
	w.Must(errors.Join(w.Open(0)(), w.Open(1)()))
	if _, err := w.Node.NFS.Open("10.0.0.13", v.Status.ExportPath); err == nil {
		t.Error("a node without an attachment can mount")
	}
	before := len(w.Node.NFS.Calls())
	if got := a.WritesDuring(a.MustSettle); len(got) != 0 || len(w.Node.NFS.Calls()) != before {
		t.Errorf("an idle agent wrote %v and ran %v", got, w.Node.NFS.Calls()[before:])
	}
}

func TestHandlesOfAFencedClientStayDead(t *testing.T) {
	w, a, _ := datasetShared(t)
	fenced, other := w.Open(0), w.Open(1)
	w.Delete(scenario.Mounter(w, 0))
	a.MustSettle()
	if told := strings.Join(a.Events(), "\n"); fenced() == nil || !strings.Contains(told, "(1 expired)") {
		t.Errorf("the fenced client's write: %v; events:\n%s", fenced(), told)
	}
	again := scenario.Mounter(w, 0)
	again.Spec.AttachmentID = string(agenttest.UID("again"))
	w.Create(again)
	a.MustSettle()
	if err := fenced(); !errors.Is(err, syscall.ESTALE) {
		t.Errorf("an old handle after the node was admitted again: %v", err)
	}
	w.Must(errors.Join(other(), w.Open(0)()))
}

func TestClientsOfADatasetThatOthersServeTooAreNotExpired(t *testing.T) {
	w, a, v := datasetShared(t)
	w.Must(w.Node.NFS.MakeDir("/srv/other"))
	onNode(w, "mount", v.Status.DatasetPath, "/srv/other")
	fenced := w.Open(0)
	w.Delete(scenario.Mounter(w, 0))
	a.MustSettle()
	if clients, _ := w.Node.NFS.ReadDir("/proc/fs/nfsd/clients"); fenced() == nil || len(clients) != 1 {
		t.Errorf("write: %v; clients: %v", fenced(), clients)
	}
}

func TestAnUnexportThatEtabDoesNotShowReleasesNothing(t *testing.T) {
	w, a, _ := datasetShared(t)
	w.Node.NFS.SetDeaf(true)
	at := scenario.Mounter(w, 0)
	w.Delete(at)
	_ = a.Settle()
	if !w.Reload(at) || !strings.Contains(scenario.Message(at.Status.Conditions, v1alpha1.ConditionAccessReady), "exported to 10.0.0.11") {
		t.Errorf("the attachment is gone, or says %v", at.Status.Conditions)
	}
}

func TestHandlesSurviveAReexportAndAReboot(t *testing.T) {
	w, _, _ := datasetShared(t)
	write := w.Open(1)
	onNode(w, "exportfs", "-ra") // as ZFS does when somebody mounts a dataset
	w.Must(write())
	w.Node.Reboot()
	w.Boot()
	w.Must(write())
}

func TestExportsThatSomebodyChangedAreSeenAndRepaired(t *testing.T) {
	for name, change := range map[string]func(w *scenario.World, dir string){
		"to all":        func(w *scenario.World, dir string) { onNode(w, "exportfs", "-o", "rw", "*:"+dir) },
		"other options": func(w *scenario.World, dir string) { onNode(w, "exportfs", "-o", "ro", "10.0.0.11:"+dir) },
		"unexported":    func(w *scenario.World, dir string) { onNode(w, "exportfs", "-u", "[fd77::12]:"+dir) },
		"unmounted":     func(w *scenario.World, dir string) { onNode(w, "umount", dir) },
		"file removed":  func(w *scenario.World, _ string) { w.Must(w.Node.NFS.Remove(w.Node.NFS.Dump()[0])) },
	} {
		w, a, v := datasetShared(t)
		want := w.Node.NFS.Dump()
		change(w, v.Status.ExportPath)
		for _, broken := range []int{1, 0} {
			if found, err := a.Verifier().Verify(t.Context(), w.AllVolumes()); err != nil || len(found.Broken) != broken || len(found.Orphans) > 0 {
				t.Errorf("%s: found %+v, %v; want %d broken", name, found, err, broken)
			}
			a.MustSettle()
		}
		if got := w.Node.NFS.Dump(); !slices.Equal(got, want) {
			t.Errorf("%s: the node has %q, want %q", name, got, want)
		}
	}
}

func TestReadersOfADatasetCannotWrite(t *testing.T) {
	for name, change := range map[string]func(*v1alpha1.Volume){
		"by the export": func(v *v1alpha1.Volume) { scenario.OverNFS(v).Spec.NFSExport.AccessMode = v1alpha1.NFSReadOnly },
		"by the claim":  func(v *v1alpha1.Volume) { scenario.OverNFS(v).Spec.AccessMode = v1alpha1.ReadOnlyMany },
	} {
		w, a, _ := scenario.ZvolExported(t, change)
		w.Create(scenario.Mounter(w, 0))
		a.MustSettle()
		if err := w.Open(0)(); !errors.Is(err, syscall.EROFS) {
			t.Errorf("%s: write: %v", name, err)
		}
	}
}

func TestAddressesThatCannotBeAdmitted(t *testing.T) {
	for says, addresses := range map[string][]string{
		"is empty": nil, `"10.9.0.1", which is no address in 10.0.0.0/24`: {"10.9.0.1"}, `"*(rw)"`: {"*(rw)"},
		`"fd77::1%x *"`: {"fd77::1%x *"}, "two attachments have address": {scenario.ClientAddresses[0]},
	} {
		w, a, _ := datasetShared(t)
		before, at := w.Node.NFS.Dump(), w.Node.Attachment(scenario.DatasetOf(w), "third")
		at.Spec.ClientAddresses = addresses
		w.Create(at)
		if _, err := a.ReconcileAttachment(at); err == nil || !strings.Contains(err.Error(), says) || !slices.Equal(before, w.Node.NFS.Dump()) {
			t.Errorf("%q: %v, want %s; the node has %q", addresses, err, says, w.Node.NFS.Dump())
		}
	}
}

func TestBusyDatasetSaysSoAndGoesLater(t *testing.T) {
	w, a, v := scenario.ZvolExported(t, func(v *v1alpha1.Volume) { scenario.OverNFS(v) })
	w.Node.NFS.SetBusy(true)
	w.Delete(v)
	if a.Settle() == nil {
		t.Error("it is not tried again")
	}
	w.MustSay(v, v1alpha1.ConditionExported, "False/Deleting", "target is busy")
	w.Node.NFS.SetBusy(false)
	a.MustSettle()
	if left := append(scenario.ZvolGone(w), w.Leaks()...); len(left) > 0 {
		t.Error(left)
	}
}

func TestNodeWithoutNfsdOffersNoNFS(t *testing.T) {
	w, a, v := datasetShared(t)
	w.Node.NFS.SetStopped(true)
	a.MustSettle()
	w.MustSay(v, v1alpha1.ConditionExported, "False/NoPortal", "transport nfs")
	if got := eligibility.Transports(&v1alpha1.RDMAStorageNode{}, w.StorageNode()); len(got) > 0 {
		t.Errorf("the node offers %v", got)
	}
}

func TestDatasetKeepsItsQuotaWhereThePoolHasNoSpace(t *testing.T) {
	w, a, v := datasetShared(t)
	scenario.GrowZvol(w, 2*scenario.DriveSize)
	a.MustSettle()
	w.MustSay(v, v1alpha1.ConditionResized, "False/"+v1alpha1.ReasonGrowthNoSpace, "")
	if f := w.Node.Pools.Filesystems()[0]; f.QuotaBytes != scenario.VolumeSize || f.ReservedBytes != scenario.VolumeSize {
		t.Errorf("%+v", f)
	}
}

func TestDatasetIsRestoredAsADatasetOnly(t *testing.T) {
	w, a, v := scenario.ZvolExported(t, func(v *v1alpha1.Volume) { scenario.OverNFS(v) })
	s := scenario.SnapshotOf(w, v)
	w.Create(s)
	w.Create(scenario.OverNFS(scenario.Restored(w)))
	w.Create(scenario.Copied(w))
	_ = a.Settle()
	w.MustSay(scenario.Copied(w), v1alpha1.ConditionProvisioned, "False/CarveFailed", "the clone of a dataset cannot be a zvol")
	w.Delete(scenario.Copied(w))
	w.Delete(v)
	a.MustSettle()
	w.Reload(s)
	if left := append(w.Unfinished(), w.Leaks()...); len(left) > 0 || s.Status.Size != scenario.VolumeSize {
		t.Errorf("the snapshot has %d bytes; %v", s.Status.Size, left)
	}
}

// The attachment is gone without the agent's doing, as after kubectl distort abandon.
func TestAnEntryThatOutlivedItsAttachmentGoesBeforeTheMount(t *testing.T) {
	w, _, _ := datasetShared(t)
	at := scenario.Mounter(w, 0)
	w.Reload(at)
	at.Finalizers = nil
	w.Must(w.API.Update(t.Context(), at))
	w.Delete(at)
	fenced, other := w.Open(0), w.Open(1)
	w.Node.Reboot()
	if fenced() == nil {
		t.Error("the dataset is served before the agent has mounted it")
	}
	before := len(w.Node.NFS.Calls())
	w.Boot().MustSettle()
	ran := fmt.Sprint(w.Node.NFS.Calls()[before:])
	if unexport := strings.Index(ran, "exportfs -u"); unexport < 0 || unexport > strings.Index(ran, "mount --internal-only") || fenced() == nil {
		t.Errorf("the agent ran %s", ran)
	}
	w.Must(other())
}
