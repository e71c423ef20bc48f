package kubectl_test

import (
	"testing"
	"time"
)

// What the commands change is tested beside a running manager, in package app.
func TestNothingIsRecoveredMovedOrAbandonedByMistake(t *testing.T) {
	term := open(t, server.admin)
	term.run(t, "recover").ended(t, 0, "No claimed drive or declared pool reports an orphan")
	term.run(t, "recover", "--apply", "pvc-1").ended(t, 2, `name "pvc-1"`, "nothing was changed")
	term.run(t, "recover", "--apply", "--erase").ended(t, 2, "--erase needs --apply and the names")
	term.run(t, "recover", "--filesystem", "btrfs", "a").ended(t, 2, `--filesystem "btrfs": must be`)
	term.run(t, "recover", "--filesystem", "XFS").ended(t, 2, "need the names")
	term.run(t, "recover", "--transport", "nfs").ended(t, 2, `--transport "nfs": must be`)
	open(t, server.clerk).run(t, "recover").ended(t, 2, "forbidden")

	term.run(t, "move").ended(t, 2, "exactly one node")
	term.run(t, "move", "node/"+storageNode, "--apply").ended(t, 0, "The drive "+serial+" stays", "Nothing of node "+storageNode)

	term.run(t, "abandon", "unknown", "--apply").ended(t, 0, "nothing on node unknown")
	term.run(t, "abandon", storageNode).ended(t, 1, "Would be given up", "RDMAStorageNode "+storageNode, "renews its Lease")
	term.run(t, "abandon", storageNode, "--apply").ended(t, 2, "needs --powered-off")
	term.ahead = 2 * time.Hour
	term.run(t, "abandon", storageNode, "--apply", "--powered-off").ended(t, 2, "is Ready, so it may still serve")
}
