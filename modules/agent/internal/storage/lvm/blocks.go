package lvm

import (
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Holes implements storage.HoleFinder.
func (t *Thin) Holes(ctx context.Context, v v1alpha1.Slice) ([]v1alpha1.ByteRange, error) {
	s, err := t.open(ctx, v)
	if err != nil {
		return nil, err
	}
	return locked(ctx, s, func(ctx context.Context) ([]v1alpha1.ByteRange, error) {
		_, found, err := s.existing(ctx, idOf(v), nameOf(v), storage.ErrLost)
		if err == nil && found.thinID == 0 { // the cached metadata lacks the ID of a new volume
			_, found, err = s.reread(ctx, found)
		}
		if err != nil {
			return nil, err
		}
		var holes storage.HoleList
		if err := s.addedRanges(ctx, volume{}, found, holes.Allocated); err != nil {
			return nil, err
		}
		return holes.Finish(found.size), nil
	})
}

// addedRanges visits the ranges of v, in bytes, whose blocks the predecessor does not have. A predecessor
// without a UUID has none.
func (s *session) addedRanges(ctx context.Context, predecessor, v volume, visit func(offset, length int64) error) error {
	tmeta, err := s.poolMetadata(ctx)
	if err != nil {
		return err
	}
	ctx = context.WithoutCancel(ctx)
	message := func(text string) error {
		_, err := s.Runner.Run(ctx, command.New("dmsetup", "message", "--", s.mappingName(poolName)+"-tpool", "0", text))
		return err
	}
	// thin_delta can read only a frozen copy of live metadata. A killed agent may have left one.
	if err = message("reserve_metadata_snap"); err != nil && message("release_metadata_snap") == nil {
		err = message("reserve_metadata_snap")
	}
	if err == nil {
		left, kinds := predecessor.thinID, []string{"different", "right_only"}
		if predecessor.uuid == "" {
			left, kinds = v.thinID, []string{"same"}
		}
		delta := command.New("thin_delta", "--metadata-snap", "--snap1", strconv.Itoa(left), "--snap2", strconv.Itoa(v.thinID), tmeta)
		delta.Read = func(out io.Reader) error { return readRanges(out, kinds, visit) }
		_, err = s.Runner.Run(ctx, delta)
		err = errors.Join(err, message("release_metadata_snap"))
	}
	if err != nil {
		return fmt.Errorf("drive %q: list the blocks of %s: %w", s.drive.Serial, v.name, err)
	}
	return nil
}

// poolMetadata is the path of the thin pool's metadata. A pool with only snapshots may have to be activated.
func (s *session) poolMetadata(ctx context.Context) (string, error) {
	name := s.mappingName(poolName) + "_tmeta"
	d, active, err := s.Mapper.Lookup(name)
	if err == nil && !active {
		if err = s.activateAll(ctx); err == nil {
			d, _, err = s.Mapper.Lookup(name)
		}
	}
	return d.Path, err
}

// readRanges visits the ranges of these kinds in the output of thin_delta.
func readRanges(out io.Reader, kinds []string, visit func(offset, length int64) error) error {
	const sector = 512
	var blockSectors int64
	for decoder := xml.NewDecoder(out); ; {
		token, err := decoder.Token()
		if err != nil {
			return fmt.Errorf("read the output of thin_delta: %w", err)
		}
		switch e := token.(type) {
		case xml.EndElement:
			if e.Name.Local == "superblock" && blockSectors > 0 {
				return nil
			}
		case xml.StartElement:
			if e.Name.Local == "superblock" {
				blockSectors, err = attribute(e, "data_block_size")
			} else if slices.Contains(kinds, e.Name.Local) {
				begin, noBegin := attribute(e, "begin")
				length, noLength := attribute(e, "length")
				if err = errors.Join(noBegin, noLength); err == nil {
					err = visit(begin*blockSectors*sector, length*blockSectors*sector)
				}
			}
			if err != nil {
				return err
			}
		}
	}
}

func attribute(e xml.StartElement, name string) (int64, error) {
	for _, a := range e.Attr {
		if n, err := strconv.ParseInt(a.Value, 10, 64); a.Name.Local == name && err == nil && n >= 0 {
			return n, nil
		}
	}
	return 0, fmt.Errorf("thin_delta printed <%s> without a number for %s", e.Name.Local, name)
}
