package simulation

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

func TestSilentTicksSparesOnlyAnEditedStrategyThatHasNotResponded(t *testing.T) {
	const (
		typo    = "strategy: {http: {url: 'https://typo.example'}}"
		moved   = "strategy: {http: {url: 'https://strategy.example/new'}}"
		inbox   = "strategy: {http: null, inbox: {secretRef: {name: other}}}"
		candles = "tick: {interval: 1m}\nstrategy: {candles: Coinbase}"
		// dies is no edit: the strategy's service stops responding.
		dies = "dies"
	)
	for name, c := range map[string]struct {
		setup string
		edits []string
		want  effect
	}{
		"a dead URL":                   {"", []string{typo, typo, inbox}, noEffect},
		"a dead URL in a pod":          {"cluster", []string{typo, typo}, noEffect},
		"an inbox in a pod":            {"cluster", []string{inbox}, noEffect},
		"dead candles in a pod":        {"cluster", []string{candles, candles}, noEffect},
		"an unrelated edit":            {"", []string{dies, "risk: {cooldownTicks: 5}"}, sells},
		"an edit of silentTicks":       {"", []string{dies, "strategy: {silentTicks: 2}"}, sells},
		"an edit that is undone":       {"", []string{typo, dies, ""}, sells},
		"an edit that has once worked": {"", []string{moved, dies, moved}, sells},
	} {
		t.Run(name, func(t *testing.T) {
			runHolder(t, "kraken 10s "+c.setup, []string{"strategy: {silentTicks: 1}"}, func(e editor) {
				w := e.world
				first := slices.Clip(w.manifest)
				got := noEffect
				for _, edit := range c.edits {
					if got != noEffect {
						t.Errorf("want no effect before the last edit, got %q", got)
					}
					if edit == dies {
						w.until[noStrategy] = time.Now().Add(time.Hour)
						continue
					}
					got = e.restartWith(append(first, edit)...)
				}
				if got != c.want {
					t.Errorf("want %q, got %q", c.want, got)
				}
				if w.has("cluster") {
					e.expectReported("spec.strategy was edited")
				}
				if !e.guards() {
					t.Error("want the stop to sell, got no sale")
				}
			})
		})
	}
}

// expectReported requires a text in the report on the pod's Lease.
func (e editor) expectReported(text string) {
	if report := e.world.cluster.lease.Annotations[v1alpha1.AnnotationReport]; !strings.Contains(report, text) {
		e.world.t.Errorf("want %q in the report, got %s", text, report)
	}
}
