package dashboard

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/manager/internal/plugin/dashboard/cache"
)

func TestOnlyTheOwnerReadsTheCluster(t *testing.T) {
	const token, cluster = "SECRET", "production"
	handler := newHandler(token, newRefresher(cache.New(cache.Source{}, "distort-system"), Options{Cluster: cluster}))
	owner := http.Header{"Authorization": {"Bearer " + token}}
	for name, c := range map[string]struct {
		method, url string
		header      http.Header
		want        int
	}{
		"the owner":                {"GET", "http://127.0.0.1:8400/api/view", owner, 200},
		"through a tunnel":         {"GET", "http://localhost:9000/api/view", owner, 200},
		"the page without a token": {"GET", "http://127.0.0.1:8400/", nil, 200},
		"no token":                 {"GET", "http://127.0.0.1:8400/api/view", nil, 401},
		"an empty token":           {"GET", "http://127.0.0.1:8400/api/view", http.Header{"Authorization": {"Bearer "}}, 401},
		"a part of the token":      {"GET", "http://127.0.0.1:8400/api/view", http.Header{"Authorization": {"Bearer SECRE"}}, 401},
		"the token as a cookie":    {"GET", "http://127.0.0.1:8400/api/view", http.Header{"Cookie": {"token=" + token}}, 401},
		"the token in the query":   {"GET", "http://127.0.0.1:8400/api/view?token=" + token, nil, 401},
		"another name":             {"GET", "http://site.example:8400/api/view", owner, 421},
		"a name that begins alike": {"GET", "http://localhost.example:8400/", nil, 421},
		"a write":                  {"POST", "http://127.0.0.1:8400/api/view", owner, 405},
		"a preflight of CORS":      {"OPTIONS", "http://127.0.0.1:8400/api/view", http.Header{"Origin": {"https://site.example"}}, 405},
		"a folder":                 {"GET", "http://127.0.0.1:8400/js/", nil, 404},
		"a file outside the page":  {"GET", "http://127.0.0.1:8400/%2e%2e/guard.go", nil, 404},
		"a page that is no number": {"GET", "http://127.0.0.1:8400/api/view?volumePage=x", owner, 400},
		"an unknown order":         {"GET", "http://127.0.0.1:8400/api/view?sort=x", owner, 400},
		"an unknown level":         {"GET", "http://127.0.0.1:8400/api/view?level=x", owner, 400},
	} {
		request := httptest.NewRequest(c.method, c.url, nil)
		request.Header = c.header
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, request)
		if response.Code != c.want {
			t.Errorf("%s: status %d, want %d", name, response.Code, c.want)
		}
		wantsData := c.want == http.StatusOK && c.header != nil
		if body := response.Body.String(); strings.Contains(body, cluster) != wantsData || strings.Contains(body, token) {
			t.Errorf("%s: the answer is %s", name, body)
		}
		header := response.Header()
		if !strings.HasPrefix(header.Get("Content-Security-Policy"), "default-src 'none'") {
			t.Errorf("%s: the answer has no strict policy: %v", name, header)
		}
		if header.Get("Access-Control-Allow-Origin") != "" || header.Get("Set-Cookie") != "" {
			t.Errorf("%s: the answer has the headers %v", name, header)
		}
	}
}

func TestThePageHasOnlyKnownFilesAndWritesNoMarkup(t *testing.T) {
	forbidden := regexp.MustCompile(`innerHTML|outerHTML|insertAdjacentHTML|document\.write|https?://\S*`)
	err := fs.WalkDir(static, "static", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		if contentTypes[path.Ext(name)] == "" {
			t.Errorf("%s has no content type", name)
		}
		content, err := static.ReadFile(name)
		for _, found := range forbidden.FindAllString(string(content), -1) {
			if !strings.HasPrefix(found, `http://www.w3.org/2000/svg"`) {
				t.Errorf("%s has %s", name, found)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
