package identity_test

import (
	"fmt"

	"github.com/distort-io/distort/modules/api/identity"
)

func ExampleNamespaceSerial() {
	fmt.Println(identity.NamespaceSerial("S4EVNX0R123456", 2))
	fmt.Println(identity.SlotSerial("node-1", "0000:00:04.0", 1))
	fmt.Println(identity.PartitionSerial("S4EVNX0R123456", 1<<20))
	// Output:
	// nsid-ce16dfd47d2f27d
	// slot-76fb2d950822cb9
	// part-792a5571add1a96
}
