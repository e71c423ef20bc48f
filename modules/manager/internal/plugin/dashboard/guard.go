package dashboard

import (
	"crypto/subtle"
	"net/http"
	"net/url"
	"slices"
)

// securityHeaders are part of every answer. None of them allows another origin anything.
var securityHeaders = map[string]string{
	// Trusted Types without a policy make a browser refuse every call that would turn a text into markup.
	"Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
		"base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
	"Cross-Origin-Opener-Policy":   "same-origin",
	"Cross-Origin-Resource-Policy": "same-origin",
	"Referrer-Policy":              "no-referrer",
	"X-Content-Type-Options":       "nosniff",
	"Cache-Control":                "no-store",
}

var loopbackNames = []string{"127.0.0.1", "localhost", "::1"}

// guard admits only GET requests for a loopback name. A site whose own name resolves to the loopback address sends that name.
// The port is not checked, so that a tunnel of ssh may have another one.
func guard(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for name, value := range securityHeaders {
			w.Header().Set(name, value)
		}
		host := (&url.URL{Host: r.Host}).Hostname()
		if !slices.Contains(loopbackNames, host) {
			http.Error(w, "the dashboard answers only at 127.0.0.1 and localhost", http.StatusMisdirectedRequest)
			return
		}
		if r.Method != http.MethodGet {
			w.Header().Set("Allow", http.MethodGet)
			http.Error(w, "the dashboard is read-only", http.StatusMethodNotAllowed)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// requireToken admits requests that have the token in their Authorization header.
// A cookie would not do, because a browser also sends it to the servers of other users on other ports.
func requireToken(token string, next http.Handler) http.Handler {
	want := []byte("Bearer " + token)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), want) != 1 {
			w.Header().Set("WWW-Authenticate", "Bearer")
			http.Error(w, "open the address that kubectl distort dashboard has printed", http.StatusUnauthorized)
			return
		}
		next.ServeHTTP(w, r)
	})
}
