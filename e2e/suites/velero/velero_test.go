// Package velero runs the commands of docs/operations/backup.md with the real Velero, and SeaweedFS for S3.
package velero

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// shop is the application of that page: a replicated filesystem, a shared one, a raw volume, and a partition that is migrated to get snapshots.
type shop struct {
	*world.World
	files, uploads, raw, moved *world.Volume
}

// classes are by the name of their claim.
var classes = map[string]map[string]string{
	"files":   {"volume-manager": "lvm-thin", "transport": "tcp", "keep-alive-tmo": "15", "replicas": "2"},
	"uploads": {"volume-manager": "lvm-thin", "transport": "tcp", "keep-alive-tmo": "15"},
	"raw":     suite.Thin.Class("tcp", ""),
	"moved":   {"transport": "tcp", "keep-alive-tmo": "15"},
}

func TestVelero(t *testing.T) {
	s, ctx := shop{World: world.OpenForReplicas(t, "shop")}, t.Context()
	stop, err := s.Lab.ServeS3(ctx, suite.Prepared(t, prepare.StepS3))
	s.Must(err)
	defer func() { s.Must(stop(ctx)) }()
	_, err = s.Lab.Push(ctx, prepare.StepVeleroImage, prepare.Artifacts{prepare.StepVeleroImage: suite.Prepared(t, prepare.StepVeleroImage)})
	s.Must(err)
	s.EnableSnapshots()
	s.Configure(world.SharedVolumes)
	s.install()
	s.ProvideApart(suite.Thin, suite.Partition)
	request := func(c flow.Claim) *world.Volume { return s.Request(c, classes[c.Name]) }
	s.files, s.raw, s.moved = request(flow.Claim{Name: "files", Size: "50Mi"}), request(flow.Claim{Name: "raw", Size: "10M", Block: true}), request(flow.Claim{Name: "moved", Size: "16Mi"})
	s.uploads = request(flow.Claim{Name: "uploads", Size: "16Mi", AccessMode: corev1.ReadWriteMany})
	s.Start(world.NodeA, s.volumes()...)
	s.migrate()

	t.Log("CSI snapshots; the namespace is deleted")
	first := s.write()
	s.run("backup create shop-local --include-namespaces shop --wait")
	s.write()
	s.deleteNamespace()
	s.run("restore create --from-backup shop-local --wait")
	s.mustHave(first)

	t.Log("objects only; etcd is wiped, and the drives are kept")
	s.migrate()
	s.run("backup create distort --wait --include-resources " +
		"nvmedeviceclaims,nvmepartitions,storagenodes,volumes.storage.distort.io,volumemirrors,snapshots.storage.distort.io,volumeimports")
	s.run("backup create shop-objects --include-namespaces shop --snapshot-volumes=false --wait")
	latest := s.write()
	s.On(world.NodeA, "sync")
	s.In(s.raw.Name, "dd if=/dev/null of="+flow.DevicePath+" conv=notrunc,fsync") // sync writes a raw device's pages, but sends it no flush
	s.loseCluster(false, "distort", "shop-objects", "shop-local")
	s.run("restore create --from-backup distort --wait")
	s.UntilDistort("restored without its PersistentVolume", 4, "recover")
	s.UntilKubectl("true true true true true", "get", "snapshots.storage.distort.io", "-o", "jsonpath={.items[*].status.readyToUse}")
	s.Distort("recover", "--apply")
	for mirror := range strings.FieldsSeq(s.Kubectl("get", "volumemirrors", "-o", "jsonpath={.items[*].metadata.name}")) {
		s.Distort("use-replica", mirror, "--apply", s.Kubectl("get", "volumemirror", mirror, "-o", "jsonpath={.status.replicas[0].name}"))
	}
	s.run("restore create --from-backup shop-objects --wait")
	s.mustHave(latest)

	t.Log("the snapshots of the deleted volumes have come through that")
	s.deleteNamespace()
	s.run("restore create --from-backup shop-local --wait")
	s.mustHave(first)

	t.Log("the data mover; cluster and drives are wiped")
	s.migrate()
	moved := s.write()
	s.run("backup create shop-s3 --include-namespaces shop --snapshot-move-data --wait")
	s.loseCluster(true, "shop-s3")
	s.ProvideApart(suite.Thin, suite.Partition)
	s.run("restore create --from-backup shop-s3 --wait")
	s.mustHave(moved)

	s.Kubectl("delete", "--namespace=velero", "deployment/velero", "daemonset/node-agent")
	s.Finish(s.volumes()...)
}

func (s shop) volumes() []*world.Volume { return []*world.Volume{s.files, s.uploads, s.raw, s.moved} }

// migrate follows each restore too, which gives the claim a partition again. It also waits for all replicas.
func (s shop) migrate() {
	s.Distort("migrate", "--namespace="+s.Namespace, s.moved.Claim, "--backend=lvm-thin", "--apply")
	s.Await(s.Bound(s.files), "has all its replicas", flow.Replicated)
}

func (s shop) velero(args ...string) string {
	s.T.Helper()
	out, err := command.Runner{}.With("KUBECONFIG="+s.Lab.Kubeconfig()).Output(s.T.Context(), filepath.Join(suite.Prepared(s.T, prepare.StepVelero), "velero"), args...)
	s.Must(err)
	return out
}

// run runs a command of the page. Velero's exit code does not say how a backup or restore has ended.
func (s shop) run(line string) {
	s.T.Helper()
	page, err := os.ReadFile("../../../docs/operations/backup.md")
	if s.Must(err); !strings.Contains(strings.ReplaceAll(string(page), "\\\n  ", ""), "velero "+line+"\n") {
		s.T.Fatalf("the page lacks: velero %s", line)
	}
	if out := s.velero(strings.Fields(line)...); !strings.Contains(out, "with status: Completed.") {
		s.T.Fatalf("velero %s: %s", line, out)
	}
}

func (s shop) install() {
	s.velero("install", "--crds-only")
	s.Kubectl("apply", "--filename=testdata/velero.yaml")
	s.Kubectl("create", "secret", "generic", "s3", "--namespace=velero",
		fmt.Sprintf("--from-literal=key=[default]\naws_access_key_id=%s\naws_secret_access_key=%[1]s\n", lab.S3Key))
	s.velero("backup-location", "create", "default", "--default", "--provider=aws", "--bucket="+lab.S3Bucket, "--credential=s3=key",
		"--config=region=lab,s3ForcePathStyle=true,s3Url="+lab.S3URL)
	s.UntilKubectl("Available", "get", "backupstoragelocation/default", "--namespace=velero", "-o", "jsonpath={.status.phase}")
}

// loseCluster returns when a new cluster has DISTORT, the classes and Velero, and knows these backups.
func (s shop) loseCluster(wipeDrives bool, backups ...string) {
	s.LoseCluster(wipeDrives)
	s.install()
	for claim, parameters := range classes {
		s.Must(s.CreateClass(s.T.Context(), flow.Class{Name: "shop-" + claim, Parameters: parameters}))
	}
	for _, name := range backups {
		s.UntilKubectl("Completed", "get", "backups.velero.io/"+name, "--namespace=velero", "--ignore-not-found", "-o", "jsonpath={.status.phase}")
	}
}

func (s shop) deleteNamespace() {
	s.Kubectl("delete", "namespace", s.Namespace, "--wait=false")
	s.UntilKubectl("", "get", "namespace", s.Namespace, "--ignore-not-found", "-o", "name")
	s.UntilKubectl("", "get", "persistentvolumes", "-o", `jsonpath={.items[?(@.spec.persistentVolumeReclaimPolicy=="Delete")].metadata.name}`)
}

// write returns the checksums of new data, which it does not flush.
func (s shop) write() string {
	for _, v := range s.volumes() {
		s.In(v.Name, "head -c 2097152 /dev/urandom >"+dataOf(v))
	}
	return s.sums()
}

func (s shop) sums() string {
	var sums []string
	for _, v := range s.volumes() {
		sums = append(sums, s.In(v.Name, "sha256sum "+dataOf(v)))
	}
	return strings.Join(sums, ", ")
}

func dataOf(v *world.Volume) string {
	if v.Block {
		return flow.DevicePath
	}
	return world.File
}

func (s shop) mustHave(want string) {
	s.T.Helper()
	for _, v := range s.volumes() {
		s.Must(s.WaitRunning(s.T.Context(), v.Name, world.NodeA))
	}
	if got := s.sums(); got != want {
		s.T.Fatalf("the restored pods read %s, want %s", got, want)
	}
}
