package images

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
)

// Registry is a host and the path below which the images are named.
type Registry struct {
	prefix    string
	plainHTTP bool
}

var (
	hostPattern = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*|\[[0-9a-f:]+\])(?::([0-9]+))?$`)
	// pathPattern is a component of a repository's name in the OCI distribution specification.
	pathPattern = regexp.MustCompile(`^[a-z0-9]+((\.|_|__|-+)[a-z0-9]+)*$`)
)

// ParseRegistry reads [SCHEME://]HOST[:PORT][/PATH]. The scheme http allows plain HTTP.
func ParseRegistry(text string) (Registry, error) {
	if strings.Contains(text, "@") {
		// The value is not repeated, because it may hold a password.
		return Registry{}, fmt.Errorf("registry has an @: name neither credentials nor a digest in it; %s", loginAdvice)
	}
	invalid := func(rule string) (Registry, error) {
		return Registry{}, fmt.Errorf("registry %q is not valid: %s, as in registry.example.com/team or localhost:5000", text, rule)
	}
	scheme, rest, found := strings.Cut(strings.TrimSpace(text), "://")
	if !found {
		scheme, rest = "https", scheme
	}
	scheme = strings.ToLower(scheme)
	if scheme != "https" && scheme != "http" && scheme != "oci" && scheme != "docker" {
		return invalid("its scheme must be https, http, oci, docker or none")
	}
	parts := strings.Split(strings.TrimRight(rest, "/"), "/")
	parts[0] = strings.ToLower(parts[0])
	host := hostPattern.FindStringSubmatch(parts[0])
	if host == nil {
		return invalid("it must begin with a host name or address and an optional port")
	}
	if port := host[len(host)-1]; port != "" {
		if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
			return invalid("its port must be between 1 and 65535")
		}
	}
	if !strings.ContainsAny(parts[0], ".:") && parts[0] != "localhost" {
		return invalid("a host without a dot or a port would be read as a user of Docker Hub (write docker.io/USER for that); name the host in full")
	}
	for _, part := range parts[1:] {
		if !pathPattern.MatchString(part) {
			return invalid("its path must be lower-case letters and digits, separated by '.', '_', '-' or '/', without a tag")
		}
	}
	return Registry{prefix: strings.Join(parts, "/"), plainHTTP: scheme == "http"}, nil
}

// imageName returns the name by which a cluster asks for an image.
func (r Registry) imageName(image string) string { return r.prefix + "/" + image }

func (r Registry) repository(image string) (name.Repository, error) {
	var options []name.Option
	if r.plainHTTP {
		options = append(options, name.Insecure)
	}
	// name.NewRepository would read localhost without a port as a user of Docker Hub.
	host, path, _ := strings.Cut(r.imageName(image), "/")
	registry, err := name.NewRegistry(host, options...)
	return registry.Repo(path), err
}
