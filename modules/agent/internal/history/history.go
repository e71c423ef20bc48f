// Package history is what a storage node remembers of its volumes outside of etcd. By that it recognizes objects
// that come from an older snapshot of etcd, which keep their UIDs and their status.
package history

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/distort-io/distort/modules/agent/internal/host/durable"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// maxEnded is how many ended attachments of a volume are remembered.
const maxEnded = 1024

// record is the file of one volume, which is named by the UID in its handle.
type record struct {
	// Ended are the IDs of attachments that were fenced, the latest last.
	Ended []string `json:"ended,omitempty"`
	// AheadSince is the latest v1alpha1.AheadSinceAnnotation.
	AheadSince time.Time `json:"aheadSince,omitzero"`
}

// History is safe for concurrent use. A nil History remembers nothing.
type History struct {
	dir string
	// writing orders the changes. Readers do not wait for them.
	writing sync.Mutex
	records sync.Map
}

// Open reads the history below the agent's state directory. It returns nil without one.
func Open(stateDir string) (*History, error) {
	if stateDir == "" {
		return nil, nil
	}
	h := &History{dir: filepath.Join(stateDir, "history")}
	if err := os.MkdirAll(h.dir, 0o700); err != nil {
		return nil, err
	}
	files, err := os.ReadDir(h.dir)
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(h.dir, file.Name()))
		if err != nil {
			return nil, err
		}
		// A damaged file must not keep all volumes of the node from being served.
		var r record
		if uid, whole := strings.CutSuffix(file.Name(), ".json"); whole && json.Unmarshal(text, &r) == nil {
			h.records.Store(types.UID(uid), r)
		}
	}
	return h, err
}

func (h *History) path(volume types.UID) string {
	return filepath.Join(h.dir, url.PathEscape(string(volume))+".json")
}

func (h *History) get(volume types.UID) record {
	if h != nil {
		if r, found := h.records.Load(volume); found {
			return r.(record)
		}
	}
	return record{}
}

func (h *History) change(volume types.UID, do func(*record)) error {
	if h == nil {
		return nil
	}
	h.writing.Lock()
	defer h.writing.Unlock()
	r := h.get(volume)
	do(&r)
	text, err := json.Marshal(r)
	if err == nil {
		err = durable.WriteFile(h.path(volume), text)
	}
	if err != nil {
		return fmt.Errorf("save the history of volume %s: %w", volume, err)
	}
	h.records.Store(volume, r)
	return nil
}

// Ended reports whether the attachment was fenced before.
func (h *History) Ended(a *v1alpha1.NVMeVolumeAttachment) bool {
	return slices.Contains(h.get(a.Spec.VolumeRef.UID).Ended, a.Spec.AttachmentID)
}

// End remembers that the attachment is fenced.
func (h *History) End(a *v1alpha1.NVMeVolumeAttachment) error {
	if h.Ended(a) {
		return nil
	}
	return h.change(a.Spec.VolumeRef.UID, func(r *record) {
		r.Ended = slices.Concat(r.Ended[max(0, len(r.Ended)-maxEnded+1):], []string{a.Spec.AttachmentID})
	})
}

// Follow remembers the v1alpha1.AheadSinceAnnotation of a replica, unless it knows a later one.
func (h *History) Follow(v v1alpha1.Slice) error {
	uid, since := v1alpha1.OriginalUID(v), v1alpha1.TimeIn(v, v1alpha1.AheadSinceAnnotation)
	if !since.After(h.get(uid).AheadSince) {
		return nil
	}
	return h.change(uid, func(r *record) { r.AheadSince = since })
}

// RolledBack reports whether a replica's object is older than one that was followed, and does not say so yet.
// It returns the value for v1alpha1.RolledBackAnnotation.
func (h *History) RolledBack(v v1alpha1.Slice) (time.Time, bool) {
	known := h.get(v1alpha1.OriginalUID(v)).AheadSince
	return known, known.After(v1alpha1.TimeIn(v, v1alpha1.AheadSinceAnnotation)) && known.After(v1alpha1.TimeIn(v, v1alpha1.RolledBackAnnotation))
}

// Forget removes the history of a volume whose data is gone.
func (h *History) Forget(volume types.UID) error {
	if h == nil {
		return nil
	}
	h.writing.Lock()
	defer h.writing.Unlock()
	h.records.Delete(volume)
	return os.RemoveAll(h.path(volume))
}
