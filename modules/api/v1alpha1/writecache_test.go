package v1alpha1

import "testing"

func TestAWriteCacheContinuesAcrossAnOrderlyReboot(t *testing.T) {
	for later, want := range map[string]bool{"epoch/boot/1.": true, "epoch/next/7.": true, "epoch/boot/2.": false, "other/next/1.": false, "other": false} {
		if got := WriteCacheContinues(later, "epoch/boot/1."); got != want {
			t.Errorf("%s: got %t", later, got)
		}
	}
}
