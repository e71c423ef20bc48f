package world

import (
	"context"

	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// The fast lab has no cgroups. These scripts give all programs of a node one, the plugin too, below a parent as kubelet has it.
const (
	EnterCgroup = `cd /sys/fs/cgroup; echo +io +memory >cgroup.subtree_control; mkdir -p pods/all; echo +io +memory >pods/cgroup.subtree_control
for pid in $(cat cgroup.procs); do if [ -e /proc/$pid/exe ]; then echo $pid >pods/all/cgroup.procs || true; fi; done`
	LeaveCgroup = `cd /sys/fs/cgroup; until rmdir pods/all; do for pid in $(cat pods/all/cgroup.procs); do echo $pid >cgroup.procs || true; done; done
rmdir pods; echo -io -memory >cgroup.subtree_control`
)

// PrintLimits prints the I/O limits of a node's pods, in either lab. It leaves out the cgroup that an NFS server
// of the fast lab has left beside them, which gets the same limits.
const PrintLimits = "cat /sys/fs/cgroup/*pods*/io.max"

// ChangeLimits gives the claims a new VolumeAttributesClass, which lasts until the test ends.
func (w *World) ChangeLimits(name string, parameters map[string]string, volumes ...*Volume) {
	w.T.Helper()
	class := &storagev1.VolumeAttributesClass{ObjectMeta: metav1.ObjectMeta{Name: name}, DriverName: v1alpha1.DriverName, Parameters: parameters}
	w.Must(w.Client().Create(w.T.Context(), class))
	w.T.Cleanup(func() { w.Must(w.Client().Delete(context.WithoutCancel(w.T.Context()), class)) })
	for _, v := range volumes {
		w.Kubectl("patch", "pvc", "-n", w.Namespace, v.Claim, "-p", `{"spec":{"volumeAttributesClassName":"`+name+`"}}`)
	}
}
