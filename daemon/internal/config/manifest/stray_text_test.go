package manifest_test

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

func TestNoPartOfAFileIsDroppedInSilence(t *testing.T) {
	const noBreak = "this line has a no-break space (U+00A0)"
	const risk = "risk: {stopLossBps: 300}\n"
	for _, c := range []struct{ file, text, want string }{
		{"a.yaml", shortest + "---\n  " + risk, "a.yaml:7: this YAML document has no kind"},
		{"a.yaml", shortest + "---\n  - a\n", "a.yaml:7: this YAML document has no kind"},
		{"a.yaml", shortest + "---\napiVersion: taudaemon.io/v1alpha1\nkind: Policy\n", "a.yaml:8: kind: must be"},
		{"a.yaml", shortest + "---\napiVersion: taudaemon.io/v1\nkind: Policy\n", "a.yaml:8: kind: must be"},
		{"a.yaml", shortest + "---\nkind: TauDeamon\n", "a.yaml:7: kind: must be TauDaemon"},
		{"a.yaml", shortest + "---\nkind: Limits\n" + risk, "a.yaml:7: kind: must be TauDaemon or RiskPolicy"},
		{"a.yaml", "---\n" + shortest + "---\n# nothing\n---\n", ""},
		{"a.yaml", shortest + "---\napiVersion: v1\nkind: Secret\n", ""},
		{"a.yaml", shortest + "\u00a0\u00a0" + risk, "a.yaml:6: " + noBreak + " at character 1"},
		{"a.yaml", shortest + " \u00a0" + risk, "a.yaml:6: " + noBreak + " at character 2"},
		{"a.yaml", shortest + "# 300\u00a0USD\n", ""},
		{"a.yaml", "\ufeff" + shortest, ""},
		{"a.TOML", "\ufeff[economics]\ntrade_qty = 1\n", ""},
		{"a.toml", "[economics]\ntrade_qty\u00a0= 1\n", "a.toml:2: this line has a no-break space"},
	} {
		_, got := load(t, c.file, c.text, config.Machine{})
		if !strings.HasPrefix(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%q: want %q, got %q", c.text, c.want, got)
		}
	}
}

func TestMisspeltAnnotationCausesAWarning(t *testing.T) {
	const annotations = "{name: a, annotations: {taudaemon.io/hold-upgrade: 'true', " +
		"taudaemon.io/deny: a, b.io/verb: c}}"
	c, problems := load(t, "a.yaml", strings.Replace(shortest, "{name: a}", annotations, 1), config.Machine{})
	if problems != "" {
		t.Fatal(problems)
	}
	got := strings.Join(c.Warnings, "\n")
	const want = `"taudaemon.io/hold-upgrade" has no effect; did you mean taudaemon.io/hold-upgrades?`
	if !strings.Contains(got, want) || strings.Count(got, "the annotation") != 1 {
		t.Errorf("want only %s, got %s", want, got)
	}
}
