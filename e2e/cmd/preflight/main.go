// Command preflight says whether this machine can run the lab. The Makefile runs it
// before it compiles the lab command, which takes minutes on a cold machine.
package main

import (
	"fmt"
	"os"

	"github.com/distort-io/distort/e2e/internal/layout"
	"github.com/distort-io/distort/e2e/internal/preflight"
)

func main() {
	if err := preflight.Lab(layout.Nodes()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
