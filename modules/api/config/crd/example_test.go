package crd_test

import (
	"fmt"
	"io/fs"
	"log"
	"os"

	"github.com/distort-io/distort/modules/api/config/crd"
)

func Example() {
	dir, err := os.MkdirTemp("", "crds") // in a test: t.TempDir()
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	err = os.CopyFS(dir, crd.FS)
	// env := &envtest.Environment{CRDDirectoryPaths: []string{dir}}

	claims, _ := fs.Glob(os.DirFS(dir), "*claims.yaml")
	fmt.Println(claims, err)
	// Output: [storage.distort.io_nvmedeviceclaims.yaml] <nil>
}
