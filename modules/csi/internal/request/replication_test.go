package request_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/container-storage-interface/spec/lib/go/csi"

	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/csi/internal/request"
)

func TestReplicasInEverySpelling(t *testing.T) {
	for _, key := range []string{"replicas", "numberOfReplicas", "repl", "Number_Of_Replicas"} {
		c, err := request.ParseCreateVolume(valid(func(r *create) { r.Parameters = map[string]string{key: " 3", "minCurrentReplicas": "2"} }), defaults)
		if err != nil {
			t.Fatal(err)
		}
		o, err := c.Object()
		if m, ok := o.(*v1alpha1.VolumeMirror); err != nil || !ok || m.Spec.Replicas != 3 || m.Spec.MinCurrentReplicas != 2 || m.Spec.ReplaceAfterSeconds != 600 || m.GetSize() != c.Size {
			t.Errorf("%s: the object is %+v, %v", key, o, err)
		}
	}
}

func TestOneReplicaIsAPlainVolume(t *testing.T) {
	var fingerprints []string
	for _, parameters := range []map[string]string{nil, {"replicas": "1"}} {
		c, err := request.ParseCreateVolume(valid(func(r *create) { r.Parameters = parameters }), defaults)
		o, _ := c.Object()
		fingerprint := o.GetRequestFingerprint()
		if fingerprints = append(fingerprints, fingerprint); err != nil || o.GetReference().Kind != v1alpha1.KindNVMePartition || fingerprint != fingerprints[0] {
			t.Errorf("%v: %s with the fingerprint %s, %v", parameters, o.GetReference().Kind, fingerprint, err)
		}
	}
}

func TestWhatCannotBeReplicatedIsRefusedWithTheReason(t *testing.T) {
	for want, parameters := range map[string]map[string]string{
		`replicas "4": want 1 to 3`:                 {"replicas": "4"},
		`follow-pod-after "0": want 1 to`:           {"follow-pod-after": "0"},
		`follow-pod-after "60" and transport "nfs"`: {"follow-pod-after": "60", "transport": "nfs", "nfs-export-cidrs": "10.0.0.0/8"},
		`replicas "0": want 1 to 3`:                 {"replicas": "0"},
		`min-current-replicas "3": want 1 to 2`:     {"replicas": "2", "min-current-replicas": "3"},
		`min-current-replicas "2": want 1 to 1`:     {"min-current-replicas": "2"},
		"only block volumes are replicated":         {"replicas": "2", "transport": "nfs", "nfs-export-cidrs": "10.0.0.0/8"},
		"ctrl-loss-tmo: I/O leaves":                 {"replicas": "2", "ctrl-loss-tmo": "60"},
		"fast-io-fail-tmo: I/O leaves":              {"replicas": "2", "fast-io-fail-tmo": "5"},
		"would leave the group's drive":             {"replicas": "2", "keep-together-by-label": "app"},
	} {
		if _, err := request.ParseCreateVolume(valid(func(r *create) { r.Parameters = parameters }), defaults); !errors.Is(err, request.ErrInvalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: %v, want %s", parameters, err, want)
		}
	}
	_, err := request.ParseCreateVolume(valid(func(r *create) {
		r.Parameters, r.VolumeCapabilities = map[string]string{"replicas": "2"}, []*capability{block(csi.VolumeCapability_AccessMode_MULTI_NODE_READER_ONLY)}
	}), defaults)
	if !errors.Is(err, request.ErrInvalid) || !strings.Contains(err.Error(), "serves one node, or two") {
		t.Errorf("many readers: %v", err)
	}
}

func TestFollowPodAfterBecomesAPlacementRule(t *testing.T) {
	for _, replicas := range []string{"1", "2"} {
		parameters := map[string]string{"replicas": replicas, "followPodAfter": "15m"}
		c, err := request.ParseCreateVolume(valid(func(r *create) { r.Parameters = parameters }), defaults)
		if err != nil {
			t.Fatal(err)
		}
		o, err := c.Object()
		if err != nil || v1alpha1.PlacementOf(o).FollowPodAfterSeconds != 900 {
			t.Errorf("%s replicas: the object is %+v, %v", replicas, o, err)
		}
	}
}
