// Package audit checks the money in a ledger with none of the code that wrote it. A replay shows
// that the records are what core computes, so it repeats core's mistakes. The audit reads the
// records as plain JSON, and computes with exact fractions.
//
// It keeps books of its own from the boots, intents, fills and write-offs, and fails if
//
//   - the stated cash, position, remainder, realized PnL or burns differ from them by even 1e-9;
//   - the stated losses of the last 24 hours are too low, or are dated too early;
//   - a buy is larger than the settings allow, or its worst case is more than the room of its time;
//   - a buy ignores the amount, the entry price or the expiry of its signal;
//   - a part of a position is sold that no signal asked for;
//   - a tick sees the stop price and begins no exit;
//   - the limit of a sell or an exchange stop is below the floor, or beyond the allowed slippage;
//   - an exchange stop is not for the whole position, or its trigger is not the stop price;
//   - an exchange stop is not placed or moved, although the ticks show nothing that prevents it;
//   - a change of an exchange stop would fail these checks as a new stop or a sell, or sells
//     without an exit;
//   - an outcome or the books give an exchange stop other terms than were recorded for it;
//   - a buy is adopted, or listed as lost, that has not ended as lost with those terms;
//   - a manual sale exceeds the position, or is booked twice or at other fills than were adopted;
//   - a tick with fresh prices uses a price above all its quotes;
//   - a record can be read in two ways, or an outcome contradicts its order;
//   - a burn is more than its share of the trade's profit;
//   - a loss exceeds risk.maxLossPerDay or risk.maxTotalLoss although every condition held.
//
// If a condition of the two loss limits failed, such as a sale below the floor after a gap, the
// loss is reported as an [Excess] with that condition.
//
// The audit covers every logic version from [OldestVersion] on. Only the limit of a sell and the
// terms of a long are not checked in versions that had other rules for them: see logic_versions.go.
// Its [Report] lists the terms of each period, the result, what the owner has stated, and for how
// long a position was unwatched: see unwatched_time.go.
//
// The audit trusts what the venue and the sources reported, the result of trades that the ledger
// lacks, and each tick's price and its verdict on freshness.
// On a chain, it trusts the recorded rate of a fall, which can lower a sale's limit
// by at most 15 %. It also trusts the stated peak equity, RiskPolicy and strategy's stop, which can
// only raise a trigger. It takes the books as they are stated in opening balances, after pruned
// records, in the records of a logic version that it does not cover, and in the boot record after
// those.
//
// Start reading at [Auditor.Apply], which checks one record.
package audit
