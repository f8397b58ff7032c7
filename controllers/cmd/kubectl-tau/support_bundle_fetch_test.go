package main

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/test/daemontest"
)

func TestBundleFetchesUnreadResponsesAndNoErrorPage(t *testing.T) {
	const saved = `{"calls":[{"method":"Do"}]}`
	dir := t.TempDir()
	file := daemontest.SaveUnread(t, dir, saved)
	for folder, want := range map[string]string{dir: saved, t.TempDir(): `{"calls":[]}`, file: ""} {
		got, err := get(t.Context(), daemontest.ServeUnread(t, folder))
		if string(got) != want || (err != nil) != (want == "") {
			t.Errorf("want %q, or else an error, got %q and %v", want, got, err)
		}
	}
}
