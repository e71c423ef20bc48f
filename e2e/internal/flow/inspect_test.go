package flow

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestParsePartitionTable(t *testing.T) {
	tests := map[string]struct {
		text string
		want []string
	}{
		"empty table": {`{"partitiontable": {"label": "gpt", "device": "/dev/nvme0n1", "unit": "sectors"}}`, nil},
		"one partition": {
			`{"partitiontable": {"partitions": [{"node": "/dev/nvme0n1p1", "start": 8192, "uuid": "AB"}]}}`,
			[]string{"/dev/nvme0n1p1 AB"},
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got, err := parsePartitionTable(test.text)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("partitions (-want +got):\n%s", diff)
			}
		})
	}
	if _, err := parsePartitionTable("sfdisk: failed"); err == nil {
		t.Error("text that is not JSON is accepted")
	}
}

func TestVolumeMounts(t *testing.T) {
	mounts := `/dev/vda / ext4 rw 0 0
/dev/nvme1n1 /var/lib/kubelet/plugins/kubernetes.io/csi/storage.distort.io/abc/globalmount ext4 rw 0 0
/dev/nvme1n1 /var/lib/kubelet/pods/1/volumes/kubernetes.io~csi/pvc-1/mount ext4 rw 0 0
tmpfs /var/lib/kubelet/pods/1/volumes/kubernetes.io~projected/token tmpfs rw 0 0
devtmpfs /var/lib/kubelet/plugins/kubernetes.io/csi/volumeDevices/publish/pvc-2 devtmpfs rw 0 0
`
	if got := volumeMounts(mounts); len(got) != 3 {
		t.Errorf("found %q, want three mounts", got)
	}
}
