package surface

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// requestDir is the package that decides which parameters the CSI driver accepts.
const requestDir = "modules/csi/internal/request"

// probe is a program that prints the lists by which that package decides. The package is
// internal, so the go command sees these files in it through an overlay.
var probe = map[string]string{
	"surface_probe.go": `package request

func PrintSurface() {
	for _, key := range ParameterKeys() {
		println("StorageClass parameter", key)
	}
	for _, key := range mutable {
		println("VolumeAttributesClass parameter", key)
	}
}
`,
	"surfaceprobe/main.go": `package main

import "` + repo.ModulePrefix + requestDir + `"

func main() { request.PrintSurface() }
`,
}

// readParameters asks the driver's code for the parameters that it accepts.
func readParameters(ctx context.Context, tree *repo.Tree, s Surface) error {
	scratch, err := os.MkdirTemp("", "distort-probe-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for name, text := range probe {
		file := filepath.Join(scratch, filepath.Base(name))
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			return err
		}
		overlay.Replace[filepath.Join(requestDir, name)] = file
	}
	raw, err := json.Marshal(overlay)
	if err != nil {
		return err
	}
	overlayFile, program := filepath.Join(scratch, "overlay.json"), filepath.Join(scratch, "probe")
	if err := os.WriteFile(overlayFile, raw, 0o644); err != nil {
		return err
	}
	if err := build(ctx, tree, program, "-overlay="+overlayFile, "./"+requestDir+"/surfaceprobe"); err != nil {
		return err
	}
	names, err := output(ctx, tree, program)
	for name := range strings.Lines(names) {
		s.add(Item{Name: strings.TrimSpace(name)})
	}
	return err
}
