package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

func TestIncompleteRestores(t *testing.T) {
	world.ForEachBackend(t, "e2e-incomplete",
		world.Scenario{Name: "the format record is outdated", Fits: world.Block, Run: outdatedFormatRecord},
		world.Scenario{Name: "the PersistentVolume is left out, and then has the UID of its former claim", Run: withoutPersistentVolume},
		world.Scenario{Name: "a claim was rebound to an older volume", Run: rebound},
	)
}

func objectOf(v *world.Volume) client.Object {
	if v.Pooled != nil {
		return v.Pooled
	}
	return v.Partition
}

func outdatedFormatRecord(w *world.World, b suite.Backend) {
	for filesystem, record := range map[string]string{"xfs": "null", "ext4": `{"formattedAt":null}`} {
		v := w.Create(b, filesystem, "tcp", filesystem, "32Mi")
		w.Start(world.NodeA, v)
		sum := w.Write(v)
		w.Stop(v)
		w.Must(w.Client().Status().Patch(w.T.Context(), objectOf(v), client.RawPatch(types.MergePatchType, []byte(`{"status":{"filesystem":`+record+`}}`))))
		w.Start(world.NodeB, v)
		w.MustHave(v, sum)
		w.Remove(v)
	}
}

func withoutPersistentVolume(w *world.World, b suite.Backend) {
	ctx, v := w.T.Context(), w.Create(b, "data", "tcp", "ext4", "32Mi")
	w.Start(world.NodeA, v)
	sum := w.Write(v)
	w.Stop(v)
	pv, claim := w.Unbind(v)
	w.Lose(objectOf(v))
	claim.Spec.VolumeName = ""
	w.Must(errors.Join(w.Client().Create(ctx, claim.DeepCopy()), w.Client().Create(ctx, objectOf(v))))
	_, err := w.WaitEvent(ctx, "PersistentVolumeClaim", v.Claim, "RestoredVolumeUnused", "recover --apply "+v.Volume)
	w.Must(err)
	w.Distort("recover", "--apply", v.Volume)
	w.Must(w.DeleteClaim(ctx, v.Claim))

	patch := func(spec string) {
		w.Must(w.Client().Patch(ctx, pv, client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))))
	}
	patch(fmt.Sprintf(`{"persistentVolumeReclaimPolicy":"Delete","claimRef":{"uid":%q}}`, pv.Spec.ClaimRef.UID))
	w.Must(w.Eventually(ctx, "the deletion is refused", func(ctx context.Context) (string, error) {
		var events corev1.EventList
		err := w.Client().List(ctx, &events, client.MatchingFields{"involvedObject.name": v.Volume})
		if slices.ContainsFunc(events.Items, func(e corev1.Event) bool { return strings.Contains(e.Message, "remove spec.claimRef.uid") }) {
			return "", err
		}
		return "no event says so", err
	}))
	patch(`{"claimRef":{"uid":null}}`)
	// Until Kubernetes has seen that, it would give the claim a new volume.
	w.UntilKubectl("Available", "get", "persistentvolume", v.Volume, "-o", "jsonpath={.status.phase}")
	w.Must(w.Client().Create(ctx, claim))
	w.Start(world.NodeB, v)
	w.MustHave(v, sum)
	w.Remove(v)
}

// The class has the parameters of Longhorn's encrypted classes.
func TestAClassNamesASecretForTheSidecars(t *testing.T) {
	w, ctx := world.Open(t, "e2e-secrets"), t.Context()
	b := w.Backends(world.Block)[0]
	w.Provide(b)
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.Namespace, Name: "crypto"}, StringData: map[string]string{"CRYPTO_KEY_VALUE": "a passphrase"}}
	w.Must(client.IgnoreAlreadyExists(w.Client().Create(ctx, secret)))
	class := b.Class("tcp", "ext4")
	class["encrypted"] = "true"
	for _, call := range []string{"provisioner", "node-stage", "node-publish"} {
		class["csi.storage.k8s.io/"+call+"-secret-name"], class["csi.storage.k8s.io/"+call+"-secret-namespace"] = secret.Name, secret.Namespace
	}
	v := w.Request(flow.Claim{Name: "data", Size: "32Mi"}, class)
	_, err := w.WaitEvent(ctx, "PersistentVolumeClaim", v.Claim, "ProvisioningFailed", "forbidden")
	w.Must(err)
	for _, command := range [][]string{{"preflight"}, {"explain", "-n", w.Namespace, v.Claim}} {
		if said := w.Distort(command...); !strings.Contains(said, "provisioner-secret-") || !strings.Contains(said, "csiController.secrets") {
			t.Errorf("%v says:\n%s", command, said)
		}
	}
	w.Configure("csiController.secrets={crypto}")
	w.Start(world.NodeA, w.Bound(v))
	w.Finish(v)
}
