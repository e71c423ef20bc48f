package soak

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/distort-io/distort/e2e/internal/flow"
	"github.com/distort-io/distort/e2e/internal/suite"
	"github.com/distort-io/distort/e2e/internal/suite/world"
	"github.com/distort-io/distort/e2e/internal/workload"
)

// addLive adds a raw volume with ReadWriteMany. It has a writer on each node of pods, with a range of its own.
//
// A writer stays on its node. If the other one kept the device open there, its cached writes could land after it has moved.
func (s *soak) addLive(b suite.Backend) *world.Volume {
	class := b.Class("tcp", "")
	class["keep-alive-tmo"], class["replicas"], class["allow-multi-writer"] = "15", strconv.FormatUint(s.replicas, 10), "true"
	sizeMiB := &atomic.Int64{}
	sizeMiB.Store(2 * workload.RawMiB)
	claim := flow.Claim{Name: b.Name + "-live", Size: fmt.Sprint(sizeMiB.Load(), "Mi"), Block: true, AccessMode: corev1.ReadWriteMany}
	v := s.Bound(s.Request(claim, class))
	for i, role := range []string{"a", "b"} {
		w := &writer{soak: s, backend: b, Volume: v.Another(v.Name), role: role, sizeMiB: sizeMiB, pinned: true, offsetMiB: i * workload.RawMiB}
		w.Node = s.podNodes[i]
		s.writers, s.live = append(s.writers, w), append(s.live, w)
	}
	return v
}

// handOver has the live volume's pods leave in turn, while the other one writes. So the holder changes at least once.
func (s *soak) handOver(ctx context.Context) error {
	for _, w := range s.live {
		for _, o := range []order{move, write} {
			if err := w.order(ctx, o); err != nil {
				return err
			}
		}
	}
	return nil
}

// rejoin replaces the pod by one on the same node, when that has given the volume up.
func (w *writer) rejoin(ctx context.Context) error {
	if err := w.stop(ctx); err != nil {
		return err
	}
	isOwn := func(a storagev1.VolumeAttachment) bool {
		volume := a.Spec.Source.PersistentVolumeName
		return a.Spec.NodeName == w.Node && volume != nil && *volume == w.Bound.Volume
	}
	err := w.Eventually(ctx, w.Claim+" is detached from "+w.Node, func(ctx context.Context) (string, error) {
		attachments := &storagev1.VolumeAttachmentList{}
		if err := w.Client().List(ctx, attachments); err != nil || !slices.ContainsFunc(attachments.Items, isOwn) {
			return "", err
		}
		return "it is attached", nil
	})
	if err != nil {
		return err
	}
	return w.start(ctx)
}
