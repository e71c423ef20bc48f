package suite

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/distort-io/distort/e2e/internal/repo"
)

func TestEverySuiteHasCommitsThatChooseIt(t *testing.T) {
	root, err := repo.Root()
	Must(t, err)
	all, err := choose(filepath.Join(root, "e2e"), nil)
	Must(t, err)
	all = slices.Sorted(slices.Values(append(all, "lvm/TestDrivers", "lvm/TestDrivesArePulledAndComeBack", "lvm/TestVolumes",
		"pools/TestDatasetsKeysAndImports", "pools/TestPools", "pools/TestThinVolumesAndGroups",
		"restore/TestAStorageNodeGetsAnotherAddress", "restore/TestMediaMoveAndANodeIsLost",
		"restore/TestObjectsAreRestoredFromABackup", "restore/TestVolumesAreRecoveredWithoutABackup",
		"security/TestAuthentication", "security/TestEncryption")))
	chosen := map[string]bool{"mainflow": true, "speed": true, "spdk": true, "lvm": true, "pools": true, "restore": true, "security": true}
	for i := range all {
		short := fmt.Sprintf("abc%04x", i)
		name, err := OfCommit(root, short)
		Must(t, err)
		if long, err := OfCommit(root, short+"0123456789abcdef"); err != nil || long != name || slices.Contains(notInTurn, name) {
			t.Errorf("%s chooses %s, and in full %s (%v)", short, name, long, err)
		}
		chosen[name] = true
	}
	if diff := cmp.Diff(all, slices.Sorted(maps.Keys(chosen))); diff != "" {
		t.Errorf("suites (-all +chosen):\n%s", diff)
	}
	for _, bad := range []string{"", "HEAD", "abc", "main-branch"} {
		if name, err := OfCommit(root, bad); err == nil {
			t.Errorf("%q chooses %s, want an error", bad, name)
		}
	}
}

func TestEveryShortSuiteExistsAndHasItsTurn(t *testing.T) {
	root, err := repo.Root()
	Must(t, err)
	var chosen []string
	for i := range short {
		name, err := ShortOfCommit(fmt.Sprintf("%07x", i))
		Must(t, err)
		chosen = append(chosen, name)
	}
	if found, err := choose(filepath.Join(root, "e2e"), chosen); err != nil || !slices.Equal(found, short) {
		t.Errorf("the commits choose %v (%v), want %v", chosen, err, short)
	}
}
