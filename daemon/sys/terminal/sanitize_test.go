package terminal_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

func TestWriterEscapesCommandsHoweverTheyAreSplit(t *testing.T) {
	for text, want := range map[string]string{
		"9.6 % — größer\t…\n":      "9.6 % — größer\t…\n",
		"\x1b]0;x\a":               `\u001b]0;x\u0007`,
		"sold\rheld\x7f":           `sold\u000dheld\u007f`,
		"\u009b2J\u202e\U000e0041": `\u009b2J\u202e\udb40\udc41`,
		"\x9b2J\xc2!":              "\ufffd2J\ufffd!",
	} {
		for cut := range len(text) {
			var got strings.Builder
			w := terminal.NewWriter(&got)
			for _, part := range []string{text[:cut], text[cut:]} {
				if n, err := w.Write([]byte(part)); n != len(part) || err != nil {
					t.Fatalf("want %d bytes written, got %d, %v", len(part), n, err)
				}
			}
			if got.String() != want {
				t.Errorf("%q, cut at %d: want %q, got %q", text, cut, want, got.String())
			}
		}
	}
}
