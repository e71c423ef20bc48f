package volumes

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
)

// mustHaveLoopDevices counts the loop devices with which kubelet holds a raw volume open.
func mustHaveLoopDevices(w *world.World, v *world.Volume, want int) {
	w.T.Helper()
	files := w.On(v.Node, "losetup --list --noheadings --output BACK-FILE")
	if got := strings.Count(files, "/volumeDevices/"+v.Volume+"/dev/"); got != want {
		w.T.Errorf("kubelet has %d loop devices of %s, want %d:\n%s", got, v.Volume, want, files)
	}
}

func TestARawVolumeAndItsReadOnlyUserOutliveAReboot(t *testing.T) {
	w, ctx := world.Open(t, namespace), t.Context()
	w.Provide(suite.Partition)
	v := w.Create(suite.Partition, "held", "tcp", "", "16Mi")
	w.Start(world.NodeA, v)
	reader := v.Pod("reader", world.NodeA)
	reader.ReadOnly = true
	_, err := w.StartPod(ctx, reader)
	w.Must(err)
	mustHaveLoopDevices(w, v, 2)
	w.In(v.Name, "echo kept | dd of="+flow.DevicePath+" bs=4096 conv=sync,fsync")

	_, err = w.Lab.Shutdown(ctx, world.NodeA, 10*time.Minute)
	w.Must(err)
	w.PowerOn(world.NodeA)
	for _, pod := range []string{v.Name, reader.Name} {
		w.Must(w.WaitRestarted(ctx, pod))
		if got := w.In(pod, "head -n 1 "+flow.DevicePath); got != "kept" {
			t.Errorf("pod %s reads %q", pod, got)
		}
	}
	mustHaveLoopDevices(w, v, 2)

	w.Must(w.DeletePod(ctx, reader.Name))
	w.Stop(v)
	if left := w.On(world.NodeA, "losetup --list"); left != "" {
		t.Errorf("loop devices are left:\n%s", left)
	}
	w.Finish(v)
}

func TestAGenericEphemeralVolumeEndsWithItsPod(t *testing.T) {
	w, ctx := world.Open(t, namespace), t.Context()
	w.Provide(suite.Partition)
	class := flow.Class{Name: "e2e-ephemeral", Parameters: suite.Partition.Class("tcp", "ext4")}
	w.Must(w.CreateClass(ctx, class))
	for name, mode := range map[string]corev1.PersistentVolumeMode{"files": corev1.PersistentVolumeFilesystem, "raw": corev1.PersistentVolumeBlock} {
		// Kubernetes names the claim after the pod and its volume.
		v := &world.Volume{Claim: name + "-data", Block: mode == corev1.PersistentVolumeBlock}
		pod := v.Pod(name, world.NodeA)
		pod.Change = func(_ *metav1.ObjectMeta, spec *corev1.PodSpec) {
			spec.Volumes[0].VolumeSource = ephemeral(class.Name, mode)
		}
		_, err := w.StartPod(ctx, pod)
		w.Must(err)
		w.Bound(v)
		check := "grep ' " + flow.DataDir + " ext4 ' /proc/mounts; touch " + world.File
		if v.Block {
			check = "test -b " + flow.DevicePath + "; echo written | dd conv=fsync of=" + flow.DevicePath
		}
		w.In(pod.Name, check)
		w.Must(w.DeletePod(ctx, pod.Name))
		w.UntilKubectl("", "get", "persistentvolume", v.Volume, "--ignore-not-found", "-o", "name")
	}
	w.Must(w.DeleteClass(ctx, class.Name))
	w.Finish()
}

func ephemeral(class string, mode corev1.PersistentVolumeMode) corev1.VolumeSource {
	spec := corev1.PersistentVolumeClaimSpec{
		StorageClassName: &class,
		VolumeMode:       &mode,
		AccessModes:      []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:        corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("64Mi")}},
	}
	return corev1.VolumeSource{Ephemeral: &corev1.EphemeralVolumeSource{VolumeClaimTemplate: &corev1.PersistentVolumeClaimTemplate{Spec: spec}}}
}
