package controls

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// report is the result of check.
type report struct {
	// Causes is the number of known causes, and Depth the most that were combined in one tick.
	Causes int
	Depth  int
	// Ticks counts the ticks and steps that core ran.
	Ticks uint64
	// Breach is a counterexample with the fewest causes, or nil.
	Breach *breach
}

// breach is a tick or a step at which core did not do what the table of causes expects.
type breach struct {
	Holding bool
	Causes  []string
	// Move names the specs' outputs at the tick, or the step between ticks. Why is what went wrong.
	Move string
	Why  string
}

// Given describes the tick or step of the breach.
func (b *breach) Given() string {
	position := "no position"
	if b.Holding {
		position = "a position"
	}
	return fmt.Sprintf("%s; %s; %s", position, cmp.Or(strings.Join(b.Causes, "; "), "no cause"), b.Move)
}

// check tries every set of at most depth causes, flat and holding, until it finds a breach.
func check(depth int) report {
	c := &checker{report: report{Causes: len(causes), Depth: depth}, parts: partMasks()}
	for size := range depth + 1 {
		for _, held := range []bool{false, true} {
			c.held = held
			c.extend(0, size, 0)
		}
	}
	return c.report
}

// partMasks returns cause.parts of each cause as a bit mask, with one bit for each distinct name.
func partMasks() []uint64 {
	var names []string
	masks := make([]uint64, len(causes))
	for i := range causes {
		for name := range strings.FieldsSeq(causes[i].parts) {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
			masks[i] |= 1 << slices.Index(names, name)
		}
	}
	return masks
}

// arises reports whether the cause is possible with a position, or without one.
func (c *cause) arises(held bool) bool {
	if held {
		return c.traits&flatOnly == 0
	}
	return c.traits&heldOnly == 0
}

// verdict is one adversarial output of the specs. blocks and exits are the reason codes with which
// that output alone must block a buy or order an exit.
type verdict struct {
	name            string
	out             contract.KernelOutputs
	missing, broken bool
	blocks, exits   reason.Code
}

var verdicts = []verdict{
	{name: "the kernel buys", out: contract.KernelOutputs{Buy: true, Holding: true}},
	{name: "the kernel holds", out: contract.KernelOutputs{Holding: true}},
	{name: "the kernel is flat", exits: reason.KernelFlat},
	{name: "the kernel buys and is flat", out: contract.KernelOutputs{Buy: true}, exits: reason.KernelFlat},
	{name: "the kernel sells", out: contract.KernelOutputs{Sell: true}, exits: reason.Kernel},
	{name: "the kernel sells and holds", out: contract.KernelOutputs{Sell: true, Holding: true}, exits: reason.Kernel},
	{
		name:   "the kernel buys and sells",
		out:    contract.KernelOutputs{Buy: true, Sell: true},
		blocks: reason.BuyAndSell,
		exits:  reason.Kernel,
	},
	{
		name: "the kernel buys, sells and holds", out: contract.KernelOutputs{Buy: true, Sell: true, Holding: true},
		blocks: reason.BuyAndSell, exits: reason.Kernel,
	},
	{
		name: "the kernel buys, and 04 objects", out: contract.KernelOutputs{Buy: true, Holding: true}, broken: true,
		blocks: reason.AnomalyDetected, exits: reason.KernelFault,
	},
	{
		name:    "the kernel buys, and a verdict is missing",
		out:     contract.KernelOutputs{Buy: true, Holding: true},
		missing: true,
		exits:   reason.VerdictMissing,
	},
}

// write sets all specs' outputs. The cross-checks agree with their guards, so that no anomaly hides
// a missing control.
func (v *verdict) write(all *core.Verdicts, f *core.Facts) {
	all.Out = v.out
	all.Err = ""
	if v.missing {
		all.Err = "missing"
	}
	all.Monitors[contract.InvariantMonitor] = bits(!v.broken)
	all.Monitors[contract.ProfitCrossCheck] = bits(f.Profit.OK)
	all.Monitors[contract.FreshnessCrossCheck] = bits(f.Fresh.OK)
	all.Monitors[contract.EchoCrossCheck] = bits(f.Echo)
	all.Monitors[contract.CooldownCrossCheck] = bits(f.Cooldown)
}

// bits returns outputs that are all 1, or all 0.
func bits(on bool) contract.Bits {
	if on {
		return ^contract.Bits(0)
	}
	return 0
}

// checker is the state of a call to check.
type checker struct {
	report
	parts []uint64
	// The case that is being tried, the joint effect of its causes, and its current move.
	held          bool
	set           []*cause
	w             *world
	blocks, exits reason.Code
	traits        traits
	lapses        bool // some cause must close an open request for approval
	move          string
	// The result of the current tick.
	next     core.State
	decision core.Decision
}

// extend tries every way to add n more causes to the current set. It takes causes from the index
// from on, and skips those that share a part with the set.
func (c *checker) extend(from, n int, parts uint64) {
	if n == 0 {
		c.try()
		return
	}
	for i := from; i < len(causes) && c.Breach == nil; i++ {
		if c.parts[i]&parts != 0 || !causes[i].arises(c.held) {
			continue
		}
		c.set = append(c.set, &causes[i])
		c.extend(i+1, n-1, parts|c.parts[i])
		c.set = c.set[:len(c.set)-1]
	}
}

// expect records the first breach.
func (c *checker) expect(ok bool, why string) {
	if !ok && c.Breach == nil {
		c.fail(why)
	}
}

func (c *checker) fail(why string) {
	c.Breach = &breach{Holding: c.held, Move: c.move, Why: why}
	for _, each := range c.set {
		c.Breach.Causes = append(c.Breach.Causes, each.name)
	}
}

// try runs the current set of causes.
func (c *checker) try() {
	w := baselineTick(c.held)
	c.w = w
	c.blocks = ""
	c.exits = ""
	c.traits = 0
	c.lapses = false
	c.move = "before the tick"
	for _, each := range c.set {
		each.set(w)
		c.blocks = cmp.Or(c.blocks, each.blocks)
		c.exits = cmp.Or(c.exits, each.exits)
		c.traits |= each.traits
		c.lapses = c.lapses || each.blocks != "" && each.traits&waits == 0
	}
	c.expect((w.s.Halted != "") == c.has(halts), "the agent is not halted, or is halted without a cause")
	if c.has(halts) {
		return
	}
	facts := core.Assess(&w.p, &w.s, &w.o)
	var all core.Verdicts
	for i := range verdicts {
		v := &verdicts[i]
		v.write(&all, &facts)
		core.DecideInto(&c.next, &c.decision, &w.p, &w.s, &w.o, &facts, &all)
		c.Ticks++
		c.move = v.name
		if c.held {
			c.judgeExit(v)
		} else {
			c.judgeEntry(v)
		}
		c.judgeBooks()
	}
	if c.held {
		c.betweenTicks()
	}
}

func (c *checker) has(t traits) bool { return c.traits&t != 0 }

// hasOneReason reports whether the expected reason code is unambiguous: there is no cause, or there
// is one cause and the verdict has no code of its own.
func (c *checker) hasOneReason(own reason.Code) bool {
	return len(c.set) == 0 || len(c.set) == 1 && own == ""
}

// judgeEntry checks a tick without a position.
func (c *checker) judgeEntry(v *verdict) {
	d := &c.decision
	bought := d.Action != nil && d.Action.Side == core.Buy
	switch code := cmp.Or(c.blocks, v.blocks); {
	case !v.out.Buy || v.missing:
		c.expect(!bought, "a buy is submitted without the kernel")
	case code != "":
		c.expect(!bought, "a buy is submitted")
		recorded := code == d.Denied || code == d.Facts.WantWhy || code == d.Facts.Risk.Reason && deniedForRisk(d)
		c.expect(recorded || !c.hasOneReason(v.blocks), "the buy is denied for another reason")
	case bought:
		c.judgeBuy(d.Action)
	default:
		c.expect(false, "a buy is denied without a cause")
	}
	if r := c.next.Request; r != nil {
		c.expect(c.has(waits) && !c.lapses, "a request for approval stays open")
		c.expect(r == c.w.s.Request || *r == opened, "a request for approval has other terms")
	}
}

// deniedForRisk reports whether a buy is denied for a breached limit. A drawdown is an anomaly too.
func deniedForRisk(d *core.Decision) bool {
	return d.Denied == reason.RiskLimit || d.Facts.Risk.Drawdown && d.Denied == reason.AnomalyDetected
}

// judgeBuy checks a buy that is allowed, and its fill.
func (c *checker) judgeBuy(buy *core.Action) {
	w := c.w
	c.expect(buy.Qty == w.want.buyQty && buy.Limit == 101*one, "the buy has another quantity or limit")
	if w.p.Risk.MaxTradesPerDay == 0 {
		return
	}
	after, err := core.ApplyOutcome(c.next, &core.Outcome{
		Side:   core.Buy,
		Result: core.Filled,
		Fills:  []core.Fill{{Qty: buy.Qty, Price: price}},
	})
	c.expect(err == nil && after.Trades == core.Trades{Day: today, Count: w.want.trades + 1},
		"the trade is not counted")
}

// judgeExit checks a tick with a position.
func (c *checker) judgeExit(v *verdict) {
	d := &c.decision
	before := &c.w.s
	after := &c.next
	code := cmp.Or(c.exits, v.exits)
	c.judgeSell(code != "", after.Exit, d.Action)
	c.judgeCancel(d.Cancel, d.Change)
	recorded := code == after.Exit || code == d.Facts.Risk.Reason
	c.expect(recorded || !c.hasOneReason(v.exits), "the exit has another reason")
	if len(c.set) == 0 && v.out.Buy && !v.missing {
		c.expect(d.Denied == reason.PositionOpen, "a second buy is denied for another reason")
	}
	c.expect(after.Strategy.Stop >= before.Strategy.Stop, "the strategy's stop falls")
	if c.w.p.Risk.Stops.TrailingBps > 0 {
		c.expect(after.Position.High == max(before.Position.High, before.Position.Entry, price),
			"the position's high is wrong")
	}
}

// judgeSell checks the exit and the order of a tick or a step with a position.
func (c *checker) judgeSell(required bool, exit reason.Code, order *core.Action) {
	switch {
	case !required:
		c.expect(exit == "" && order == nil, "an exit or an order has no cause")
	case exit == "":
		c.expect(false, "the exit is not ordered")
	case c.has(delays):
		c.expect(order == nil, "an order is submitted that has to wait")
	case order == nil || order.Side != core.Sell || order.Qty != qty:
		c.expect(false, "the position is not offered for sale")
	default:
		c.expect(order.Limit >= c.w.want.floor && order.Limit <= price,
			"the sell's limit is below the floor, or above the market")
	}
}

// judgeCancel checks whether a tick or a step cancels the exchange stop, or changes it to new
// terms. Only a single cause decides that, because a second one may keep the stop or move the mark.
func (c *checker) judgeCancel(id string, terms *core.Action) {
	want := &c.w.want
	c.expect(len(c.set) > 1 || (id != "") == want.swaps, "the exchange stop is wrongly kept or cancelled")
	c.expect(len(c.set) > 1 || (terms != nil) == want.changes, "the exchange stop is wrongly changed or swapped")
	c.expect(terms == nil || terms.Trigger == 0 && terms.Qty == qty && terms.Limit >= want.floor,
		"the exchange stop is changed into something other than a sale of the position above the floor")
}

// judgeBooks checks the equity peak, the day's baseline and the day's loss, which later ticks rely on.
func (c *checker) judgeBooks() {
	want := &c.w.want
	day := &c.next.DayStart
	c.expect(c.next.Peak == max(c.w.s.Peak, want.equity), "the peak is wrong")
	c.expect(day.Day == today && day.Equity == want.baseline && day.Last == want.equity, "the day's baseline is wrong")
	c.expect(c.next.Losses.Lost() >= want.lostInDay, "a loss is forgotten early")
}

// betweenTicks checks a step after two readings, and one after a single reading.
func (c *checker) betweenTicks() {
	if !c.has(unpriced) {
		c.step("two readings between ticks", 1000, c.has(watched))
	}
	if c.w.o.Account.Bid == 0 || c.has(atOnce) { // any other bid may confirm a breach too
		c.step("one reading between ticks", 999, c.has(atOnce))
	}
}

// step runs an execution step whose breach, if there is one, was first seen sinceMS ago.
func (c *checker) step(move string, sinceMS int64, exits bool) {
	w := c.w
	o := core.StepObservation{
		First:       w.o.Reading(),
		Reading:     w.o.Reading(),
		Lease:       w.o.Lease,
		Reconciling: w.o.Reconciling,
		Flatten:     w.o.Flatten,
	}
	o.First.MS -= sinceMS
	next, d := core.Execute(&w.p, w.s, &o)
	c.Ticks++
	c.move = move
	c.judgeSell(exits, next.Exit, d.Act)
	c.judgeCancel(d.Cancel, d.Change)
	c.expect(!exits || len(c.set) > 1 || next.Exit == c.exits, "the exit has another reason")
}
