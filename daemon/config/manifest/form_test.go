package manifest

import "testing"

func TestAListIsRecognizedInEveryStyleDespiteASyntaxError(t *testing.T) {
	for text, want := range map[string]bool{
		"kind: List\n[":                     true,
		"{apiVersion: v1, kind: List, [":    true,
		`{"apiVersion":"v1","kind":"List"`:  true,
		"{\n  \"kind\": \"List\",":          true,
		"kind: TauDaemon # or {kind: List}": false,
	} {
		if got := accountForm.MatchString(text); got != want {
			t.Errorf("%q: want %v, got %v", text, want, got)
		}
	}
}
