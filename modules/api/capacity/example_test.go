package capacity_test

import (
	"fmt"

	"github.com/distort-io/distort/modules/api/capacity"
)

func ExampleAllocatable() {
	const drive = 3_840_755_982_336
	fmt.Println(capacity.Text(drive-capacity.Allocatable(drive)), "of", capacity.Text(drive), "are kept back")
	// Output: 35.8Gi of 3.5Ti are kept back
}
