package core

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// This file holds the bounds that make every record fit the ledger's limit of 250 KiB. A
// record that does not fit halts the daemon, so no strategy, source, venue or user may be able to
// cause one.
//
// The loop calls an input's Clip method before core sees the input, so a replay sees the same
// values. The state keeps only clipped text, digests and lists of bounded length. The size of the
// specs is checked before they run: see contract.CheckSize.

// These constants limit the texts in a ledger record, in bytes of JSON.
const (
	maxText = 512
	// maxShortText limits texts that can occur many times in one record.
	maxShortText = 256
	// maxPushedText limits the reason that comes with a proposal from the inbox. It has room for
	// 280 plain characters.
	maxPushedText = 288
	// maxStatusText limits the text of a market's status, which is a word or two.
	maxStatusText = 32
	// maxVolumeText limits the decimal text of a candle's volume.
	maxVolumeText = 64
	// maxChainText limits a hash, which has 66 characters, and an amount of 256 bits in decimal.
	maxChainText = 88
	// maxEngineText limits an engine's error text. It leaves room for the Tau binary's diagnostics.
	maxEngineText = 1536
)

const (
	// MaxPushed is the most proposals that one tick may take from the inbox. Their IDs have at most
	// MaxProposalID bytes. The inbox enforces both, because it can tell the sender.
	MaxPushed     = 17
	MaxProposalID = 100
	// maxFills is the most fills in one outcome.
	maxFills = 256
	// maxBlocks is the most reasons not to buy that one tick records.
	maxBlocks = 4
	// maxDetails is the most anomalies in one tick that keep their detail text.
	maxDetails = 4
)

// Clip returns text, cut off with an ellipsis if it is too long for a record.
func Clip(text string) string { return clipJSON(text, maxText) }

// clipJSON returns text, or its beginning and an ellipsis, in at most limit bytes of JSON. Clipping
// the result again does not change it.
func clipJSON(text string, limit int) string {
	const escaped = len(`\u0000`)
	if len(text)*escaped <= limit {
		return text
	}
	size := 0
	end := 0
	for i, r := range text {
		if size <= limit-len(clip.Ellipsis) {
			end = i
		}
		switch {
		case strings.ContainsRune("\"\\\n\r\t", r):
			size += 2
		case r < ' ' || strings.ContainsRune("<>&\u2028\u2029", r):
			size += escaped
		default:
			size += utf8.RuneLen(r)
		}
		if size > limit {
			return clip.At(text, end)
		}
	}
	return text
}

// Clip truncates the observation's texts to fit a ledger record, and keeps one anomaly of each
// code.
func (o *Observation) Clip() {
	clipQuotes(o.Quotes)
	o.Account.Err = Clip(o.Account.Err)
	o.Reconciling = Clip(o.Reconciling)
	o.Resume = Clip(o.Resume)
	o.Closed = Clip(o.Closed)
	o.Account.MarketStatus = clipJSON(o.Account.MarketStatus, maxStatusText)
	o.Blocks = o.Blocks[:min(len(o.Blocks), maxBlocks)]
	for i := range o.Blocks {
		o.Blocks[i].Detail = clipJSON(o.Blocks[i].Detail, maxShortText)
	}
	for i := range o.Pushed {
		o.Pushed[i].Clip()
		o.Pushed[i].Why = clipJSON(o.Pushed[i].Why, maxPushedText)
		o.Pushed[i].Ignored = "" // The inbox has already told the sender which parts were ignored.
	}
	if c := o.Candles; c != nil {
		c.Volume = clipJSON(c.Volume, maxVolumeText)
		c.Late = Clip(c.Late)
		for i := range c.Missed {
			c.Missed[i].Volume = clipJSON(c.Missed[i].Volume, maxVolumeText)
		}
	}
	if u := o.Unresolved; u != nil {
		u.Err = Clip(u.Err)
		if tx := u.Transaction; tx != nil {
			tx.Hash = clipJSON(tx.Hash, maxChainText)
			tx.State = TransactionState(clipJSON(string(tx.State), maxStatusText))
		}
	}
	var events []Anomaly
	for _, a := range o.Events {
		a.Detail = Clip(a.Detail)
		if len(events) >= maxDetails {
			a.Detail = ""
		}
		events = withAnomaly(events, a)
	}
	o.Events = events
}

// Clip truncates the observation's texts to fit a ledger record.
func (o *StepObservation) Clip() {
	clipQuotes(o.First.Quotes)
	clipQuotes(o.Reading.Quotes)
	o.Reconciling = Clip(o.Reconciling)
	if o.Account != nil {
		o.Account.Err = Clip(o.Account.Err)
		o.Account.MarketStatus = clipJSON(o.Account.MarketStatus, maxStatusText)
	}
}

func clipQuotes(quotes []guard.Quote) {
	for i := range quotes {
		quotes[i].Err = clipJSON(quotes[i].Err, maxShortText)
	}
}

// withAnomaly appends a, unless the list has an anomaly with the same code and reason.
func withAnomaly(list []Anomaly, a Anomaly) []Anomaly {
	if slices.ContainsFunc(list, func(b Anomaly) bool { return a.Code == b.Code && a.Reason == b.Reason }) {
		return list
	}
	return append(list, a)
}

// Clip truncates the proposal's texts to fit a ledger record.
func (p *Proposal) Clip() {
	p.Why = Clip(p.Why)
	p.Missing = Clip(p.Missing)
	p.Ignored = clipJSON(p.Ignored, maxShortText)
}

// Clip truncates the reason for a missing verdict to fit a ledger record.
func (v *Verdicts) Clip() { v.Err = clipJSON(v.Err, maxEngineText) }

// Clip truncates the command's texts to fit a ledger record. Its Policy must be clipped already.
func (c *Command) Clip() {
	c.Incidents = Clip(c.Incidents)
	c.Halt = Clip(c.Halt)
	c.OrderID = clipJSON(c.OrderID, 32)
	c.Violation = Clip(c.Violation)
	c.Lost.Origin = clipJSON(c.Lost.Origin, maxShortText)
	c.Lost.Head = clipJSON(c.Lost.Head, maxShortText)
	for _, a := range []*Approval{c.Approval, c.Denial} {
		if a != nil {
			a.ClaimedBy = clipJSON(a.ClaimedBy, maxShortText/2)
		}
	}
}

// Clip truncates the shutdown's texts to fit a ledger record.
func (s *Shutdown) Clip() {
	s.Reason = Clip(s.Reason)
	s.Reconciling = Clip(s.Reconciling)
}

// Clip truncates the texts that come from the environment, the venue and the Tau binary, so that
// they fit a ledger record.
func (b *Boot) Clip() {
	for _, text := range []*string{
		&b.Version, &b.Name, &b.PodUID, &b.Secret, &b.Archive, &b.Engine, &b.Kept, &b.Baseline.Err,
	} {
		*text = clipJSON(*text, maxShortText)
	}
	b.Baseline.MarketStatus = clipJSON(b.Baseline.MarketStatus, maxStatusText)
	for i := range b.Oracle.Sources {
		b.Oracle.Sources[i].Host = clipJSON(b.Oracle.Sources[i].Host, maxShortText)
	}
}

// Clip makes the outcome fit a ledger record, by limiting its texts and the number of its fills.
// Fills beyond the limit are merged into one.
func (out *Outcome) Clip() {
	out.Reason = Clip(out.Reason)
	receipt := &out.Chain.Receipt
	for _, text := range []*string{&receipt.Tx, &receipt.BlockHash, &receipt.Base, &receipt.Quote} {
		*text = clipJSON(*text, maxChainText)
	}
	out.Chain.Abandoned = HashesOf(out.Chain.Abandoned.All())
	if r := out.Resolution; r != nil {
		r.By = clipJSON(r.By, maxShortText/2)
	}
	if len(out.Fills) > maxFills {
		out.Fills = append(slices.Clone(out.Fills[:maxFills-1]), mergeFills(out.Side, out.Fills[maxFills-1:]))
	}
}

// mergeFills returns fills as one, at their average price rounded against us. If one of them is
// invalid or their sum overflows, it returns the zero Fill, which is invalid too.
func mergeFills(side Side, fills []Fill) Fill {
	total, err := Booked{}.with(side, fills)
	if err != nil || slices.ContainsFunc(fills, Fill.invalid) {
		return Fill{}
	}
	price, err := fixed.MulDiv(total.Notional, fixed.One, total.Qty, side.adverseRounding())
	if err != nil {
		return Fill{}
	}
	return Fill{Qty: total.Qty, Price: price, Fee: total.Fee, BaseFee: total.BaseFee, OtherFee: total.OtherFee}
}
