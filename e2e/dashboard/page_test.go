package dashboard

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/browser"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// shop is a small cluster. Only its database has a replica on the second storage node.
type shop struct {
	*cluster
	secondNode *v1alpha1.RDMAStorageNode
	database   *volume
}

func newShop(t *testing.T) *shop {
	s := &shop{cluster: startCluster(t), secondNode: newTarget("storage-2")}
	first := newDrive("storage-1", "SN-1A", 1900*gib)
	second := newDrive("storage-2", "SN-2A", 1900*gib)
	third := newDrive("storage-3", "SN-3A", 1900*gib)
	s.database = newVolume("shop/database", 500*gib, first, second).usedOn("worker-1")
	queue := newVolume("shop/queue", 100*gib, first, third).usedOn("worker-2")
	media := newVolume("web/media", 800*gib, third).sharedBy("worker-1", "worker-1", "worker-2")
	s.store(newTarget("storage-1"), s.secondNode, newTarget("storage-3"), first, second, third)
	s.store(&storagev1.StorageClass{ObjectMeta: named("", "distort"), Provisioner: v1alpha1.DriverName})
	for _, v := range []*volume{s.database, queue, media} {
		s.store(v.objects()...)
	}
	s.addWorker("worker-1", s.database.load(8200, 2400), media.load(900, 0), load{volume: media.serverName(), reads: 600})
	s.addWorker("worker-2", queue.load(0, 1300), load{volume: media.serverName(), reads: 300})
	return s
}

// setSecondReplica changes the replica of the database on the second node.
func (s *shop) setSecondReplica(replicated metav1.Condition, change func(*v1alpha1.Replica)) {
	m := s.database.mirror
	s.changeStatus(m, func() {
		change(&m.Status.Replicas[1])
		meta.SetStatusCondition(&m.Status.Conditions, replicated)
	})
}

func (s *shop) setSecondNode(ready metav1.Condition) {
	s.changeStatus(s.secondNode, func() { meta.SetStatusCondition(&s.secondNode.Status.Conditions, ready) })
}

func TestThePageFollowsAFailoverInABrowser(t *testing.T) {
	s := newShop(t)
	d := s.openDashboard()
	database := row("shop/database")
	d.Await("#problems", "Nothing needs attention")
	d.Await("#summary", "3 healthy", "3 of 3 ready", "2 TiB of 5.6 TiB", "reads/s")
	d.Await("#nodes", "storage-1", "SN-1A", "600 GiB of 1.9 TiB")
	d.Await(database, "Healthy", "storage-1", "storage-2", "worker-1", "MiB/s", "0.40 ms")
	d.Await(row("web/media"), "Healthy", "worker-1, worker-2", "shared by a server on worker-1", "MiB/s")
	d.screenshot("healthy")
	d.Evaluate("window.neverReloaded = true")

	s.setSecondNode(fails(v1alpha1.ConditionReady, v1alpha1.ReasonHeartbeatExpired, "the agent has not renewed its Lease for 45s"))
	s.setSecondReplica(fails(v1alpha1.ConditionReplicated, v1alpha1.ReasonDegraded, "1 of 2 replicas are current"), func(r *v1alpha1.Replica) {
		r.State = v1alpha1.ReplicaStale
	})
	d.Await(".problem:nth-child(1)", "HeartbeatExpired", "storage-2", "kubectl -n distort-system get pods")
	d.Await(".problem:nth-child(2)", "Degraded", "shop/database", "1 of 2 replicas are current", "kubectl describe volumemirror")
	d.Await(database, "Degraded", "storage-2 Stale")
	d.Await("#summary", "1 at risk", "2 of 3 ready")
	d.screenshot("failover")
	d.Focus(database + " button")

	s.setSecondNode(holds(v1alpha1.ConditionReady, v1alpha1.ReasonAgentReady))
	s.setSecondReplica(fails(v1alpha1.ConditionReplicated, v1alpha1.ReasonRebuilding, "1 of 2 replicas are current"), func(r *v1alpha1.Replica) {
		r.State = v1alpha1.ReplicaSyncing
		r.Progress = 40
		r.EstimatedEnd = new(metav1.NewTime(time.Now().Add(time.Hour)))
	})
	d.Await(database, "Rebuilding", "40%, ends in", "storage-2 Syncing")
	d.SetColorScheme("dark")
	d.screenshot("rebuilding-dark")
	// The row has kept the focus, so Enter opens its details.
	d.Press(browser.Enter)
	d.Await("#details", "shop/database", "Rebuilding", "Replicas (1/2 current)", "SN-2A", "I/O by node")
	d.screenshot("details-dark")

	s.setSecondReplica(holds(v1alpha1.ConditionReplicated, v1alpha1.ReasonReplicated), func(r *v1alpha1.Replica) {
		r.State = v1alpha1.ReplicaCurrent
	})
	d.Await("#details", "Healthy", "Replicas (2/2 current)")
	d.Press(browser.Escape)
	d.Await(":focus", "shop/database")
	d.Await("#problems", "Nothing needs attention")
	d.AwaitTrue("window.neverReloaded && !document.querySelector('dialog').open")
	d.Press(browser.Tab)
	d.Await(":focus", "shop/queue")

	d.Activate(row("web/media") + " button")
	d.Await("#details", "worker-1 NFS server", "worker-2 NFS client")
	// The next volume is selected before the browser has reported that the dialog is closed.
	d.Evaluate(fmt.Sprintf(`["[data-action=close]", %q].forEach(button => document.querySelector(button).click())`, database+" button"))
	d.Await("#details-title", "shop/database")
	d.Press(browser.Escape)
	d.Resize(390, 800)
	d.AwaitTrue("document.documentElement.scrollWidth <= innerWidth")
	d.screenshot("narrow")
}

func TestAStuckClaimIsExplainedAndMarkupStaysTextInABrowser(t *testing.T) {
	const markup = `<img src=x onerror="window.injected=1"><b>bold</b>`
	s := newShop(t)
	claim := newClaim("shop/archive", 4000*gib)
	waiting := &v1alpha1.NVMePartition{ObjectMeta: named(driverNamespace, "pvc-"+string(claim.UID)), Spec: partitionSpec(4000 * gib)}
	waiting.Status.Conditions = []metav1.Condition{fails(v1alpha1.ConditionPlaced, v1alpha1.ReasonNoCandidate, "no drive fits "+markup)}
	drive := newDrive("storage-1", "SN-1B", 900*gib)
	drive.Spec.SerialNumber = markup
	drive.Spec.Model = markup
	// Kubernetes refuses such a name for a claim, but not in the claimRef of a PersistentVolume.
	retained := newVolume("shop/retained", gib, drive)
	retained.persistent.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	retained.persistent.Spec.ClaimRef.Name = markup
	s.store(claim, waiting, drive, retained.persistent, retained.replicas[0])

	d := s.openDashboard()
	d.Await("#problems", v1alpha1.ReasonNoCandidate, "shop/archive", "no drive fits "+markup, "kubectl distort capacity")
	d.Await("#nodes", markup+" "+markup)
	d.Await("#volumes", "shop/"+markup)
	d.Activate(".problem .name")
	d.Await("#details", "placement broken no drive fits "+markup, "storage not reached", "Acts next manager", "kubectl distort capacity")
	d.screenshot("stuck")
	d.Activate("#details [data-action=copy]")
	d.AwaitTrue(`String(getSelection()) === "kubectl distort capacity"`)
	d.Press(browser.Escape)
	d.AwaitTrue("!document.querySelector('dialog').open")
	d.Press(browser.Slash)
	d.Type("<b>bold")
	d.AwaitTrue("document.querySelectorAll('#volumes tbody tr').length === 1")
	d.Activate("#volumes tbody button")
	d.Await("#details-title", "shop/"+markup)
	if found := d.Evaluate("[window.injected, document.querySelectorAll('b, img[src=x]').length]"); found != ",0" {
		t.Errorf("a text has become markup: %s", found)
	}
}

func TestThePageSaysWhatItCannotShowInABrowser(t *testing.T) {
	s := newShop(t)
	d := s.openDashboard()
	d.Await("#freshness", "Live")
	if address := d.Evaluate("location.href + document.cookie"); address != d.origin() {
		t.Errorf("the address or a cookie keeps the token: %s", address)
	}

	reconnect := s.cutOff()
	d.Await("#notices", "The API server cannot be read", "as it was at")
	d.Await("#freshness", "Stale")
	d.Await(row("shop/database"), "Healthy")
	d.screenshot("unreachable")
	s.setSecondNode(fails(v1alpha1.ConditionReady, v1alpha1.ReasonHeartbeatExpired, "changed during the outage"))
	reconnect()
	d.Await("#problems", "changed during the outage")
	d.Await("#freshness", "Live")

	d.Visit(d.origin() + "?search=queue")
	d.Await("#volumes tbody tr:only-child", "shop/queue")
	d.Evaluate("localStorage.clear()")
	d.Visit(d.origin())
	d.Await("#notices", "This page has no valid token")
	if text := d.Text("body"); strings.Contains(text, "storage-1") || strings.Contains(text, "test-cluster") {
		t.Errorf("without the token the page shows: %s", text)
	}
	d.Visit(d.address)
	d.Await("#freshness", "Live")
	d.stop()
	d.Await("#notices", "kubectl distort dashboard does not answer", "as it was at")

	must(t, s.Create(t.Context(), &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: "clerk"}, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{v1alpha1.GroupVersion.Group}, Resources: []string{"*"}, Verbs: []string{"list", "watch"}},
		{APIGroups: []string{""}, Resources: []string{"persistentvolumeclaims", "persistentvolumes", "pods"}, Verbs: []string{"list"}},
	}}))
	must(t, s.Create(t.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: "clerk"},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "clerk"},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: "clerk"}},
	}))
	clerk := s.openDashboard("--as=clerk", "--namespace=web")
	clerk.Await("#notices", "You may not list: Node, Event", "You may not watch: PersistentVolumeClaim, PersistentVolume, Pod")
	clerk.Await("#volumes", "Some I/O cannot be measured", "pods/portforward")
	clerk.Await("#volumes tbody tr:only-child", "web/media")
	clerk.screenshot("permissions")
}
