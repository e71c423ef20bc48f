package speed

import (
	"bytes"
	"os/exec"
	"strings"

	"github.com/distort-io/distort/e2e/internal/suite"
)

// The guests have the host's Debian, so they run its fio.
const (
	packFio   = `ldd /usr/bin/fio | grep -o '=> /[^ ]*' | cut -c 4- | tar -ch --transform 's|.*/||' /usr/bin/fio -T -`
	unpackFio = `mkdir -p /var/tmp/fio; tar -x -C /var/tmp/fio`
	runFio    = `LD_LIBRARY_PATH=/var/tmp/fio /var/tmp/fio/fio --output-format=json --thread --direct=1 --ioengine=libaio `
)

func (w bench) installFio() {
	packed, err := exec.CommandContext(w.T.Context(), "sh", "-ec", packFio).Output()
	w.Must(err)
	_, err = suite.Guest(w.T, w.Lab, consumerNode).Pipe(w.T.Context(), bytes.NewReader(packed), "sh", "-ec", unpackFio)
	w.Must(err)
}

func (w bench) fio(args ...string) string { return w.On(consumerNode, runFio+strings.Join(args, " ")) }
