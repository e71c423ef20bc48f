package spdkdrive

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// SPDK stores nothing of a caller's but names. So a medium.Label is in the names of thin logical
// volumes that are never written, take no cluster and count for nothing:
//
//	l-<the last ten digits of the volume's name>-<number of the part><count of parts>-<part>
//
// They are created before their volume or snapshot, and deleted after it. What a medium.Binding adds to the
// text is a series of its own, with "a" or "b" in place of the second "-". A new one is complete before the old one is deleted.
const (
	labelPrefix = "l-"
	labelDigits = 10
	partBytes   = 47
	maxParts    = 0xf
)

// IsLabel reports whether the logical volume with this name is a part of a label.
func IsLabel(name string) bool { return strings.HasPrefix(name, labelPrefix) }

// The series of a label.
const fixed, bindingA, bindingB = "-", "a", "b"

func labelStart(name string) string { return labelPrefix + name[max(0, len(name)-labelDigits):] }

func (s Store) partsOf(start string) []lvol.Volume {
	return slices.DeleteFunc(slices.Clone(s.labels), func(v lvol.Volume) bool { return !strings.HasPrefix(v.Name, start) })
}

// Label returns the label of the volume or snapshot with this name.
func (s Store) Label(name string) string {
	start := labelStart(name)
	return s.series(start+fixed) + cmp.Or(s.series(start+bindingA), s.series(start+bindingB))
}

// series returns nothing unless all parts are there.
func (s Store) series(start string) string {
	parts := s.partsOf(start)
	slices.SortFunc(parts, func(a, b lvol.Volume) int { return strings.Compare(a.Name, b.Name) })
	var text strings.Builder
	for i, v := range parts {
		part, ok := strings.CutPrefix(v.Name, fmt.Sprintf("%s%x%x-", start, i+1, len(parts)))
		if !ok {
			return ""
		}
		text.WriteString(part)
	}
	return text.String()
}

// Labelled reports whether the volume has a part of a label. It does not wait for changes of the drive.
func (h *Host) Labelled(ctx context.Context, v lvol.Volume) (bool, error) {
	all, err := h.Volumes.List(ctx)
	return slices.ContainsFunc(all, func(l lvol.Volume) bool {
		return l.StoreUUID == v.StoreUUID && strings.HasPrefix(l.Name, labelStart(v.Name))
	}), err
}

// WriteLabel adds the parts that are missing. It runs within Change.
func (h *Host) WriteLabel(ctx context.Context, s Store, name, label string) error {
	return h.writeSeries(ctx, s, name, fixed, label)
}

// Relabel replaces what follows the first text of a label. It runs within Change.
func (h *Host) Relabel(ctx context.Context, s Store, name, label string) error {
	start, old, next := labelStart(name), bindingA, bindingB
	if s.series(start+old) == "" {
		old, next = next, old
	}
	if err := h.deleteParts(ctx, s.partsOf(start+next)); err != nil || label == s.Label(name) {
		return err
	}
	if err := h.writeSeries(ctx, s, name, next, strings.TrimPrefix(label, s.series(start+fixed))); err != nil {
		return err
	}
	return h.deleteParts(ctx, s.partsOf(start+old))
}

func (h *Host) writeSeries(ctx context.Context, s Store, name, series, label string) error {
	parts := slices.Collect(slices.Chunk([]byte(label), partBytes))
	if len(parts) > maxParts {
		return fmt.Errorf("%w: the label of %s has %d bytes, and SPDK's names hold %d", storage.ErrInvalid, name, len(label), maxParts*partBytes)
	}
	for i, part := range parts {
		spec := lvol.Spec{StoreUUID: s.UUID, Name: fmt.Sprintf("%s%x%x-%s", labelStart(name)+series, i+1, len(parts), part), SizeBytes: 1, Thin: true}
		if _, err := h.Volumes.Ensure(ctx, spec); err != nil {
			return fmt.Errorf("write the label of %s: %w", name, err)
		}
	}
	return nil
}

// DeleteLabel deletes what there is of a label. It runs within Change.
func (h *Host) DeleteLabel(ctx context.Context, s Store, name string) error {
	return h.deleteParts(ctx, s.partsOf(labelStart(name)))
}

func (h *Host) deleteParts(ctx context.Context, parts []lvol.Volume) error {
	for _, v := range parts {
		if err := h.Volumes.Delete(ctx, v.UUID); err != nil {
			return fmt.Errorf("delete a label: %w", err)
		}
	}
	return nil
}
