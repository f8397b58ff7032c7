package prove

// Discipline is a safety or liveness property that is proven or refuted.
type Discipline int

// These are the properties that a proof checks. Statement returns each in words.
const (
	Freshness Discipline = iota
	Profit
	Echo
	Nonce
	Timeout
	Health
	Exclusivity
	Burned
	Trapped
	Release
	Agreement
	Watch
	Stops
	BuysAgain

	disciplines
)

var statements = [disciplines]struct {
	name, text string
	// about is the event that the discipline constrains. If it never happens, the discipline holds
	// vacuously.
	about Event
}{
	Freshness: {
		"freshness", "a buy needs fresh prices; stale prices order the exit in the same tick, " +
			"unless the agent has a grace that is not over, or may rely on its resting exchange stop", BuyOrder,
	},
	Profit: {
		"profit", "a burn needs a sale, a profit, fresh prices and no failure; " +
			"it is submitted only after a final sale that made a profit", BurnOrder,
	},
	Echo: {
		"failure echo",
		"no buy is submitted at the tick of an anomaly or a warning, or in quarantine; " +
			"the next two ticks report the failure to the kernel, and the first orders the exit",
		BuyOrder,
	},
	Nonce: {
		"nonce",
		"no second buy before a sell; none while a position is held; nothing is submitted while an order is unresolved",
		BuyOrder,
	},
	Timeout: {
		"timeout", "the kernel sells and resets when its time is up; a position above its age limit is sold",
		TimeoutSale,
	},
	Health: {
		"health aggregation", "a missing verdict, a failed monitor or any other anomaly makes its tick unhealthy, " +
			"and leaves it in quarantine; nothing else begins one", always,
	},
	Exclusivity: {
		"exclusivity", "the kernel never buys and sells at once, and never sells what it did not buy", BuyOrder,
	},
	Burned: {
		"monotonic has_burned",
		"the first burn event sets has_burned, which never falls again, not even after a restart", BurnOrder,
	},
	Trapped: {
		"no position is trapped",
		"every position ends while the venue fills orders and the Lease holds, if the price sources agree or are " +
			"down; a sale's price is outside the proof", BuyOrder,
	},
	Release: {
		"quarantine ends",
		"an Auto quarantine ends after exactly clearTicks ticks in a row with a quorum, known balances, no " +
			"unresolved order and no anomaly; without new faults, its anomalies stop within failHoldTicks; " +
			"nothing stalls while no position is held; " +
			"a buy that is cancelled unfilled is no anomaly, and the kernel leaves at the next tick",
		AutoQuarantine,
	},
	Agreement: {
		"witnesses agree",
		"01, 02, 03 and 06 agree with their guards, 04 finds nothing, and the pre-trade check denies nothing", BuyOrder,
	},
	Watch: {
		"monitors see", "04 reports every breach and 05 every stall, whatever a kernel does", always,
	},
	Stops: {
		"stops", "a stop orders the exit in the same tick or step, whatever the strategy signals; " +
			"a pending exit ends within three ticks while the venue fills orders and the Lease holds, " +
			"not counting the seconds that it is left to an exchange stop; " +
			"after a stop, the strategy buys only on a new signal; its stop never falls; an " +
			"exchange stop is changed or cancelled only once it is confirmed, and if an order can follow; " +
			"it becomes a sale only for a pending exit; a part is sold only if the strategy asks, " +
			"and the rest gets its stop next",
		StopSale,
	},
	BuysAgain: {
		"can buy again", "from every state, ticks without a fault can lead to a buy, " +
			"if you release a quarantine that waits for you", BuyOrder,
	},
}

// always marks a property that depends on no particular event, and so can't hold vacuously.
const always Event = -1

// String returns the name of the discipline.
func (d Discipline) String() string { return statements[d].name }

// Statement returns the property in words.
func (d Discipline) Statement() string { return statements[d].text }

// mask is a bit set of disciplines, the properties that are proven.
type mask uint16

func (m mask) has(d Discipline) bool { return m>>d&1 == 1 }
