package storagenode

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/network"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// Medium is a drive or pool of the old node.
type Medium struct {
	// Kind is drive or pool, and ID its serial number or GUID.
	Kind string `json:"kind"`
	ID   string `json:"id"`
	// To is the node that has it now; absent if no other node does, and then it stays.
	To      string   `json:"to,omitempty"`
	Volumes []Volume `json:"volumes"`
	// Refusal says why it cannot move.
	Refusal string `json:"refusal,omitempty"`
}

const drive, pool = "drive", "pool"

// Move is where the drives and pools of a node are now.
type Move struct {
	From  string    `json:"from"`
	Media []*Medium `json:"media"`
	// Silent is true if the old node's agent cannot confirm that it serves them no more.
	Silent bool `json:"silent,omitempty"`
}

func locationOf(v v1alpha1.Slice) (kind, id string) {
	at := model.StorageOf(v)
	return at.Noun(), at.ID()
}

func (m *Move) medium(kind, id string) *Medium {
	i := slices.IndexFunc(m.Media, func(m *Medium) bool { return m.Kind == kind && m.ID == id })
	if i < 0 {
		i, m.Media = len(m.Media), append(m.Media, &Medium{Kind: kind, ID: id, Volumes: []Volume{}})
	}
	return m.Media[i]
}

// Moving are the media that another node has.
func (m *Move) Moving() []*Medium {
	return slices.DeleteFunc(slices.Clone(m.Media), func(m *Medium) bool { return m.To == "" })
}

// PlanMove changes nothing. It includes what an interrupted move has left.
func (c Cluster) PlanMove(ctx context.Context, from string) (*Move, error) {
	s, err := admin.Read(ctx, c.Client)
	if err != nil {
		return nil, err
	}
	answers, err := c.agentAnswers(ctx, from)
	ready, err2 := c.ready(ctx, from)
	if err := errors.Join(err, err2); err != nil {
		return nil, err
	}
	m := &Move{From: from, Media: []*Medium{}, Silent: !answers}
	for _, d := range s.Devices {
		if d.Spec.NodeName == from && d.Status.ClaimRef != nil {
			m.medium(drive, d.Spec.SerialNumber)
		}
	}
	for _, guid := range ptr.Deref(s.Owner(from), v1alpha1.StorageNode{}).Spec.AuthoritativePoolGUIDs {
		m.medium(pool, string(guid))
	}
	for _, v := range s.Volumes {
		if v.GetTargetNode() == from || v.GetAnnotations()[v1alpha1.MovingAnnotation] == from {
			on := m.medium(locationOf(v))
			on.Volumes = append(on.Volumes, describe(s, v))
		}
	}
	for _, on := range m.Media {
		var others []string
		for _, node := range on.seenBy(s) {
			if answers, err := c.agentAnswers(ctx, node); err != nil {
				return nil, err
			} else if answers && node != from {
				others = append(others, node)
			}
		}
		if len(others) == 0 {
			continue
		}
		switch on.To = others[0]; {
		case len(others) > 1:
			on.Refusal = "nodes " + strings.Join(others, " and ") + " both have it"
		case answers && on.mayBeAt(s, from):
			on.Refusal = "node " + from + " does not report it missing, and may still serve it"
		case !answers && ready:
			on.Refusal = "node " + from + " is Ready and its agent is silent, so it may still serve it"
		default:
			on.Refusal = on.obstacle(s, from, c.Network)
		}
	}
	return m, nil
}

// seenBy are the nodes that last reported the medium as usable.
func (m *Medium) seenBy(s *admin.State) (nodes []string) {
	for _, d := range s.Devices {
		if m.Kind == drive && d.Spec.SerialNumber == m.ID && meta.IsStatusConditionTrue(d.Status.Conditions, v1alpha1.ConditionHardwareAvailable) {
			nodes = append(nodes, d.Spec.NodeName)
		}
	}
	for _, n := range s.Owners {
		if m.Kind == pool && slices.ContainsFunc(n.Status.Pools, func(p v1alpha1.PoolStatus) bool { return string(p.GUID) == m.ID && p.Ready }) {
			nodes = append(nodes, n.Name)
		}
	}
	return nodes
}

// mayBeAt reports whether the node has the medium in its inventory, and has not found it missing.
func (m *Medium) mayBeAt(s *admin.State, node string) bool {
	if m.Kind == drive {
		return slices.ContainsFunc(s.Devices, func(d v1alpha1.NVMeDevice) bool {
			return d.Spec.NodeName == node && d.Spec.SerialNumber == m.ID && !eligibility.Absent(&d)
		})
	}
	n, guid := s.Owner(node), v1alpha1.PoolGUID(m.ID)
	return n != nil && slices.Contains(n.Spec.AuthoritativePoolGUIDs, guid) && !slices.Contains(n.Status.MissingPools, guid)
}

// obstacle says why the medium's volumes would not work on the new node.
func (m *Medium) obstacle(s *admin.State, from string, settings network.Settings) string {
	to := settings.Reaching(s.Owner(m.To))
	for _, v := range m.Volumes {
		switch lacking := s.Needed(v.object, settings).Without(to); {
		case v.object.GetTargetNode() != from:
		case len(lacking) > 0:
			return fmt.Sprintf("its PersistentVolumes are tied to %s, and node %s is not reachable from there; see spec.reachableFrom of its StorageNode", network.Text(lacking), m.To)
		case v1alpha1.AwaitsHandle(v.object):
			// A changed spec would make it look like a new volume.
			return admin.Name(v.object) + " waits for its handle; restore its PersistentVolume first"
		}
	}
	return ""
}
