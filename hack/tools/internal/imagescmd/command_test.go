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
		"--output=out --release=v0.1.0":                        "cannot be combined with --output",
		"--registry=localhost:1 --release=0.1":                 "not a version",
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
