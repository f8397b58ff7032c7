package oracle

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
)

// accepted is the pattern of the TauDaemon resource, and of daemon/internal/config.
var accepted = regexp.MustCompile(`^\$([.]([A-Za-z0-9_-]+|[*])|\[[0-9]{1,9}\]|\['[^']+'\])+$`)

// FuzzParsePath: the paths that the resource and the configuration accept are those that are
// understood here.
func FuzzParsePath(f *testing.F) {
	for _, seed := range []string{
		"$.result.XETHZUSD.c[0]", "$['a b'][1].c-d", "$[0]", "$", "$.", "$..a", "$.a[", "$['']", "$['a'b']", "$[ü]",
		"$['a']x", "$.result.*.c[0]", "$.*a", "$['*']", "$.a\n", "$[99999999999]", "a.b", "", "$[+1]", "$['a]']",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		p, err := parsePath(text)
		if understood := err == nil; understood != accepted.MatchString(text) {
			t.Fatalf("%q: understood: %v, accepted by the pattern: %v", text, understood, !understood)
		}
		if err == nil && len(p.steps) == 0 {
			t.Fatalf("%q has no steps", text)
		}
	})
}

func TestOnlyMemberNeedsNoName(t *testing.T) {
	p, err := parsePath("$.result.*.c[0]")
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		`{"result": {"XETHZUSD": {"c": ["1667.25"]}}}`:                     "1667.25",
		`{"result": {"XETHZUSD": {"c": ["1"]}, "XXBTZUSD": {"c": ["2"]}}}`: "expected one member at $.result, found 2",
		`{"result": {}}`: "expected one member at $.result, found 0",
	} {
		var document any
		if err := json.Unmarshal([]byte(text), &document); err != nil {
			t.Fatal(err)
		}
		found, err := p.textIn(document)
		if err != nil {
			found = err.Error()
		}
		if !strings.Contains(found, want) {
			t.Errorf("%s: expected %q, found %q", text, want, found)
		}
	}
}
