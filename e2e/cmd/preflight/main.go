// Command preflight says whether this machine can run the lab or, with the argument
// "kind", a kind cluster. The Makefile runs it before it compiles their commands, which
// takes minutes on a cold machine.
package main

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/distort-io/distort/e2e/internal/lab/layout"
	"github.com/distort-io/distort/e2e/internal/lab/preflight"
)

func main() {
	var err error
	if slices.Contains(os.Args[1:], "kind") {
		err = preflight.Kind(context.Background())
	} else {
		err = preflight.Lab(layout.Nodes())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
