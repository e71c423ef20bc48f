package lvm

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/distort-io/distort/modules/agent/internal/host/command"
	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive/media"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Manages implements drive.Driver. Each of the two drivers lists both kinds of group.
func (*Driver) Manages(_ inventory.Drive, found media.Verdict) bool {
	return found == media.VolumeGroup
}

// List implements drive.Driver. It returns when ctx ends, even if lvm hangs.
func (l *Driver) List(ctx context.Context, d inventory.Drive, _ media.Verdict) (drive.Contents, error) {
	s := l.host.on(d)
	return lock.With(ctx, s.listings, d.Serial, func(ctx context.Context) (drive.Contents, error) {
		s.unlocked = true
		c, err := s.contents(ctx)
		if err != nil { // it may have met a change halfway
			return l.host.on(d).contents(ctx)
		}
		return c, nil
	})
}

func (s *session) contents(ctx context.Context) (drive.Contents, error) {
	m, err := s.read(ctx)
	if err != nil || m.manager == "" {
		return drive.Contents{}, err
	}
	c := drive.Contents{Group: &drive.Group{Manager: m.manager, CapacityBytes: m.size, PromisedBytes: m.promised()}}
	for _, v := range m.volumes {
		c.Volumes = append(c.Volumes, drive.Volume{UUID: v.uuid, Name: v.name, SizeBytes: v.size, StoreUUID: m.uuid})
	}
	if m.manager != v1alpha1.VolumeManagerLVMThin {
		return c, nil
	}
	if c.Group.Pool, err = s.pool(ctx); c.Group.Pool != nil && c.Group.Pool.Full && c.Group.Pool.DataPercent < 100 {
		c.Group.Pool, err = s.commitPool(ctx)
	}
	return c, err
}

// commitPool lets a full pool see the space that has been freed. It does that only when it commits, and
// the end of a slow discard causes no commit. dmsetup status does; lvs does not.
func (s *session) commitPool(ctx context.Context) (*drive.ThinPool, error) {
	if _, err := s.Runner.Run(context.WithoutCancel(ctx), command.New("dmsetup", "status", "--", s.mappingName(poolName)+"-tpool")); err != nil {
		return nil, fmt.Errorf("drive %q: %w", s.drive.Serial, err)
	}
	return s.pool(ctx)
}

// lvs reads these fields of a logical volume, or of all of a group.
func lvs[Row any](ctx context.Context, s *session, fields, of string) ([]Row, error) {
	out, err := s.lvm(ctx, "lvs", "--reportformat", "json", "--options", fields, "--", of)
	if err != nil {
		return nil, err
	}
	var doc struct {
		Reports []struct {
			Rows []Row `json:"lv"`
		} `json:"report"`
	}
	if err := json.Unmarshal(out, &doc); err != nil || len(doc.Reports) != 1 || len(doc.Reports[0].Rows) == 0 {
		return nil, fmt.Errorf("drive %q: lvs printed %.200q for %s", s.drive.Serial, out, of)
	}
	return doc.Reports[0].Rows, nil
}

// pool reads the state of the thin pool; nil if it is not active.
func (s *session) pool(ctx context.Context) (*drive.ThinPool, error) {
	rows, err := lvs[struct {
		Data        string `json:"data_percent"`
		Metadata    string `json:"metadata_percent"`
		Health      string `json:"lv_health_status"`
		CheckNeeded string `json:"lv_check_needed"`
	}](ctx, s, "data_percent,metadata_percent,lv_health_status,lv_check_needed", s.group+"/"+poolName)
	if err != nil {
		return nil, err
	}
	p := rows[0]
	if p.Data == "" && p.Health == "" {
		return nil, nil
	}
	pool := &drive.ThinPool{ThinPoolUsage: v1alpha1.ThinPoolUsage{DataPercent: percent(p.Data), MetadataPercent: percent(p.Metadata)}}
	switch {
	case p.Health == "out_of_data":
		pool.Full = true
	case p.Health != "":
		pool.Fault = p.Health
	case p.CheckNeeded == "check needed":
		pool.Fault = p.CheckNeeded
	}
	return pool, nil
}

// percent rounds down. A pool that has failed reports no figures.
func percent(text string) int32 {
	value, _ := strconv.ParseFloat(text, 64)
	return int32(value)
}
