// Package crd has the CustomResourceDefinitions of DISTORT, for the tests of programs that import its API.
package crd

import (
	"embed"
)

// FS has one YAML file for each kind. Copy it into a directory that envtest.Environment names in CRDDirectoryPaths.
//
//go:embed *.yaml
var FS embed.FS
