// Command workload uses a volume as applications do, until its first error.
package main

import (
	"os"

	"github.com/distort-io/distort/e2e/internal/workload"
)

func main() {
	os.Exit(workload.Main(os.Args[1:], os.Stdout))
}
