// Package view turns what the commands volumes, capacity, explain and top gather into what the dashboard shows.
//
// A Snapshot describes the whole cluster and is built once for all browsers. A Page is the small part of it that one browser shows.
package view

import (
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/distort-io/distort/modules/manager/internal/diagnose/gather"
	"github.com/distort-io/distort/modules/manager/internal/plugin/overview"
	"github.com/distort-io/distort/modules/manager/internal/plugin/top"
)

// Snapshot is the cluster at one time. It does not change after Build.
type Snapshot struct {
	Time time.Time

	summary  Summary
	problems []Problem
	nodes    []Node
	// volumes are sorted by their level, the worst first.
	volumes []*Volume
}

// Summary has the figures of the whole cluster.
type Summary struct {
	Volumes       int           `json:"volumes"`
	VolumesAt     map[Level]int `json:"volumesAt"`
	Nodes         int           `json:"nodes"`
	ReadyNodes    int           `json:"readyNodes"`
	Drives        int           `json:"drives"`
	Pools         int           `json:"pools"`
	TotalBytes    int64         `json:"totalBytes"`
	ReservedBytes int64         `json:"reservedBytes"`
	// IO is absent while no volume has been measured.
	IO *top.Load `json:"io,omitempty"`
}

// Build makes a snapshot. It leaves out what the user may not read. With a namespace, it has only the claims of that namespace.
func Build(ctx context.Context, g *gather.Gatherer, namespace string, loads []top.Volume) (*Snapshot, error) {
	now := g.Now()
	inventory, err := g.Storage(ctx)
	if unreadable(err) {
		inventory = &gather.Inventory{}
	} else if err != nil {
		return nil, err
	}
	clients, err := g.Clients(ctx, inventory)
	if err != nil {
		return nil, err
	}
	claims, err := g.All(ctx, namespace)
	if err != nil && !unreadable(err) {
		return nil, err
	}
	names, err := top.ReadNames(ctx, g.Reader)
	if err != nil && !unreadable(err) {
		return nil, err
	}
	volumes := buildVolumes(inventory, overview.Volumes(inventory, clients), claims)
	volumes = inNamespace(volumes, namespace)
	addIO(volumes, names, loads)
	sortByLevel(volumes)
	nodes, nodeProblems := buildNodes(inventory, g.Namespace)
	return &Snapshot{
		Time:     now,
		summary:  summarize(nodes, volumes),
		problems: sortProblems(append(nodeProblems, volumeProblems(volumes)...)),
		nodes:    nodes,
		volumes:  volumes,
	}, nil
}

func unreadable(err error) bool { return apierrors.IsForbidden(err) || meta.IsNoMatchError(err) }

func summarize(nodes []Node, volumes []*Volume) Summary {
	s := Summary{Volumes: len(volumes), VolumesAt: map[Level]int{}, Nodes: len(nodes)}
	var loads []top.Load
	for _, v := range volumes {
		s.VolumesAt[v.Level]++
		if v.IO != nil {
			loads = append(loads, *v.IO)
		}
	}
	s.IO = sum(loads)
	for _, n := range nodes {
		if n.Level != Broken {
			s.ReadyNodes++
		}
		for _, m := range n.Media {
			s.addMedium(m)
		}
	}
	return s
}

func (s *Summary) addMedium(m Medium) {
	if !m.InUse {
		return
	}
	if m.Kind == kindPool {
		s.Pools++
	} else {
		s.Drives++
	}
	s.TotalBytes += m.TotalBytes
	s.ReservedBytes += m.ReservedBytes
}
