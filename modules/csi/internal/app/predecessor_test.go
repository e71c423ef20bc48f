package app

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/go-logr/logr"
)

func TestAPluginWaitsUntilItsPredecessorNoLongerAnswers(t *testing.T) {
	const lastAnswer = 2
	var asked atomic.Int32
	predecessor := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		if asked.Add(1) > lastAnswer {
			panic(http.ErrAbortHandler)
		}
	}))
	defer predecessor.Close()
	awaitPredecessor(t.Context(), predecessor.Listener.Addr().String(), logr.Discard())
	if asked.Load() != lastAnswer+1 {
		t.Errorf("the plugin has asked %d times", asked.Load())
	}
}
