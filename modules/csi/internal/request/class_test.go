package request_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/request"
)

func TestARefusalNamesAllFaultsOfAClass(t *testing.T) {
	const linstor = "linstor.csi.linbit.com/"
	for name, c := range map[string]struct {
		class  map[string]string
		says   []string
		spares string
	}{
		"Mayastor": {
			map[string]string{"repl": "3", "protocol": "nvmf", "ioTimeout": "60", "local": "true"},
			[]string{`"protocol": use transport`, `"ioTimeout": use keep-alive-tmo`, `"local": use prefer-pod-node`}, "repl",
		},
		"Longhorn": {
			map[string]string{"numberOfReplicas": "5", "staleReplicaTimeout": "30", "fromBackup": "", "fsType": "btrfs", "dataEngine": "v2", "migratable": "true"},
			[]string{`replicas "5": want 1 to 3`, "use replace-replica-after", "dataSource", `"btrfs"`, `"dataEngine", "migratable": remove`}, "want one of",
		},
		"LINSTOR": {
			map[string]string{linstor + "autoPlace": "2", "storagePool": "fast", "property." + linstor + "DrbdOptions/auto-quorum": "suspend-io"},
			[]string{`autoPlace": use replicas`, `"storagePool": use drive-selector`, `auto-quorum": remove`}, "suspend-io",
		},
		"faults of every kind": {
			map[string]string{"transprot": "tcp", "tls": "maybe", "compression": "lz4", "queue-size": "8", "nr-io-queues": "0", "node-selector": "(", "replicas": "2", "ctrl-loss-tmo": "5"},
			[]string{"transprot", "maybe", "compression", "queue-size", "nr-io-queues", "node-selector", "ctrl-loss-tmo"}, "\n",
		},
		"a mistyped backend is no fault of its parameters": {map[string]string{"target-backend": "zsf", "compression": "lz4"}, []string{`"zsf"`}, "compression"},
	} {
		got := request.CheckClass(c.class, nil, defaults).ParameterError
		if slices.ContainsFunc(c.says, func(part string) bool { return !strings.Contains(got, part) }) || strings.Contains(got, c.spares) {
			t.Errorf("%s: got %s; want %q and not %q", name, got, c.says, c.spares)
		}
	}
}
