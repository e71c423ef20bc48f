package node_test

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"golang.org/x/sys/unix"
	"google.golang.org/grpc/codes"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/node"
	"github.com/distort-io/distort/modules/csi/internal/node/formatonce"
	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/initiator"
	"github.com/distort-io/distort/modules/csi/internal/node/quiesce"
	"github.com/distort-io/distort/modules/csi/internal/node/stack/link"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
	"github.com/distort-io/distort/modules/csi/internal/request/volumecontext"
	"github.com/distort-io/distort/modules/csi/internal/share"
	"github.com/distort-io/distort/modules/csi/internal/share/layout"
)

// sharedFlags has an option for the server, and one for the clients.
const sharedFlags = "discard,nconnect=4"

// nfsMounts keeps the mounts whose dirty pages were limited, and those that were shut down.
type nfsMounts struct{ limited, shutDown []blockdev.Number }

func (n *nfsMounts) LimitDirtyPages(mount blockdev.Number) error {
	n.limited = append(n.limited, mount)
	return nil
}

func (n *nfsMounts) Shutdown(mount blockdev.Number) error {
	n.shutDown = append(n.shutDown, mount)
	return nil
}

// nfsClient uses a shared volume, at other paths than its server does.
type nfsClient struct {
	*host
	id, serverKey string
}

func clientOn(h *host) nfsClient { return nfsClient{host: h, id: "shared-" + volumeID(uid)} }

func (c nfsClient) paths() (staging, target string) {
	return c.staging() + "-client", c.target() + "-client"
}

func (c nfsClient) use() error {
	staging, target := c.paths()
	c.must(os.MkdirAll(staging, 0o750))
	capability := mountCapability("ext4", sharedFlags)
	capability.AccessMode.Mode = csi.VolumeCapability_AccessMode_MULTI_NODE_MULTI_WRITER
	published := c.encode(publishcontext.Context{
		NFSServer: netip.MustParseAddr("192.0.2.10"), TargetKey: c.serverKey, HostNQN: identity.HostNQN(nodeID), Attachment: attachment, AttachmentID: "client-1",
	})
	err := c.stage(func(r *csi.NodeStageVolumeRequest) {
		r.VolumeId, r.StagingTargetPath, r.VolumeCapability, r.PublishContext = c.id, staging, capability, published
	})
	if err != nil {
		return err
	}
	return c.publish(func(r *csi.NodePublishVolumeRequest) {
		r.VolumeId, r.StagingTargetPath, r.TargetPath, r.VolumeCapability, r.PublishContext = c.id, staging, target, capability, published
	})
}

func (c nfsClient) leave() {
	c.t.Helper()
	staging, target := c.paths()
	_, err := c.server().NodeUnpublishVolume(c.t.Context(), &csi.NodeUnpublishVolumeRequest{VolumeId: c.id, TargetPath: target})
	c.must(err)
	_, err = c.server().NodeUnstageVolume(c.t.Context(), &csi.NodeUnstageVolumeRequest{VolumeId: c.id, StagingTargetPath: staging})
	c.must(err)
}

// wantMounted checks that the only mounts are the client's two.
func (c nfsClient) wantMounted(secrets nodekey.Secrets) {
	c.t.Helper()
	want, m := "192.0.2.10:"+share.ExportOf(identity.SharedUID(uid), "client-1", secrets).Path, c.fs.Mounts()
	if len(m) != 2 || m[0].Source != want || m[1].Source != want {
		c.t.Fatalf("mounts %v, want two of %s", m, want)
	}
	if !slices.Contains(c.nfs.limited, m[0].Number) {
		c.t.Errorf("the dirty pages of %v are not limited", m[0])
	}
}

// useAsServer stages and publishes the volume for the pod of its NFS server.
func (h *host) useAsServer() {
	h.t.Helper()
	capability, attributes := mountCapability("ext4", sharedFlags, "ro"), volumecontext.Context{ForNFSServer: true}.Encode()
	h.must(h.stage(func(r *csi.NodeStageVolumeRequest) { r.VolumeCapability, r.VolumeContext = capability, attributes }))
	h.must(h.publish(func(r *csi.NodePublishVolumeRequest) { r.VolumeCapability, r.VolumeContext = capability, attributes }))
}

func TestAClientMountsOnceWhereverTheDriverIsKilled(t *testing.T) {
	eachKill(t, nothing, func(h *host) error { return clientOn(h).use() }, func(_ *testing.T, h *host) {
		c := clientOn(h)
		h.must(c.use())
		c.wantMounted(nodekey.Secrets{})
		c.leave()
		h.wantNothing()
	})
}

func TestAClientOfAMirrorHasNoMirror(t *testing.T) {
	c := nfsClient{host: newHost(t), id: handle.Handle{Kind: handle.VolumeMirror, Name: "pvc-1", UID: uid, Shared: true}.String()}
	c.must(c.use())
	c.wantMounted(nodekey.Secrets{})
	if want := "hostname " + share.ClientName(nodeID); !slices.Contains(c.ops, want) {
		t.Errorf("effects %q, want %q", c.ops, want)
	}
	c.leave()
	c.wantNothing()
}

func TestANodeThatGoesDownGivesUpOnlyASilentServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := clientOn(newHost(t))
		c.must(c.use())
		c.stacks().FailFast(t.Context())
		if len(c.nfs.shutDown) > 0 {
			t.Error("a mount is shut down although its server answers")
		}
		hang(t, &c.fs.Fault, "statfs ", "")
		c.stacks().FailFast(t.Context())
		if want := []blockdev.Number{c.fs.Mounts()[0].Number}; !slices.Equal(c.nfs.shutDown, want) {
			t.Errorf("shut down: %v, want %v", c.nfs.shutDown, want)
		}
	})
}

func TestAClientNeverGetsTheDevice(t *testing.T) {
	h := newHost(t)
	wantCode(t, h.stage(func(r *csi.NodeStageVolumeRequest) { r.VolumeId = clientOn(h).id }), codes.FailedPrecondition)
	h.wantNothing()
}

func TestTheServerLeavesItsNodeAndAClientStays(t *testing.T) {
	h := newHost(t)
	h.useAsServer()
	if m := h.fs.Mounts(); !slices.Contains(m[1].Options, "rw") {
		t.Errorf("the server cannot write to %v", m[1])
	}
	c := clientOn(h)
	h.must(c.use())
	h.must(errors.Join(h.unpublish(), h.unstage()))
	c.wantMounted(nodekey.Secrets{})

	h.useAsServer()
	c.leave()
	h.must(h.unpublish())
	h.wantStaged()
}

// keyExchange answers the question of a client whether its server has its key.
type keyExchange func() (known bool, _ error)

func (e keyExchange) Exchange(context.Context, formatonce.AttachmentRef, string) (string, bool, error) {
	known, err := e()
	return "", known, err
}

// newKeys returns those of a node and of a server, and the secrets that the server derives for the node's attachment.
func newKeys(t *testing.T) (own *nodekey.Key, server string, _ nodekey.Secrets) {
	t.Helper()
	own, first := nodekey.Generate()
	other, second := nodekey.Generate()
	if err := errors.Join(first, second); err != nil {
		t.Fatal(err)
	}
	secrets, err := other.AsTarget(own.Public(), "client-1")
	if err != nil {
		t.Fatal(err)
	}
	return own, other.Public(), secrets
}

func TestAClientDerivesItsExportFromTheKeys(t *testing.T) {
	own, server, secrets := newKeys(t)
	known, away := keyExchange(func() (bool, error) { return true, nil }), keyExchange(func() (bool, error) { return false, unix.ECONNREFUSED })
	for name, keys := range map[string]link.Keys{
		"the server has the key":         {Own: own, Exchange: known},
		"the API server is away":         {Own: own, Exchange: away},
		"the kernel cannot authenticate": {ForNFS: own, Exchange: known},
	} {
		t.Run(name, func(t *testing.T) {
			c := clientOn(newHost(t))
			c.keys, c.serverKey = keys, server
			c.must(c.use())
			c.wantMounted(secrets)
		})
	}
}

func TestAClientWaitsAMomentForTheServerToTakeItsKey(t *testing.T) {
	own, server, _ := newKeys(t)
	for delay, want := range map[time.Duration]error{time.Second / 2: nil, time.Hour: initiator.ErrRefused} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			keys := link.Keys{Own: own, Exchange: keyExchange(func() (bool, error) { return time.Since(start) >= delay, nil })}
			if _, err := keys.Secrets(t.Context(), attachment, "client-1", server); !errors.Is(err, want) {
				t.Errorf("a server that takes %v: %v, want %v", delay, err, want)
			}
		})
	}
}

func TestOnlyTheServerGetsTheRootOfAFilesystemThatWasShared(t *testing.T) {
	const home = ".distort-01234567"
	for want, use := range map[string]func(*host){
		"/":                   (*host).useAsServer,
		"/" + home + "/files": func(h *host) { h.must(errors.Join(h.stage(), h.publish())) },
	} {
		h := newHost(t)
		if err := unix.Setxattr(h.staging(), layout.Marker, []byte(home), 0); err != nil {
			t.Skipf("the marker needs CAP_SYS_ADMIN and a filesystem with trusted attributes: %v", err)
		}
		h.must(os.MkdirAll(filepath.Join(h.staging(), home, "files"), 0o700))
		use(h)
		use(h)
		if m := h.fs.Mounts(); len(m) != 2 || m[1].Root != want {
			t.Errorf("mounts %+v, want the pod to have %s", m, want)
		}
		h.must(errors.Join(h.unpublish(), h.unstage()))
		h.wantNothing()
	}
}

type expansionAnswers chan v1alpha1.Expansion

func (e expansionAnswers) AnswerExpansion(_ context.Context, _ *v1alpha1.NVMeVolumeAttachment, answer v1alpha1.Expansion) error {
	e <- answer
	return nil
}

func askedToExpand(request string) *v1alpha1.NVMeVolumeAttachment {
	a := &v1alpha1.NVMeVolumeAttachment{}
	a.Annotations = map[string]string{v1alpha1.ExpandRequestAnnotation: request}
	a.Spec.VolumeRef = v1alpha1.VolumeReference{Kind: v1alpha1.KindNVMePartition, Namespace: "distort-system", Name: "pvc-1", UID: uid}
	return a
}

func TestTheFilesystemOfAServerIsExpandedOnRequest(t *testing.T) {
	request := fmt.Sprint(newSize, "/1")
	for name, test := range map[string]struct {
		prepare func(*host)
		says    string
		size    int64
	}{
		"staged":               {(*host).useAsServer, "", newSize},
		"not staged yet":       {func(*host) {}, "", 0},
		"the expansion failed": {func(h *host) { h.useAsServer(); h.fs.Fault = func(string) error { return unix.EIO } }, "input/output error", oldSize},
	} {
		t.Run(name, func(t *testing.T) {
			h, answers := newHost(t), make(expansionAnswers)
			test.prepare(h)
			h.growTarget()
			(&node.Expansions{Server: h.server(), Answers: answers}).Observe(t.Context(), askedToExpand(request))
			got := <-answers
			if got.Request != request || (got.Error == "") != (test.says == "") || !strings.Contains(got.Error, test.says) || strings.Contains(got.Error, "rpc error") {
				t.Errorf("answer %+v, want the error %q", got, test.says)
			}
			if size := h.filesystemSize(); size != test.size {
				t.Errorf("the filesystem has %d bytes, want %d", size, test.size)
			}
		})
	}
}

// The requests name no size, so they are answered without a volume.
func TestEachRequestToExpandIsAnsweredOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		answers := make(expansionAnswers, 10)
		expansions, old := &node.Expansions{Answers: answers}, askedToExpand("before the restart")
		old.Status.Expansion = &v1alpha1.Expansion{Request: "before the restart"}
		for _, a := range []*v1alpha1.NVMeVolumeAttachment{askedToExpand(""), old, askedToExpand("first"), askedToExpand("first"), askedToExpand(""), askedToExpand("second")} {
			expansions.Observe(t.Context(), a)
			synctest.Wait()
		}
		close(answers)
		var got []string
		for answer := range answers {
			got = append(got, answer.Request)
		}
		if want := []string{"first", "second"}; !slices.Equal(got, want) {
			t.Errorf("answered %q, want %q", got, want)
		}
	})
}

type located chan handle.Handle

func (l located) Locate(_ context.Context, volume handle.Handle) (quiesce.Target, error) {
	l <- volume
	return quiesce.Target{}, nil
}

func TestAClientSendsOneRequestToEachServerThatStarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		requests, later := make(located, 10), metav1.NewTime(noon.Add(time.Minute))
		reconnects, a := &node.Reconnects{Stacks: requests}, &v1alpha1.NVMeVolumeAttachment{}
		a.Spec.SharedVolume = "shared-" + volumeID(uid)
		for i, step := range []struct {
			server   *v1alpha1.NFSServerStatus
			requests int
		}{
			{nil, 0},
			{&v1alpha1.NFSServerStatus{Since: metav1.NewTime(noon)}, 1},
			{&v1alpha1.NFSServerStatus{Since: metav1.NewTime(noon)}, 1},
			{&v1alpha1.NFSServerStatus{Since: later, Error: "stalled"}, 1},
			{&v1alpha1.NFSServerStatus{Since: later}, 2},
		} {
			a.Status.Server = step.server
			reconnects.Observe(t.Context(), a)
			synctest.Wait()
			if len(requests) != step.requests {
				t.Fatalf("%d requests after step %d, want %d", len(requests), i, step.requests)
			}
		}
		if volume := <-requests; volume.String() != a.Spec.SharedVolume {
			t.Errorf("a request for %s, want one for the client's mount", volume)
		}
	})
}
