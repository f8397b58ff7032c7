package main

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/venue/transcript"
)

func TestBundleFetchesUnreadResponsesAndNoErrorPage(t *testing.T) {
	const saved = `{"calls":[{"method":"Do"}]}`
	dir := t.TempDir()
	file := filepath.Join(dir, transcript.UnreadFile)
	if err := os.WriteFile(file, []byte(saved), 0o600); err != nil {
		t.Fatal(err)
	}
	for folder, want := range map[string]string{dir: saved, t.TempDir(): `{"calls":[]}`, file: ""} {
		server := httptest.NewServer(transcript.UnreadHandler(folder))
		got, err := get(t.Context(), server.URL)
		server.Close()
		if string(got) != want || (err != nil) != (want == "") {
			t.Errorf("want %q, or else an error, got %q and %v", want, got, err)
		}
	}
}
