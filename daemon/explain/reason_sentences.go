package explain

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Reason returns the message of a code that takes no arguments, such as the reason for an exit or a
// guard's result. It returns "" for the empty code.
func Reason(c reason.Code) string { return new(values).reason(c) }

// QuarantineCause is the [Meaning] of a quarantine's reason, with the names from [core.Quarantine.Culprit].
func QuarantineCause(code core.AnomalyCode, spec, invariants string) string {
	switch {
	case invariants != "":
		return "the specs broke the safety rule " + invariants + " of " + spec
	case spec != "" && code == core.WitnessDisagreement:
		return "the spec " + spec + " contradicts the daemon's own check"
	}
	return Meaning(code)
}

// ExitCause returns the cause of an exit that was recorded as c during the quarantine q. A drawdown
// breach and missing coins are also anomalies, so their exits are recorded as FailureEcho. ExitCause
// returns MaxDrawdown or CoinsMissing for them.
func ExitCause(c reason.Code, q *core.Quarantine) reason.Code {
	switch {
	case c != reason.FailureEcho:
	case q.RiskHalted:
		return reason.MaxDrawdown
	case q.Reason == core.BalanceLow || q.Reason == core.PositionGone:
		return reason.CoinsMissing
	}
	return c
}

// Exit returns the message of an order's [SaleCause], or names the owner's rule that ordered it.
func Exit(a *core.Action, q *core.Quarantine, silent bool) string {
	return ByRule(SaleCause(a.Reason, q, silent), a.Rule)
}

// Because returns the cause of an exit as a clause. rule is the owner's rule that ordered it, or "".
func Because(c reason.Code, rule string) string {
	if c == reason.OwnerRule && rule != "" {
		return "rule " + rule + " fired"
	}
	return cmp.Or(exits[c], Reason(c))
}

// InTick is Units.InTick without currencies.
func InTick(c reason.Code, t *core.Tick) string { return Units{}.InTick(c, t) }

// InTick returns the message of a code in a tick's record, with its arguments from that record.
func (u Units) InTick(c reason.Code, t *core.Tick) string {
	if c == reason.StaleCandle && t.Obs.Candles != nil {
		return Stale(t.Obs.Candles)
	}
	if c == reason.StaleCandle && t.Obs.Response.Late && !t.Obs.Response.Stale {
		return SoldSinceCandle
	}
	if c == reason.LevelReached {
		return u.levelReached(t)
	}
	v := u.tickValues(t.Facts, t.Obs, &t.Quarantine)
	return v.blocked(c)
}

// levelReached says which of its own levels has kept the long of t from buying.
func (u Units) levelReached(t *core.Tick) string {
	long := t.Signal()
	if l := t.Facts.Long; l != nil && l.Ended != reason.NewerLong {
		long = &l.Proposal
	}
	const reached = "the price of %s has already reached the %s of %s"
	switch ask := t.Facts.Ask(); {
	case long == nil || !long.HasLevels():
		return Reason(reason.LevelReached)
	case long.Target > 0 && long.Target <= ask:
		return fmt.Sprintf(reached, u.price(ask), "target", u.price(long.Target))
	default:
		return fmt.Sprintf(reached, u.price(t.Facts.Price), "stop", u.price(long.Stop))
	}
}

// SoldSinceCandle is why a late long does not buy back a position that was held at its candle's close.
const SoldSinceCandle = "a position was sold since the candle closed, so the next candle is the next chance"

// Stale returns why stale candles allow no entry.
func Stale(c *core.Candles) string { return cmp.Or(c.Late, Reason(reason.StaleCandle)) }

// EntryBlocked returns why the tick after s cannot buy, or "" if no entry check fails. f must be
// core.Assess of s and o.
func (u Units) EntryBlocked(f *core.Facts, s *core.State, o *core.Observation) string {
	code := f.EntryBlocked(s, o)
	if code == "" {
		return ""
	}
	v := u.tickValues(f, o, &s.Quarantine)
	return v.blocked(code)
}

// Anomaly is Units.Anomaly without currencies.
func Anomaly(a *core.Anomaly) string { return Units{}.Anomaly(a) }

// Anomaly returns what was expected and what was found.
func (u Units) Anomaly(a *core.Anomaly) string {
	message, ok := anomalies[a.Code]
	if !ok {
		return a.Detail
	}
	v := values{Anomaly: *a, units: u}
	// The code's own message would be untrue: the sources may well agree, and nothing was rejected.
	if a.Reason == reason.VenueDisagrees || a.Reason == reason.RequestLost {
		return v.reason(a.Reason)
	}
	return v.fill(message)
}

// Anomalies returns one line for each anomaly: its code and its message.
func Anomalies(all []core.Anomaly) []string {
	lines := make([]string, len(all))
	for i := range all {
		lines[i] = string(all[i].Code) + ": " + Anomaly(&all[i])
	}
	return lines
}

// Meaning returns a clause that describes an anomaly code, such as "too few price sources agreed".
func Meaning(c core.AnomalyCode) string { return cmp.Or(fault.Meaning(string(c)), string(c)) }

// staleSource returns why price source i is excluded at nowMS, or "" if its price is fresh.
func staleSource(l *guard.FreshnessLimits, i int, q *guard.Quote, nowMS int64) string {
	c := l.WhyStale(i, q, nowMS)
	age := q.AgeMS(nowMS)
	var v values
	v.Detail = q.Err
	v.Args.Measured = max(age, -age)
	v.Args.Threshold = l.MaxAgeMS[i]
	if c == reason.SourceClockSkew {
		v.Args.Measured = q.Clock().AheadMS()
		v.Args.Threshold = l.MaxSkewMS
	}
	return v.reason(c)
}

// Ticks returns a number of ticks in words, such as "1 tick" or "5 ticks".
func Ticks(n uint64) string {
	if n == 1 {
		return "1 tick"
	}
	return Count(n) + " ticks"
}

// Count formats a number of things for display, such as "2,020". It is not for a number that the
// user may pass to a command, such as that of a tick or the size of a ledger.
func Count[N int | int64 | uint64](n N) string { return Amount(fmt.Sprint(n)) }

// Amount rounds a decimal for display, such as "9,598.22". Any other text is returned as is.
func Amount(decimal string) string { return format(decimal, amount) }

// values holds the arguments of a message: those of an anomaly, or those of a tick.
type values struct {
	core.Anomaly
	units      Units
	obs        *core.Observation
	quarantine *core.Quarantine
	// These are copied from core.Facts, because a pointer to it would make it escape to the heap at
	// every tick.
	stale, risk    reason.Code
	cooldownLeft   uint64
	equity, buyQty fixed.Value
	widestStopBps  int64
	stopSource     core.StopSource
	rules          []rules.Verdict
}

func (u Units) tickValues(f *core.Facts, o *core.Observation, q *core.Quarantine) values {
	return values{
		units:         u,
		obs:           o,
		quarantine:    q,
		stale:         f.Fresh.Reason,
		risk:          f.Risk.Reason,
		cooldownLeft:  f.CooldownLeft,
		equity:        f.Equity,
		buyQty:        f.BuyQty,
		widestStopBps: f.WidestStopBps,
		stopSource:    f.StopSource,
		rules:         f.Rules,
	}
}

func (v *values) reason(c reason.Code) string {
	if message, ok := reasons[c]; ok {
		return v.fill(message)
	}
	return cmp.Or(fault.Of(c).Cause, string(c))
}

// blocked returns, as a clause, why code c blocks a buy. Some codes get more detail here than as
// exit reasons.
func (v *values) blocked(c reason.Code) string {
	switch {
	case c == reason.StalePrices && v.stale == reason.NoFreshSource:
		return "no source has a fresh price"
	case c == reason.StalePrices:
		return "too few sources agree on a fresh price"
	case c == reason.FailureEcho:
		return fault.Of(c).Cause
	case c == reason.ReduceOnly && v.obs != nil && blockDetail(v.obs, c) != "": // not the operator's order
		return "the agent may only sell for now"
	case c == reason.OwnerRule && len(v.rules) > 0:
		return describeRules(v.rules)
	}
	return cmp.Or(exits[c], v.reason(c))
}

// fill replaces each {name} in a message. The values are not scanned again, so text from a venue or
// a strategy may contain braces.
func (v *values) fill(message string) string {
	before, rest, found := strings.Cut(message, "{")
	if !found {
		return message
	}
	name, after, _ := strings.Cut(rest, "}")
	value := v.lookup(name)
	if clause, isDetail := strings.CutSuffix(before, " ("); isDetail && after == ")" {
		return WithDetail(clause, value)
	}
	return before + value + v.fill(after)
}

// lookup returns an argument as text. It returns the placeholder itself if v does not have it.
func (v *values) lookup(name string) string {
	switch a := &v.Args; name {
	case "reason":
		return v.reason(v.Reason)
	case "exit":
		return Because(a.Exit, "")
	case "code":
		return string(v.Reason)
	case "detail":
		return v.Detail
	case "name":
		return strings.ReplaceAll(a.Name, ",", ", ")
	case "side":
		return string(a.Side)
	case "qty":
		if a.Side == core.Burn {
			return v.units.money(a.Qty)
		}
		return v.units.quantity(a.Qty)
	case "found":
		return v.units.quantity(a.Found)
	case "free":
		if a.Held > 0 {
			return v.units.quantity(a.Found) + " besides " + v.units.quantity(a.Held) + " that another order locks"
		}
		return v.units.quantity(a.Found)
	case "price":
		return v.units.price(a.Price)
	case "reference":
		return v.units.price(a.Reference)
	case "limit":
		return v.units.price(a.Limit)
	case "count":
		return strconv.Itoa(a.Count)
	case "total":
		return strconv.Itoa(a.Total)
	case "measured s":
		return seconds(a.Measured)
	case "threshold s":
		return seconds(a.Threshold)
	case "skew":
		if a.Measured < 0 {
			return seconds(a.Measured) + " behind"
		}
		return seconds(a.Measured) + " ahead of"
	case "threshold":
		return strconv.FormatInt(a.Threshold, 10)
	case "measured%":
		return Percent(a.Measured)
	case "threshold%":
		return Percent(a.Threshold)
	}
	return v.lookupInTick(name)
}

func (v *values) lookupInTick(name string) string {
	switch {
	case v.obs == nil:
	case name == "quarantine" && v.quarantine.Active:
		spec, invariants := v.quarantine.Culprit()
		return Quarantined(QuarantineCause(v.quarantine.Reason, spec, invariants))
	case name == "quarantine":
		return "the agent is quarantined until the end of this tick"
	case name == "hours":
		return v.obs.Closed
	case name == "account error":
		return v.obs.Account.Err
	case name == "market status":
		return v.obs.Account.MarketStatus
	case name == "orders":
		return v.obs.Reconciling
	case name == "cooldown":
		return v.units.timeLeft(v.cooldownLeft)
	case name == "risk":
		return cmp.Or(Because(v.risk, ""), "a risk limit is breached")
	case name == "balance":
		return v.units.money(v.obs.Account.Quote)
	case name == "equity":
		return v.units.money(v.equity)
	case name == "widest stop":
		return Percent(v.widestStopBps)
	case name == "stop limit":
		return StopSource(v.stopSource)
	case name == "size":
		return v.units.quantity(v.buyQty)
	case name == "minimum":
		return v.units.minimum(&v.obs.Account.Lot, v.buyQty)
	case name == "proposal" && len(v.obs.Pushed) > 0:
		return v.obs.Pushed[0].ID
	}
	return "{" + name + "}"
}

// minimum returns the rule of the venue that a buy of qty breaks, as the end of a sentence.
func (u Units) minimum(l *core.Lot, qty fixed.Value) string {
	if least := max(l.MinQty, l.Step, 1); qty < least {
		return " order size of " + u.quantity(least)
	}
	return " order value of " + u.money(l.MinNotional)
}

// amount formats v with thousands separators, rounded to six significant digits but at least to
// cents: 9,598.22, 100.803 or 0.000123457.
func amount(v fixed.Value) string {
	v = v.Rounded()
	sign := ""
	n := uint64(v)
	if v < 0 {
		sign = "-"
		n = -n
	}
	const scale = uint64(fixed.Scale)
	whole := strconv.FormatUint(n/scale, 10)
	for i := len(whole) - 3; i > 0; i -= 3 {
		whole = whole[:i] + "," + whole[i:]
	}
	return sign + whole + strings.TrimRight(fmt.Sprintf(".%09d", n%scale), ".0")
}

// seconds formats the size of a duration in milliseconds, such as "1.5 s".
func seconds(ms int64) string {
	ms = max(ms, -ms)
	return strconv.FormatInt(ms/1000, 10) + strings.TrimRight(fmt.Sprintf(".%03d", ms%1000), ".0") + " s"
}

// Percent formats basis points that are not negative, such as 960 as "9.6 %".
func Percent(bps int64) string {
	return strconv.FormatInt(bps/100, 10) + strings.TrimRight(fmt.Sprintf(".%02d", bps%100), ".0") + " %"
}
