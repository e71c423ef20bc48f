package shared

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestItIsAVolumeLikeAnyOther(t *testing.T) {
	w := open(t, "e2e-shared-features")
	w.EnableSnapshots()
	w.Provide(suite.Thin)
	w.Part("copies", copyBothWays)
	w.Part("LUKS, expansion and migration", expandAndMigrate)
	w.Part("retain and recover", retainAndRecover)
	w.Finish()
}

func thinOn(nodes ...string) map[string]string { return class(suite.Thin, "ext4", nil, nodes...) }

func copyBothWays(w *world.World) {
	const list = "ls -A | xargs; cat dir/file; stat -c '%a %u:%g' ."
	plain := w.Bound(w.Request(flow.Claim{Name: "plain", Size: "32Mi"}, thinOn(first)))
	w.Start(world.NodeA, plain)
	mustPrint(w, plain, "mkdir dir; echo plain >dir/file; touch .hidden; chown 7:8 .; chmod 2770 .", "")

	shared := w.Share(flow.Claim{Name: "shared", Size: "32Mi", From: flow.FromClaim(plain.Claim)}, thinOn(first))
	w.Start(world.NodeB, shared)
	mustPrint(w, shared, list, ".hidden dir\nplain\n2770 7:8")

	// The file stays open, so only the flush for the snapshot brings its data to the server.
	w.On(world.NodeB, "sysctl -q vm.dirty_writeback_centisecs=0")
	writeUnflushed(w, shared, "dir/file", "shared")
	w.Snapshot("of-shared", shared)
	w.On(world.NodeB, "sysctl -q vm.dirty_writeback_centisecs=500")
	w.UntilKubectl(v1alpha1.ConsistencyFlushed, "get", "snapshots.storage.distort.io", "-o", `jsonpath={..storage\.distort\.io/consistency}`)
	copies := []*world.Volume{
		w.Bound(w.Request(flow.Claim{Name: "restored", Size: "32Mi", From: flow.FromSnapshot("of-shared")}, thinOn(first))),
		w.Bound(w.Request(flow.Claim{Name: "readers", Size: "32Mi", From: flow.FromSnapshot("of-shared"), AccessMode: corev1.ReadOnlyMany}, thinOn(first))),
		w.Share(flow.Claim{Name: "shared-again", Size: "40Mi", From: flow.FromSnapshot("of-shared")}, thinOn(first, second)),
	}
	w.Start(world.NodeA, copies...)
	for _, v := range copies {
		mustPrint(w, v, list, ".hidden dir\nshared\n2770 7:8")
	}
	w.Must(w.DeleteSnapshot(w.T.Context(), "of-shared"))
	w.Remove(append(copies, plain, shared)...)
}

func expandAndMigrate(w *world.World) {
	parameters := w.Encrypted(class(suite.Thin, "xfs", nil, first))
	delete(parameters, "node-selector")
	claim := flow.Claim{Name: "secret", Class: w.Namespace + "-secret", Size: "300Mi", AccessMode: corev1.ReadWriteMany}
	w.Must(w.CreateClass(w.T.Context(), flow.Class{Name: claim.Class, Parameters: parameters, MountOptions: []string{"logbufs=4", "actimeo=7", "noatime"}}))
	w.Must(w.CreateClaim(w.T.Context(), claim))
	v := w.Bound(&world.Volume{Claim: claim.Name, Name: claim.Name})
	mustWarn(w, v, "NFSInPlainText")
	all := startWriters(w, v, first, second)
	server := w.Server(v).Spec.NodeName
	mustPrint(w, all[0], "grep -c ' /data .*acregmin=7' /proc/mounts", "1")
	w.Until("the server has its option", server, "grep -c 'globalmount xfs .*logbufs=4' /proc/mounts", "1")

	grow := func(user *world.Volume, from int) {
		w.T.Helper()
		if now, err := w.FilesystemMiB(w.T.Context(), user.Name); err != nil || now < from+30 {
			w.T.Fatalf("the filesystem has grown from %d to %d MiB: %v", from, now, err)
		}
	}
	before, err := w.FilesystemMiB(w.T.Context(), all[0].Name)
	w.Must(err)
	w.Must(w.GrowClaim(w.T.Context(), v.Claim, "340Mi"))
	grow(all[0], before)

	w.Distort("migrate", v.Volume, "--apply")
	w.Await(v, "has migrated", flow.Settled)
	all.mustGoOn(w)
	w.Must(w.GrowClaim(w.T.Context(), v.Claim, "380Mi"))
	grow(all[1], before+40)
	mustShowOneClaim(w, v, server)

	leave(w, all...)
	w.Must(w.WaitDetached(w.T.Context(), v.Claim))
	w.Must(w.GrowClaim(w.T.Context(), v.Claim, "420Mi"))
	w.Start(world.NodeA, v)
	grow(v, before+80)
	w.Remove(v)
}

func mustShowOneClaim(w *world.World, v *world.Volume, server string) {
	w.T.Helper()
	claim := w.Namespace + "/" + v.Claim
	serverClaim := strings.TrimSuffix(v.ServerKey().String(), "-0") + " "
	for command, parts := range map[string][]string{
		"volumes":       {claim, server + " ", first + "," + second},
		"top":           {claim, "Server", "NFS client"},
		"explain --all": {"all 1 volumes are well"},
		"explain -n " + w.Namespace + " " + v.Claim: {fmt.Sprintf("the NFS server on node %s admits %s, %s", server, first, second)},
		"trace -n " + w.Namespace + " " + v.Claim:   {"Pod " + v.ServerKey().Name, "the NFS server has an export"},
		"preflight": {"the node can be a client and a server"},
	} {
		out := w.Distort(strings.Fields(command)...)
		for _, part := range parts {
			if !strings.Contains(out, part) || strings.Contains(out, serverClaim) {
				w.T.Errorf("kubectl distort %s lacks %q, or shows the server's claim:\n%s", command, part, out)
			}
		}
	}
}

func retainAndRecover(w *world.World) {
	v := w.Share(flow.Claim{Name: "kept", Size: "16Mi"}, thinOn(first))
	w.Start(world.NodeA, v)
	sum := w.Write(v)
	w.Stop(v)
	reclaim := func(policy string) {
		w.Kubectl("patch", "pv", v.Volume, "--patch", `{"spec":{"persistentVolumeReclaimPolicy":"`+policy+`"}}`)
	}
	claim := flow.Claim{Name: v.Claim, Class: w.Namespace + "-" + v.Claim, Size: "16Mi", AccessMode: corev1.ReadWriteMany}

	reclaim("Retain")
	w.Kubectl("delete", "-n", w.Namespace, "pvc", v.Claim)
	w.UntilKubectl("Released", "get", "pv", v.Volume, "-o", "jsonpath={.status.phase}")
	w.Kubectl("patch", "pv", v.Volume, "--type=json", "--patch", `[{"op":"remove","path":"/spec/claimRef/uid"}]`)
	w.Must(w.CreateClaim(w.T.Context(), claim))
	w.Start(world.NodeB, v)
	w.MustHave(v, sum)
	w.Stop(v)

	w.Unbind(v)
	w.Lose(v.Partition.DeepCopy())
	w.UntilDistort(w.Namespace+"/"+v.Claim, 1, "recover")
	w.Distort("recover", "--apply")
	w.UntilKubectl(v.Handle, "get", "pv", v.Volume, "-o", "jsonpath={.spec.csi.volumeHandle}")
	w.Must(w.CreateClaim(w.T.Context(), claim))
	w.Start(world.NodeA, v)
	w.MustHave(v, sum)
	reclaim("Delete")
	w.Remove(v)
}
