package security

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

func TestAuthentication(t *testing.T) {
	w, ctx := watch(t), t.Context()
	w.Must(w.Evacuate(ctx, nodeA))
	w.Claim(layout.Drives()[0])
	request := func(name string, parameters map[string]string) *world.Volume {
		// Each step of an authentication gets this long, and an emulated guest that has just booted needs it.
		parameters["keep-alive-tmo"] = "30"
		return w.Request(flow.Claim{Name: name, Size: "64Mi"}, parameters)
	}
	tcp := request("tcp", map[string]string{"transport": "tcp"})
	rdma := request("rdma", map[string]string{"transport": "rdma", "authentication": "required"})
	tls := request("tls", map[string]string{"transport": "tcp", "tls": "true"})
	off := request("off", map[string]string{"transport": "tcp", "authentication": "off"})
	keyed := []*world.Volume{w.Bound(tcp), w.Bound(rdma), w.Bound(tls)}

	t.Log("each attachment has keys of its own")
	w.Start(nodeA, tcp, rdma, tls, w.Bound(off))
	w.MustAuthenticate(off, v1alpha1.ReasonAuthenticationOff)
	w.MustAdmit(nodeB, off, nodekey.Secrets{})
	earlier := map[*world.Volume]nodekey.Secrets{}
	for _, v := range keyed {
		earlier[v] = w.secrets(v)
	}
	w.restart(nodeA, tcp, rdma)

	t.Log("another guest with the admitted host's NQN needs the key of this attachment")
	for _, v := range []*world.Volume{tcp, rdma} {
		w.MustRefuse(nodeB, v, nodekey.Secrets{})
		w.MustRefuse(nodeB, v, earlier[v])
		w.MustAdmit(nodeB, v, w.secrets(v))
	}

	t.Log("TLS hides the data, and a volume that has it is not served without")
	if plain, hidden := w.writeText(tcp), !w.writeText(tls); !plain || !hidden {
		t.Errorf("text is on the wire without TLS: %t; it is hidden with TLS: %t", plain, hidden)
	}
	for _, portal := range []v1alpha1.Portal{tls.Partition.Status.Portals[0], tcp.Partition.Status.Portals[0]} {
		if err := w.ConnectAs(nodeB, tls, portal, w.secrets(tls)); err == nil {
			t.Errorf("port %d serves the volume without TLS", portal.Port)
		}
	}

	t.Log("the kernels do not show the keys")
	w.mustNotShow("sysfs", w.On(nodeA, "cat /sys/class/nvme/*/dhchap_*secret 2>&1 || true"), "Permission denied")
	const asNobody = "setpriv --reuid=65534 --regid=65534 --clear-groups "
	w.mustNotShow("configfs", w.On(storage, "for key in /sys/kernel/config/nvmet/hosts/*/dhchap_*key; do "+asNobody+"cat $key 2>&1 || true; done"), "Permission denied")
	w.mustKeepSecrets(tcp)

	t.Log("I/O resumes after a reboot of the storage node")
	for _, v := range keyed {
		w.KeepWriting(v)
	}
	w.reboot(storage)
	for _, v := range keyed {
		w.MustWriteOn(v)
	}
	w.MustRefuse(nodeB, tcp, nodekey.Secrets{})

	t.Log("and after one of the consumer")
	w.rebootUnder(keyed)

	t.Log("even if that has lost its key")
	lost := w.secrets(tcp)
	w.On(nodeA, "rm "+suite.HostKeyFile+"; sync")
	w.rebootUnder(keyed)
	w.MustRefuse(nodeB, tcp, lost)
	w.mustKeepSecrets(tcp)

	w.Must(w.CordonNode(ctx, nodeA, false))
	w.end(tcp, rdma, tls, off)
}

// secrets returns those of a volume's attachment to nodeA, and makes them canaries.
func (w *watched) secrets(v *world.Volume) nodekey.Secrets {
	w.T.Helper()
	w.MustAuthenticate(v, v1alpha1.ReasonKeysInstalled)
	a := w.Attachment(v)
	s := suite.Secrets(w.T, suite.Guest(w.T, w.Lab, nodeA), a)
	for what, secret := range map[string]string{
		"the host's secret":       strings.Split(s.Host(), ":")[2],
		"the controller's secret": strings.Split(s.Controller(), ":")[2],
		"the TLS key":             string(s.PSK(a.Status.HostNQN, v.Partition.Status.NQN).Bytes()),
		"the node's private key":  w.On(nodeA, "cat "+suite.HostKeyFile),
	} {
		w.canaries[fmt.Sprintf("%s of attachment %s to key %s", what, a.Spec.AttachmentID, a.HostPublicKey())] = secret
	}
	return s
}

// restart gives the volumes new pods, and so new attachments.
func (w *watched) restart(node string, volumes ...*world.Volume) {
	w.T.Helper()
	w.Stop(volumes...)
	w.Start(node, volumes...)
}

func (w *watched) reboot(node string) {
	w.T.Helper()
	w.Must(w.Lab.PowerOff(w.T.Context(), node))
	w.Must(w.Lab.PowerOn(w.T.Context(), node))
}

// rebootUnder reboots the node of the volumes' pods, and waits until they have their data again.
func (w *watched) rebootUnder(volumes []*world.Volume) {
	w.T.Helper()
	w.reboot(nodeA)
	for _, v := range volumes {
		// The pod's status may still be that from before.
		w.Must(w.Eventually(w.T.Context(), v.Name+" runs again", func(ctx context.Context) (string, error) {
			if _, err := w.Exec(ctx, v.Name, "true"); err != nil {
				return err.Error(), nil //nolint:nilerr // it is what is missing
			}
			return "", nil
		}))
		w.MustHaveEveryWrite(v)
		w.secrets(v)
	}
}
