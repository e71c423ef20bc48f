package pools

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/zpool"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// secondPool takes the steps of docs/operations/zfs.md beside a pod that writes to the first pool.
func secondPool(t *testing.T, w *world) {
	const other = "second"
	ctx, owner := t.Context(), &v1alpha1.StorageNode{ObjectMeta: metav1.ObjectMeta{Name: w.node}}
	declare := func(cordoned []string, guids ...string) error {
		text, err := json.Marshal(map[string]map[string][]string{"spec": {"authoritativePoolGUIDs": guids, "cordonedPoolGUIDs": cordoned}})
		suite.Must(t, err)
		return w.Client().Patch(ctx, owner, client.RawPatch(client.Merge.Type(), text))
	}
	until := func(what string, is func(v1alpha1.PoolStatus) bool) {
		t.Helper()
		suite.Must(t, w.Eventually(ctx, "the second pool "+what, func(ctx context.Context) (string, error) {
			err := w.Client().Get(ctx, client.ObjectKeyFromObject(owner), owner)
			if err != nil || slices.ContainsFunc(owner.Status.Pools, func(p v1alpha1.PoolStatus) bool { return p.Name == other && is(p) }) {
				return "", err
			}
			return fmt.Sprintf("%+v", owner.Status.Pools), nil
		}))
	}
	// A new pod needs its volume exported to its node.
	goesTo := func(claim, guid string) {
		t.Helper()
		if v := w.provision(t, flow.Claim{Name: claim, Size: "64Mi"}); string(v.Spec.PoolGUID) != guid {
			t.Errorf("volume %s is on pool %s, want %s", claim, v.Spec.PoolGUID, guid)
		}
		w.start(t, claim, second)
		w.mustHave(t, source, first, w.write(t, source))
		suite.Must(t, w.DeletePod(ctx, claim))
	}

	guid, err := zpool.Create(ctx, w.storage, other, "8G")
	suite.Must(t, err)
	suite.Must(t, w.Kill(ctx, "distort-agent"))
	goesTo("undeclared", w.guid)
	if left, err := zpool.Datasets(ctx, w.storage, other); err != nil || len(left) > 0 {
		t.Errorf("the pool that is not declared has %v, %v", left, err)
	}

	suite.Must(t, declare(nil, w.guid, guid))
	until("is ready", func(p v1alpha1.PoolStatus) bool { return p.Ready })
	goesTo("added", guid)

	until("is in use", func(p v1alpha1.PoolStatus) bool { return p.InUse })
	if err := declare(nil, w.guid); err == nil || !strings.Contains(err.Error(), "a pool that holds volumes") {
		t.Fatalf("the removal of a pool in use: %v", err)
	}
	suite.Must(t, declare([]string{guid}, w.guid, guid))
	goesTo("cordoned", w.guid)
	suite.Must(t, w.DeleteClaim(ctx, "added"))
	until("is not in use", func(p v1alpha1.PoolStatus) bool { return !p.InUse })
	suite.Must(t, declare(nil, w.guid))
	suite.Must(t, zpool.Destroy(ctx, w.storage, other))

	w.mustHave(t, source, first, w.write(t, source))
	suite.Must(t, w.DeleteClaim(ctx, "undeclared"))
	suite.Must(t, w.DeleteClaim(ctx, "cordoned"))
}
