package oracle

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// TestDocumentThatCostsIsAskedForWithTheKeyOfNow: the key is in the URL and in a header, and is
// replaced between two polls. A server that the Secret does not allow is never asked.
func TestDocumentThatCostsIsAskedForWithTheKeyOfNow(t *testing.T) {
	valid := "first"
	asked := 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked++
		if r.URL.Query().Get("key") != valid || r.Header.Get("X-Key") != "id "+valid {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		_, _ = w.Write([]byte(`{"p":"2000"}`))
	}))
	t.Cleanup(server.Close)
	dir := t.TempDir()
	put := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	put("token", "first")
	put(credential.AllowedHosts, "127.0.0.1")
	sources, err := New([]config.Source{{Name: "paid", HTTP: &config.HTTPSource{
		Secret:  credential.Dir(dir),
		URL:     server.URL + "/eth?key=$(token)",
		Headers: map[string]string{"X-Key": "id $(token)"},
		Price:   "$.p",
	}}})
	if err != nil {
		t.Fatal(err)
	}
	price := fixed.MustParse("2000")
	for _, step := range []struct {
		name  string
		do    func()
		want  string
		asked int
	}{
		{"the key", func() {}, "", 1},
		{"the server wants another one", func() { valid = "second" }, "unauthorized: the reply was HTTP 401", 2},
		{"the key is replaced", func() { put("token", "second") }, "", 3},
		{"its owner allows another host alone", func() { put(credential.AllowedHosts, "api.example") },
			"credentials: " + dir + "/token: expected 127.0.0.1 in allowed-hosts next to it", 3},
	} {
		step.do()
		q := sources[0].Poll(t.Context(), 1, 5000)
		if !strings.HasPrefix(q.Err, step.want) || (step.want == "") != (q.Err == "" && q.Price == price) ||
			asked != step.asked {
			t.Errorf("%s: expected %q after %d requests, found %+v after %d",
				step.name, step.want, step.asked, q, asked)
		}
	}
}
