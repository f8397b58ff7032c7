package agent

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/agentspec"
)

func TestPositionKeepsItsRulesIfTheNewOnesAreInvalid(t *testing.T) {
	t.Parallel()
	h := newHolder(t, `risk: {rules: [{name: winner, when: "gain > 90%", then: Exit}]}`)
	text, err := os.ReadFile(filepath.Join(h.dir, "agent.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	before, _ := loader(h.dir)()
	put(t, h.dir, "agent.yaml", strings.Replace(string(text), "90%", "80%", 1))
	after, _ := loader(h.dir)()
	if after.Digest != before.Digest || after.Params.OwnerRules[0].Spec == before.Params.OwnerRules[0].Spec {
		t.Error("expected another rule and the same digest")
	}
	h.change = func(c *config.Config) {
		c.Params.OwnerRules = nil
		c.BadRules = &agentspec.Error{Message: "a typo"}
	}
	if held, decision, err := h.run(2, func() {}); !held || err != nil {
		t.Fatalf("expected the position to be kept, found %q and %v", decision, err)
	}
	if boots := countRecords(h.dir, `90%`); boots < 2 {
		t.Errorf("expected the earlier rule in both boot records, found it in %d", boots)
	}
	h.expectOnlyAnExit("a typo")
}
