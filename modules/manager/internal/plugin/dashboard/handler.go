package dashboard

import (
	"bytes"
	"embed"
	"encoding/json"
	"net/http"
	"path"
	"time"

	"github.com/distort-io/distort/modules/manager/internal/plugin/dashboard/view"
)

// static has the page. It holds nothing of the cluster, so it needs no token.
//
//go:embed static
var static embed.FS

// contentTypes replaces package mime, which on Windows takes types from the registry, where that of scripts is often wrong.
var contentTypes = map[string]string{
	".html": "text/html; charset=utf-8",
	".css":  "text/css; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".svg":  "image/svg+xml",
}

// answer is the body of /api/view. It is meant only for the page of the same program, and may change with each release.
type answer struct {
	Status status `json:"status"`
	// Page is absent until the cluster has been read.
	Page *view.Page `json:"page,omitempty"`
}

func newHandler(token string, r *refresher) http.Handler {
	routes := http.NewServeMux()
	routes.HandleFunc("/", serveFile)
	routes.Handle("/api/view", requireToken(token, viewHandler(r)))
	return guard(routes)
}

func serveFile(w http.ResponseWriter, r *http.Request) {
	name := r.URL.Path
	if name == "/" {
		name = "/index.html"
	}
	content, err := static.ReadFile("static" + name)
	if err != nil {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", contentTypes[path.Ext(name)])
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(content))
}

func viewHandler(source *refresher) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		query, err := view.ParseQuery(r.URL.Query())
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		snapshot, current := source.latest()
		body := answer{Status: current}
		if snapshot != nil {
			body.Page = snapshot.Page(query)
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(body) // It fails only if the browser has gone.
	}
}
