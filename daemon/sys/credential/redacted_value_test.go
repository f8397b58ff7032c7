package credential_test

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

func TestHiddenValueCannotBePrinted(t *testing.T) {
	const key = "s3cr3t-key"
	hidden := credential.Hide(key)
	if got := hidden.Reveal(); got != key {
		t.Fatalf("want %q revealed, got %q", key, got)
	}
	type holder struct{ Exported, unexported credential.Hidden[string] }
	var out strings.Builder
	loggers := []logr.Logger{
		logr.FromSlogHandler(slog.NewJSONHandler(&out, nil)),
		logr.FromSlogHandler(slog.NewTextHandler(&out, nil)),
		funcr.New(func(_, args string) { out.WriteString(args) }, funcr.Options{}),
	}
	for _, v := range []any{
		hidden, &hidden, holder{hidden, hidden}, &holder{hidden, hidden}, map[string]any{"k": hidden},
	} {
		for _, verb := range strings.Fields("%v %+v %#v %s %q %x %d %p") {
			fmt.Fprintf(&out, verb, v)
		}
		if err := json.NewEncoder(&out).Encode(v); err != nil {
			t.Fatal(err)
		}
		for _, log := range loggers {
			log.Info("message", "value", v)
		}
	}
	if got := out.String(); strings.Contains(got, key) || strings.Contains(got, hex.EncodeToString([]byte(key))) {
		t.Errorf("want no form of the key, got %s", got)
	}
}
