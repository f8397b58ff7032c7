package daemontest

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/taudaemon/taudaemon/daemon/internal/report"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
)

// Metrics returns a registry with every metric that a daemon can serve.
func Metrics() *prometheus.Registry { return report.AllMetrics() }

// SaveUnread stores text as the responses that a daemon could not read, and returns the file.
func SaveUnread(t *testing.T, folder, text string) string {
	t.Helper()
	file := filepath.Join(folder, transcript.UnreadFile)
	succeed(t, os.WriteFile(file, []byte(text), 0o600))
	return file
}

// ServeUnread serves those responses from a folder until the test ends, and returns the URL.
func ServeUnread(t *testing.T, folder string) string {
	server := httptest.NewServer(transcript.UnreadHandler(folder))
	t.Cleanup(server.Close)
	return server.URL
}
