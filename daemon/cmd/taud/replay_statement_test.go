package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/audit"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
)

const replayedTheSame = "every decision came out exactly as recorded"

// holder returns a running agent that has bought one coin at 100, with a fee of 0.10.
func holder(t *testing.T, more ...string) *agenttest.Agent {
	a := agenttest.New(t, append([]string{"market: ETH/USD",
		"risk: {maxLossPerDay: '30', maxTotalLoss: '150', stopLossBps: 2000}"}, more...)...)
	a.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})
	a.Start()
	a.Until("a position", 10, a.Holding)
	return a
}

// appendForged appends a record to a stopped agent's ledger, and signs it with the owner's key.
func appendForged(a *agenttest.Agent, kind ledger.Kind, body []byte) {
	a.T.Helper()
	l, found, err := ledger.Open(a.Dir, a.LedgerOptions)
	a.Must(err)
	_, err = l.Commit(kind, a.Clock.Now().UnixMilli(), found.HighestEpoch, body)
	a.Must(errors.Join(err, l.Close()))
}

// withBooks returns the body of a record that states these books.
func withBooks(a *agenttest.Agent, body any, books *core.Books) []byte {
	encoded, err := core.Encode(body)
	a.Must(err)
	encoded, err = core.AppendBooks(encoded, books)
	a.Must(err)
	return encoded
}

// expectAudit runs taud replay, and looks for each text in its output. In a text, … stands for the rest of a line.
func expectAudit(t *testing.T, dir string, wantCode int, texts ...string) {
	t.Helper()
	code, out, stderr := runCLI(t, "replay", dir)
	for _, text := range texts {
		pattern := strings.ReplaceAll(regexp.QuoteMeta(text), "…", ".*")
		if code != wantCode || !regexp.MustCompile(pattern).MatchString(out+stderr) {
			t.Errorf("want exit code %d and %q, got %d and\n%s%s", wantCode, text, code, out, stderr)
		}
	}
}

func TestReplayAuditsTheLedgerOfEachRelease(t *testing.T) {
	for _, version := range audit.ReleasedVersions() {
		decisions := "but the decisions of 30 records were not replayed"
		if version == core.LogicVersion {
			decisions = "and every decision replays"
		}
		expectAudit(t, fmt.Sprintf("../../internal/loop/testdata/rules-%d", version), exitGood,
			"audited 5 orders", "; bundled specs\ntrades    1 closed\nresult    -1.20 realized", "\nfees      0.299,",
			"\nThe audit passed: the money in 30 records adds up, "+decisions+". The records end at")
	}
}

func TestStatementShowsAnOpenPosition(t *testing.T) {
	a := holder(t)
	a.Price = agenttest.At("86")
	a.Tick(1)
	expectAudit(t, a.Dir, exitGood,
		": test, paper, ETH/USD\n"+
			"          prices from simulated-1 (simulated), …\n"+
			"          capital 1,000 USD, buys of up to 1 ETH\n"+
			"          loss limits of 30 USD a day and 150 USD in total…\n"+
			"          stop-loss 20 %; slippage …\n"+
			"          no rules; bundled specs\n"+
			"trades    0 closed\n"+
			"result    0 USD realized…\nfees      0.10 USD, including gas\nburned    0 USD\n"+
			"worst day no realized loss\n"+
			"open loss 14.10 USD at worst, at a price of 86 USD in record …\n"+
			"unwatched never, as far as the records show\n"+
			"position  1 ETH that cost 100.10 USD; -14.10 USD unrealized at the last recorded price, 86 USD (…)\n"+
			"The audit passed: the money in … records adds up, and every decision replays. … These are paper …\n")
	_, out, _ := runCLI(t, "replay", a.Dir, "--json")
	for _, want := range []string{
		`"unrealized":"-14.1"`, `"warnings":[]`, `"not_replayed":0`, `"stop_loss_bps":2000`, `"paper":true`,
		`"lost":"14.1"`, `"trades":0`, `"unwatched":{"total_ms":0,`, `"name":"simulated-1"`,
	} {
		if !strings.Contains(out, want) {
			t.Errorf("want %s, got %s", want, out)
		}
	}
}

func TestStatementCountsQuarantines(t *testing.T) {
	a := holder(t)
	quarantined := func() bool { return a.State().Quarantine.Active }
	a.Price = agenttest.At("")
	a.Until("a quarantine", 20, quarantined)
	reason := string(a.State().Quarantine.Reason)
	a.Restart()
	a.Tick(3)
	expectAudit(t, a.Dir, exitGood, "\nincidents 1 quarantine (1 "+reason+"), and the agent is still quarantined\n")

	a.Price = agenttest.At("100")
	a.Until("its end", 200, func() bool { return !quarantined() })
	expectAudit(t, a.Dir, exitGood, "\nincidents 1 quarantine (1 "+reason+")\n")

	a.Until("a position", 200, a.Holding)
	a.Price = agenttest.At("")
	a.Until("a second quarantine", 20, quarantined)
	expectAudit(t, a.Dir, exitGood, "\nincidents 2 quarantines (2 "+reason+"), and the agent is still")
}

func TestStatementShowsLimitsThatWereLiftedForOneTrade(t *testing.T) {
	a := holder(t, "risk: {maxLossPerDay: '1000', maxTotalLoss: '1000'}")
	a.Price = agenttest.At("60")
	a.Until("the exit", 10, a.Flat)
	lifted := a.Spec
	a.Spec += "risk: {maxLossPerDay: '30', maxTotalLoss: '150'}\n"
	a.Restart()
	const worst = "worst day 40.16 USD lost in the 24 hours up to …, against a limit of 1,000 USD\n"
	expectAudit(t, a.Dir, exitGood, "limits of 1,000 USD a day…\n…\n…\nterms …\n…\n…\n…limits of 30 USD a day",
		worst, "The audit passed: ")
	a.Spec = lifted
	a.Restart()
	expectAudit(t, a.Dir, exitGood, "\nlooser    than before, from record …: daily loss limit, total loss limit\n",
		"The audit passed with a warning: the terms became looser. The money")
}

func TestStatementWarnsOfABrokenLimit(t *testing.T) {
	a := holder(t)
	a.Price = agenttest.At("60")
	a.Until("the exit", 10, a.Flat)
	expectAudit(t, a.Dir, exitGood, "\nexceeded  record …: a loss of 40.16 USD exceeds risk.maxLossPerDay of 30 USD",
		"The audit passed with a warning: a loss exceeded its limit.")
}

func TestStatementListsAWriteOffThatHidesALoss(t *testing.T) {
	a := holder(t)
	a.Price = agenttest.At("86")
	a.Tick(1)
	a.Crash()
	a.Clock.Advance(time.Hour)
	writeOff := &core.Command{WriteOff: core.Fill{Qty: fixed.One, Price: 100 * fixed.One}}
	after := core.ApplyCommand(*a.State(), writeOff)
	appendForged(a, ledger.KindCommand, withBooks(a, writeOff, after.BooksToRecord()))
	const stated = ": the owner wrote off 1 ETH at 100 USD; " +
		"the recorded price before was 86 USD (2023-11-14 22:13 UTC), "
	expectAudit(t, a.Dir, exitGood, stated+"and no price was recorded after it\n")
	a.Price = agenttest.At("85")
	a.Start()
	a.Tick(1)
	expectAudit(t, a.Dir, exitGood, stated+"and the next was 85 USD (2023-11-14 23:13 UTC)\n",
		"warning: a position was unwatched for 1h0m…; the result includes amounts that the owner has stated.")
}

func TestReplayJudgesAClaimOfAnotherVersion(t *testing.T) {
	for _, c := range []struct {
		version, gain, code int
		want                string
	}{
		{26, 0, exitGood, "passed: … 2 records were not replayed. The agent was rolled back to an earlier release."},
		{26, 500, exitWrong, "fails the audit: books.cash: expected 899.9, found 1399.9"},
		{23, 0, exitGood, "warning: the logic version decreases further … decisions of 2 records were not replayed."},
		{22, 0, exitGood, "a rollback; some records have a logic version that was never released."},
		{22, 500, exitWrong, "fails the audit: books.cash: expected 899.9, found 1399.9"},
		{18, 500, exitUnsaid, "The audit is incomplete: records … have logic version 18, which no release has,"},
		{17, 500, exitUnsaid, "The audit is incomplete: records … 0.3.0, … they follow records of a later release."},
		{core.LogicVersion + 1, 500, exitUnsaid, "The audit is incomplete: records …, which is newer than this taud"},
		{core.LogicVersion + 1, 500, exitUnsaid, "fees      0.10 USD, including gas (only in records 0 to "},
	} {
		a := holder(t)
		a.Crash()
		boot := *a.Loop.Status().Boot
		boot.LogicVersion = c.version
		books := a.State().BooksToRecord()
		appendForged(a, ledger.KindBoot, withBooks(a, boot, books))
		books.Cash += fixed.Value(c.gain) * fixed.One
		appendForged(a, ledger.KindCommand, withBooks(a, core.Command{Halt: "x"}, books))
		expectAudit(t, a.Dir, c.code, c.want)
	}
}

func TestStatementWarnsOfAPositionThatNothingGuards(t *testing.T) {
	a := holder(t)
	a.Crash()
	halt := &core.Command{Control: "halt", Halt: "for a while"}
	after := core.ApplyCommand(*a.State(), halt)
	appendForged(a, ledger.KindCommand, withBooks(a, halt, after.BooksToRecord()))
	expectAudit(t, a.Dir, exitGood, "warning: a position is open past its stop price or during a halt.")
}

func TestOwnersTextCannotForgeALineOrATerm(t *testing.T) {
	a := holder(t)
	a.Crash()
	boot := *a.Loop.Status().Boot
	boot.LogicVersion = 23
	boot.Name = "a; no rules"
	appendForged(a, ledger.KindBoot, withBooks(a, boot, a.State().BooksToRecord()))
	expectAudit(t, a.Dir, exitGood, `: "a; no rules", paper`)
	appendForged(a, ledger.KindCommand, []byte(`{"adopt":{"id":"x","side":"\nThe audit passed","qty":"1"}}`))
	expectAudit(t, a.Dir, exitWrong, "The audit failed: …The audit passed")
}

func TestReplayRefusesAMemberThatItWouldIgnore(t *testing.T) {
	for _, kind := range []ledger.Kind{ledger.KindBoot, ledger.KindCommand, ledger.KindShutdown} {
		a := holder(t)
		a.Crash()
		body := `{"realized":"500"}`
		if kind == ledger.KindShutdown {
			body = `{"realized":"500","position":"1"}`
		}
		if kind == ledger.KindBoot {
			body = `{"realized":"500",` + string(withBooks(a, a.Loop.Status().Boot, a.State().BooksToRecord())[1:])
		}
		appendForged(a, kind, []byte(body))
		expectAudit(t, a.Dir, exitWrong, `unknown field "realized"`)
	}
}

func TestStatementListsTheRuleFilesOfEachPeriod(t *testing.T) {
	first := twoLosses()
	edited := "# Größe <&>\r\n" + first + "\n\n"
	a := agenttest.New(t, inlineRule(twoLosses("24h", "1h")))
	for _, text := range []string{"", first, first, edited, ""} {
		a.Machine.SpecsDir = t.TempDir()
		if text != "" {
			a.Must(os.WriteFile(filepath.Join(a.Machine.SpecsDir, "mine.tau"), []byte(text), 0o600))
		}
		a.Start()
		a.Stop()
	}
	const otherTerms = "…\n…\n…\n…\n…"
	expectAudit(t, a.Dir, exitGood, fmt.Sprintf(`terms     records 0 to 2, %[1]s
          rules inline; bundled specs
terms     records 3 to 8, %[1]s
          rules inline, mine.tau; bundled specs
          %[2]x  mine.tau
terms     records 9 to 11, %[1]s
          rules inline, mine.tau; bundled specs
          %[3]x  mine.tau
looser    than before, from record 9 of …: rules
terms     records 12 to 14, %[1]s
          rules inline; bundled specs
looser    than before, from record 12 of …: rules
`, otherTerms, sha256.Sum256([]byte(first)), sha256.Sum256([]byte(edited))))

	hash := fmt.Sprintf("%X", sha256.Sum256([]byte(edited)))
	boot := a.Loop.Status().Boot
	for name, want := range map[string]string{
		hash: edited, hash[:8]: edited,
		"inline": boot.Params.OwnerRules[0].Spec, "01_profit_witness": boot.Specs[0].Text,
	} {
		if code, out, stderr := runCLI(t, "ledger", "spec", a.Dir, name); code != exitGood || out != want {
			t.Errorf("%s: want the text %q, got exit code %d and %q%s", name, want, code, out, stderr)
		}
	}
	for name, want := range map[string]string{
		"mine.tau": strings.ToLower(hash) + "  from record 9", hash[:7]: "inline, mine.tau, ",
	} {
		if code, _, stderr := runCLI(t, "ledger", "spec", a.Dir, name); code != exitUnsaid ||
			!strings.Contains(stderr, want) {
			t.Errorf("%s: want exit code 2 and %q, got %d and %s", name, want, code, stderr)
		}
	}
}

func TestStatementNamesASpecThatIsNotBundled(t *testing.T) {
	a := holder(t)
	all := a.Loop.Status().Boot.Specs
	all[1].Text += "# edited\n"
	digest := fmt.Sprintf("%x", sha256.Sum256([]byte(all[1].Text)))
	all[1].Digest = "sha256:" + digest
	a.Specs = &all
	a.Restart()
	expectAudit(t, a.Dir, exitGood,
		"; custom specs 02_freshness_witness.tau\n          "+digest+"  02_freshness_witness.tau\nlooser …: specs\n",
		"the terms became looser; the agent ran specs that are not the bundled ones.")
}
