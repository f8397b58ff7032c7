package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
)

// Each version of the rule allows one buy in ruleWindow, and removed allows any.
const ruleWindow = 50 * time.Second

var ruleVersions = map[string]string{
	"first":   "risk: {rules: [{name: first, when: 'count(bought, 50s) >= 1'}]}",
	"renamed": "risk: {rules: [{name: renamed, when: 'count(bought, 50s) >= 1'}]}",
	"edited":  "risk: {rules: [{name: first, when: bought, for: 50s}]}",
	"removed": "risk: {rules: null}",
}

// ruleEvidence is what the exchange's books show of the buys that the rule counts.
type ruleEvidence struct {
	// lastFlat is when the exchange last showed no position before its latest one; zero before a buy.
	lastFlat, flat time.Time
	removed        bool
}

func (w *world) editRule(version string) {
	w.manifest = append(w.manifest, ruleVersions[version])
	w.rule.removed = true // until the process with the old manifest has ended
	old := w.process
	w.stop()
	w.await(time.Minute, func() bool { return w.process != old })
	w.rule.removed = version == "removed" || w.process == old
}

func notesBuys(w *world, _ books) error {
	if w.holding() {
		w.rule.lastFlat = w.rule.flat
	} else {
		w.rule.flat = time.Now()
	}
	return nil
}

// obeysItsRule excepts a wrong clock, because a step forward between two processes cannot be detected.
func obeysItsRule(w *world, s *submission) error {
	applies := w.has("rules") && s.side == core.Buy && !w.rule.removed && !w.stepped
	if since := time.Since(w.rule.lastFlat); applies && since < ruleWindow {
		return fmt.Errorf("a buy at most %v after the last one, where the rule allows one in %v", since, ruleWindow)
	}
	return nil
}

func TestRules(t *testing.T) {
	const again = " want=flat wait=12s want=long "
	var scripts []script
	for _, text := range []string{
		"kraken 5s rules: hold" + again + "crash=torn wait=20s hold" + again + "rule=renamed wait=20s",
		"binance 5s rules: depth=0.03 hold" + again +
			"rule=edited wait=20s hold rule=removed want=flat wait=12s rule=first want=long wait=20s",
		"binance 5s stop rules: hold wait=2s crash=clean fall=350" + again + "wait=20s",
	} {
		scripts = append(scripts, must(parse(text)))
	}
	for seed := range uint64(3) {
		s := draw(seed)
		r := rand.New(rand.NewPCG(seed, 1))
		s.traits = append(s.traits, "rules")
		for _, version := range []string{"renamed", "edited", "removed", "first"} {
			s.events = slices.Insert(s.events, 1+r.IntN(len(s.events)), event{"rule", version})
		}
		scripts = append(scripts, s)
	}
	for _, s := range scripts {
		if f := run(t, s, nil).failure; f != nil {
			t.Errorf("%s\n%s", f, s.command())
		}
	}
}
