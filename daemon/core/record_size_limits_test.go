package core_test

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// recordRoom is the ledger's limit on a record, less its header.
const recordRoom = 250<<10 - 200

// maxSources is the most exchanges and sources that the CRD allows, and maxWindow its longest
// window.
const (
	maxSources = 4 + 16
	maxWindow  = 256
)

// ownLengths has the strings and lists that the daemon makes itself or that validation bounds, with
// their greatest length: of a string in bytes of JSON. Anything else is taken to be unbounded
// input, so a new field fails the test until it is clipped or listed here.
var ownLengths = map[string]int{
	"Quote.Source": 32, "Observation.Quotes": maxSources,
	"RiskLimits.ProfitByAge": 16,
	"Reading.Quotes":         maxSources, "Facts.Warnings": 0, // largestRecords counts the warnings among the anomalies
	"FreshnessLimits.MaxAgeMS": maxSources, "OutageParams.Hold": 5, "StrategyParams.Kind": 5,
	"Observation.Pushed": core.MaxPushed, "Proposal.ID": 6 * core.MaxProposalID,
	"Facts.Counted": 6 * core.MaxProposalID, "Candles.Missed": core.MaxMissedCandles, "WarmUp.Digest": 71,
	"Account.ResendToken": 200, "Action.ResendToken": 200, "FallbackExit.ResendToken": 200,
	"Intent.ID": 32, "Outcome.ID": 32, "FallbackExit.ID": 32, "Tick.Cancel": 32, "Step.Cancel": 32,
	"BuyRequest.ID": core.RequestIDLength, "Approval.ID": core.RequestIDLength, "BuyRequest.Why": 256,
	"Observation.RequestID": core.RequestIDLength, "Facts.Approved": core.RequestIDLength,
	"Correction.ID": 32, "Resolution.ID": 32,
	"Adoption.ID": 32, "Action.Tag": 8, "UnresolvedOrder.ID": 32, "Observation.Verified": 32,
	"Boot.BootID": 64, "Boot.Mode": 5, "Boot.Market": 6*256 + 50, "Boot.Symbol": 33, "Boot.Config": 71,
	"StrategyParams.Digest": 16, "StrategyState.Working": 16,
	"Boot.KeyDigest": 71, "Boot.Sources": 64, "Boot.Prices": 9, "Snapshot.LastFilled": 32,
	"Command.Cancel": 32, "Outcome.Key": 71, "Snapshot.FilledKey": 71, "Latch.Unrecorded": 32,
	"Boot.Binary": 71, "Spec.Name": 50, "Spec.Digest": 71, "Spec.Text": contract.MaxTextBytes / int(contract.Count),
	"Tick.Monitors": int(contract.Supporting), "Tick.Monitors[]": 16, "Tick.In": 16, "Tick.Out": 32, "Args.Name": 150,
	"Books.LostBuys":      3,
	"LostBuy.ID":          32,
	"Covered.Stop":        32,
	"Opened.Why":          256,
	"BuyRequest.Long":     core.MaxProposalID,
	"Opened.ID":           core.MaxProposalID,
	"Quarantine.Incident": 21, "Quarantine.ManualReasons": 200, "Quarantine.Broken": contract.MaxViolations,
	"State.Config": 71, "Books.Admitted": 71, "State.Specs[]": 71,
	"Books.Words[]": contract.MaxStateValues/int(contract.Count) + 1, "State.Prices": maxWindow + 1,
	"State.Volumes": maxWindow, "State.Resolved": 8,
	"Params.OwnerRules": rules.MaxRules, "Facts.Rules": rules.MaxRules, "Journal.Runs": rules.MaxRules,
	"Observation.ZoneOffsets": rules.MaxRules, "Rule.Name": rules.MaxName, "Verdict.Name": rules.MaxName,
	"Action.Rule": rules.MaxName, "State.ExitRule": rules.MaxName, "Verdict.Because": rules.MaxBecause,
	"Journal.Events": rules.MaxEvents, "Journal.Highs": rules.MaxHighs, "Run.Key": rules.KeyLength,
	"Oracle.Digest": 64, "Oracle.Sources": maxSources, "PriceSource.Name": 32, "PriceSource.Kind": 9,
	"PriceSource.Feed": 66,
	"Rule.Spec":        0, // it counts towards Spec.Text
	"Action.Side":      len(core.Sell), "Policy.KillSwitch": len("Pause"), "Policy.Verdict": len(core.PolicyCompliant),
}

// inflate returns a T whose every field has its widest encoding. Unbounded strings become text, and
// unbounded lists get 600 elements.
func inflate[T any](text string) *T {
	var fill func(field string, v reflect.Value)
	fill = func(field string, v reflect.Value) {
		n, own := ownLengths[field]
		switch v.Kind() {
		case reflect.Bool:
			v.SetBool(true)
		case reflect.Int16:
			v.SetInt(math.MinInt16)
		case reflect.Int32:
			v.SetInt(math.MinInt32)
		case reflect.Int, reflect.Int64:
			if v.SetInt(-math.MaxInt64); field == "State.Prices[]" || field == "State.Volumes[]" { // never negative
				v.SetInt(math.MaxInt64)
			}
		case reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
			v.SetUint(math.MaxUint64)
		case reflect.String:
			switch {
			case own:
				v.SetString(strings.Repeat("x", n))
			case v.Type() != reflect.TypeFor[string](): // a code
				v.SetString(strings.Repeat("x", 24))
			default:
				v.SetString(text)
			}
		case reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
			fill(field, v.Elem())
		case reflect.Slice:
			if !own {
				n = 600
			}
			v.Set(reflect.MakeSlice(v.Type(), n, n))
			fallthrough
		case reflect.Array:
			for i := range v.Len() {
				fill(field+"[]", v.Index(i))
			}
		case reflect.Struct:
			for f, value := range v.Fields() {
				if f.IsExported() {
					fill(v.Type().Name()+"."+f.Name, value)
				}
			}
		default:
			panic("no widest value of " + v.Type().String())
		}
	}
	p := new(T)
	fill("", reflect.ValueOf(p).Elem())
	return p
}

// clipped returns an inflated input as core sees it.
func clipped[T any, P interface {
	*T
	Clip()
}](text string) P {
	p := P(inflate[T](text))
	p.Clip()
	return p
}

// outcomeAnomalies returns what a state keeps of outcomes that have every fault, and of a
// rejected stop.
func outcomeAnomalies(t *rapid.T, text string) []core.Anomaly {
	const large = fixed.Max / 1000
	var s core.State
	for i := range 4 {
		s.Position.Qty = large
		s.Cash = 0
		s.RealizedPnL = 0
		s.TradePnL = 0
		s.Open = &core.Intent{
			Action: core.Action{Side: core.Sell, Qty: one, Limit: large, Best: 1, Reference: large},
			Booked: core.Booked{Qty: fixed.Value(i / 2)},
		}
		out := core.Outcome{
			Side: core.Sell, Result: []core.Result{core.Rejected, core.Ambiguous}[i%2], Replay: true, Reason: text,
			Fills: slices.Repeat([]core.Fill{{Qty: one + 1, Price: one + 1}}, 600),
		}
		out.Clip()
		var err error
		if s, err = core.ApplyOutcome(s, &out); err != nil {
			t.Fatal(err)
		}
	}
	return append(s.OutcomeAnomalies, core.Anomaly{
		Code:   core.StopRejected,
		Args:   core.Args{Qty: large, Price: large},
		Detail: core.Clip(text),
	})
}

// seen returns what a state keeps of 300 pushed proposals.
func seen(text string) []string {
	p := ownStrategy()
	o := core.Observation{}
	for i := range 300 {
		o.Pushed = append(o.Pushed, core.Proposal{Want: core.Keep, ID: fmt.Sprint(i, text[:core.MaxProposalID-3])})
	}
	next, _ := core.Decide(&p, core.State{}, &o, core.Assess(&p, &core.State{}, &o), &core.Verdicts{Err: "none"})
	return next.Strategy.Seen
}

// largestRecords returns the largest body of each kind, with text wherever an input has one.
func largestRecords(t *rapid.T, text string) map[string][]byte {
	pending := outcomeAnomalies(t, text)
	resolution := clipped[core.Outcome](text).Resolution

	tick := inflate[core.Tick](text)
	tick.Obs.Events = nil
	for _, code := range slices.Repeat(core.Codes(), 20) {
		tick.Obs.Events = append(tick.Obs.Events, core.Anomaly{Code: code, Detail: text})
	}
	for i := range tick.Obs.Pushed {
		tick.Obs.Pushed[i].Missing = "" // only a response has it
	}
	for i := 1; i < len(tick.Facts.Rules); i++ {
		tick.Facts.Rules[i].Because = "" // only the first has it
	}
	tick.Obs.Clip()
	tick.Facts.Long.Proposal = tick.Obs.Pushed[0] // core clips a response to the same length
	tick.Obs.Proposal = clipped[core.Proposal](text)
	tick.NoVerdict = clipped[core.Verdicts](text).Err
	found := *inflate[core.Anomaly]("") // a tick finds at most a dozen, and each has a few of these arguments
	tick.Anomalies = slices.Concat(tick.Obs.Events, pending, slices.Repeat([]core.Anomaly{found}, 6), []core.Anomaly{
		{Code: core.NoVerdict, Detail: tick.NoVerdict}, {Code: core.VenueUnreachable, Detail: tick.Obs.Account.Err},
	})

	withCandles := *tick // an inbox gets no candles
	withCandles.Obs = new(*tick.Obs)
	tick.Obs.Candles = nil
	withCandles.Obs.Pushed = nil

	snapshot := inflate[core.Snapshot](text)
	s := &snapshot.State
	s.OutcomeAnomalies = pending
	s.Chain = clipped[core.Outcome](text).Chain
	s.Strategy.Seen = seen(text)
	s.Strategy.Long = tick.Facts.Long
	s.Halted = clipped[core.Command](text).Halt
	command := clipped[core.Command](text)
	command.Policy.Clip()
	s.Policy = command.Policy
	for i := range s.Resolved {
		s.Resolved[i].Resolution = *resolution
	}
	step := inflate[core.Step](text)
	step.Obs.Clip()

	boot := clipped[core.Boot](text)
	boot.Specs[contract.Kernel].Name = strings.Repeat("&", 255) // the user names this file
	books := s.BooksToRecord()
	command.OpeningBalances = s.OpeningBalances(boot, math.MaxInt64) // far more than a report can hold
	afterTick := *books
	afterTick.OutcomeAnomalies = nil // the tick has raised them
	encode := func(body any, books *core.Books) []byte {
		b, err := core.Encode(body)
		if err == nil {
			b, err = core.AppendBooks(b, books)
		}
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	return map[string][]byte{
		"boot":              encode(boot, books),
		"tick":              encode(tick, &afterTick),
		"tick with candles": encode(withCandles, &afterTick),
		"step":              encode(step, books),
		"outcome":           encode(clipped[core.Outcome](text), books),
		"command":           encode(command, books),
		"shutdown":          encode(clipped[core.Shutdown](text), nil),
		"snapshot":          encode(snapshot, nil),
	}
}

// hostileText draws a few of the characters that JSON makes longest.
var hostileText = rapid.Map(
	rapid.SliceOfN(rapid.SampledFrom([]string{
		"<", "&", "\x00", "\b", `"`, `\`, "\n", "\u2028", "\xff", "\U0001F600", "é", "a",
	}), 1, 4),
	func(parts []string) string { return strings.Join(parts, "") })

func TestNoInputOverflowsARecord(t *testing.T) {
	largest := map[string]int{}
	rapid.Check(t, func(t *rapid.T) {
		for kind, body := range largestRecords(t, strings.Repeat(hostileText.Draw(t, "text"), 70_000)) {
			largest[kind] = max(largest[kind], len(body))
			if len(body) > recordRoom {
				t.Errorf("%s: expected at most %d bytes, found %d", kind, recordRoom, len(body))
			}
		}
	})
	t.Log(largest)
}

func TestClipKeepsShortTextAndCutsBetweenCharacters(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringN(0, 600, -1).Draw(t, "text") + strings.Repeat("a", rapid.IntRange(0, 600).Draw(t, "more"))
		got := core.Clip(text)
		b, _ := core.Encode(got)
		if len(b) > 512+2 || !utf8.ValidString(got) || core.Clip(got) != got ||
			!strings.HasPrefix(text, strings.TrimSuffix(got, "…")) || got != text && len(b) < 400 {
			t.Fatalf("found %q, in %d bytes", got, len(b))
		}
	})
}

func TestSurplusFillsAreBookedAsOne(t *testing.T) {
	out := outcomeOf(core.Buy, core.Filled, "0")
	for i := range 1000 {
		out.Fills = append(out.Fills, fill("0.001", fmt.Sprint(99+i%2), "0.0001"))
	}
	want, _ := core.ApplyOutcome(open(core.Buy, "1", "100"), out)
	out.Clip()
	got, err := core.ApplyOutcome(open(core.Buy, "1", "100"), out)
	extra := want.Cash - got.Cash
	if err != nil || len(out.Fills) != 256 || got.Position.Qty != one || extra < 0 || extra > 1 {
		t.Fatalf("expected a position of 1 and cash of %s, found %s and %s in %d fills, %v",
			want.Cash, got.Position.Qty, got.Cash, len(out.Fills), err)
	}
}
