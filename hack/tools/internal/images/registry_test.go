package images

import (
	"strings"
	"testing"
)

func TestParseRegistryAcceptsOrdinarySpellings(t *testing.T) {
	for text, want := range map[string]Registry{
		"registry.example.com":               {prefix: "registry.example.com"},
		"registry.example.com/team/":         {prefix: "registry.example.com/team"},
		" Registry.Example.COM/a/b-c_d.e ":   {prefix: "registry.example.com/a/b-c_d.e"},
		"https://registry.example.com:8443/": {prefix: "registry.example.com:8443"},
		"oci://ghcr.io/team":                 {prefix: "ghcr.io/team"},
		"HTTP://registry:5000/team":          {prefix: "registry:5000/team", plainHTTP: true},
		"docker.io/user":                     {prefix: "docker.io/user"},
		"localhost/team":                     {prefix: "localhost/team"},
		"localhost:5000":                     {prefix: "localhost:5000"},
		"192.0.2.1:5000/team":                {prefix: "192.0.2.1:5000/team"},
		"[::1]:5000":                         {prefix: "[::1]:5000"},
	} {
		got, err := ParseRegistry(text)
		if err != nil || got != want {
			t.Errorf("ParseRegistry(%q) = %+v, %v, want %+v", text, got, err, want)
			continue
		}
		repository, err := got.repository("distort-csi")
		host, _, _ := strings.Cut(want.prefix, "/")
		if err != nil || strings.TrimPrefix(repository.RegistryStr(), "index.") != host || want.plainHTTP && repository.Scheme() != "http" {
			t.Errorf("repository of %q = %v, %v", text, repository, err)
		}
	}
}

func TestParseRegistryNamesTheRule(t *testing.T) {
	for text, want := range map[string]string{
		"ftp://registry.example.com":       "scheme must be",
		"https://":                         "must begin with a host",
		"/srv/images":                      "must begin with a host",
		"registry example.com":             "must begin with a host",
		"registry.example.com:port":        "must begin with a host",
		"registry.example.com:70000":       "between 1 and 65535",
		"user/team":                        "docker.io/USER",
		"registry.example.com/Team":        "lower-case",
		"registry.example.com//team":       "lower-case",
		"registry.example.com/team:v1":     "without a tag",
		"user:secret@registry.example.com": "neither credentials nor a digest",
	} {
		_, err := ParseRegistry(text)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("ParseRegistry(%q) fails with %v, want %q", text, err, want)
		}
	}
}
