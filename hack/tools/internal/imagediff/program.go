package imagediff

import (
	"bytes"
	"debug/buildinfo"
	"strconv"
	"strings"
)

// ownModules begins the paths of the modules that a release takes from their tags, and the lab from the workspace.
const ownModules = "github.com/distort-io/distort/"

// addProgram describes a program by what it was built from. Its bytes cannot be
// compared, because only a released program has its commit and versions in them.
func (d description) addProgram(subject string, program []byte) error {
	info, err := buildinfo.Read(bytes.NewReader(program))
	if err != nil {
		return err
	}
	d[subject+" package"] = info.Path
	d[subject+" compiler"] = info.GoVersion
	for _, module := range info.Deps {
		if !strings.HasPrefix(module.Path, ownModules) {
			d[subject+" module "+module.Path] = module.Version + " " + module.Sum
		}
	}
	for _, setting := range info.Settings {
		if !strings.HasPrefix(setting.Key, "vcs") {
			d[subject+" setting "+setting.Key] = strconv.Quote(setting.Value)
		}
	}
	return nil
}
