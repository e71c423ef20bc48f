// Package dashboard tests the page of `kubectl distort dashboard` in a headless Chromium, with the real plugin and a real API server.
// The tests write the objects in place of DISTORT's programs. Run them with `make page-test`, which leaves screenshots in bin/screenshots.
package dashboard
