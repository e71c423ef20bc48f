package traces

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"testing"
	"time"

	"github.com/container-storage-interface/spec/lib/go/csi"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/distort-io/distort/e2e/internal/measure/programs"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// envJaeger names Jaeger's program; `make jaeger-test` sets it.
const envJaeger = "DISTORT_JAEGER"

// jaegerConfig keeps spans in memory, and listens at these addresses and no others.
const jaegerConfig = `yaml:
receivers: {otlp: {protocols: {grpc: {endpoint: %q}, http: {endpoint: %q}}}}
exporters: {jaeger_storage_exporter: {trace_storage: spans}}
extensions:
  jaeger_storage: {backends: {spans: {memory: {max_traces: 1000}}}}
  jaeger_query: {storage: {traces: spans}, http: {endpoint: %q}, grpc: {endpoint: "127.0.0.1:0"}}
service:
  extensions: [jaeger_storage, jaeger_query]
  pipelines: {traces: {receivers: [otlp], exporters: [jaeger_storage_exporter]}}
  telemetry: {metrics: {level: none}, logs: {level: warn}}`

// startWithJaeger also returns the environment of further agents, and the address of the query API.
func startWithJaeger(t *testing.T) (s *system, env []string, query string) {
	t.Helper()
	if os.Getenv(envJaeger) == "" {
		t.Skip("run `make jaeger-test`, which builds Jaeger and sets " + envJaeger)
	}
	overGRPC, overHTTP, query := programs.FreeAddress(t), programs.FreeAddress(t), programs.FreeAddress(t)
	jaeger := exec.CommandContext(t.Context(), os.Getenv(envJaeger), "--config", fmt.Sprintf(jaegerConfig, overGRPC, overHTTP, query))
	jaeger.Stderr, jaeger.Env = t.Output(), []string{"OTEL_TRACES_SAMPLER=always_off"} // no spans of its own
	must(t, jaeger.Start())
	t.Cleanup(func() { _ = jaeger.Wait() }) // killed with the test's context

	env = programs.ExportTo("grpc", overGRPC)
	return (&system{t: t}).start(env, programs.ExportTo("http/protobuf", overHTTP)), env, query
}

func TestThePluginReadsTracesBackFromJaeger(t *testing.T) {
	s, _, query := startWithJaeger(t)
	s.claimDrive()
	s.Order("use " + firstDevice)
	s.giveUpOnAFailedExport()
	s.Order("free " + firstDevice)
	created, err := s.createVolume(t.Context())
	must(t, err)
	id := created.GetVolume().GetVolumeId()
	_, err = csi.NewControllerClient(s.csi).ControllerPublishVolume(t.Context(), &csi.ControllerPublishVolumeRequest{VolumeId: id, NodeId: consumer, VolumeCapability: block()})
	must(t, err)
	s.bind("data", id)

	for output, want := range map[string]string{
		"text": `CreateVolume.*manager +place.*agent +carve.*agent +export +device is in use.*CreateVolume +links to.*attach to consumer-1.*PublishVolume.*agent +grant`,
		"html": `^<!doctype html>.*class="failed".*>place <.*>carve <.*>again<.*>grant <`,
	} {
		s.wantFromJaeger(query, output, want)
	}
}

func TestThePluginFindsAMigratedVolumeInJaeger(t *testing.T) {
	s, env, query := startWithJaeger(t)
	s.addStorageNodes(env)
	id, err := s.createThin(volumeName, thinVolume("1"), nil)
	must(t, err)
	s.bind("data", id)
	s.migrate(false)
	programs.Until(s.System, &v1alpha1.VolumeMirrorList{}, "the migration has ended", func(m *v1alpha1.VolumeMirror) bool {
		return meta.IsStatusConditionFalse(m.Status.Conditions, v1alpha1.ConditionMigrating) && len(m.Status.Replicas) == 1
	})
	s.publish(id)
	s.expand(id)
	s.unpublish(id)

	s.wantFromJaeger(query, "text", `provision  trace.*CreateVolume.*agent +carve.*`+
		`migration  trace.*manager +migrate.*manager +add replica.*agent +carve.*manager +remove replica.*agent +uncarve.*`+
		`attach  trace.*manager +attach replica.*agent +grant.*expand  trace.*agent +grow.*detach  trace.*agent +revoke`)
}

// wantFromJaeger waits until kubectl distort trace prints what a regular expression matches.
func (s *system) wantFromJaeger(query, output, want string) {
	s.t.Helper()
	var got string
	err := wait.PollUntilContextTimeout(s.t.Context(), time.Second, time.Minute, true, func(context.Context) (bool, error) {
		got = s.Kubectl("trace", "data", "-n", namespace, "--jaeger-url", "http://"+query, "-o", output)
		return regexp.MatchString("(?s)"+want, got)
	})
	if err != nil {
		s.t.Errorf("%v: want %s in\n%s", err, want, got)
	}
}

// bind makes a claim for a volume.
func (s *system) bind(claim, handle string) {
	size, modes := corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("64Mi")}, []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	must(s.t, s.api.Create(s.t.Context(), &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: volumeName}, Spec: corev1.PersistentVolumeSpec{
		Capacity: size, AccessModes: modes,
		PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{Driver: v1alpha1.DriverName, VolumeHandle: handle}},
	}}))
	must(s.t, s.api.Create(s.t.Context(), &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: claim},
		Spec:       corev1.PersistentVolumeClaimSpec{VolumeName: volumeName, AccessModes: modes, Resources: corev1.VolumeResourceRequirements{Requests: size}},
	}))
}
