package chart

import (
	"bytes"
	"encoding/json"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/e2e/internal/repo"
)

// everyFlag has the sets of values that together make the chart pass each flag that it can.
var everyFlag = [][]string{
	nil,
	slices.Concat(everything, []string{
		"--set", "topologyKey=example.com/zone,podFailover.enabled=true,snapshots.enabled=true,autoClaim[0].model=any",
		"--set", "agent.nfs=true,agent.tlsPort=4433,agent.tcpCIDRs={10.0.0.0/8},agent.rdmaCIDRs={10.0.0.0/8},agent.rdmaInterfaces={eth2}",
		"--set", "agent.blockDevices={/dev/loop7},agent.sharedSerials={S3},spdk.mode=managed,spdk.tcpPort=4430,spdk.rdmaPort=4431",
	}),
}

// passedFlags returns the flags of all containers, each after its image's name, as in "distort-agent --nfs".
func passedFlags(t *testing.T, values ...string) []string {
	t.Helper()
	var flags []string
	for _, w := range workloads(t, render(t, values...)) {
		for _, c := range w.pod.Containers {
			program, _, _ := strings.Cut(path.Base(c.Image), ":")
			for _, arg := range c.Args {
				flag, _, _ := strings.Cut(arg, "=")
				flags = append(flags, program+" "+flag)
			}
		}
	}
	return flags
}

// mustKnow fails for each flag of our programs that the recorded surface of a release lacks.
func mustKnow(t *testing.T, r repo.Release, flags []string) {
	t.Helper()
	recorded := map[string]bool{}
	for line := range bytes.Lines(readFile(t, here.root, "hack", "surfaces", r.Commit[:7]+".jsonl")) {
		var item struct{ Name string }
		if err := json.Unmarshal(line, &item); err != nil {
			t.Fatal(err)
		}
		recorded[item.Name] = true
	}
	for _, flag := range flags {
		if strings.HasPrefix(flag, "distort-") && !recorded["flag "+flag] {
			t.Errorf("the chart passes %s, which %s refuses: use an environment variable", flag, r.Version)
		}
	}
}

// Neighbouring versions run together, with whatever values.
func TestTheLastReleaseKnowsEveryFlag(t *testing.T) {
	var flags []string
	for _, values := range everyFlag {
		flags = append(flags, passedFlags(t, values...)...)
	}
	all := releases(t)
	mustKnow(t, all[len(all)-1], flags)

	inTemplate := regexp.MustCompile(`(?m)^ *- (?:\{\{ printf ")?(--[a-z-]+)`)
	for _, file := range []string{"manager.yaml", "agent.yaml", "csi-controller.yaml", "csi-node.yaml"} {
		for _, found := range inTemplate.FindAllSubmatch(readFile(t, chartDir(), "templates", file), -1) {
			if !slices.ContainsFunc(flags, func(flag string) bool { return strings.HasSuffix(flag, " "+string(found[1])) }) {
				t.Errorf("%s can pass %s: add the values that do so to everyFlag", file, found[1])
			}
		}
	}
}

// --reuse-values keeps the image tags of the first installation, however old that is.
func TestEveryReleaseKnowsTheDefaultFlags(t *testing.T) {
	for _, r := range releases(t) {
		mustKnow(t, r, passedFlags(t))
	}
}
