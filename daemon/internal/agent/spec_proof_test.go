package agent

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/specfiles"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/specs"
)

// withOwnSpecs returns a Live daemon whose spec 08 is not the bundled one.
func withOwnSpecs(t *testing.T, dir string) *daemon {
	t.Helper()
	c := configtest.New(t, config.Machine{DataDir: dir, LedgerDir: dir},
		configtest.Simulated, fmt.Sprintf(krakenVenue, "https://api.kraken.com"),
		"oracle: {sources: [{name: feed, http: {url: 'https://feed.example/', price: $.p}}]}")
	texts, err := specfiles.Of(c).Read()
	if err != nil {
		t.Fatal(err)
	}
	texts[7].Text += "# mine\n"
	return alone(&daemon{Setup: &Setup{Config: c, Texts: texts}, log: logr.Discard()})
}

// gated runs the gate with a prover that ends with outcome. It reports whether buys are allowed
// afterwards, and whether the prover ran.
func gated(t *testing.T, d *daemon, outcome proof.Outcome) (allowed, ran bool) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		finish := make(chan struct{})
		prover := func(_ context.Context, r *proof.Request) proof.Result {
			ran = true
			<-finish
			return proof.Result{Digest: r.Digest(), Outcome: outcome}
		}
		if d.platform.podUID() == "" {
			d.platform = onHost{prover}
		}
		unproven := d.gateSpecs(t.Context())
		if synctest.Wait(); ran && !unproven() {
			t.Error("expected buys to be denied while the proof runs")
		}
		close(finish)
		synctest.Wait()
		allowed = unproven == nil || !unproven()
	})
	return allowed, ran
}

func TestOwnSpecsBuyLiveOnlyWhenProven(t *testing.T) {
	for _, outcome := range []proof.Outcome{
		proof.Proven, proof.Refuted, proof.Vacuous, proof.NotChecked, proof.Unfinished,
	} {
		dir := t.TempDir()
		if allowed, ran := gated(t, withOwnSpecs(t, dir), outcome); !ran || allowed != (outcome == proof.Proven) {
			t.Errorf("%s: found buys allowed %t, prover ran %t", outcome, allowed, ran)
		}
		allowed, ran := gated(t, withOwnSpecs(t, dir), outcome)
		if ran == outcome.Final() || allowed != (outcome == proof.Proven) {
			t.Errorf("%s, after a restart: found buys allowed %t, prover ran %t", outcome, allowed, ran)
		}
	}
}

func TestProofDoesNotCarryOverToOtherSpecsLimitsOrVersions(t *testing.T) {
	dir := t.TempDir()
	gated(t, withOwnSpecs(t, dir), proof.Proven)
	for name, change := range map[string]func(*daemon){
		"kernel":  func(d *daemon) { d.Texts[8].Text += "\n" },
		"comment": func(d *daemon) { d.Texts[7].Text += "# accept: never a burn\n" },
		"limit":   func(d *daemon) { d.Config.Params.ClearTicks++ },
		"version": func(d *daemon) { d.version = "next" },
	} {
		d := withOwnSpecs(t, dir)
		change(d)
		if allowed, ran := gated(t, d, proof.Unfinished); allowed || !ran {
			t.Errorf("another %s: expected a new proof, found buys allowed %t, prover ran %t", name, allowed, ran)
		}
	}
}

// TestHolderKeepsItsPositionAndStopWhenANewProverRejectsItsSpecs saves each verdict as a prover would,
// and restarts the daemon.
func TestHolderKeepsItsPositionAndStopWhenANewProverRejectsItsSpecs(t *testing.T) {
	t.Parallel()
	h := newFlatHolder(t, "risk: {maxPositionTicks: 100}")
	dir := t.TempDir()
	kernel := specs.Bundled()["v35_long_hold.tau"] + "# mine"
	put(t, dir, "kernel.tau", kernel)
	h.change = func(c *config.Config) { c.Paths.SpecsRoot = dir }
	proveAs := func(outcome proof.Outcome) {
		h.configured = func(s *Setup) error {
			d := &daemon{Setup: s}
			digest := s.proofRequest().Digest()
			put(t, s.Config.Paths.StateDir, filepath.Base(d.proofFile(digest)),
				string(proof.Result{Digest: digest, Outcome: outcome}.JSON()))
			return nil
		}
	}
	proveAs(proof.Proven)
	h.expectPosition(8)
	for _, outcome := range []proof.Outcome{proof.Refuted, proof.Vacuous, proof.NotChecked} {
		proveAs(outcome)
		h.expectPosition(1)
	}
	// The comment is an edit, which waits for the sale.
	put(t, dir, "kernel.tau", "# accept: never a burn\n"+kernel)
	h.expectPosition(1)

	put(t, dir, "kernel.tau", kernel)
	h.setPrice("1970")
	held, decision, err := h.run(12, func() {})
	if held || err != nil || countRecords(h.dir, `"code":"SpecsNotProven"`) == 0 {
		t.Errorf("expected a sale at the stop and no buy, found a position %t, %q and %v", held, decision, err)
	}
}

func TestEditedWitnessNeverBuysLiveWhateverWasProvenBefore(t *testing.T) {
	for text, want := range map[string]bool{"\n  >= # mine\n": true, "=": false} {
		for _, where := range []platform{onHost{}, inPod{uid: "pod"}} {
			d := withOwnSpecs(t, t.TempDir())
			d.platform = where
			d.Texts[1].Text = strings.Replace(d.Texts[1].Text, "iquorum[t] >=", "iquorum[t] "+text, 1)
			t.Setenv(proof.EnvProven, d.proofRequest().Digest())
			if allowed, _ := gated(t, d, proof.Proven); allowed != want {
				t.Errorf("%q, %T: expected buys allowed %t, found %t", text, where, want, allowed)
			}
		}
	}
}

func TestSpecsThatAFolderLacksAreTheBundledOnes(t *testing.T) {
	dir := t.TempDir()
	put(t, dir, specs.EntryAdapter, "mine")
	set, err := specfiles.Of(&config.Config{Paths: config.Paths{SpecsRoot: dir}}).Read()
	if err != nil || set[6].Text != "mine\n" || set[7].Text != specs.Bundled()[specs.ExitAdapter] {
		t.Errorf("expected my 07 and the bundled 08, found %q, %q and %v", set[6].Text, set[7].Text, err)
	}
}

func TestPaperAndBundledSpecsNeedNoProof(t *testing.T) {
	paper := withOwnSpecs(t, t.TempDir())
	bundled := withOwnSpecs(t, t.TempDir())
	paper.Config.Mode = config.ModePaper
	bundled.Texts, _ = specfiles.Of(bundled.Config).Read()
	for name, d := range map[string]*daemon{"paper": paper, "bundled": bundled} {
		if allowed, ran := gated(t, d, proof.Refuted); !allowed || ran {
			t.Errorf("%s: found buys allowed %t, prover ran %t", name, allowed, ran)
		}
	}
}

// TestPodBuysOnlyWithTheSpecsThatTheOperatorProved covers an attacker who swaps the pod's ConfigMap
// after the proof.
func TestPodBuysOnlyWithTheSpecsThatTheOperatorProved(t *testing.T) {
	d := withOwnSpecs(t, t.TempDir())
	d.platform = inPod{"pod", struct{ lease.API }{}}
	t.Setenv(proof.EnvProven, d.proofRequest().Digest())
	if allowed, ran := gated(t, d, proof.Refuted); !allowed || ran {
		t.Errorf("proven specs: found buys allowed %t, prover ran %t", allowed, ran)
	}
	d.Texts[8].Text += "# swapped\n"
	if allowed, ran := gated(t, d, proof.Proven); allowed || ran {
		t.Errorf("swapped specs: found buys allowed %t, prover ran %t", allowed, ran)
	}
}

func TestOperatorProvesTheLimitsThatTheDaemonUses(t *testing.T) {
	for _, spec := range []string{
		"tick: {interval: 2s}",
		"quarantine: {failHoldTicks: 7, clearTicks: 11, release: Manual}\n" +
			"risk: {cooldownTicks: 13, maxPositionTicks: 170}",
		"strategy: {signal: null, http: {url: 'http://model/'}}\n" +
			"economics: {capital: '1000', tradeQuantity: null, tradeShareBps: 500}",
	} {
		td := configtest.Resource(configtest.Manifest(configtest.Simulated, spec))
		c, err := config.New(agentspec.ForDaemon(td), config.Machine{}.WithDefaults(t.TempDir()), agentspec.Origin{})
		if err != nil {
			t.Fatal(err)
		}
		want := (&Setup{Config: c}).proofRequest().Limits
		found := agentspec.ProofLimits(&td.Spec)
		if found != want {
			t.Errorf("%s: expected %+v, found %+v", spec, want, found)
		}
	}
}
