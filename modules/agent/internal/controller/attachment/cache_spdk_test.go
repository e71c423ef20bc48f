package attachment_test

import (
	"testing"

	"github.com/distort-io/distort/modules/agent/internal/agenttest"
	"github.com/distort-io/distort/modules/agent/internal/agenttest/scenario"
	"github.com/distort-io/distort/modules/agent/internal/host/pci"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/nvmeof/nvmeoftest/spdkfake"
)

const spdkSlot = "0000:00:04.0"

// spdkNode is a storage node with one attached volume of SPDK.
type spdkNode struct {
	*scenario.World
	agent      *scenario.Agent
	volume     *v1alpha1.NVMePartition
	attachment *v1alpha1.NVMeVolumeAttachment
}

func newSPDKNode(t *testing.T, kind spdkfake.WriteCache) *spdkNode {
	t.Helper()
	n := &spdkNode{World: scenario.NewSPDKWorld(t)}
	n.Node.Caches = &agenttest.Caches{Dir: t.TempDir(), Boot: "first"}
	n.Node.SPDK.SetWriteCache(spdkSlot, kind)
	n.agent, n.volume = n.Exported()
	n.attachment = n.Node.Attachment(n.volume, scenario.Consumer)
	n.Create(n.attachment)
	n.settle()
	return n
}

func (n *spdkNode) settle() {
	n.agent.MustSettle()
	n.Reload(n.attachment)
}

func (n *spdkNode) accessReady() string {
	return scenario.Condition(n.attachment.Status.Conditions, v1alpha1.ConditionAccessReady)
}

func (n *spdkNode) restartAgent() { n.agent = n.Boot() }

func (n *spdkNode) restartSPDK() { n.Node.SPDK.Restart() }

func (n *spdkNode) losePower() {
	n.Node.Reboot()
	n.Node.Caches.Boot += "+"
	n.restartAgent()
}

func (n *spdkNode) replug() {
	n.restartSPDK() // the fake has no other way to lose a drive
	n.Node.Sysfs.Add(spdkSlot, "0x010802", pci.NVMe, "7")
}

func (n *spdkNode) shutDown() error {
	volatile, err := n.agent.Exporter.ListVolatile(n.T.Context())
	n.Must(err)
	return n.agent.Exporter.FlushForShutdown(n.T.Context(), volatile)
}

func (n *spdkNode) rebootInOrder() {
	before := n.Node.SPDK.Flushes(spdkSlot)
	n.Must(n.shutDown())
	if n.Node.SPDK.Flushes(spdkSlot) == before {
		n.T.Error("the drive was not flushed")
	}
	if n.Admits(n.attachment, n.volume) {
		n.T.Error("the host can write after the flush")
	}
	n.losePower()
}

func TestAHostOfSPDKGoesOnOnlyIfNoWriteCanHaveBeenLost(t *testing.T) {
	for name, test := range map[string]struct {
		kind    spdkfake.WriteCache
		happens func(*spdkNode)
		goesOn  bool
	}{
		"a power loss with the cache off":      {spdkfake.CacheSwitchable, (*spdkNode).losePower, true},
		"a power loss without a cache":         {spdkfake.CacheAbsent, (*spdkNode).losePower, true},
		"a replugged drive with the cache off": {spdkfake.CacheSwitchable, (*spdkNode).replug, true},
		"a power loss":                         {spdkfake.CacheFixed, (*spdkNode).losePower, false},
		"a power loss with a hidden cache":     {spdkfake.CacheHidden, (*spdkNode).losePower, false},
		"a replugged drive":                    {spdkfake.CacheFixed, (*spdkNode).replug, false},
		"the agent restarts":                   {spdkfake.CacheFixed, (*spdkNode).restartAgent, true},
		"SPDK restarts":                        {spdkfake.CacheFixed, (*spdkNode).restartSPDK, true},
		"an orderly reboot":                    {spdkfake.CacheFixed, (*spdkNode).rebootInOrder, true},
		"a cancelled shutdown": {spdkfake.CacheFixed, func(n *spdkNode) {
			n.Must(n.shutDown())
			n.restartAgent()
		}, true},
		"a replugged drive after an orderly reboot": {spdkfake.CacheFixed, func(n *spdkNode) {
			n.rebootInOrder()
			n.settle()
			n.replug()
		}, false},
		"a shutdown after SPDK has lost the drive": {spdkfake.CacheFixed, func(n *spdkNode) {
			n.restartSPDK()
			if n.shutDown() == nil {
				n.T.Error("the error is hidden")
			}
			n.losePower()
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			n := newSPDKNode(t, test.kind)
			before := n.attachment.Status.WriteCache
			volatile := test.kind == spdkfake.CacheFixed || test.kind == spdkfake.CacheHidden
			if (before != "") != volatile {
				t.Errorf("the write cache is %q", before)
			}

			test.happens(n)
			n.settle()
			if !test.goesOn {
				if n.accessReady() != "False/WriteCacheLost" || n.Admits(n.attachment, n.volume) {
					t.Fatalf("AccessReady is %s; exports %+v", n.accessReady(), n.States())
				}
				n.attachment.Status.AcceptedLoss = before
				n.Must(n.agent.Client.Status().Update(t.Context(), n.attachment))
				n.settle()
			}
			if n.accessReady() != "True/Granted" || !n.Admits(n.attachment, n.volume) {
				t.Errorf("AccessReady is %s; exports %+v", n.accessReady(), n.States())
			}
			if after := n.attachment.Status.WriteCache; (after == before) != test.goesOn {
				t.Errorf("the write cache was %q, and is %q", before, after)
			}
		})
	}
}

func TestAnAttachmentLearnsThatADriveOfSPDKHasBecomeVolatile(t *testing.T) {
	n := newSPDKNode(t, spdkfake.CacheSwitchable)
	n.Node.SPDK.SetWriteCache(spdkSlot, spdkfake.CacheFixed)
	_, err := n.agent.ReconcilePartition(n.volume)
	n.Must(err)
	if len(n.agent.Exporter.Lost()) == 0 {
		t.Error("the attachment is not reconciled")
	}
	n.settle()
	if n.accessReady() != "True/Granted" || n.attachment.Status.WriteCache == "" {
		t.Errorf("the status is %+v", n.attachment.Status)
	}
}

func TestAFenceFlushesAVolatileDriveOfSPDK(t *testing.T) {
	n := newSPDKNode(t, spdkfake.CacheFixed)
	before := n.Node.SPDK.Flushes(spdkSlot)
	n.Delete(n.attachment)
	n.agent.MustSettle()
	if n.Node.SPDK.Flushes(spdkSlot) == before {
		t.Error("the drive was not flushed")
	}
}
