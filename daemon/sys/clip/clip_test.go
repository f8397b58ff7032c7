package clip_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

func TestNoWordIsCut(t *testing.T) {
	const response = "the halt is ended: maintenance; incident m2 is ended"
	data := strings.Repeat("x", 100)
	for _, c := range []struct {
		text  string
		limit int
		want  string
	}{
		{response, 52, response},
		{response, 51, "the halt is ended: maintenance…"},
		{response, 32, "the halt is ended:…"},
		{response, 11, "the halt…"},
		{response, 10, "the…"},
		{"It is lost. Restore it now", 22, "It is lost…"},
		{"no; that clause ends too early", 27, "no; that clause ends too…"},
		{"one\n\ntwo three", 9, "one…"},
		{"found " + data, 72, "found…"},
		{"found " + data, 73, "found " + data[:64] + "…"},
		{"  indented", 8, "  ind…"},
		{"€€€", 8, "€…"},
		{"a\xffb", 2, "ab"},
		{response, 2, ""},
	} {
		if got := clip.Bytes(c.text, c.limit); got != c.want {
			t.Errorf("%q in %d bytes: want %q, got %q", c.text, c.limit, c.want, got)
		}
	}
}

func TestCharsCountsCharacters(t *testing.T) {
	for limit, want := range map[int]string{8: "€€ €€ €€", 7: "€€ €€…", 6: "€€ €€…", 5: "€€…", 1: "…"} {
		if got := clip.Chars("€€ €€ €€", limit); got != want {
			t.Errorf("%d characters: want %q, got %q", limit, want, got)
		}
	}
}

func TestSentencesDropsWholeSentences(t *testing.T) {
	for _, c := range []struct {
		text  string
		limit int
		want  string
	}{
		{"It sold. It waits.", 18, "It sold. It waits."},
		{"It sold. It waits for a price. It buys.", 38, "It sold. It waits for a price. …"},
		{"It sold. It waits for a price. It buys.", 34, "It sold. It waits for a price. …"},
		{"It sold. It waits for a price. It buys.", 33, "It sold. …"},
		{"It sold. It failed (No. Try later) twice.", 35, "It sold. …"},
		{"One long sentence has no end", 20, "One long sentence…"},
		{"It sold. It waits.", 2, ""},
	} {
		if got := clip.Sentences(c.text, c.limit); got != c.want {
			t.Errorf("%q in %d bytes: want %q, got %q", c.text, c.limit, c.want, got)
		}
	}
}
