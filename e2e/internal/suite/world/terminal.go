package world

import (
	"os"
	"path/filepath"
	"strings"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/lab/prepare"
)

// Terminal is that of an administrator who has kubectl, its plugin and helm, and works in the test's namespace.
func (w *World) Terminal() command.Runner {
	w.T.Helper()
	state, err := w.Lab.State()
	w.Must(err)
	config, err := clientcmd.LoadFromFile(w.Lab.Kubeconfig())
	w.Must(err)
	config.Contexts[config.CurrentContext].Namespace = w.Namespace
	file := filepath.Join(w.T.TempDir(), "kubeconfig")
	w.Must(clientcmd.WriteToFile(*config, file))
	made := state.Artifacts
	path := strings.Join([]string{made[prepare.StepKubernetes], made[prepare.StepHelm], made[prepare.StepProduct], os.Getenv("PATH")}, ":")
	return command.Runner{}.With("PATH="+path, "KUBECONFIG="+file)
}
