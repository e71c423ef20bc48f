// Package cloud recognizes the network disks that clouds attach to a node as NVMe drives.
//
// Such a disk is usually a volume of the cloud's own CSI driver. While no pod runs on it, nothing on the
// node shows that, and a raw volume may look blank although it has data.
package cloud

import (
	"slices"
	"strings"
)

// networkDiskModels are the beginnings of the model names that their controllers report.
var networkDiskModels = []string{
	"Amazon Elastic Block Store",          // local: Amazon EC2 NVMe Instance Storage
	"nvme_card-pd",                        // Google Cloud; local: nvme_card, nvme_card0
	"MSFT NVMe Accelerator",               // Azure; local: Microsoft NVMe Direct Disk
	"Alibaba Cloud Elastic Block Storage", // Alibaba Cloud
}

// IsNetworkDisk reports whether a drive of this model is a network disk of a cloud. Local instance storage is not.
func IsNetworkDisk(model string) bool {
	return slices.ContainsFunc(networkDiskModels, func(prefix string) bool { return strings.HasPrefix(model, prefix) })
}
