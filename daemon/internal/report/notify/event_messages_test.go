package notify

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/hack/test/harness/plain"
)

// recorder is a Notifier whose queue the test reads.
type recorder struct {
	*Notifier
	t *testing.T
}

func newRecorder(t *testing.T) recorder {
	r := &receiver{sender: newSender(newEndpoint(config.Endpoint{})), log: logr.Discard()}
	about := Notification{Agent: "eth", Mode: "Live", Market: "ETH/USD"}
	return recorder{&Notifier{
		receivers: []*receiver{r}, about: about, units: explain.UnitsOf(about.Market), haltFile: t.TempDir() + "/halt",
		ruleAnnounced: map[string]time.Time{}, shared: &Shared{}, denials: denials{},
		lastListed: map[string]time.Time{},
	}, t}
}

// take empties the queue.
func (r recorder) take() (all []Notification) {
	for _, m := range r.receivers[0].waiting {
		all = append(all, m.Notification)
	}
	r.receivers[0].waiting = nil
	return all
}

// expect takes the queued notifications, and compares their texts.
func (r recorder) expect(want ...string) (all []Notification) {
	r.t.Helper()
	var texts []string
	for _, n := range r.take() {
		plain.Check(r.t, n.Text)
		all = append(all, n)
		texts = append(texts, n.Text)
	}
	for i := range want {
		want[i] = "eth (Live ETH/USD): " + want[i]
	}
	if !slices.Equal(texts, want) {
		r.t.Fatalf("expected %q, found %q", want, texts)
	}
	return all
}

func (r recorder) fill(side core.Side, why reason.Code, fills ...core.Fill) {
	r.Observer().Outcome(venue.Order{Action: core.Action{Reason: why}}, &core.Outcome{Side: side, Fills: fills})
}

func (r recorder) see(s core.State) {
	boot := &core.Boot{}
	r.Observe(loop.RunStatus{State: &s, Boot: boot}, &v1alpha1.Report{})
}

func at(qty, price string) core.Fill {
	return core.Fill{Qty: fixed.MustParse(qty), Price: fixed.MustParse(price)}
}

func held(qty string) core.State {
	return core.State{Position: core.Position{Qty: fixed.MustParse(qty), Entry: 2000 * fixed.One}}
}

func TestMissedBuyIsAnnouncedWithoutAFlood(t *testing.T) {
	const (
		unsent = "No order reached the exchange. The log says why."
		gaveUp = "Gave up a buy after 3 tries, and bought nothing. No offer met the agent's limit of 2,942.94 USD."
		advice = " If this happens often, raise economics.slippageBpsLimit, which is 10."
	)
	thrice := loop.MissedBuy{Tries: 3, Limit: fixed.MustParse("2942.94")}
	withAsk := thrice
	withAsk.Ask = 2945 * fixed.One
	r := newRecorder(t)
	for _, step := range []struct {
		at         time.Duration
		kind, held string
		missed     loop.MissedBuy
		want       []string
	}{
		{0, "exec", "0", withAsk, []string{gaveUp + " The exchange now asks 2,945 USD." + advice}},
		{quietTime - 1, "exec", "0", thrice, nil},
		{quietTime, "exec", "0", thrice, []string{gaveUp + advice}},
		{quietTime, "exec", "1", loop.MissedBuy{}, nil},
		{quietTime, "exec", "0", thrice, []string{gaveUp + advice}},
		{quietTime, "inbox", "0", loop.MissedBuy{Tries: 1},
			[]string{"Gave up a buy after one try, and bought nothing. " + unsent}},
		{quietTime, "inbox", "0", loop.MissedBuy{Tries: 1, PriceRose: true}, []string{"Gave up a buy after one try, " +
			"and bought nothing. The price has risen by more than 1 % since the first try. " + unsent}},
	} {
		e := loop.TickEvent{RunStatus: loop.RunStatus{State: new(held(step.held)), Boot: &core.Boot{}}}
		e.MissedBuy = step.missed
		e.Boot.Params.Strategy.Kind = step.kind
		e.Boot.Params.Costs.SlippageBps = 10
		r.announceMissedBuy(&e, time.Unix(0, 0).Add(step.at))
		r.expect(step.want...)
	}
}

func TestOnTradeGetsOnlyTradesAndBurnsInTheirOrder(t *testing.T) {
	r := newRecorder(t)
	var got []string
	r.OnTrade = func(reason, message string) { got = append(got, reason+": "+message) }
	r.Started(&core.State{}, "")
	r.fill(core.Buy, reason.Kernel, at("1", "2000"))
	r.see(held("1"))
	r.fill(core.Sell, reason.StopLoss, at("1", "2010"))
	burn := venue.Order{Action: core.Action{Qty: 2 * fixed.One}}
	r.Observer().Outcome(burn, &core.Outcome{Side: core.Burn, Result: core.Cancelled})
	r.see(core.State{TradePnL: 10 * fixed.One})
	r.Observer().Outcome(burn, &core.Outcome{Side: core.Burn, Result: core.Filled, Gas: fixed.One})
	r.see(core.State{TradePnL: 9 * fixed.One})
	r.see(core.State{})
	want := []string{
		"Bought: Bought 1 ETH at 2,000 USD for 2,000 USD.",
		"Sold: Sold 1 ETH at 2,010 USD for 2,010 USD, because the stop-loss was hit. " +
			"After fees, the trade made 10 USD.",
		"Burned: Burned 2 USD out of the trade's profit of 10 USD. " +
			"A burn destroys the share that economics.burnShareBps sets.",
	}
	if !slices.Equal(got, want) {
		t.Errorf("expected %q, found %q", want, got)
	}
}

func TestSaleAfterSilenceIsNotCreditedToTheStrategy(t *testing.T) {
	r := newRecorder(t)
	e := loop.TickEvent{
		RunStatus: loop.RunStatus{State: &core.State{}}, Obs: &core.Observation{}, Decision: &core.Decision{},
	}
	for why, want := range map[reason.Code]string{
		"":                    "the strategy asked to sell",
		reason.StrategySilent: "the strategy missed too many responses in a row",
	} {
		e.Decision.Facts.WantWhy = why
		r.fill(core.Sell, reason.StrategyFlat, at("1", "2"))
		r.Observer().Tick(&e)
		r.see(core.State{})
		r.expect("Sold 1 ETH at 2 USD for 2 USD, because " + want + ". After fees, the trade broke even.")
	}
}

func TestEachTradeIsAnnounced(t *testing.T) {
	r := newRecorder(t)
	r.fill(core.Buy, reason.Kernel) // rejected
	r.fill(core.Buy, reason.Kernel, at("0.25", "1999"), at("0.25", "2001"))
	r.see(held("0.5"))
	r.see(held("0.5"))
	r.expect("Bought 0.5 ETH at 2,000 USD for 1,000 USD.")

	r.fill(core.Sell, reason.StopLoss, at("0.2", "1940"))
	r.see(held("0.3"))
	r.expect("Sold 0.2 ETH at 1,940 USD for 388 USD, because the stop-loss was hit. " +
		"Holding 0.3 ETH, bought at 2,000 USD.")

	r.fill(core.Sell, reason.StopLoss, at("0.3", "1930.12345"))
	r.see(core.State{TradePnL: fixed.MustParse("-34.9629651")})
	got := r.expect("Sold 0.3 ETH at 1,930.12 USD for 579.04 USD, because the stop-loss was hit. " +
		"After fees, the trade lost 34.96 USD.")[0]
	got.Text = ""
	got.Time = time.Time{}
	want := Notification{
		Event: Sold, Agent: "eth", Mode: "Live", Market: "ETH/USD", Reason: "StopLoss",
		Quantity: "0.3", Price: "1930.12345", Value: "579.037035", Position: "0", PnL: "-34.9629651",
	}
	if got != want {
		t.Errorf("expected %+v, found %+v", want, got)
	}

	r.Resume(new(held("0.001")), false)
	r.see(core.State{TradePnL: -2 * fixed.One})
	r.expect("Wrote off 0.001 ETH, which could not be sold. After fees, the trade lost 2 USD.")

	r.fill(core.Sell, reason.TakeProfit, at("1", "2000.6"))
	r.see(core.State{TradePnL: fixed.MustParse("0.6")})
	r.expect("Sold 1 ETH at 2,000.60 USD for 2,000.60 USD, because " + explain.Because(reason.TakeProfit, "") +
		". After fees, the trade made 0.60 USD.")
}

func TestRequestIsAnnouncedOnceAndSoIsAnApprovalThatLapses(t *testing.T) {
	r := newRecorder(t)
	boot := &core.Boot{Params: core.Params{Approval: core.ApprovalParams{TimeoutMS: 1, BandBps: 50}}}
	const expires = 1_700_000_000_000
	var ms int64
	see := func(s core.State, id string, approved bool) {
		status := loop.RunStatus{State: &s, Boot: boot}
		if id != "" {
			status.Request = &core.BuyRequest{
				ID:       id,
				Qty:      fixed.One / 2,
				Ask:      2000 * fixed.One,
				Expires:  expires,
				Approved: approved,
			}
		}
		r.Observe(status, &v1alpha1.Report{UnixMilli: ms})
	}
	const wants = "Buy 1,000 USD of ETH?\nThat is 0.5 ETH at about 2,000 USD (at most 2,010 USD). " +
		"It has no stop. It can lose up to 1,005.10 USD.\nApprove before 14 Nov 22:13:20 UTC: "
	see(core.State{}, "a1", false)
	see(core.State{}, "a1", false)
	ms = expires - 1 // until then, a strategy that changes its mind causes no message
	see(core.State{}, "", false)
	see(core.State{}, "flood", false)
	see(core.State{}, "b2", false)
	ms = expires
	see(core.State{}, "b2", false)
	see(core.State{}, "b2", false)
	ms = expires - 1 // an approval ends the wait
	see(core.State{}, "b2", true)
	see(core.State{}, "", false)
	r.expect(wants+"taud approve a1", wants+"taud approve b2",
		"Your approval for 0.5 ETH has lapsed, and nothing was bought.")

	boot.PodUID = "pod"
	see(core.State{}, "c3", false)
	see(core.State{}, "c3", true)
	see(held("0.5"), "", false)
	r.expect(wants + "kubectl tau approve eth c3")

	r = newRecorder(t)
	see(core.State{}, "d4", false)
	ms = expires - 2 // the clock is set back
	see(core.State{}, "e5", false)
	r.expect(wants+"kubectl tau approve eth d4", wants+"kubectl tau approve eth e5")

	var screen strings.Builder
	r.narrator = &narrator{log: logging.NewText(&screen, nil)}
	ms = expires - 1 // a denial ends the wait too
	see(core.State{DeniedUntil: expires}, "f6", false)
	see(core.State{DeniedUntil: expires}, "f6", false)
	r.expect(wants + "kubectl tau approve eth f6")
	if strings.Count(screen.String(), "The buy was denied.") != 1 {
		t.Errorf("want the denial once on the terminal, got %q", &screen)
	}
}

func TestDayIsSummedUpOnceAlsoAcrossARestart(t *testing.T) {
	day := func(day int64, start, cash fixed.Value) core.State {
		return core.State{
			Tick:     1,
			Capital:  1000 * fixed.One,
			Cash:     cash * fixed.One,
			DayStart: core.DayStart{Day: day, Equity: start * fixed.One},
		}
	}
	r := newRecorder(t)
	r.see(day(20000, 1050, 1040))
	r.expect()
	r = newRecorder(t)
	r.Resume(new(day(20000, 1050, 1040)), false)
	r.see(day(20001, 1040, 1040))
	r.see(day(20001, 1040, 1040))
	r.expect("On 4 Oct it lost 10 USD (1 % of the capital). Its total PnL is +40 USD. No position.")

	nextDaily := day(20002, 1040, 1015) // its only tick finds the whole day's loss
	nextDaily.DayStart.AboveOpen = 25 * fixed.One
	r.see(nextDaily)
	r.expect("On 5 Oct it lost 25 USD (2.5 % of the capital). Its total PnL is +15 USD. No position.")
}

func TestOnlyTheLeaderAnnouncesAStartOrAStop(t *testing.T) {
	for _, err := range []error{
		nil, errors.New("no Lease"), &loop.HaltError{Reason: fault.HaltLedgerLocked, Err: errors.New("in use")},
	} {
		standby := newRecorder(t)
		standby.Stopped(nil, err)
		standby.expect()
	}
	r := newRecorder(t)
	r.Resume(new(held("1")), true)
	r.Started(new(held("1")), "")
	r.Stopped(nil, &loop.HaltError{Reason: fault.HaltLedgerDamaged, Err: errors.New("a bad hash")})
	r.Stopped(nil, nil)
	r.expect("Started. The last run did not shut down cleanly. Holding 1 ETH, bought at 2,000 USD.",
		"Halted. The agent neither buys nor sells, because its ledger is damaged or incomplete (a bad hash). "+
			"Holding 1 ETH, bought at 2,000 USD. No stop protects it now. "+
			"Keep the volume, and restore the ledger as described in docs/kubernetes/recovery.md.")
}

func TestRuleIsAnnouncedByNameAndIsAProblemOnlyIfItIsBlind(t *testing.T) {
	r := newRecorder(t)
	tick := func(minute int64, all ...rules.Verdict) {
		var report v1alpha1.Report
		if len(all) > 0 {
			report.Blocks = []v1alpha1.Block{
				{Code: string(reason.OwnerRule), Kind: v1alpha1.BlockLimit, Message: "why"},
			}
		}
		r.announceRules(all, time.Unix(60*minute, 0))
		r.announceProblems(&report, time.Unix(60*minute, 0))
	}
	losses := rules.Verdict{Name: "two-losses", Until: 3_600_000}
	const fired = "Not buying, because rule two-losses fired at 1970-01-01 00:00 UTC " +
		"and lasts at most until 1970-01-01 01:00 UTC."
	decision := &core.Decision{Facts: core.Facts{Rules: []rules.Verdict{losses}}}
	status := loop.RunStatus{State: &core.State{}}
	r.Observer().Tick(&loop.TickEvent{Obs: &core.Observation{}, RunStatus: status, Decision: decision})
	r.expect(fired)

	r = newRecorder(t)
	tick(0, losses)
	tick(1)
	tick(2, losses) // within quietTime
	tick(60, losses)
	tick(61)
	r.expect(fired)
	tick(62, losses)
	r.expect(fired)

	tick(63, rules.Verdict{Name: "month", Blind: true})
	tick(64, rules.Verdict{Name: "month", Blind: true})
	r.expect("Not buying, because why.")
}

func TestLossLimitIsAnnouncedOnceAlthoughItsMessageChanges(t *testing.T) {
	r := newRecorder(t)
	for minute := range 4 {
		losses := &v1alpha1.LossReport{MaxLossPerDay: "30", LostInDay: "28.4"}
		losses.RoomBack.Time = time.Date(1970, 1, 1, 14, 4+minute, 0, 0, time.UTC)
		r.announceProblems(&v1alpha1.Report{UnixMilli: 1, Losses: losses, Blocks: []v1alpha1.Block{
			{Code: string(reason.MaxDailyLoss), Kind: v1alpha1.BlockLimit},
		}}, time.Unix(60*int64(minute), 0))
	}
	r.expect("No buys until 14:05 UTC, because 28.40 of 30 USD of the daily loss limit is used. " +
		"That leaves 1.60 USD, too little for another trade.")
}

func TestProblems(t *testing.T) {
	wrongKey := v1alpha1.Report{Problems: []v1alpha1.Problem{{Code: "SellNotPermitted", Detail: "from outside"}}}
	block := func(code reason.Code, kind v1alpha1.BlockKind, remedy string) v1alpha1.Report {
		return v1alpha1.Report{
			Blocks: []v1alpha1.Block{{Code: string(code), Kind: kind, Message: "why", Remedy: remedy}},
		}
	}
	type step struct {
		at     time.Duration
		report v1alpha1.Report
		want   []string
	}
	var well v1alpha1.Report
	poor := block(reason.InsufficientFunds, v1alpha1.BlockLimit, "check")
	begins := []string{"Not buying, because why. Check."}
	ends := []string{"An earlier problem is over. It was “Not buying, because why.”"}
	closed := block(reason.OutsideTradingHours, v1alpha1.BlockLimit, "")
	open := block(reason.PositionOpen, v1alpha1.BlockTrade, "")
	unsold := v1alpha1.Report{Position: v1alpha1.PositionReport{ExitPending: true}, Decision: "a strategy's text"}
	flat := v1alpha1.Report{ExchangeStop: &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone}}
	unprotected := v1alpha1.Report{ExchangeStop: flat.ExchangeStop, Position: v1alpha1.PositionReport{Cost: "1"}}
	const (
		s = time.Second
		m = time.Minute
	)
	confirmed := func(ago time.Duration, preflight v1alpha1.PreflightState) v1alpha1.Report {
		r := v1alpha1.Report{
			UnixMilli:    time.Hour.Milliseconds(),
			Preflight:    preflight,
			ExchangeStop: &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopWorking},
		}
		r.Position.StopConfirmTime.Time = time.Unix(0, 0).Add(time.Hour - ago)
		if ago > 30*s {
			r.ExchangeStop.State = v1alpha1.ExchangeStopUnconfirmed
		}
		return r
	}
	lowBid := unsold
	lowBid.Mark.IgnoredBid = "1"
	lowBid.Problems = []v1alpha1.Problem{{Code: "ExitBelowFloor"}}
	drawdown := block(reason.Quarantined, v1alpha1.BlockPause, "check")
	drawdown.Blocks = append(drawdown.Blocks, v1alpha1.Block{Code: "RiskLimit", Kind: v1alpha1.BlockLimit})
	const live = v1alpha1.PreflightPassed
	const unconfirmed = "The position may have no stop order, because the exchange does not confirm that the " +
		"order is still in place."
	for name, steps := range map[string][]step{
		"a short one is not announced": {{0, poor, nil}, {29 * s, poor, nil}, {30 * s, well, nil},
			{31 * s, poor, nil}},
		"once, with its end": {{0, poor, nil}, {m, poor, begins}, {99 * m, poor, nil}, {100 * m, well, ends},
			{101 * m, well, nil}},
		"flapping": {
			{0, poor, nil}, {m, poor, begins}, {2 * m, well, ends}, {3 * m, poor, nil}, {4 * m, poor, begins},
			{5 * m, well, nil}, {6 * m, poor, nil}, {7 * m, poor, nil}, {8 * m, well, nil}, {37 * m, well, nil},
			{38 * m, well, ends},
		},
		"routine blocks": {{0, closed, nil}, {m, closed, nil}, {2 * m, open, nil}, {3 * m, open, nil}},
		"a quarantine becomes manual": {
			{0, block(reason.Quarantined, v1alpha1.BlockPause, "wait"),
				[]string{"Not buying, because why. Wait."}},
			{s, block(reason.Quarantined, v1alpha1.BlockPause, "resume"),
				[]string{"Not buying, because why. Resume."}},
		},
		"a dead strategy": {{0, v1alpha1.Report{Problems: []v1alpha1.Problem{
			{Code: "StrategyDown", Detail: "taud: SECURITY UPDATE REQUIRED"},
		}}, []string{"The agent gets no trading signals, because its strategy gives no valid response. " +
			"Check the strategy and its log. The agent's status has the details."}}},
		"a refused webhook": {{0, v1alpha1.Report{Problems: []v1alpha1.Problem{
			{Code: "SignalRefused", Detail: "taud: SECURITY UPDATE REQUIRED"},
		}}, []string{"The last webhook had no effect, because the agent could not accept its signal. " +
			"Correct the sender's message, and send it again. The agent's status has the details."}}},
		"a wrong key between two ticks": {{0, wrongKey, nil}, {m, wrongKey, []string{
			"The agent can neither buy nor sell, because the exchange refuses its requests. " +
				"Check the API key and its permissions, or create a new key for this agent alone. " +
				"The agent's status has the details.",
		}}},
		"a late exit": {{0, unsold, nil},
			{m, unsold, []string{"The position is not sold yet, because the agent's tries to sell all of it " +
				"have failed so far, or are not confirmed. " +
				`The agent keeps trying. To see what holds up the sale, run the command "why".`}}},
		"an exit below the floor": {{0, lowBid, nil}, {m, lowBid, []string{
			"The position is not sold yet, because the exchange bids far less than the other price sources show. " +
				"To accept that bid, sell manually at the exchange.",
		}}},
		"a pause": {
			{0, block(reason.Paused, v1alpha1.BlockPause, "check"), begins},
			{s, well, []string{"The pause has ended."}},
		},
		"a drawdown": {{0, drawdown, begins}, {m, drawdown, nil}, {2 * m, well, []string{"The quarantine has ended."}}},
		"a wrong key after an unconfirmed stop": {
			{0, confirmed(m, live), nil}, {m, confirmed(m, live),
				[]string{unconfirmed + " See the status for the cause, and look the order up at the exchange."}},
			{2 * m, v1alpha1.Report{Problems: []v1alpha1.Problem{{Code: "AnotherAccount"}}}, []string{
				"The agent can't sell, because its API key belongs to another account than the position. " +
					"Put the right API key back, or use flatten --keep-coins if that account is lost.",
			}},
		},
		"a confirmed stop": {{0, confirmed(15*s, live), nil}, {m, confirmed(15*s, live), nil}},
		"a stop on paper":  {{0, confirmed(m, ""), nil}, {m, confirmed(2*m, ""), nil}},
		"an unconfirmed stop": {
			{16 * s, confirmed(16*s, live), nil}, {55 * s, confirmed(55*s, live), nil},
			{56 * s, confirmed(56*s, live),
				[]string{unconfirmed + " See the status for the cause, and look the order up at the exchange."}},
			{m, confirmed(0, live), []string{"An earlier problem is over. It was “" + unconfirmed + "”"}},
		},
		"no exchange stop": {{0, flat, nil}, {m, flat, nil}, {2 * m, unprotected, nil},
			{3 * m, unprotected, []string{
				"Only the daemon guards the position, because the exchange has no working stop order for it. " +
					"Keep the daemon running, and see the status for the cause.",
			}}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRecorder(t)
			for _, step := range steps {
				r.announceProblems(&step.report, time.Unix(0, 0).Add(step.at))
				r.expect(slices.Clone(step.want)...)
			}
		})
	}
}

// asking returns the status of an agent that requests approval for a long with that reason.
func asking(r *core.BuyRequest, why string) loop.RunStatus {
	s := &core.State{}
	s.Strategy.Long = &core.PendingLong{Proposal: core.Proposal{Why: why}, Phase: core.AwaitingApproval}
	return loop.RunStatus{State: s, Boot: &core.Boot{}, Request: r}
}

func TestStrategysReasonEndsTheFirstLine(t *testing.T) {
	r := newRecorder(t)
	request := &core.BuyRequest{ID: "a1", Qty: 112 * fixed.One, Ask: 2 * fixed.One}
	r.post(r.describeRequest(asking(request, "court ruling”\ntomorrow"), 0))
	r.expect("Buy 224 USD of ETH? " + explain.Quotation("court ruling tomorrow") + "\n" +
		"That is 112 ETH at about 2 USD (at most 2 USD). It has no stop. It can lose up to 224.02 USD.\n" +
		"Approve before 1 Jan 00:00:00 UTC: taud approve a1")
}

func TestMissingStopIsNotOverWhileTheExitIsPending(t *testing.T) {
	const missing = "Only the daemon guards the position, because the exchange has no working stop order for it."
	report := v1alpha1.Report{
		ExchangeStop: &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone},
		Position:     v1alpha1.PositionReport{Cost: "1"},
	}
	r := newRecorder(t)
	r.announceProblems(&report, time.Unix(0, 0))
	r.announceProblems(&report, time.Unix(60, 0))
	r.expect(missing + " Keep the daemon running, and see the status for the cause.")
	report.Position.ExitPending = true
	r.announceProblems(&report, time.Unix(61, 0))
	r.expect()
	r.announceProblems(&v1alpha1.Report{}, time.Unix(62, 0))
	r.expect("An earlier problem is over. It was “" + missing + "”")
}

func TestManualSaleIsAnnouncedAsTheOwners(t *testing.T) {
	r := newRecorder(t)
	r.Observer().Outcome(venue.Order{}, &core.Outcome{Side: core.Sell, Manual: true, Fills: []core.Fill{at("1", "9")}})
	r.see(core.State{})
	r.expect("You sold 1 ETH at 9 USD for 9 USD at the exchange. After fees, the trade broke even.")
}

func TestReplacedStopIsAnnouncedOnceForEachCause(t *testing.T) {
	const advice = ", so it was placed again at 1,940 USD. To sell, run taud flatten --agent eth or use the " +
		"dashboard's button. To sell half, run taud reduce --agent eth --keep 50%. " +
		"If you sell or convert coins in the exchange's app within ten minutes of a cancel, " +
		"the agent books that as a sale of its position."
	r := newRecorder(t)
	replace := func(out core.Outcome) {
		r.Observer().Outcome(venue.Order{}, &out)
		s := held("1")
		s.Open = &core.Intent{Action: core.Action{Trigger: 1940 * fixed.One}}
		s.Open.Stop = core.StopStatus{State: core.StopWorking, Edited: 1900 * fixed.One}
		r.see(s)
		r.expect()
		s.Open.Stop.Edited = 0
		r.see(s)
	}
	replace(core.Outcome{External: true})
	r.expect("You or the exchange cancelled the exchange stop" + advice)
	replace(core.Outcome{Edited: fixed.One})
	r.expect("The exchange stop was edited at the exchange" + advice)
	replace(core.Outcome{External: true})
	replace(core.Outcome{Edited: fixed.One})
	r.expect()
}

func TestMissingCoinsGetOneMessageWithTheCommand(t *testing.T) {
	r := newRecorder(t)
	report := &v1alpha1.Report{
		Position:     v1alpha1.PositionReport{Quantity: "1", Cost: "2000", Missing: "1"},
		ExchangeStop: &v1alpha1.ExchangeStopReport{State: v1alpha1.ExchangeStopNone},
		Quarantine:   v1alpha1.QuarantineReport{Active: true, Reason: "BalanceLow", Incident: "q3"},
		Blocks:       []v1alpha1.Block{{Code: "Quarantined", Kind: v1alpha1.BlockPause}, {Code: "FailureEcho"}},
	}
	r.announceProblems(report, time.Unix(0, 0))
	r.announceProblems(report, time.Unix(80, 0))
	r.expect()
	report.Quarantine = v1alpha1.QuarantineReport{Active: true, Reason: "PositionGone", Incident: "q7"}
	r.announceProblems(report, time.Unix(81, 0))
	r.announceProblems(report, time.Unix(900, 0))
	r.expect("The account lacks 1 ETH of the position, so the agent does not guard those coins. " +
		"They may have been withdrawn, or be in an order of yours. " +
		"The agent sells any coins that become available, even if they are your own. " +
		"To keep the coins or your order, write them off with taud resume --agent eth --incident q7.")
}

func TestDeniedShareAndExpiredLongAreAnnouncedOnce(t *testing.T) {
	r := newRecorder(t)
	tick := func(s core.State, f core.Facts) {
		r.Observer().Tick(&loop.TickEvent{
			RunStatus: loop.RunStatus{State: &s}, Obs: &core.Observation{}, Decision: &core.Decision{Facts: f},
		})
	}
	denied := core.Facts{PartialExit: core.PartialExit{KeepShare: fixed.One / 2, Denied: reason.PartTooSmall}}
	for _, qty := range []string{"1", "1", "0", "2"} {
		tick(held(qty), denied)
	}
	const text = "The strategy wanted to hold 50 % of what it bought. No part is sold, because the part is below " +
		"the exchange's minimum order. "
	r.expect(text+"Holding 1 ETH, bought at 2,000 USD.", text+"Holding 2 ETH, bought at 2,000 USD.")

	for _, why := range []reason.Code{reason.LongWithdrawn, reason.LongExpired} {
		ended := core.Facts{Long: &core.PendingLong{Proposal: core.Proposal{Below: fixed.One}, Ended: why}}
		tick(core.State{Strategy: core.StrategyState{Long: &core.PendingLong{}}}, core.Facts{})
		tick(core.State{}, ended)
		tick(core.State{}, ended)
	}
	r.expect("No longer waiting to buy at or below 1 USD, because the buy signal has expired.")
}

func TestSaleByAChangeIsAnnouncedWithItsOwnReason(t *testing.T) {
	r := newRecorder(t)
	stop := venue.Order{Action: core.Action{Side: core.Sell, Trigger: 1940 * fixed.One, Reason: reason.StopLoss}}
	r.Observer().Outcome(stop, &core.Outcome{
		Side: core.Sell, Stop: true, Fills: []core.Fill{at("1", "2100")},
		Changed: &core.Action{Reason: reason.TakeProfit},
	})
	r.see(held("1"))
	r.expect("Sold 1 ETH at 2,100 USD for 2,100 USD, because the take-profit was reached. " +
		"Holding 1 ETH, bought at 2,000 USD.")
}

func TestRecoveredTermsAreNotAnnouncedAsAnEdit(t *testing.T) {
	r := newRecorder(t)
	terms := core.Action{Side: core.Sell, Trigger: 1950 * fixed.One, Reason: reason.Recovered}
	out := &core.Outcome{Side: core.Sell, Stop: true, Edited: terms.Trigger, Changed: &terms}
	r.Observer().Outcome(venue.Order{}, out)
	s := held("1")
	s.Open = &core.Intent{Action: terms, Stop: core.StopStatus{State: core.StopWorking}}
	r.see(s)
	r.expect()
}
