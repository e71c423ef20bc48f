package store

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/distort-io/distort/modules/csi/internal/controller/protection"
)

// Requester is the object for which a call is made.
type Requester struct {
	apiVersion, kind string
	// key is "namespace/name", or empty if the sidecar does not say.
	key string
}

// Claim returns the PersistentVolumeClaim "namespace/name" as a requester.
func Claim(key string) Requester {
	return Requester{apiVersion: "v1", kind: "PersistentVolumeClaim", key: key}
}

// VolumeSnapshot returns the VolumeSnapshot "namespace/name" as a requester.
func VolumeSnapshot(key string) Requester {
	return Requester{apiVersion: "snapshot.storage.k8s.io/v1", kind: "VolumeSnapshot", key: key}
}

// VolumeGroupSnapshot returns the VolumeGroupSnapshot "namespace/name" as a requester.
func VolumeGroupSnapshot(key string) Requester {
	return Requester{apiVersion: "groupsnapshot.storage.k8s.io/v1", kind: "VolumeGroupSnapshot", key: key}
}

// Warn records a warning event for a requester. If it cannot, it logs the warning.
func (s *Store) Warn(ctx context.Context, by Requester, reason, message string) {
	logInstead := func(err error) {
		log.FromContext(ctx).Error(err, "a warning has no event", "reason", reason, "message", message)
	}
	namespace, name, known := strings.Cut(by.key, "/")
	if !known {
		logInstead(nil)
		return
	}
	// kubectl describe needs the UID. Without it the event is still listed in the namespace.
	involved := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: by.apiVersion, Kind: by.kind}}
	_ = s.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, involved)
	now := metav1.Now()
	event := &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: namespace, GenerateName: "distort-"},
		InvolvedObject: corev1.ObjectReference{APIVersion: by.apiVersion, Kind: by.kind, Namespace: namespace, Name: name, UID: involved.UID},
		Type:           corev1.EventTypeWarning,
		Reason:         reason,
		Message:        message,
		Source:         corev1.EventSource{Component: protection.FieldManager},
		FirstTimestamp: now,
		LastTimestamp:  now,
		Count:          1,
	}
	if err := s.Client.Create(ctx, event); err != nil {
		logInstead(err)
	}
}
