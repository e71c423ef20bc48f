package controller_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc/codes"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/handle"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/nodekey"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/controller"
	"github.com/distort-io/distort/modules/csi/internal/controller/controlplanetest"
	"github.com/distort-io/distort/modules/csi/internal/node/attachment"
	"github.com/distort-io/distort/modules/csi/internal/request"
	"github.com/distort-io/distort/modules/csi/internal/request/publishcontext"
)

// These nodes announce that they can use shared volumes.
const clientA, clientB, serverNode = "nfs-client-a", "nfs-client-b", "nfs-server"

var (
	sharingNodes sync.Once
	// anyKey is the public key of these nodes, and of the servers.
	anyKey string
)

// sharing allows shared volumes. It registers the nodes before the service fills its cache.
func sharing(t *testing.T) option {
	sharingNodes.Do(func() {
		key, err := nodekey.Generate()
		if err != nil {
			t.Fatal(err)
		}
		anyKey = key.Public()
		features := strings.Join([]string{v1alpha1.FeatureSharedVolumes, v1alpha1.FeatureQuiesce, v1alpha1.FeatureUniqueNQNs}, ",")
		announce := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q,%q:%q}}}`, v1alpha1.NodeFeaturesAnnotation, features, v1alpha1.PublicKeyAnnotation, anyKey)
		for _, node := range []string{clientA, clientB, serverNode} {
			server.Consumer(t, node, 0)
			if err := server.Client().Patch(t.Context(), &storagev1.CSINode{ObjectMeta: metav1.ObjectMeta{Name: node}}, client.RawPatch(types.MergePatchType, announce)); err != nil {
				t.Fatal(err)
			}
		}
	})
	return func(o *controller.Options) { o.SharedVolumes = true }
}

func manyWriters() *csi.VolumeCapability {
	c := mountCapability()
	c.AccessMode.Mode = csi.VolumeCapability_AccessMode_MULTI_NODE_MULTI_WRITER
	return c
}

func sharedFiles(r *csi.CreateVolumeRequest) {
	r.VolumeCapabilities = []*csi.VolumeCapability{manyWriters()}
}

// sharedVolume is one that was created, with the ID of its clients and that of its server.
type sharedVolume struct {
	handle.Handle
	id, plain string
}

func (h *harness) createdShared(name string, change ...func(*csi.CreateVolumeRequest)) sharedVolume {
	h.t.Helper()
	id := h.created(name, append(change, sharedFiles)...)
	parsed, err := handle.Parse(id)
	if err != nil || !parsed.Shared {
		h.t.Fatalf("volume ID %s is not a shared handle: %v", id, err)
	}
	return sharedVolume{parsed, id, parsed.Plain().String()}
}

// attachmentOn waits until the service's cache has the attachment of a client, or of serverNode, in that state.
func (h *harness) attachmentOn(v sharedVolume, node string, is func(*v1alpha1.NVMeVolumeAttachment) bool) (found *v1alpha1.NVMeVolumeAttachment) {
	h.t.Helper()
	name := identity.SharedAttachmentName(identity.SharedUID(v.UID), node)
	if node == serverNode {
		name = identity.AttachmentName(v.UID)
	}
	shows(h, client.ObjectKey{Namespace: h.namespace, Name: name}, func(a *v1alpha1.NVMeVolumeAttachment) bool {
		found = a.DeepCopy()
		return is(a)
	})
	return found
}

func answered(a *v1alpha1.NVMeVolumeAttachment) bool { return len(a.Status.Conditions) > 0 }

// inUse publishes a volume to its server and to both clients.
func (h *harness) inUse(v sharedVolume) {
	h.t.Helper()
	h.published(v.plain, serverNode, mountCapability())
	h.published(v.id, clientA, manyWriters())
	h.published(v.id, clientB, manyWriters())
	for _, node := range []string{serverNode, clientA, clientB} {
		h.attachmentOn(v, node, answered)
	}
}

func (h *harness) wantAttachedTo(want ...string) {
	h.t.Helper()
	if got := slices.Sorted(slices.Values(h.attached())); !slices.Equal(got, want) {
		h.t.Errorf("attached to %v, want %v", got, want)
	}
}

// begin makes a call in the background, and returns what waits for its result.
func (h *harness) begin(call func(context.Context) error) (wait func() error) {
	ctx, result := h.within(enough), make(chan error, 1)
	go func() { result <- call(ctx) }()
	return func() error { return <-result }
}

func TestASharedVolumeIsAnOrdinaryOneWithAnotherID(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{}, sharing(t))
	v := h.createdShared("pvc-1")
	if again := h.createdShared("pvc-1"); again != v {
		t.Errorf("first %s, then %s", v.id, again.id)
	}
	if p := h.partitions()[0]; p.GetAccessMode() != v1alpha1.ReadWriteOnce || p.GetFilesystem() != v1alpha1.Ext4 || string(p.UID) != v.UID {
		t.Errorf("spec %+v, want ext4 with one writer", p.Spec)
	}
	_, err := h.CreateVolume(h.within(enough), createRequest("pvc-1"))
	wantError(t, err, codes.AlreadyExists)

	for id, want := range map[string]bool{v.id: true, v.plain: false} {
		r, err := h.ValidateVolumeCapabilities(h.within(enough), &csi.ValidateVolumeCapabilitiesRequest{VolumeId: id, VolumeCapabilities: []*csi.VolumeCapability{manyWriters()}})
		if h.must(err); (r.GetConfirmed() != nil) != want {
			t.Errorf("many writers of %s: %v, want confirmed: %t", id, r, want)
		}
	}
	h.must(h.delete(h.within(enough), v.id))
	if left := h.partitions(); len(left) > 0 {
		t.Errorf("not deleted: %v", left)
	}
}

func TestSharedVolumesAreRefused(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{}, sharing(t))
	v, off := h.createdShared("pvc-1"), h.replica()
	raw := h.created("pvc-2", func(r *csi.CreateVolumeRequest) {
		r.VolumeCapabilities[0].AccessType = sharedBlockCapability().AccessType
	})
	_, err := off.CreateVolume(h.within(enough), createRequest("pvc-3", sharedFiles))
	wantError(t, err, codes.FailedPrecondition, "sharedVolumes.enabled")
	for says, c := range map[string]struct {
		by         *harness
		id, node   string
		capability *csi.VolumeCapability
		code       codes.Code
	}{
		"sharedVolumes.enabled":           {off, v.id, clientA, manyWriters(), codes.FailedPrecondition},
		"cannot use shared volumes":       {h, v.id, nodeA, manyWriters(), codes.FailedPrecondition},
		"a shared volume is a filesystem": {h, v.id, clientA, sharedBlockCapability(), codes.InvalidArgument},
		"the filesystem has one writer":   {h, v.plain, clientA, manyWriters(), codes.InvalidArgument},
		"only a filesystem on a block":    {h, "shared-" + raw, clientA, manyWriters(), codes.InvalidArgument},
	} {
		_, err := c.by.publish(h.within(enough), c.id, c.node, c.capability)
		wantError(t, err, c.code, says)
	}
	h.wantAttachedTo()
}

func TestTheClaimOfAnEncryptedSharedVolumeIsWarnedOfPlainText(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{}, sharing(t))
	for claim, parameter := range map[string]string{"plain": request.ParameterAllowMultiWriter, "secret": request.ParameterTLS} {
		h.createdShared("pvc-"+claim, func(r *csi.CreateVolumeRequest) {
			r.Parameters[parameter], r.Parameters["csi.storage.k8s.io/pvc/namespace"], r.Parameters["csi.storage.k8s.io/pvc/name"] = "true", h.namespace, claim
		})
	}
	var events corev1.EventList
	h.must(server.Client().List(t.Context(), &events, client.InNamespace(h.namespace)))
	if all := events.Items; len(all) != 1 || all[0].Reason != "NFSInPlainText" || all[0].InvolvedObject.Name != "secret" {
		t.Errorf("events %+v, want one for the claim with TLS", all)
	}
}

func TestClientsAndTheServerAreAttachedIndependently(t *testing.T) {
	allow := sharing(t)
	serving := controlplanetest.Behaviour{TargetKey: v1alpha1.PublicKey(anyKey)}
	starting := serving
	starting.HoldServer = "the pod is pending"
	h := newHarness(t, starting, allow)
	v := h.createdShared("pvc-1")

	// The first client waits for the server, whose own publish goes on meanwhile.
	var values map[string]string
	admitted := h.begin(func(ctx context.Context) (err error) {
		values, err = h.publish(ctx, v.id, clientA, manyWriters())
		return err
	})
	a := h.attachmentOn(v, clientA, answered)
	h.published(v.plain, serverNode, mountCapability())
	h.stub.Become(serving)
	h.must(admitted())
	got, err := publishcontext.Decode(values)
	h.must(err)
	if got.NFSServer.String() != controlplanetest.ServiceAddress || got.TargetKey != anyKey || got.AttachmentID != a.Spec.AttachmentID || got.Attachment.UID != string(a.UID) {
		t.Errorf("publish context %v for attachment %+v", values, a.Spec)
	}
	if a.VolumeHandle() != v.Handle || a.Spec.TargetNode != identity.NFSServerName(v.Name, v.UID) || a.Spec.UniqueNQNs {
		t.Errorf("attachment %+v", a.Spec)
	}
	if again, err := h.publish(h.within(enough), v.id, clientA, manyWriters()); err != nil || !cmp.Equal(again, values) {
		t.Errorf("first %v, then %v, %v", values, again, err)
	}

	h.published(v.id, clientB, manyWriters())
	h.published(v.id, serverNode, manyWriters())
	h.wantAttachedTo(clientA, clientB, serverNode, serverNode)
	h.must(h.unpublish(h.within(enough), v.id, serverNode))
	h.must(h.unpublish(h.within(enough), v.plain, clientA))
	h.wantAttachedTo(clientA, clientB, serverNode)
	h.must(h.unpublish(h.within(enough), v.id, ""))
	h.wantAttachedTo(serverNode)
}

func TestACallThatWaitsForTheServerSaysWhy(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{HoldServer: "the pod is pending"}, sharing(t))
	v := h.createdShared("pvc-1")
	first := h.begin(func(ctx context.Context) error {
		_, err := h.publish(ctx, v.id, clientA, manyWriters())
		return err
	})
	h.attachmentOn(v, clientA, answered)
	other := h.replica(sharing(t))
	_, err := other.publish(other.untilIdle(), v.id, clientA, manyWriters())
	wantError(t, err, codes.DeadlineExceeded, v1alpha1.ReasonServerNotReady, "the pod is pending")
	wantError(t, other.unpublish(other.untilIdle(), v.id, clientA), codes.DeadlineExceeded, "the pod is pending")
	wantError(t, first(), codes.Aborted, "is being withdrawn")
	h.wantAttachedTo(clientA)
}

func TestASharedVolumeIsListedUnderBothItsIDs(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{}, sharing(t))
	first, v, unused := h.created("pvc-1"), h.createdShared("pvc-2"), h.createdShared("pvc-3")
	h.inUse(v)
	h.cacheShows(unused.Name, (*v1alpha1.NVMePartition).IsCarved)
	for most, want := range map[int32][][]string{
		0: {{first, v.plain, v.id, unused.plain}},
		1: {{first}, {v.id}, {unused.plain}},
		2: {{first}, {v.plain, v.id}, {unused.plain}},
		3: {{first, v.plain, v.id}, {unused.plain}},
	} {
		page, next := h.listed(most, "")
		pages := [][]string{page}
		for next != "" {
			page, next = h.listed(most, next)
			pages = append(pages, page)
		}
		if diff := cmp.Diff(want, pages); diff != "" {
			t.Errorf("pages of %d (-want +got):\n%s", most, diff)
		}
	}
	for id, want := range map[string][]string{v.id: {clientA, clientB}, v.plain: {serverNode}, unused.id: nil} {
		r, err := h.ControllerGetVolume(h.within(enough), &csi.ControllerGetVolumeRequest{VolumeId: id})
		h.must(err)
		if nodes := slices.Sorted(slices.Values(r.GetStatus().GetPublishedNodeIds())); r.GetVolume().GetVolumeId() != id || !slices.Equal(nodes, want) {
			t.Errorf("%s: %v, want the nodes %v", id, r, want)
		}
	}
}

func TestTheNodeOfTheServerExpandsASharedVolume(t *testing.T) {
	h := newHarness(t, controlplanetest.Behaviour{}, sharing(t))
	v, last := h.createdShared("pvc-1"), ""
	expand := func(ctx context.Context) error {
		r, err := h.expand(ctx, v.id, large, 0, manyWriters())
		if err == nil && (r.GetCapacityBytes() != large || r.GetNodeExpansionRequired()) {
			return fmt.Errorf("response %v, want %d bytes and no work for kubelet", r, large)
		}
		return err
	}
	awaitRequest := func() *v1alpha1.NVMeVolumeAttachment {
		a := h.attachmentOn(v, serverNode, func(a *v1alpha1.NVMeVolumeAttachment) bool {
			return a.Annotations[v1alpha1.ExpandRequestAnnotation] != last
		})
		last = a.Annotations[v1alpha1.ExpandRequestAnnotation]
		if !strings.HasPrefix(last, fmt.Sprint(large, "/")) {
			t.Errorf("request %q, want one for %d bytes", last, large)
		}
		return a
	}
	h.must(expand(h.within(enough))) // without a server, nobody is asked
	h.inUse(v)

	node := attachment.Client{Client: server.Client()}
	failed, a := h.begin(expand), awaitRequest()
	h.must(node.AnswerExpansion(t.Context(), a, v1alpha1.Expansion{Request: last, Error: "resize2fs has failed"}))
	wantError(t, failed(), codes.Unavailable, serverNode, "resize2fs has failed")

	expanded, a := h.begin(expand), awaitRequest()
	h.must(node.AnswerExpansion(t.Context(), a, v1alpha1.Expansion{Request: last}))
	h.must(expanded())

	// A node that does not answer may be dead, and its server must be able to move.
	abandoned, _ := h.begin(expand), awaitRequest()
	h.must(h.unpublish(h.within(enough), v.plain, serverNode))
	wantError(t, abandoned(), codes.Unavailable, serverNode)
}

func TestASnapshotOfASharedVolumeFlushesTheClientsAndThenTheServer(t *testing.T) {
	allow := sharing(t)
	h := newPoolHarness(t, controlplanetest.Behaviour{})
	defer h.clear() // while the cache of h.serve still runs
	h.serve(allow)
	v := h.createdShared("pvc-1", pool)
	h.inUse(v)
	node := attachment.Client{Client: server.Client()}
	for i, c := range []struct{ failure, want string }{{"", v1alpha1.ConsistencyFlushed}, {"input/output error", v1alpha1.ConsistencyCrash}} {
		var snapshot *csi.Snapshot
		taken := h.begin(func(ctx context.Context) error {
			r, err := h.CreateSnapshot(ctx, &csi.CreateSnapshotRequest{Name: fmt.Sprint("snapshot-", i), SourceVolumeId: v.id})
			snapshot = r.GetSnapshot()
			return err
		})
		asked := func(a *v1alpha1.NVMeVolumeAttachment) bool {
			return a.Annotations[v1alpha1.FlushRequestAnnotation] == fmt.Sprint(i+1)
		}
		a, b, flushed := h.attachmentOn(v, clientA, asked), h.attachmentOn(v, clientB, asked), v1alpha1.Flush{Request: int64(i + 1)}
		h.must(node.AnswerFlush(t.Context(), a, flushed))
		if asked(h.attachmentOn(v, serverNode, answered)) {
			t.Error("the server's node was asked before all clients had answered")
		}
		h.must(node.AnswerFlush(t.Context(), b, v1alpha1.Flush{Request: flushed.Request, Error: c.failure}))
		h.must(node.AnswerFlush(t.Context(), h.attachmentOn(v, serverNode, asked), flushed))
		h.must(taken())
		o := h.wantConsistency(snapshot.GetSnapshotId(), c.want)

		shows(h, client.ObjectKeyFromObject(o), func(s *v1alpha1.Snapshot) bool { return s.Status.BackendGUID != "" })
		listed, err := h.ListSnapshots(h.within(enough), &csi.ListSnapshotsRequest{SourceVolumeId: v.id})
		h.must(err)
		sources := []string{snapshot.GetSourceVolumeId()}
		for _, entry := range listed.GetEntries() {
			sources = append(sources, entry.GetSnapshot().GetSourceVolumeId())
		}
		if want := slices.Repeat([]string{v.id}, i+2); !slices.Equal(sources, want) {
			t.Errorf("the new and the listed snapshots have the sources %q, want %q", sources, want)
		}
	}
}
