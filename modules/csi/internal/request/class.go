package request

import (
	"maps"
	"strings"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// sidecarPrefix starts the StorageClass parameters that are meant for sidecars.
// external-provisioner keeps them from CreateVolume, but not from GetCapacity.
const sidecarPrefix = "csi.storage.k8s.io/"

// ClassContext returns the volume context of each volume of a StorageClass with these parameters.
func ClassContext(all map[string]string, d Defaults) (map[string]string, error) {
	p, err := parseClass(all, d)
	if err != nil {
		return nil, err
	}
	return p.context.Encode(), nil
}

// parseClass reads parameters as they stand in a StorageClass.
func parseClass(all map[string]string, d Defaults) (parameters, error) {
	own := maps.Clone(all)
	maps.DeleteFunc(own, func(key, _ string) bool {
		return strings.HasPrefix(key, sidecarPrefix) && key != ParameterFilesystem
	})
	return parseParameters(own, d)
}

// CheckClass applies the rules of CreateVolume to a StorageClass, for a claim with a filesystem.
func CheckClass(all map[string]string, mountOptions []string, d Defaults) v1alpha1.ClassCheck {
	p, err := parseClass(all, d)
	if err != nil {
		return v1alpha1.ClassCheck{ParameterError: err.Error()}
	}
	access, err := p.complete(Access{Type: v1alpha1.AccessMount, Mode: v1alpha1.ReadWriteOnce})
	if err != nil {
		return v1alpha1.ClassCheck{ParameterError: err.Error()}
	}
	if p.security.Encrypted && all[stageSecretName] == "" {
		// CreateVolume cannot see this, and no node could stage the volume.
		return v1alpha1.ClassCheck{ParameterError: invalidf("parameter %s \"true\": needs %s", ParameterEncrypted, stageSecretName).Error()}
	}
	check := v1alpha1.ClassCheck{Kind: p.backend.Kind, Backend: p.backend.Target, Transport: p.transport, Replicas: p.replication.Replicas}
	if p.backend.VolumeGroup {
		check.VolumeManager = p.backend.VolumeManager
	}
	if err := checkMountFlags(access.Filesystem, [][]string{mountOptions}, false); err != nil {
		check.MountOptionError = err.Error()
	}
	return check
}
