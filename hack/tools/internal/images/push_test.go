package images

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
)

func TestPushUsesTheKeychain(t *testing.T) {
	f, registry := newFixture(t), newRegistry()
	f.Recipes = f.Recipes[:1]
	server := f.serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch user, _, _ := r.BasicAuth(); {
		case user == "":
			w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
			w.WriteHeader(http.StatusUnauthorized)
		case user == "reader" && r.Method != http.MethodGet:
			w.WriteHeader(http.StatusForbidden)
		default:
			registry.ServeHTTP(w, r)
		}
	}))
	config := filepath.Join(os.Getenv("DOCKER_CONFIG"), "config.json")
	login := func(user string) {
		write(t, config, fmt.Sprintf(`{"auths": {%q: {"username": %q, "password": "test"}}}`, server.Listener.Addr(), user))
	}
	f.wantRefusal(t, "no permission to push")
	login("reader")
	f.wantRefusal(t, "no permission to push")
	write(t, config, `{"credsStore": "not-installed"}`)
	f.wantRefusal(t, "check the credential helper")
	login("writer")
	if references := f.build(t); len(references) != 1 {
		t.Errorf("the values name %v, want the manager", references)
	}
}

func TestBuildRefusesWhatTakesNoPush(t *testing.T) {
	t.Run("nothing listens", func(t *testing.T) {
		f := newFixture(t)
		f.serve(t, newRegistry()).Close()
		f.wantRefusal(t, "cannot reach registry")
	})
	t.Run("web server", func(t *testing.T) {
		f := newFixture(t)
		f.serve(t, http.NotFoundHandler())
		f.wantRefusal(t, "check that the host is a registry")
	})
	t.Run("unknown CA", func(t *testing.T) {
		server := httptest.NewUnstartedServer(newRegistry())
		server.Config.ErrorLog = log.New(io.Discard, "", 0)
		server.StartTLS()
		defer server.Close()
		f := newFixture(t)
		f.Registry = Registry{prefix: server.Listener.Addr().String()}
		f.wantRefusal(t, "SSL_CERT_FILE")
	})
}
