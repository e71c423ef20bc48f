package lvm

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/host/lock"
	"github.com/distort-io/distort/modules/agent/internal/inventory"
	"github.com/distort-io/distort/modules/agent/internal/storage"
	"github.com/distort-io/distort/modules/agent/internal/storage/drive"
	"github.com/distort-io/distort/modules/api/backend"
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/medium"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// Describe implements drive.Driver. Like List, it returns when ctx ends.
func (l *Driver) Describe(ctx context.Context, d inventory.Drive, volumes []drive.Volume) ([]v1alpha1.Orphan, error) {
	s := l.host.on(d)
	tagged, err := lock.With(ctx, s.listings, d.Serial, s.tagged)
	if err != nil {
		return nil, err
	}
	kind := backend.LVM
	if _, thin := tagged[poolName]; thin {
		kind = backend.LVMThin
	}
	var all []v1alpha1.Orphan
	for _, v := range volumes {
		row := tagged[v.Name]
		o := v.Orphan(kind, row.tag(labelTag))
		if uid := row.tag(uidTag); o.Label == "" && (v.Name == identity.ExternalID(uid) || v.Name == identity.SnapshotID(uid)) {
			o.UID = types.UID(uid)
		}
		if identity.IsSnapshotID(v.Name) && identity.IsExternalID(row.Origin) {
			o.Source = row.Origin
		}
		all = append(all, o)
	}
	return all, nil
}

// Relabel implements storage.Labeler. LVM replaces the tag in one commit.
func (l *Driver) Relabel(ctx context.Context, v v1alpha1.Slice) (string, error) {
	s, err := l.open(ctx, v)
	if err != nil {
		return "", err
	}
	return locked(ctx, s, func(ctx context.Context) (string, error) {
		m, found, err := s.existing(ctx, idOf(v), nameOf(v), storage.ErrLost)
		label := medium.Relabel(found.label, v)
		if err != nil || label == found.label {
			return label, err
		}
		args := []string{"--addtag", labelTag + label}
		if found.label != "" {
			args = append(args, "--deltag", labelTag+found.label)
		}
		if err := s.change(ctx, "lvchange", append(args, "--", s.group+"/"+found.name)...); err != nil {
			return "", err
		}
		found.label = label
		s.remember(s.header(), m.removed(found).added(found))
		return label, nil
	})
}

// taggedVolume is a row of lvs.
type taggedVolume struct {
	Name   string `json:"lv_name"`
	Tags   string `json:"lv_tags"`
	Origin string `json:"origin"`
}

func (v taggedVolume) tag(prefix string) string {
	for tag := range strings.SplitSeq(v.Tags, ",") {
		if value, ok := strings.CutPrefix(tag, prefix); ok {
			return value
		}
	}
	return ""
}

// tagged reads all logical volumes, by name.
func (s *session) tagged(ctx context.Context) (map[string]taggedVolume, error) {
	rows, err := lvs[taggedVolume](ctx, s, "lv_name,lv_tags,origin", s.group)
	all := map[string]taggedVolume{}
	for _, v := range rows {
		all[v.Name] = v
	}
	return all, err
}
