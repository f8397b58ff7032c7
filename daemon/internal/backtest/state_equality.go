package backtest

import (
	"slices"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/rules"
)

// Each field of a state is either an amount or a part of its mode. Amounts are the times, the money
// and the position. They differ from trade to trade, and core.State.Endures and the functions
// beside it cover all their effects on a quiet tick. Every other field belongs to the mode, and so
// does a new one.
//
// The comparisons are written out because reflect.DeepEqual would cost a tenth of a search.
// TestEachFieldOfTheStateIsAnAmountOrPartOfTheMode fails if a field is missing here. Pointers are compared by
// address. At worst, a tick then runs that could have been omitted.

// sameMode reports whether two states are equal but for their amounts.
func sameMode(a, b *core.State) bool {
	return sameGuards(a, b) &&
		slices.EqualFunc(a.Words[:], b.Words[:], sameWords) &&
		sameAccount(a, b) &&
		sameOrders(a, b) &&
		sameControls(a, b) &&
		sameStrategy(&a.Strategy, &b.Strategy) &&
		slices.Equal(a.Signal.Prices, b.Signal.Prices) &&
		slices.Equal(a.Signal.Volumes, b.Signal.Volumes)
}

// sameAmounts reports whether two states of one mode are equal.
func sameAmounts(a, b *core.State) bool {
	return a.Tick == b.Tick &&
		a.Accounts == b.Accounts &&
		a.RegularMS == b.RegularMS &&
		a.LastPrice == b.LastPrice &&
		a.Covered.MS == b.Covered.MS &&
		a.Open == b.Open &&
		a.Fallback == b.Fallback &&
		a.Strategy.CandleMS == b.Strategy.CandleMS &&
		a.Strategy.Stop == b.Strategy.Stop &&
		a.Strategy.Target == b.Strategy.Target &&
		a.Strategy.Opened == b.Strategy.Opened &&
		sameJournal(&a.Journal, &b.Journal)
}

// sameWords is slices.Equal, but faster for the snapshots that memoized specs share.
func sameWords(a, b []uint64) bool {
	return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0] || slices.Equal(a, b))
}

func sameGuards(a, b *core.State) bool {
	return a.Kernel == b.Kernel &&
		a.IntervalMS == b.IntervalMS &&
		a.StaleMS == b.StaleMS &&
		a.Gap == b.Gap &&
		a.Echo == b.Echo &&
		a.Cooldown == b.Cooldown &&
		a.CooldownConverted == b.CooldownConverted &&
		a.CooldownRest == b.CooldownRest &&
		a.LateAnomaly == b.LateAnomaly &&
		a.Quarantine == b.Quarantine &&
		slices.Equal(a.OutcomeAnomalies, b.OutcomeAnomalies)
}

func sameAccount(a, b *core.State) bool {
	covered := a.Covered
	covered.MS = b.Covered.MS
	return (a.Position.Qty > 0) == (b.Position.Qty > 0) &&
		a.Position.Missing == b.Position.Missing &&
		a.Position.StopRetryGap == b.Position.StopRetryGap &&
		a.Position.Cancel == b.Position.Cancel &&
		a.Remainder == b.Remainder &&
		a.FirstShortfall == b.FirstShortfall &&
		a.Precision == b.Precision &&
		a.Foreign == b.Foreign &&
		covered == b.Covered &&
		a.Chain == b.Chain &&
		a.UnrecordedLosses == b.UnrecordedLosses &&
		a.Capital == b.Capital
}

func sameOrders(a, b *core.State) bool {
	sameStop := a.Protected() && b.Protected() && a.Open.Stop == b.Open.Stop && a.Open.Ambiguous == b.Open.Ambiguous
	return a.Exit == b.Exit &&
		a.ExitRule == b.ExitRule &&
		a.ExitMS == b.ExitMS &&
		a.StoppedOut == b.StoppedOut &&
		a.BuyUnfilled == b.BuyUnfilled &&
		a.StopTerms == b.StopTerms &&
		a.SellTried == b.SellTried &&
		a.Refusals == b.Refusals &&
		(a.Open == b.Open || sameStop) &&
		a.BurnArmed == b.BurnArmed &&
		slices.Equal(a.LostBuys, b.LostBuys) &&
		slices.Equal(a.Resolved, b.Resolved)
}

func sameControls(a, b *core.State) bool {
	return a.Halted == b.Halted &&
		a.Latch == b.Latch &&
		a.Request == b.Request &&
		a.DeniedUntil == b.DeniedUntil &&
		a.Policy == b.Policy &&
		a.Switch == b.Switch &&
		a.Admitted == b.Admitted &&
		a.Config == b.Config &&
		a.Specs == b.Specs
}

func sameStrategy(a, b *core.StrategyState) bool {
	return slices.Equal(a.Seen, b.Seen) &&
		a.Silent == b.Silent &&
		a.Working == b.Working &&
		a.Stopped == b.Stopped &&
		a.Paused == b.Paused &&
		a.Exiting == b.Exiting &&
		a.CandleLengthMS == b.CandleLengthMS &&
		a.Unanswered == b.Unanswered &&
		a.ScaleOut == b.ScaleOut &&
		a.Heard == b.Heard &&
		a.ExitedMS == b.ExitedMS &&
		a.StartedMS == b.StartedMS &&
		a.Long == b.Long
}

func sameJournal(a, b *rules.Journal) bool {
	// Events are only appended, and a jump of the clock moves them all. So the newest stands for all.
	newest := max(len(a.Events)-1, 0)
	return len(a.Events) == len(b.Events) && slices.Equal(a.Events[newest:], b.Events[newest:]) &&
		a.Unseen == b.Unseen &&
		a.Horizon == b.Horizon &&
		a.LostMS == b.LostMS &&
		a.MS == b.MS &&
		a.Day == b.Day &&
		a.Cost == b.Cost &&
		slices.Equal(a.Highs, b.Highs) &&
		slices.Equal(a.Runs, b.Runs)
}
