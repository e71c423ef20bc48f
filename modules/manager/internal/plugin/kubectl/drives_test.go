package kubectl_test

import (
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestANetworkDiskOfACloudIsClaimedOnlyByItsSerialNumber(t *testing.T) {
	const network, local = "vol22222222222222222", "SN-LOCAL"
	for serial, model := range map[string]string{network: "Amazon Elastic Block Store", local: "Amazon EC2 NVMe Instance Storage"} {
		d := device(serial, nil).(*v1alpha1.NVMeDevice)
		d.Spec.Model = model
		create(t, d)
	}
	term := open(t, server.viewer)
	term.run(t, "discover").ended(t, 0, "it is a network disk of the cloud", "claim --all and autoClaim leave it out")
	term.run(t, "claim", network).ended(t, 0, network, "Add --apply")
	all := term.run(t, "claim", "--all")
	all.ended(t, 0, local, "Add --apply")
	if strings.Contains(all.out, network) {
		t.Errorf("claim --all would take the network disk:\n%s", all.out)
	}
}

func TestDiscoverWarnsOfAVolatileWriteCache(t *testing.T) {
	consumer := device("SN-CONSUMER", nil).(*v1alpha1.NVMeDevice)
	consumer.Status.VolatileWriteCache = true
	create(t, consumer)
	create(t, device("SN-PROTECTED", nil))
	open(t, server.viewer).run(t, "discover").ended(t, 0, "These drives have a volatile write cache: SN-CONSUMER.", "agent.keepWriteCaches")
}
