package terminal

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestProgressLineNeverMeetsOutput(t *testing.T) {
	const erase = "\r\x1b[K"
	half := erase + "[" + strings.Repeat("=", 15) + strings.Repeat(" ", 15) + "]  50 % read"
	for script, want := range map[string]string{
		"bar":                      "",
		"wait bar bar":             half,
		"wait bar wait bar":        half + half,
		"wait bar line bar":        half + erase + "text\n",
		"wait bar line wait bar":   half + erase + "text\n" + half,
		"question wait bar step":   "sure? ",
		"step line":                erase + "reading..." + erase + "text\n",
		"background wait bar step": "",
	} {
		synctest.Test(t, func(t *testing.T) {
			var screen strings.Builder
			progressLine.out = &screen
			progressLine.drawAt = time.Now().Add(progressDelay)
			defer func() {
				eraseProgress("\n")
				progressLine.out = nil
			}()
			ctx := context.WithValue(t.Context(), progressKey{}, true)
			steps := map[string]func(){
				"bar":        func() { Progress(ctx, 1, 2, "read") },
				"step":       func() { Doing(ctx, "reading") },
				"wait":       func() { time.Sleep(time.Second) },
				"line":       func() { fmt.Fprintln(NewWriter(&screen), "text") },
				"question":   func() { fmt.Fprint(NewWriter(&screen), "sure? ") },
				"background": func() { ctx = WithoutProgress(ctx) },
			}
			for word := range strings.FieldsSeq(script) {
				steps[word]()
			}
			if got := screen.String(); got != want {
				t.Errorf("%s: want %q, got %q", script, want, got)
			}
		})
	}
}

func TestProgressLineNeverWraps(t *testing.T) {
	for width, want := range map[int]string{0: "größe", 1: "", 4: "grö", 5: "größ", 6: "größe"} {
		if got := fitted("größe", width); got != want {
			t.Errorf("in %d columns: want %q, got %q", width, want, got)
		}
	}
}

func TestProgressNeedsATerminal(t *testing.T) {
	ctx, stop := StartProgress(t.Context(), &strings.Builder{})
	defer stop()
	if ShowsProgress(ctx) {
		t.Error("want no progress in a pipe")
	}
}
