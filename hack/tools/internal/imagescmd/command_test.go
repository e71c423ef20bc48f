package imagescmd

import (
	"bytes"
	"strings"
	"testing"
)

func TestBadFlagsAreRefusedWithAdvice(t *testing.T) {
	t.Chdir(t.TempDir())
	for args, want := range map[string]string{
		"--registry= --output= --platforms=":                   "set REGISTRY=",
		"--output=out --registry=a.example/Team":               "lower-case",
		"--output=out --platforms=linux/s390x":                 "must be linux/amd64 or linux/arm64",
		"--output=out --modules=agent,api":                     `module "api" has no image`,
		"release-base --registry=localhost:1 agent 0.1":        "not a version",
		"release-base --registry=localhost:1 api v0.1.0":       `module "api" has no image`,
		"release-base agent v0.1.0":                            `"registry" not set`,
		"compare localhost:1/app:v1 localhost:1/App":           `image "localhost:1/App"`,
		"--output=out --spdk-dir=none":                         `SPDK_DIR "none": must be`,
		"--output=out --spdk-dir=none --platforms=amd64,arm64": "with SPDK_DIR it must be this machine's",
		"--output=out": "not the root of a checkout",
	} {
		var stdout bytes.Buffer
		cmd := New()
		cmd.SetArgs(strings.Fields(args))
		cmd.SetOut(&stdout)
		if err := cmd.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), want) || stdout.Len() > 0 {
			t.Errorf("images %s prints %q and fails with %v, want only the error %q", args, &stdout, err, want)
		}
	}
}
