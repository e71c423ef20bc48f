package traces

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/e2e/internal/measure/programs"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// holder is a consumer that can mirror.
const holder = "consumer-2"

func thinVolume(replicas string) map[string]string {
	return map[string]string{"transport": "tcp", "volume-manager": "lvm-thin", "replicas": replicas}
}

// addStorageNodes makes them three, each with a drive for thin volumes. They and the holder can mirror.
func (s *system) addStorageNodes(env []string) {
	ctx, features := s.t.Context(), strings.Join([]string{v1alpha1.FeatureUniqueNQNs, v1alpha1.FeatureMirror, v1alpha1.FeatureMigration}, ",")
	for node, drive := range map[string]string{storage: serial, "storage-2": "TRACED-2", "storage-3": "TRACED-3", holder: ""} {
		must(s.t, s.api.Create(ctx, &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: node}, Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}},
		}))
		must(s.t, s.api.Create(ctx, &storagev1.CSINode{
			ObjectMeta: metav1.ObjectMeta{Name: node, Annotations: map[string]string{v1alpha1.NodeFeaturesAnnotation: features}},
			Spec:       storagev1.CSINodeSpec{Drivers: []storagev1.CSINodeDriver{{Name: v1alpha1.DriverName, NodeID: node}}},
		}))
		if node == holder {
			continue
		}
		if node != storage {
			s.StartAgent(node, node, agentWith(drive, env))
		}
		must(s.t, s.api.Create(ctx, &v1alpha1.NVMeDeviceClaim{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: node}, Spec: v1alpha1.NVMeDeviceClaimSpec{SerialNumber: drive, Layout: v1alpha1.LayoutLVMThin},
		}))
	}
	onAll := thinVolume("3")
	onAll["min-current-replicas"] = "3"
	must(s.t, wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, 2*time.Minute, true, func(ctx context.Context) (bool, error) {
		free, err := csi.NewControllerClient(s.csi).GetCapacity(ctx, &csi.GetCapacityRequest{Parameters: onAll}, grpc.WaitForReady(true))
		return free.GetAvailableCapacity() > 0, err
	}))
}

// createThin returns the ID of the volume. The source may be nil.
func (s *system) createThin(name string, class map[string]string, source *csi.VolumeContentSource) (string, error) {
	r, err := csi.NewControllerClient(s.csi).CreateVolume(s.t.Context(), &csi.CreateVolumeRequest{
		Name: name, CapacityRange: &csi.CapacityRange{RequiredBytes: 64 << 20}, VolumeCapabilities: []*csi.VolumeCapability{block()},
		Parameters: class, VolumeContentSource: source,
	})
	return r.GetVolume().GetVolumeId(), err
}

func (s *system) publish(id string) {
	s.t.Helper()
	_, err := csi.NewControllerClient(s.csi).ControllerPublishVolume(s.t.Context(), &csi.ControllerPublishVolumeRequest{VolumeId: id, NodeId: holder, VolumeCapability: block()})
	must(s.t, err)
}

func (s *system) unpublish(id string) {
	s.t.Helper()
	_, err := csi.NewControllerClient(s.csi).ControllerUnpublishVolume(s.t.Context(), &csi.ControllerUnpublishVolumeRequest{VolumeId: id, NodeId: holder})
	must(s.t, err)
}

func (s *system) expand(id string) {
	s.t.Helper()
	_, err := csi.NewControllerClient(s.csi).ControllerExpandVolume(s.t.Context(), &csi.ControllerExpandVolumeRequest{VolumeId: id, CapacityRange: &csi.CapacityRange{RequiredBytes: 128 << 20}})
	must(s.t, err)
}

// record stands in for the node plugin: it writes the status of a mirror.
func (s *system) record(name string, change func(*v1alpha1.VolumeMirrorStatus)) {
	s.t.Helper()
	must(s.t, retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		m := &v1alpha1.VolumeMirror{}
		must(s.t, s.api.Get(s.t.Context(), client.ObjectKey{Name: name}, m))
		change(&m.Status)
		m.Summarize()
		return s.api.Status().Update(s.t.Context(), m)
	}))
}

// advance waits for a replica that matches, and records its next state.
func (s *system) advance(name string, matches func(*v1alpha1.Replica) bool, next v1alpha1.ReplicaState) {
	s.t.Helper()
	var replica string
	programs.Until(s.System, &v1alpha1.VolumeMirrorList{}, "a replica of "+name+" can become "+string(next), func(m *v1alpha1.VolumeMirror) bool {
		for i := range m.Status.Replicas {
			if r := &m.Status.Replicas[i]; m.Name == name && matches(r) {
				replica = r.Name
			}
		}
		return replica != ""
	})
	s.record(name, func(status *v1alpha1.VolumeMirrorStatus) { status.Replica(replica).Set(next, "", time.Now()) })
}

func (s *system) failOver(name string) {
	s.t.Helper()
	s.advance(name, func(r *v1alpha1.Replica) bool { return r.State == v1alpha1.ReplicaCurrent }, v1alpha1.ReplicaStale)
}

// rebuild ends a copy no earlier than a node plugin could, which must first be admitted to source and destination.
func (s *system) rebuild(name string) {
	s.t.Helper()
	programs.Until(s.System, &v1alpha1.VolumeMirrorList{}, "the holder of "+name+" can copy", func(m *v1alpha1.VolumeMirror) bool {
		waitsForAccess := slices.ContainsFunc(m.Status.Replicas, func(r v1alpha1.Replica) bool { return !r.Granted })
		return m.Name == name && !waitsForAccess && len(m.Status.In(v1alpha1.ReplicaSyncing)) > 0
	})
	s.advance(name, func(r *v1alpha1.Replica) bool { return r.State == v1alpha1.ReplicaSyncing }, v1alpha1.ReplicaCurrent)
}

// migrate moves the only replica of the volume of claim "data".
func (s *system) migrate(inUse bool) {
	s.t.Helper()
	s.Kubectl("migrate", "data", "-n", namespace, "--apply", "--wait=false")
	if inUse {
		programs.Until(s.System, &v1alpha1.VolumeMirrorList{}, "the mirror has a holder", func(m *v1alpha1.VolumeMirror) bool {
			return m.Name == volumeName && m.Status.Holder != nil
		})
		s.record(volumeName, func(status *v1alpha1.VolumeMirrorStatus) { status.Open = true })
	}
	s.rebuild(volumeName)
	if inUse {
		s.advance(volumeName, func(r *v1alpha1.Replica) bool { return r.Leaving }, v1alpha1.ReplicaStale)
	}
}
