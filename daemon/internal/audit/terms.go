package audit

import (
	"crypto/sha256"
	"fmt"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/specs"
)

// This file lists the terms under which an agent has traded. The owner chooses them, so an agent that has
// kept its limits is only as safe as those limits were.

// TermsPeriod is a run of consecutive audited records with the same terms.
type TermsPeriod struct {
	// First and Last are sequence numbers, and FirstMS and LastMS the Unix times of those records.
	First   uint64 `json:"first"`
	Last    uint64 `json:"last"`
	FirstMS int64  `json:"first_ms"`
	LastMS  int64  `json:"last_ms"`
	Terms
	// Looser names the terms that allow more risk than in the period before, or that belong to another agent.
	Looser []string `json:"looser,omitempty"`
	// SourcesEdited is true if the period began with an edit of the price sources. PositionOpen is true if a
	// position or an order was open at such an edit.
	SourcesEdited bool `json:"sources_edited,omitempty"`
	PositionOpen  bool `json:"position_open,omitempty"`
}

// The mode of simulated fills, and the venue of a backtest.
const (
	paper    = "paper"
	backtest = "backtest"
)

// Terms are the settings that bound an agent's risk. Money is an exact decimal, in quote units.
type Terms struct {
	// Name is NAMESPACE/NAME for a manifest with a namespace.
	Name string `json:"name"`
	// Mode is paper, live, live-demo or live-testnet. It is paper whenever the fills were simulated.
	Mode string `json:"mode"`
	// SimulatedPrices is true if the boot record says that a price source is simulated or recorded.
	SimulatedPrices bool `json:"simulated_prices,omitempty"`
	// Sources lists the price sources. It is empty for a backtest, and for the releases before 0.7.0.
	// SourcesDigest changes with every edit of them, also of a part that Sources leaves out. It may be empty.
	Sources       []Source `json:"sources,omitempty"`
	SourcesDigest string   `json:"sources_digest,omitempty"`
	// Quorum sources must agree within ToleranceBps. MaxPriceAgeMS is the highest age that any of them may have.
	Quorum        int   `json:"quorum"`
	ToleranceBps  int64 `json:"tolerance_bps"`
	MaxPriceAgeMS int64 `json:"max_price_age_ms"`
	// Market is BASE/QUOTE, or empty. Venue names the exchange or the wallet. It is "backtest" for a
	// backtest, and empty on paper.
	Market  string `json:"market"`
	Venue   string `json:"venue,omitempty"`
	Capital string `json:"capital"`
	// TradeQty is the size of a buy in base units, unless a buy spends TradeShareBps of the cash.
	TradeQty      string `json:"trade_qty,omitempty"`
	TradeShareBps int64  `json:"trade_share_bps,omitzero"`
	// PerDay and Total are the loss limits. Both are empty if the agent has none.
	PerDay string `json:"max_loss_per_day,omitempty"`
	Total  string `json:"max_total_loss,omitempty"`
	// These distances are 0 if they are not set.
	DrawdownBps      int64 `json:"max_drawdown_bps"`
	StopLossBps      int64 `json:"stop_loss_bps"`
	TrailingBps      int64 `json:"trailing_stop_bps,omitzero"`
	TrailingStartBps int64 `json:"trailing_start_bps,omitzero"`
	ExchangeStop     bool  `json:"exchange_stop"`
	// SlippageBps is how far from the market an order may fill, and EmergencyBps the same for a forced sale.
	SlippageBps  int64 `json:"slippage_bps"`
	EmergencyBps int64 `json:"emergency_slippage_bps"`
	// Rules lists the rule files and the rules of the manifest. It is never nil.
	Rules []Digest `json:"rules"`
	// CustomSpecs lists those of the nine specs that differ from the bundled ones.
	CustomSpecs []Digest `json:"custom_specs,omitempty"`
}

// Source is a price source, as the owner's manifest has named it.
type Source struct {
	Name string `json:"name"`
	// Kind is exchange, http, pyth, chainlink, uniswapV2, replay or simulated.
	Kind string `json:"kind"`
	// Host is empty if the source has no URL, or if a Secret holds the whole URL.
	Host string `json:"host,omitempty"`
	// Feed is the ID of a feed, the address of a pool, or the name of a recorded series.
	Feed string `json:"feed,omitempty"`
}

// IsReal reports whether the source is neither simulated nor recorded.
func (s Source) IsReal() bool { return s.Kind != "simulated" && s.Kind != "replay" }

// Digest identifies a spec or a rule. For a file, SHA256 is what sha256sum prints.
type Digest struct {
	Name   string `json:"name"`
	SHA256 string `json:"sha256"`
	// Sells is true for a rule that also closes the position.
	Sells bool `json:"sells,omitempty"`
}

func digestOf(name, text string) Digest {
	return Digest{Name: name, SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(text)))}
}

var marketName = regexp.MustCompile(`^([A-Z0-9.]+/[A-Z0-9.]+)?$`)

// simulatedPrices reports whether a source is simulated or recorded. Version 0.6.0 called recorded prices real,
// but only sources that are polled over a network leave a digest.
func (b *bootRecord) simulatedPrices() bool {
	return b.Prices == "simulated" || b.Prices == "real" && b.Sources == ""
}

// terms returns the terms of a boot record, as the audit applies them.
func (b *bootRecord) terms() (Terms, error) {
	s := &b.Params
	t := Terms{
		Name:             b.Name,
		SimulatedPrices:  b.simulatedPrices(),
		Sources:          b.Oracle.Sources,
		SourcesDigest:    b.Oracle.Digest,
		Quorum:           s.Freshness.MinQuorum,
		ToleranceBps:     s.Freshness.ToleranceBps,
		MaxPriceAgeMS:    slices.Max(append([]int64{0}, s.Freshness.MaxAgeMS...)),
		Market:           b.Symbol,
		Capital:          s.Capital.String(),
		DrawdownBps:      s.Risk.MaxDrawdownBps,
		StopLossBps:      s.Risk.Stops.LossBps,
		TrailingBps:      s.Risk.Stops.TrailingBps,
		TrailingStartBps: s.Risk.TrailingStartBps,
		ExchangeStop:     s.StopStepBps > 0,
		SlippageBps:      s.Costs.SlippageBps,
		EmergencyBps:     s.EmergencyBps,
		Rules:            []Digest{},
	}
	t.Mode, t.Venue = b.modeAndVenue()
	if t.SourcesDigest == "" && b.Sources != "unknown" { // Older releases have only the last accepted sources.
		t.SourcesDigest = b.Sources
	}
	if s.TradeShareBps > 0 {
		t.TradeShareBps = s.TradeShareBps
	} else {
		t.TradeQty = s.TradeQty.String()
	}
	if s.Budget.PerDay.positive() {
		t.PerDay = s.Budget.PerDay.String()
		t.Total = s.Budget.Total.String()
	}
	for _, rule := range s.OwnerRules {
		d := digestOf(rule.Name, rule.Spec)
		d.Sells = rule.Exit
		t.Rules = append(t.Rules, d)
	}
	if least := min(t.DrawdownBps, t.StopLossBps, t.TrailingBps, t.TrailingStartBps); least < 0 {
		return t, fmt.Errorf("params.risk: expected distances of at least 0, found %d", least)
	}
	if !marketName.MatchString(t.Market) { // A statement prints its currencies with every amount.
		return t, fmt.Errorf("symbol: expected a market such as ETH/USD, found %.40q", t.Market)
	}
	var err error
	t.CustomSpecs, err = b.customSpecs()
	return t, err
}

// modeAndVenue returns Terms.Mode and Terms.Venue. The mode of a boot record is not enough, because a
// backtest keeps the mode of its manifest, and an exchange's sandbox counts as live.
func (b *bootRecord) modeAndVenue() (mode, venue string) {
	words := strings.Fields(b.Market)
	switch {
	case b.BootID == backtest:
		return paper, backtest
	case b.Mode != "live" || len(words) < 2 || words[0] == paper:
		return paper, ""
	case words[1] == "demo" || words[1] == "testnet":
		return "live-" + words[1], b.Market
	}
	return "live", b.Market
}

// customSpecs returns the specs that are not the bundled ones for their place. A file's name proves nothing.
func (b *bootRecord) customSpecs() (custom []Digest, _ error) {
	if want := len(specs.Supporting) + 1; len(b.Specs) != want {
		return nil, fmt.Errorf("specs: expected %d, found %d", want, len(b.Specs))
	}
	bundled := specs.Bundled()
	for i, spec := range b.Specs {
		d := digestOf(spec.Name, spec.Text)
		if want := "sha256:" + d.SHA256; spec.Digest != want {
			return nil, fmt.Errorf("specs[%d].digest: expected %s, found %.80q", i, want, spec.Digest)
		}
		choices := []string{specs.KernelV35, specs.KernelLongHold}
		if i < len(specs.Supporting) {
			choices = specs.Supporting[i : i+1]
		}
		if !slices.ContainsFunc(choices, func(file string) bool { return bundled[path.Base(file)] == spec.Text }) {
			custom = append(custom, d)
		}
	}
	return custom, nil
}

// beginTerms makes t the terms from the record rec on. It begins a period unless the last one goes on.
// versionBefore is the logic version of the records before rec.
func (a *Auditor) beginTerms(rec *ledger.Record, t *Terms, versionBefore int) {
	next := TermsPeriod{First: rec.Seq, FirstMS: rec.UnixMilli, Terms: *t}
	if n := len(a.report.Periods); n > 0 {
		last := &a.report.Periods[n-1]
		sameDigest := t.SourcesDigest == last.SourcesDigest
		switch { // An upgrade or a rollback changes only whether the boot records name the sources.
		case sameDigest && last.Sources == nil:
			last.Sources = t.Sources
		case sameDigest && t.Sources == nil:
			next.Sources = last.Sources
		}
		if last.Last+1 == rec.Seq && reflect.DeepEqual(last.Terms, next.Terms) {
			return
		}
		next.Looser = t.looserThan(last.withDefaultsOf(versionBefore, a.version))
		next.SourcesEdited = !sameDigest && t.SourcesDigest != "" && last.SourcesDigest != ""
		next.PositionOpen = next.SourcesEdited && a.exposure.whole.FromMS != 0
	}
	a.report.Periods = append(a.report.Periods, next)
}

// extendTerms adds an audited record to the last period.
func (a *Auditor) extendTerms(rec *ledger.Record) {
	if n := len(a.report.Periods); n > 0 {
		a.report.Periods[n-1].Last = rec.Seq
		a.report.Periods[n-1].LastMS = rec.UnixMilli
	}
}

// looserThan names the terms that may allow more risk than those before. An edited rule or spec always
// counts, because the audit does not compare what two texts allow.
func (t *Terms) looserThan(before *Terms) (names []string) {
	otherUnit := (t.TradeQty == "") != (before.TradeQty == "")
	startsLater := before.TrailingBps > 0 && t.TrailingStartBps > before.TrailingStartBps
	for _, c := range []struct {
		name   string
		looser bool
	}{
		{"name", t.Name != before.Name},
		{"mode", t.Mode != before.Mode},
		{"market", t.Market != before.Market || t.Venue != before.Venue},
		{"capital", isRaised(before.Capital, t.Capital)},
		{"size of a buy", otherUnit || isRaised(before.TradeQty, t.TradeQty) || t.TradeShareBps > before.TradeShareBps},
		{"daily loss limit", isRaised(before.PerDay, t.PerDay)},
		{"total loss limit", isRaised(before.Total, t.Total)},
		{"drawdown limit", isWidened(before.DrawdownBps, t.DrawdownBps)},
		{"stop-loss", isWidened(before.StopLossBps, t.StopLossBps)},
		{"trailing stop", isWidened(before.TrailingBps, t.TrailingBps) || startsLater},
		{"exchange stop", before.ExchangeStop && !t.ExchangeStop},
		{"slippage", t.SlippageBps > before.SlippageBps || t.EmergencyBps > before.EmergencyBps},
		{"quorum", t.Quorum < before.Quorum || t.ToleranceBps > before.ToleranceBps},
		{"age of a price", t.MaxPriceAgeMS > before.MaxPriceAgeMS},
		{"rules", !containsAll(t.Rules, before.Rules)},
		{"specs", !containsAll(before.CustomSpecs, t.CustomSpecs)},
	} {
		if c.looser {
			names = append(names, c.name)
		}
	}
	return names
}

// isRaised reports whether a limit was raised or removed. Each is a decimal, or empty if it is not set.
func isRaised(before, after string) bool {
	return before != "" && (after == "" || decimal(after).above(decimal(before)))
}

// isWidened reports whether a distance was widened or removed. Each is 0 if it is not set.
func isWidened(before, after int64) bool { return tighter(before, after) != after }

func containsAll(all, some []Digest) bool {
	return !slices.ContainsFunc(some, func(d Digest) bool { return !slices.Contains(all, d) })
}
