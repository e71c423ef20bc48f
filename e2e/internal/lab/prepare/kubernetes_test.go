package prepare

import (
	"strings"
	"testing"
)

func TestChooseKubernetes(t *testing.T) {
	for _, c := range []struct {
		asked         string
		conda         bool
		want, refusal string
	}{
		{asked: "", conda: true, want: "1.34.3"},
		{asked: "", want: "1.37.2"},
		{asked: "1.31", conda: true, want: "1.31.4"},
		{asked: " V1.31 ", conda: true, want: "1.31.4"},
		{asked: "v1.34.0", conda: true, want: "1.34.0"},
		{asked: "1.35", conda: true, want: "1.35"},
		{asked: "1.37", conda: true, want: "1.37.2"},
		{asked: "v1.37.2", want: "1.37.2"},
		{asked: "1.31", refusal: "put micromamba in the PATH"},
		{asked: "1.30.3", conda: true, refusal: "needs 1.31 or later"},
		{asked: "1.3", conda: true, refusal: "needs 1.31 or later"},
		{asked: "latest", conda: true, refusal: `"latest" of Kubernetes: must be like 1.34`},
	} {
		got, err := chooseKubernetes(c.asked, c.conda)
		if got != c.want || (err == nil) != (c.refusal == "") || (err != nil && !strings.Contains(err.Error(), c.refusal)) {
			t.Errorf("%q, conda-forge %t: got %q, %v; want %q, %q", c.asked, c.conda, got, err, c.want, c.refusal)
		}
	}
}
