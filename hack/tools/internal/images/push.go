package images

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

const (
	// probeTimeout bounds the check that a repository accepts a push.
	probeTimeout = 10 * time.Second
	loginAdvice  = "log in with docker login, podman login or crane auth login, as a user who may push there"
)

func remoteOptions(ctx context.Context) []remote.Option {
	return []remote.Option{remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain)}
}

// checkPush starts an upload to the image's repository and cancels it.
func (r Registry) checkPush(ctx context.Context, image string) error {
	repository, err := r.repository(image)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	// CheckPushPermission takes no context.
	result := make(chan error, 1)
	go func() {
		result <- remote.CheckPushPermission(repository.Tag("probe"), authn.DefaultKeychain, remote.DefaultTransport)
	}()
	select {
	case err = <-result:
	case <-ctx.Done():
		err = ctx.Err()
	}
	switch status := statusOf(err); {
	case err == nil:
		return nil
	case strings.Contains(err.Error(), "x509:"):
		return fmt.Errorf("the certificate of registry %s is not trusted; name the file of its CA in SSL_CERT_FILE: %w", repository.RegistryStr(), err)
	case status == http.StatusUnauthorized || status == http.StatusForbidden:
		return fmt.Errorf("no permission to push to %s; %s: %w", repository, loginAdvice, err)
	case status != 0:
		return fmt.Errorf("%s does not accept a push; check that the host is a registry and that the project or repository exists: %w", repository, err)
	case strings.Contains(err.Error(), "credentials"):
		return fmt.Errorf("cannot read the credentials for %s; check the credential helper in Docker's config.json: %w", repository.RegistryStr(), err)
	default:
		return fmt.Errorf("cannot reach registry %s; check its name and port, write http://%s if it has no TLS, or write archives with OUTPUT=DIR: %w",
			repository.RegistryStr(), r.prefix, err)
	}
}

// statusOf returns the HTTP status with which a registry refused a request, or 0.
func statusOf(err error) int {
	if refusal, ok := errors.AsType[*transport.Error](err); ok {
		return refusal.StatusCode
	}
	return 0
}

func (r Registry) push(ctx context.Context, image, tag string, content artifact) error {
	repository, err := r.repository(image)
	if err != nil {
		return err
	}
	if err := remote.Push(repository.Tag(tag), content, remoteOptions(ctx)...); err != nil {
		return fmt.Errorf("push %s:%s: %w", r.imageName(image), tag, err)
	}
	return nil
}
