package controller

import (
	"context"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/csi/internal/request"
)

// resolvePlacement completes the rules of a class that depend on the claim. It reads the claim from the API
// server, because a cache may not have its selected node yet.
func (s *Server) resolvePlacement(ctx context.Context, want *request.CreateVolume) error {
	namespace, name, named := strings.Cut(want.RequestedBy, "/")
	if !named || !want.Placement.NeedsClaim() {
		return nil
	}
	claim := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "PersistentVolumeClaim"}}
	// The provisioner repeats its call for a deleted claim, to learn which volume it has to delete.
	if err := s.live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, claim); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read PersistentVolumeClaim %s for its placement: %w", want.RequestedBy, err)
	}
	want.Rules = want.Placement.ForClaim(namespace, claim.Labels, claim.Annotations)
	return nil
}
