package app_test

import (
	"errors"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/command"
	"github.com/distort-io/distort/modules/agent/internal/volume/volumetest"
	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// datasetShared is a world with a dataset that two nodes are admitted to.
func datasetShared(t *testing.T) (*world, *agent, *v1alpha1.Volume) {
	t.Helper()
	w, a, v := zvolExported(t, func(v *v1alpha1.Volume) { overNFS(v) })
	w.create(mounter(w, 0))
	w.create(mounter(w, 1))
	a.mustSettle()
	return w, a, v
}

// onNode runs a program of NFS as somebody else would.
func (w *world) onNode(name string, args ...string) {
	w.t.Helper()
	_, err := w.node.NFS.Run(w.t.Context(), command.New(name, args...))
	w.must(err)
}

// mustSay reads a volume again and checks one of its conditions.
func (w *world) mustSay(v *v1alpha1.Volume, kind, want, part string) {
	w.t.Helper()
	w.reload(v)
	if got, says := condition(v.Status.Conditions, kind), message(v.Status.Conditions, kind); got != want || !strings.Contains(says, part) {
		w.t.Errorf("%s of %s is %s: %s; want %s with %q", kind, v.Name, got, says, want, part)
	}
}

func TestDatasetIsExportedToItsAttachmentsAndNoNetwork(t *testing.T) {
	w, a, v := datasetShared(t)
	id := identity.ExternalID(string(v.UID))
	if st := v.Status; st.NFSServer != "10.0.0.1" || st.ExportPath != "/var/lib/distort/nfs/"+id || st.DatasetPath != "tank/distort/fs/"+id || st.TargetNQN != "" {
		t.Errorf("status %+v", st)
	}
	w.must(errors.Join(w.open(0)(), w.open(1)()))
	if _, err := w.node.NFS.Open("10.0.0.13", v.Status.ExportPath); err == nil {
		t.Error("a node without an attachment can mount")
	}
	before := len(w.node.NFS.Calls())
	if got := a.written(a.mustSettle); len(got) != 0 || len(w.node.NFS.Calls()) != before {
		t.Errorf("an idle agent wrote %v and ran %v", got, w.node.NFS.Calls()[before:])
	}
}

func TestHandlesOfAFencedClientStayDead(t *testing.T) {
	w, a, _ := datasetShared(t)
	fenced, other := w.open(0), w.open(1)
	w.delete(mounter(w, 0))
	a.mustSettle()
	if told := strings.Join(a.events(), "\n"); fenced() == nil || !strings.Contains(told, "(1 expired)") {
		t.Errorf("the fenced client's write: %v; events:\n%s", fenced(), told)
	}
	again := mounter(w, 0)
	again.Spec.AttachmentID = string(volumetest.UID("again"))
	w.create(again)
	a.mustSettle()
	if err := fenced(); !errors.Is(err, syscall.ESTALE) {
		t.Errorf("an old handle after the node was admitted again: %v", err)
	}
	w.must(errors.Join(other(), w.open(0)()))
}

func TestClientsOfADatasetThatOthersServeTooAreNotExpired(t *testing.T) {
	w, a, v := datasetShared(t)
	w.must(w.node.NFS.MakeDir("/srv/other"))
	w.onNode("mount", v.Status.DatasetPath, "/srv/other")
	fenced := w.open(0)
	w.delete(mounter(w, 0))
	a.mustSettle()
	if clients, _ := w.node.NFS.ReadDir("/proc/fs/nfsd/clients"); fenced() == nil || len(clients) != 1 {
		t.Errorf("write: %v; clients: %v", fenced(), clients)
	}
}

func TestAnUnexportThatEtabDoesNotShowReleasesNothing(t *testing.T) {
	w, a, _ := datasetShared(t)
	w.node.NFS.SetDeaf(true)
	at := mounter(w, 0)
	w.delete(at)
	_ = a.settle()
	if !w.reload(at) || !strings.Contains(message(at.Status.Conditions, v1alpha1.ConditionAccessReady), "exported to 10.0.0.11") {
		t.Errorf("the attachment is gone, or says %v", at.Status.Conditions)
	}
}

func TestHandlesSurviveAReexportAndAReboot(t *testing.T) {
	w, _, _ := datasetShared(t)
	write := w.open(1)
	w.onNode("exportfs", "-ra") // as ZFS does when somebody mounts a dataset
	w.must(write())
	w.node.Reboot()
	w.boot()
	w.must(write())
}

func TestExportsThatSomebodyChangedAreSeenAndRepaired(t *testing.T) {
	for name, change := range map[string]func(w *world, dir string){
		"to all":        func(w *world, dir string) { w.onNode("exportfs", "-o", "rw", "*:"+dir) },
		"other options": func(w *world, dir string) { w.onNode("exportfs", "-o", "ro", "10.0.0.11:"+dir) },
		"unexported":    func(w *world, dir string) { w.onNode("exportfs", "-u", "[fd77::12]:"+dir) },
		"unmounted":     func(w *world, dir string) { w.onNode("umount", dir) },
		"file removed":  func(w *world, _ string) { w.must(w.node.NFS.Remove(w.node.NFS.Dump()[0])) },
	} {
		w, a, v := datasetShared(t)
		want := w.node.NFS.Dump()
		change(w, v.Status.ExportPath)
		for _, broken := range []int{1, 0} {
			if found, err := a.verifier().Verify(t.Context(), w.slices()); err != nil || len(found.Broken) != broken || len(found.Strangers) > 0 {
				t.Errorf("%s: found %+v, %v; want %d broken", name, found, err, broken)
			}
			a.mustSettle()
		}
		if got := w.node.NFS.Dump(); !slices.Equal(got, want) {
			t.Errorf("%s: the node has %q, want %q", name, got, want)
		}
	}
}

func TestReadersOfADatasetCannotWrite(t *testing.T) {
	for name, change := range map[string]func(*v1alpha1.Volume){
		"by the export": func(v *v1alpha1.Volume) { overNFS(v).Spec.NFSExport.AccessMode = v1alpha1.NFSReadOnly },
		"by the claim":  func(v *v1alpha1.Volume) { overNFS(v).Spec.AccessMode = v1alpha1.ReadOnlyMany },
	} {
		w, a, _ := zvolExported(t, change)
		w.create(mounter(w, 0))
		a.mustSettle()
		if err := w.open(0)(); !errors.Is(err, syscall.EROFS) {
			t.Errorf("%s: write: %v", name, err)
		}
	}
}

func TestAddressesThatCannotBeAdmitted(t *testing.T) {
	for says, addresses := range map[string][]string{
		"is empty": nil, `"10.9.0.1", which is no address in 10.0.0.0/24`: {"10.9.0.1"}, `"*(rw)"`: {"*(rw)"},
		`"fd77::1%x *"`: {"fd77::1%x *"}, "two attachments have address": {clientAddresses[0]},
	} {
		w, a, _ := datasetShared(t)
		before, at := w.node.NFS.Dump(), w.node.Attachment(datasetOf(w), "third")
		at.Spec.ClientAddresses = addresses
		w.create(at)
		if _, err := a.reconcileAttachment(at); err == nil || !strings.Contains(err.Error(), says) || !slices.Equal(before, w.node.NFS.Dump()) {
			t.Errorf("%q: %v, want %s; the node has %q", addresses, err, says, w.node.NFS.Dump())
		}
	}
}

func TestBusyDatasetSaysSoAndGoesLater(t *testing.T) {
	w, a, v := zvolExported(t, func(v *v1alpha1.Volume) { overNFS(v) })
	w.node.NFS.SetBusy(true)
	w.delete(v)
	if a.settle() == nil {
		t.Error("it is not tried again")
	}
	w.mustSay(v, v1alpha1.ConditionExported, "False/Deleting", "target is busy")
	w.node.NFS.SetBusy(false)
	a.mustSettle()
	if left := append(zvolGone(w), w.leaks()...); len(left) > 0 {
		t.Error(left)
	}
}

func TestNodeWithoutNfsdOffersNoNFS(t *testing.T) {
	w, a, v := datasetShared(t)
	w.node.NFS.SetStopped(true)
	a.mustSettle()
	w.mustSay(v, v1alpha1.ConditionExported, "False/NoPortal", "transport nfs")
	if got := eligibility.Transports(&v1alpha1.RDMAStorageNode{}, w.storageNode()); len(got) > 0 {
		t.Errorf("the node offers %v", got)
	}
}

func TestDatasetKeepsItsQuotaWhereThePoolHasNoRoom(t *testing.T) {
	w, a, v := datasetShared(t)
	growZvol(w, 2*driveSize)
	a.mustSettle()
	w.mustSay(v, v1alpha1.ConditionResized, "False/"+v1alpha1.ReasonGrowthNoSpace, "")
	if f := w.node.Pools.Filesystems()[0]; f.QuotaBytes != sliceSize || f.ReservedBytes != sliceSize {
		t.Errorf("%+v", f)
	}
}

func TestDatasetIsRestoredAsADatasetOnly(t *testing.T) {
	w, a, v := zvolExported(t, func(v *v1alpha1.Volume) { overNFS(v) })
	s := snapshotOf(w, v)
	w.create(s)
	w.create(overNFS(restored(w)))
	w.create(copied(w))
	_ = a.settle()
	w.mustSay(copied(w), v1alpha1.ConditionProvisioned, "False/CarveFailed", "the clone of a dataset cannot be a zvol")
	w.delete(copied(w))
	w.delete(v)
	a.mustSettle()
	w.reload(s)
	if left := append(w.unfinished(), w.leaks()...); len(left) > 0 || s.Status.Size != sliceSize {
		t.Errorf("the snapshot has %d bytes; %v", s.Status.Size, left)
	}
}
