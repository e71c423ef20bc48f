package nfsd

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// hostCgroups needs the host's PID namespace, as the list of kernel threads does.
const hostCgroups = "/proc/1/root/sys/fs/cgroup"

// kernelThreads returns the process IDs of all nfsd threads of the node, whatever their network namespace.
func kernelThreads() (ids []string) {
	children, _ := os.ReadFile("/proc/2/task/2/children") // of kthreadd
	for id := range strings.FieldsSeq(string(children)) {
		if name, _ := os.ReadFile("/proc/" + id + "/comm"); string(name) == "nfsd\n" {
			ids = append(ids, id)
		}
	}
	return ids
}

// joinPods moves the new threads below the cgroup of all pods, which has the I/O limits of volumes. The kernel starts
// them in the root cgroup, where no limit applies. The container's own cgroup could not be removed while they are in it.
func joinPods(before []string) error {
	threads := slices.DeleteFunc(kernelThreads(), func(id string) bool { return slices.Contains(before, id) })
	if len(threads) == 0 {
		return errors.New("the threads of nfsd are not in /proc")
	}
	own, err := os.ReadFile("/proc/self/cgroup")
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(hostCgroups, "cgroup.controllers")); err != nil {
		return errors.New("the node does not use cgroup v2")
	}
	dir := filepath.Join(hostCgroups, topCgroup(string(own)), "distort-nfsd")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, id := range threads {
		if err := writeControl(filepath.Join(dir, "cgroup.procs"), id); err != nil {
			return err
		}
	}
	return nil
}

// topCgroup reads /proc/self/cgroup, and returns the ancestor right below the root. It is empty for the root.
func topCgroup(text string) string {
	_, path, _ := strings.Cut(text, "0::/")
	top, _, _ := strings.Cut(strings.TrimSpace(path), "/")
	return top
}
