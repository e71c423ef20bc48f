// Package demo shows DISTORT's main job in a running lab, step by step, with
// the time each step takes.
package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/lab/layout"
)

// Namespace is where the demo makes its objects.
const Namespace = "demo"

// snapshotClass is the chart's.
const snapshotClass = "distort"

// file is what the pods write and read; fileMiB is its size.
const (
	file    = flow.DataDir + "/file"
	fileMiB = 8
)

// Way is one transport that is shown.
type Way struct {
	// Title is how it is called, Name a part of object names.
	Title, Name string
	// Parameters are those of the StorageClass.
	Parameters map[string]string
}

// Ways returns the transports of the demo.
func Ways() []Way {
	parameters := func(transport, filesystem string) map[string]string {
		return map[string]string{"volume-manager": "lvm-thin", "transport": transport, "csi.storage.k8s.io/fstype": filesystem}
	}
	return []Way{
		{Title: "NVMe/TCP, ext4", Name: "tcp", Parameters: parameters("tcp", "ext4")},
		{Title: "NVMe/RDMA, xfs", Name: "rdma", Parameters: parameters("rdma", "xfs")},
	}
}

// Class is the StorageClass that a way is shown with.
func (w Way) Class() flow.Class { return flow.Class{Name: "demo-" + w.Name, Parameters: w.Parameters} }

// Claim is that of Class.
func (w Way) Claim() flow.Claim {
	return flow.Claim{Name: "data-" + w.Name, Class: w.Class().Name, Size: "512Mi"}
}

// Snapshot is the name of the VolumeSnapshot of Claim.
func (w Way) Snapshot() string { return "snapshot-" + w.Name }

// Restored is the claim that is restored from Snapshot.
func (w Way) Restored() flow.Claim {
	claim := w.Claim()
	claim.Name, claim.From = "restored-"+w.Name, flow.FromSnapshot(w.Snapshot())
	return claim
}

// Pod is one that holds Claim on a node.
func (w Way) Pod(image, node string) flow.Pod {
	return flow.Pod{Name: "app-" + w.Name, Image: image, Claim: w.Claim().Name, Node: node}
}

// Demo is one showing.
type Demo struct {
	// Flow works in Namespace.
	Flow *flow.Flow
	// Drives are claimed at the start and released at the end.
	Drives []string
	// Second is the storage node that gets a replica, and loses its power in Lab.
	Second layout.Node
	Lab    Lab
	// Nodes are two consumers, between which pods move.
	Nodes [2]string
	// Image is that of the pods.
	Image string
	// Out is where it is shown.
	Out io.Writer
}

// shown is what is remembered of a way between the steps.
type shown struct {
	way Way
	sum string
	// setPod is the pod of its StatefulSet, if it has one.
	setPod string
}

func (s shown) pod() string { return cmp.Or(s.setPod, s.way.Pod("", "").Name) }

// Run shows everything, the ways beside each other, and returns when a step has
// failed.
func (d *Demo) Run(ctx context.Context) error {
	if err := d.step("", "claim %d drives", len(d.Drives))(func() (string, error) {
		if err := d.Flow.EnsureNamespace(ctx); err != nil {
			return "", err
		}
		return "all Bound", d.Flow.ClaimDrives(ctx, d.Drives)
	}); err != nil {
		return err
	}
	group, together := errgroup.WithContext(ctx)
	for _, way := range Ways() {
		group.Go(func() error { return d.show(together, &shown{way: way}) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	if err := d.failOver(ctx, &shown{way: Replicated()}); err != nil {
		return err
	}
	return d.finish(ctx)
}

// show shows one way.
func (d *Demo) show(ctx context.Context, s *shown) error {
	for _, each := range []func(context.Context, *shown) error{d.provision, d.write, d.move, d.restore, d.expand, d.remove} {
		if err := each(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

func (d *Demo) provision(ctx context.Context, s *shown) error {
	return d.step(s.way.Title+": ", "create a StorageClass and a PVC")(func() (string, error) {
		if err := d.Flow.CreateClass(ctx, s.way.Class()); err != nil {
			return "", err
		}
		since := time.Now()
		if err := d.Flow.CreateClaim(ctx, s.way.Claim()); err != nil {
			return "", err
		}
		bound, err := d.Flow.WaitBound(ctx, s.way.Claim().Name, since)
		if err != nil {
			return "", err
		}
		return fmt.Sprintf("PVC to Exported %s, to Bound %s; on %s, drive %s, %s", seconds(bound.Exported), seconds(bound.Bound),
			bound.Partition.Spec.NodeName, bound.Partition.Spec.ParentDeviceSerialNumber, bound.Partition.Status.NQN), nil
	})
}

func (d *Demo) write(ctx context.Context, s *shown) error {
	err := d.step(s.way.Title+": ", "start a pod on %s", d.Nodes[0])(func() (string, error) {
		started, err := d.Flow.StartPod(ctx, s.way.Pod(d.Image, d.Nodes[0]))
		return fmt.Sprintf("scheduled to mounted and running %s", seconds(started.Running-started.Scheduled)), err
	})
	if err != nil {
		return err
	}
	return d.step(s.way.Title+": ", "write %d MiB and read them back", fileMiB)(func() (string, error) {
		var err error
		if s.sum, err = d.Flow.WriteFile(ctx, s.pod(), file, fileMiB); err != nil {
			return "", err
		}
		if err := d.Flow.DropCaches(ctx, d.Nodes[0]); err != nil {
			return "", err
		}
		return d.sameSum(ctx, s, s.pod())
	})
}

func (d *Demo) move(ctx context.Context, s *shown) error {
	return d.step(s.way.Title+": ", "move the pod to %s", d.Nodes[1])(func() (string, error) {
		begin := time.Now()
		if err := d.Flow.DeletePod(ctx, s.pod()); err != nil {
			return "", err
		}
		deleted := time.Since(begin)
		started, err := d.Flow.StartPod(ctx, s.way.Pod(d.Image, d.Nodes[1]))
		if err != nil {
			return "", err
		}
		same, err := d.sameSum(ctx, s, s.pod())
		return fmt.Sprintf("deleted %s, scheduled to running %s, %s", seconds(deleted), seconds(started.Running-started.Scheduled), same), err
	})
}

func (d *Demo) restore(ctx context.Context, s *shown) error {
	return d.step(s.way.Title+": ", "restore a deleted file from a snapshot")(func() (string, error) {
		claim := s.way.Restored()
		if _, err := d.Flow.TakeSnapshot(ctx, s.way.Snapshot(), snapshotClass, s.way.Claim().Name); err != nil {
			return "", err
		}
		if _, err := d.Flow.Exec(ctx, s.pod(), "rm", file); err != nil {
			return "", err
		}
		if err := d.Flow.CreateClaim(ctx, claim); err != nil {
			return "", err
		}
		if _, err := d.Flow.StartPod(ctx, flow.Pod{Name: claim.Name, Image: d.Image, Claim: claim.Name, Node: d.Nodes[0]}); err != nil {
			return "", err
		}
		return d.sameSum(ctx, s, claim.Name)
	})
}

func (d *Demo) expand(ctx context.Context, s *shown) error {
	return d.step(s.way.Title+": ", "expand the volume while its pod runs")(func() (string, error) {
		if err := d.Flow.GrowClaim(ctx, s.way.Claim().Name, "1Gi"); err != nil {
			return "", err
		}
		mib, err := d.Flow.FilesystemMiB(ctx, s.pod())
		if err == nil && mib <= 512 {
			err = fmt.Errorf("the filesystem has only %d MiB", mib)
		}
		return fmt.Sprintf("its filesystem has %d MiB", mib), err
	})
}

// sameSum reads the file of a pod and compares its checksum.
func (d *Demo) sameSum(ctx context.Context, s *shown, pod string) (string, error) {
	got, err := d.Flow.Checksum(ctx, pod, file)
	if err != nil {
		return "", err
	}
	if got != s.sum {
		return "", fmt.Errorf("%s of pod %s has checksum %s, was written with %s", file, pod, got, s.sum)
	}
	return "sha256 " + got[:16] + "… is the same", nil
}

func (d *Demo) remove(ctx context.Context, s *shown) error {
	return d.step(s.way.Title+": ", "delete the pods and volumes")(func() (string, error) {
		restored := s.way.Restored().Name
		group, together := errgroup.WithContext(ctx)
		group.Go(func() error { return d.Flow.DeleteSnapshot(together, s.way.Snapshot()) })
		for pod, claim := range map[string]string{s.pod(): s.way.Claim().Name, restored: restored} {
			group.Go(func() error {
				if err := d.Flow.DeletePod(together, pod); err != nil {
					return err
				}
				return d.Flow.DeleteClaim(together, claim)
			})
		}
		if err := group.Wait(); err != nil {
			return "", err
		}
		return "the volumes and their objects are gone", d.Flow.DeleteClass(ctx, s.way.Class().Name)
	})
}

func (d *Demo) failOver(ctx context.Context, s *shown) error {
	var volume string
	err := d.step(s.way.Title+": ", "write to a volume with two replicas")(func() (_ string, err error) {
		if volume, err = d.replicate(ctx, s); err != nil {
			return "", err
		}
		return d.replicas(ctx, volume, "has both replicas", flow.Replicated)
	})
	if err == nil {
		err = d.step(s.way.Title+": ", "power off %s while the pod writes", d.Second.Name)(func() (string, error) { return d.loseNode(ctx, s, volume) })
	}
	if err == nil {
		err = d.step(s.way.Title+": ", "power the node on and wait for the rebuild")(func() (string, error) { return d.heal(ctx, s, volume) })
	}
	if err == nil {
		err = d.step(s.way.Title+": ", "power off %s and watch the pod fail over", d.Nodes[0])(func() (string, error) { return d.losePod(ctx, s) })
	}
	if err != nil {
		return err
	}
	return errors.Join(d.Lab.PowerOn(ctx, d.Nodes[0]), d.Flow.DeleteSet(ctx, s.way.Pod("", "").Name), d.Flow.DeleteClaim(ctx, s.way.Claim().Name), d.Flow.DeleteClass(ctx, s.way.Class().Name))
}

func (d *Demo) finish(ctx context.Context) error {
	if err := d.step("", "release the drives")(func() (string, error) {
		return "all released", d.Flow.ReleaseDrives(ctx, slices.Concat(d.Drives, d.Second.Drives[:1]))
	}); err != nil {
		return err
	}
	return d.step("", "check that nothing is left")(func() (string, error) {
		seen, err := d.Flow.NothingLeft(ctx)
		if err != nil {
			return "", err
		}
		text := ""
		for _, place := range seen {
			text += "\n              " + place
		}
		return text, nil
	})
}

// step shows a title, runs, and shows the result with the time it took. of says whose
// step it is.
func (d *Demo) step(of, format string, args ...any) func(func() (string, error)) error {
	title := of + fmt.Sprintf(format, args...)
	return func(run func() (string, error)) error {
		fmt.Fprintf(d.Out, "demo          %s\n", title)
		begin := time.Now()
		result, err := run()
		if err != nil {
			fmt.Fprintf(d.Out, "demo %7s  %sFAILED\n", seconds(time.Since(begin)), of)
			return fmt.Errorf("%s: %w", title, err)
		}
		fmt.Fprintf(d.Out, "demo %7s  %sok: %s\n", seconds(time.Since(begin)), of, result)
		return nil
	}
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1fs", d.Seconds()) }
