package surface

import (
	"slices"
	"testing"
)

func TestSubcommandsAreFoundInGroups(t *testing.T) {
	const help = `Exit codes:
  0 healthy

Usage:
  kubectl distort [command]

Examples:
  kubectl distort top

Look at the cluster:
  top         Show the I/O
  volumes     List the volumes

Additional Commands:
  help        Help about any command
  version     Print the version

Flags:
  -h, --help   help
`
	if got, want := subcommands(help), []string{"top", "volumes", "version"}; !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}
