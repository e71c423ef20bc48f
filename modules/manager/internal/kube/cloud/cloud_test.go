package cloud_test

import (
	"testing"

	"github.com/distort-io/distort/modules/manager/internal/kube/cloud"
)

func TestLocalInstanceStorageIsNoNetworkDisk(t *testing.T) {
	for model, want := range map[string]bool{
		"Amazon Elastic Block Store":          true,
		"Amazon EC2 NVMe Instance Storage":    false,
		"nvme_card-pd":                        true,
		"nvme_card":                           false,
		"nvme_card0":                          false,
		"MSFT NVMe Accelerator v1.0":          true,
		"Microsoft NVMe Direct Disk v2":       false,
		"Alibaba Cloud Elastic Block Storage": true,
		"QEMU NVMe Ctrl":                      false,
		"":                                    false,
	} {
		if got := cloud.IsNetworkDisk(model); got != want {
			t.Errorf("%q: %v, want %v", model, got, want)
		}
	}
}
