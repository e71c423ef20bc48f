package app

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/go-logr/logr"

	"github.com/distort-io/distort/modules/agent/internal/host/command/commandtest"
)

func TestTheAdviceForAMissingTargetFitsItsCause(t *testing.T) {
	for name, c := range map[string]struct {
		load, configfs bool
		installed      []string
		// says is in the error; empty means that there is none.
		says string
	}{
		"only other modules are missing": {load: true, configfs: true, installed: []string{"nvmet"}},
		"the agent may not load modules": {configfs: true, installed: []string{"nvmet"}, says: "start with --load-modules"},
		"the module is not installed":    {load: true, configfs: true, says: "meta package linux-image-extra-virtual"},
		"configfs is not mounted":        {load: true, installed: []string{"nvmet"}, says: "mount configfs"},
	} {
		t.Run(name, func(t *testing.T) {
			nvmet := filepath.Join(t.TempDir(), "nvmet")
			modprobe := func(_ context.Context, args []string, _ string) (string, string, int) {
				module := args[len(args)-1]
				if !slices.Contains(c.installed, module) {
					return "", "", 1
				}
				if module == "nvmet" && c.configfs {
					if err := os.Mkdir(nvmet, 0o755); err != nil {
						t.Error(err)
					}
				}
				return "", "", 0
			}
			run := commandtest.New(map[string]commandtest.Program{"modprobe": modprobe})
			err := prepareTarget(t.Context(), Options{LoadModules: c.load}, run, logr.Discard(), nvmet)
			switch {
			case c.says == "" && err != nil:
				t.Error(err)
			case c.says == "":
			case err == nil || !strings.Contains(err.Error(), c.says):
				t.Errorf("got %v, want %q", err, c.says)
			case c.load && strings.Contains(err.Error(), "--load-modules"):
				t.Errorf("it advises a flag that is set: %v", err)
			}
		})
	}
}
