package ctl

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/distort-io/distort/modules/nvmeof"
)

func (a *app) genKeyCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "gen-key",
		Short:   "Print a new DH-HMAC-CHAP secret",
		Example: "  (umask 077; nvmeofctl gen-key >host.key)",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprintln(a.Out, nvmeof.NewSecret().Reveal())
			return err
		},
	}
}

// readKeys takes secrets from files only: every user can read a command line.
func (f exportFlags) readKeys() (map[string]nvmeof.HostKeys, error) {
	if len(f.keys) == 0 {
		if len(f.controllerKeys) > 0 {
			return nil, errors.New("--ctrl-key-file needs --key-file")
		}
		return nil, nil
	}
	own, err := readSecrets("--key-file", f.keys, len(f.hosts))
	if err != nil {
		return nil, err
	}
	controller, err := readSecrets("--ctrl-key-file", f.controllerKeys, len(f.hosts))
	if err != nil {
		return nil, err
	}
	all := map[string]nvmeof.HostKeys{}
	for i, host := range f.hosts {
		all[host] = nvmeof.HostKeys{Host: own[i], Controller: controller[i]}
	}
	return all, nil
}

// readSecrets returns one for each host; zero values without files.
func readSecrets(flag string, files []string, hosts int) ([]nvmeof.Secret, error) {
	if len(files) > 1 && len(files) != hosts {
		return nil, fmt.Errorf("%s is given %d times for %d hosts: must be once, or once for each", flag, len(files), hosts)
	}
	secrets := make([]nvmeof.Secret, hosts)
	for i, file := range files {
		if strings.HasPrefix(file, "DHHC-1:") {
			return nil, fmt.Errorf("%s takes the name of a file, not the secret", flag)
		}
		var err error
		if secrets[i], err = readSecret(file); err != nil {
			return nil, fmt.Errorf("%s %s: %w", flag, file, err)
		}
	}
	for i := 1; len(files) == 1 && i < hosts; i++ {
		secrets[i] = secrets[0]
	}
	return secrets, nil
}

// maxKeyFile is far more than a secret, in bytes.
const maxKeyFile = 4096

func readSecret(path string) (nvmeof.Secret, error) {
	file, err := os.Open(path)
	if err != nil {
		return nvmeof.Secret{}, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxKeyFile))
	if err != nil {
		return nvmeof.Secret{}, err
	}
	return nvmeof.ParseSecret(strings.TrimPrefix(string(text), "\ufeff"))
}
