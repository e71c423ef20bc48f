package app

import (
	"context"
	"net/http"
	"time"

	"github.com/go-logr/logr"
)

// awaitPredecessor waits while another plugin answers at the address of the probes, so that the two do not change the
// same devices. That happens after a pod was deleted by force. A plugin that was killed does not answer, even if it
// cannot end. The wait is limited, because another program may have the port.
func awaitPredecessor(ctx context.Context, address string, log logr.Logger) {
	if address == "" || address == "0" || !answers(ctx, address) {
		return
	}
	log.Info("waiting for the last plugin to end", "address", address)
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for ticks := time.Tick(time.Second); answers(ctx, address); {
		<-ticks
	}
}

func answers(ctx context.Context, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/healthz", nil)
	if err != nil {
		return false
	}
	answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return false
	}
	defer answer.Body.Close()
	return answer.StatusCode == http.StatusOK
}
