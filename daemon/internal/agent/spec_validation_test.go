package agent

import (
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/specfiles"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/engine"
	"github.com/taudaemon/taudaemon/specs"
)

// expectPosition runs the agent, and checks that it holds a position and has never sold.
func (h *holder) expectPosition(ticks int) {
	h.t.Helper()
	if held, decision, err := h.run(ticks, func() {}); !held || err != nil || countRecords(h.dir, soldRecord) > 0 {
		h.t.Fatalf("expected a position and no sale, found %q and %v", decision, err)
	}
}

func TestPositionKeepsSpecsThatOnlyAnEarlierVersionAccepted(t *testing.T) {
	t.Parallel()
	for why, edits := range map[string][]string{
		"add omine to oall": {"\nalways\n", "\nomine : sbf := out console.\nalways (omine[t] = oheld[t]') &&"},
		"write a:sbf":       {"\nalways\n", "\nf(a) := a.\nalways", "= inonce[t])", "= f(inonce[t]))"},
		"write om_nonce[t] = 1": {
			"= inonce[t])", "= 1 <-> inonce[t] = 1)",
			"(oall[t] = ", "(oall[t] = 1 <-> om_nonce[t] = inonce[t] && 1 = ",
		},
	} {
		h := newFlatHolder(t, "mode: Paper") // A Live agent would wait for a proof.
		dir := t.TempDir()
		put(t, dir, specs.InvariantPack, strings.NewReplacer(edits...).Replace(specs.Bundled()[specs.InvariantPack]))
		h.configured = func(s *Setup) (err error) {
			s.Texts, _ = specfiles.Find(&config.Paths{SpecsRoot: dir}, false).Read() // It returns refused texts too.
			s.Specs, err = engine.Embedded(s.Texts)
			return err
		}
		h.expectPosition(3)
		h.configured = nil
		h.change = func(c *config.Config) { c.Paths.SpecsRoot = dir }
		h.expectPosition(1)
		h.expectOnlyAnExit(why)
	}
}

func TestPositionKeepsRulesThatOnlyAnEarlierVersionAccepted(t *testing.T) {
	t.Parallel()
	const streams = `ia : sbf := in file("gain > 90%"). ofire : sbf := out console. ook : sbf := out console. `
	for why, text := range map[string]string{
		"write a:sbf":      "f(a) := a'. always ook[t] = f(ia[t]) && ofire[t] = ook[t]'.",
		"write ook[t] = 1": "always (ook[t] = 1 <-> ia[t] = 0) && (ofire[t] = 1 <-> ook[t] = 0).",
	} {
		source := rules.Source{Name: "mine", Tau: streams + text, Exit: true}
		rule, _, err := source.Translate()
		_, refused := rules.Compile([]rules.Source{source}, &rules.Agent{TickMS: 1000})
		if err != nil || len(refused) != 1 {
			t.Fatalf("expected a rule that loads and is refused, found %v and %v", err, refused)
		}
		h := newFlatHolder(t)
		h.change = func(c *config.Config) { c.Params.OwnerRules = []rules.Rule{rule} }
		h.expectPosition(3)
		h.change = func(c *config.Config) { c.BadRules = refused[0] }
		h.expectPosition(1)
		h.expectOnlyAnExit(why)
	}
}
