package golden

import "testing"

func TestFirstLineThatDiffersIsFound(t *testing.T) {
	for _, c := range []struct {
		expected, found string
		line            int
		want, got       string
	}{
		{"a\nb\n", "a\nb\n", 0, "", ""},
		{"a\nb\n", "a\nc\n", 2, "b\n", "c\n"},
		{"a\n", "a\nb\n", 2, "", "b\n"},
		{"a\nb", "a\n", 2, "b", ""},
		{"a\n", "a", 1, "a\n", "a"},
		{"", "a", 1, "", "a"},
	} {
		line, want, got := difference(c.expected, c.found)
		if line != c.line || want != c.want || got != c.got {
			t.Errorf("%q and %q: expected line %d, %q and %q; found line %d, %q and %q",
				c.expected, c.found, c.line, c.want, c.got, line, want, got)
		}
	}
}
