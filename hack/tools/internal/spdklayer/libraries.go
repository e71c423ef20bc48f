package spdklayer

import (
	"bytes"
	"context"
	"debug/elf"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
)

// verbsConfig lists the drivers of RDMA adapters, which libibverbs loads by name while it runs.
const verbsConfig = "/etc/libibverbs.d"

var (
	machines = map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64}
	// listed is a library in what a loader lists.
	listed = regexp.MustCompile(`(?m)^\s*([^/\s]+) => (/.*) \(0x[0-9a-f]+\)$`)
)

// dependencies returns the files that the target loads, by their paths in the image.
func dependencies(ctx context.Context, target string) (map[string]string, error) {
	interpreter, err := interpreterOf(target)
	if err != nil {
		return nil, err
	}
	files := map[string]string{loader: interpreter}
	add := func(object string) error {
		out, err := exec.CommandContext(ctx, interpreter, "--library-path", searchPath(target), "--list", object).CombinedOutput()
		if err != nil {
			return fmt.Errorf("must run on this machine; install what is missing, or name its folder in LD_LIBRARY_PATH: %s: %w", bytes.TrimSpace(out), err)
		}
		for _, library := range listed.FindAllStringSubmatch(string(out), -1) {
			files[libraries+"/"+library[1]] = library[2]
		}
		return nil
	}
	if err := add(target); err != nil {
		return nil, err
	}
	verbs, rdma := files[libraries+"/libibverbs.so.1"]
	if !rdma {
		return files, nil
	}
	drivers, _ := filepath.Glob(filepath.Join(filepath.Dir(verbs), "libibverbs", "*.so"))
	configs, _ := filepath.Glob(verbsConfig + "/*")
	if len(drivers) == 0 || len(configs) == 0 {
		return nil, fmt.Errorf("it is built with RDMA, and %s has no drivers of adapters: install them (Debian: ibverbs-providers)", verbs)
	}
	for _, config := range configs {
		files[config] = config
	}
	for _, driver := range drivers {
		files[libraries+"/"+filepath.Base(driver)] = driver
		if err := add(driver); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// searchPath has the folders in which a build or an installation of SPDK leaves shared libraries.
func searchPath(target string) string {
	var dirs []string
	for _, dir := range []string{"../lib", "../lib64", "../../dpdk/build/lib"} {
		dirs = append(dirs, filepath.Join(filepath.Dir(target), dir))
	}
	if own := os.Getenv("LD_LIBRARY_PATH"); own != "" {
		dirs = append(dirs, own)
	}
	return strings.Join(dirs, ":")
}

// interpreterOf returns the loader that a program names.
func interpreterOf(path string) (string, error) {
	file, err := elf.Open(path)
	if err != nil {
		return "", fmt.Errorf("%s must be the program itself, not a script: %w", path, err)
	}
	defer file.Close()
	if file.Machine != machines[runtime.GOARCH] {
		return "", fmt.Errorf("%s is for %s: must be for this machine, whose libraries go into the image", path, file.Machine)
	}
	for _, segment := range file.Progs {
		if segment.Type == elf.PT_INTERP {
			text, err := io.ReadAll(segment.Open())
			return strings.TrimRight(string(text), "\x00"), err
		}
	}
	return "", fmt.Errorf("%s must be linked to the C library dynamically, as SPDK's build does it", path)
}
