// Package imagediff compares a released image with the one that the lab tests.
//
// It compares them layer by layer. So the result does not depend on how a container
// runtime applies a layer to the directories and links below it.
package imagediff

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// Remote returns the differences of two images in registries, for one architecture.
func Remote(ctx context.Context, first, second, arch string) ([]string, error) {
	var references []name.Reference
	for _, text := range []string{first, second} {
		reference, err := name.ParseReference(text, name.StrictValidation)
		if err != nil {
			return nil, fmt.Errorf("image %q must have a registry, and a tag or a digest: %w", text, err)
		}
		references = append(references, reference)
	}
	var images []v1.Image
	for _, reference := range references {
		image, err := pull(ctx, reference, arch)
		if err != nil {
			return nil, fmt.Errorf("read %s for linux/%s: %w", reference, arch, err)
		}
		images = append(images, image)
	}
	return Images(images[0], images[1])
}

func pull(ctx context.Context, reference name.Reference, arch string) (v1.Image, error) {
	platform := v1.Platform{OS: "linux", Architecture: arch}
	image, err := remote.Image(reference, remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain), remote.WithPlatform(platform))
	if err != nil {
		return nil, err
	}
	// The platform selects only from an index.
	config, err := image.ConfigFile()
	if err != nil {
		return nil, err
	}
	if config.Architecture != arch {
		return nil, fmt.Errorf("the image is for linux/%s only", config.Architecture)
	}
	return image, nil
}

// Images returns a line for each property in which the images differ. The line begins
// with "-" for the first image's value and with "+" for the second's.
func Images(first, second v1.Image) ([]string, error) {
	before, err := describe(first)
	if err != nil {
		return nil, err
	}
	after, err := describe(second)
	if err != nil {
		return nil, err
	}
	both := maps.Clone(before)
	maps.Copy(both, after)
	var differences []string
	for _, subject := range slices.Sorted(maps.Keys(both)) {
		if before[subject] == after[subject] {
			continue
		}
		if value, ok := before[subject]; ok {
			differences = append(differences, "- "+subject+": "+value)
		}
		if value, ok := after[subject]; ok {
			differences = append(differences, "+ "+subject+": "+value)
		}
	}
	return differences, nil
}
