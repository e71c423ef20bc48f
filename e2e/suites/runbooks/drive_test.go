package runbooks

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

func TestABrokenDrive(t *testing.T) {
	w, ctx := open(t, "e2e-broken-drive"), t.Context()
	v, serial := createPair(w, "", map[string]string{"replace-replica-after": "10s"}), w.DriveOf(first)
	lost := []string{v.single.Partition.Name, replicaOn(v.replicated.Mirror, first).Name}
	w.Start(world.NodeA, v.both()...)
	v.write(w)
	w.Must(w.Lab.Unplug(first, serial))

	follow(w, "replace-a-drive.md", "Replace a broken drive", func(w *world.World, p *procedure) {
		p.next("explain").exits(found).until(w.Namespace + "/single")
		v.mustServe(w, v.replicated)
		plan := p.next("what-if").with("SERIAL", serial).exits(found).run(`/replicated .*Heals`, `/single .*Lost`, lost[0], lost[1])
		p.next("force-detach").with("CLAIM", v.single.Claim).run("Pod single is deleted")
		p.next("delete pvc").with("CLAIM", v.single.Claim).run()

		uid, annotate := p.next("metadata.uid"), p.next("abandon-data")
		for name := range strings.SplitSeq(find(w, plan, `partitions are on the drive: (.*)`), ", ") {
			annotate.with("NAME", name).with("UID", uid.with("NAME", name).run()).run()
		}
		p.next("nvmedeviceclaim").with("NAME", find(w, plan, `NVMeDeviceClaim distort-system/(\S+)`)).run(flow.DriveClaimName(serial))
		awaitReplaced(w, v.replicated)
		w.MustHeal(v.replicated)
		v.mustServe(w, v.replicated)
	})

	w.Must(w.Lab.Plug(first, serial))
	eraseOrphans(w, lost...)
	w.Must(w.DeleteClass(ctx, w.Namespace+"-"+v.single.Claim))
	w.Finish(v.replicated)
}
