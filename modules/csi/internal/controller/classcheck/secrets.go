package classcheck

import (
	"context"
	"fmt"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
)

// sidecarSecrets begin the parameters whose Secrets a sidecar reads before it calls the driver, which needs none of them.
var sidecarSecrets = []string{"secret", "provisioner-secret", "controller-publish-secret", "controller-expand-secret", "controller-modify-secret"}

// checkSecrets names the parameters whose Secrets this service account may not read. The sidecars share it.
func (p Publisher) checkSecrets(ctx context.Context, parameters map[string]string) (string, error) {
	var forbidden []string
	for _, prefix := range sidecarSecrets {
		name, namespace := "csi.storage.k8s.io/"+prefix+"-name", "csi.storage.k8s.io/"+prefix+"-namespace"
		if parameters[name] == "" {
			continue
		}
		review := &authorizationv1.SelfSubjectAccessReview{}
		review.Spec.ResourceAttributes = &authorizationv1.ResourceAttributes{Verb: "get", Resource: "secrets", Name: parameters[name], Namespace: parameters[namespace]}
		if err := p.Client.Create(ctx, review); err != nil {
			return "", fmt.Errorf("ask whether the Secret of %s may be read: %w", name, err)
		}
		if !review.Status.Allowed {
			forbidden = append(forbidden, name, namespace)
		}
	}
	if len(forbidden) == 0 {
		return "", nil
	}
	return "the CSI controller may not read the Secrets of these parameters, and does not need them: " + strings.Join(forbidden, ", "), nil
}
