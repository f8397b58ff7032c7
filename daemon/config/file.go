package config

import (
	"bytes"
	"fmt"

	"github.com/pelletier/go-toml/v2"
)

// Scaled is an amount as an integer of 1/economics.scale units.
type Scaled int64

// File is taud.toml as it is written. Every key is optional unless its tag says required;
// DefaultFile has the defaults. Times are milliseconds, and bps are basis points (1/10000).
//
// docs/configuration.md is generated from the tags and comments below, so they are written for
// users. The tag unit names a unit that the key does not name.
type File struct {
	Daemon    DaemonTable    `toml:"daemon"`
	Tick      TickTable      `toml:"tick"`
	Paths     PathsTable     `toml:"paths"`
	Engine    EngineTable    `toml:"engine"`
	Oracle    OracleTable    `toml:"oracle"`
	Economics EconomicsTable `toml:"economics"`
	Signal    SignalTable    `toml:"signal"`
	Strategy  StrategyTable  `toml:"strategy"`
	Cooldown  CooldownTable  `toml:"cooldown"`
	Risk      RiskTable      `toml:"risk"`
	// TradingHours are all hours without the table.
	TradingHours *TradingHoursTable `toml:"trading_hours,omitempty"`

	Quarantine QuarantineTable `toml:"quarantine"`
	Venue      VenueTable      `toml:"venue"`
	Ledger     LedgerTable     `toml:"ledger"`
	Report     ReportTable     `toml:"report"`
	Log        LogTable        `toml:"log"`
	Notify     *NotifyTable    `toml:"notify,omitempty"`
}

// DaemonTable is [daemon].
type DaemonTable struct {
	// Name of the agent. It is in every boot record.
	Name string `toml:"name" default:"taud" form:"agent"`
	// Mode: paper simulates orders. live sends them, and needs a real venue with its credentials,
	// and prices of a real market.
	Mode string `toml:"mode" default:"paper" oneof:"paper live"`
	// TickPeriodMS is the deadline of a tick: how long one may take. A longer one is an anomaly. How
	// often the daemon ticks is tick.interval_ms.
	TickPeriodMS int64 `toml:"tick_period_ms" default:"1000" min:"10" max:"600000"`
	// QuarantineClearTicks is how many ticks in a row without an anomaly end an automatic
	// quarantine.
	QuarantineClearTicks int64 `toml:"quarantine_clear_ticks" default:"10" min:"1" max:"100000"`
}

// TickTable is [tick].
type TickTable struct {
	// IntervalMS is the time between the starts of two ticks. How long one may take is
	// daemon.tick_period_ms.
	IntervalMS int64 `toml:"interval_ms" default:"1000" min:"50" max:"86400000"`
	// FailHoldTicks is for how many ticks after an anomaly the specs are told about it.
	FailHoldTicks int64 `toml:"fail_hold_ticks" default:"2" min:"2" max:"63"`
}

// PathsTable is [paths]; a relative path starts at the folder of the TOML file.
type PathsTable struct {
	// TauBin is the Tau binary. It need not be there: the program can run the specs by itself.
	TauBin string `toml:"tau_bin"`
	// TauRoot is a mounted or unpacked image in which Tau is installed. If it is set, tau_bin is an
	// absolute path inside it, and the binary runs with the loader and libraries in it. The binary
	// can read the whole folder.
	TauRoot string `toml:"tau_root"`
	// KernelSpec is the kernel. With a strategy of your own the default is
	// specs/kernel/v35_long_hold.tau. The program has both, so neither file must exist.
	KernelSpec string `toml:"kernel_spec" default:"specs/kernel/v35_integrated.tau" form:"path"`
	// KernelInputs and KernelOutputs are the folders of the streams of the kernel, if the Tau
	// binary runs the kernel with files.
	KernelInputs  string `toml:"kernel_inputs" default:"run/inputs" form:"path"`
	KernelOutputs string `toml:"kernel_outputs" default:"run/outputs" form:"path"`
	// SpecsRoot is the folder of the supporting specs 01 to 08. If it has none of them, those of
	// the program are used.
	SpecsRoot string `toml:"specs_root" default:"specs" form:"path"`
	// DataDir is the folder of the daemon. It is created if it is missing.
	DataDir string `toml:"data_dir" default:"data" form:"path"`
	// LedgerDir is the folder of the ledger. It is created if it is missing.
	LedgerDir string `toml:"ledger_dir" default:"data/ledger" form:"path"`
}

// EngineTable is [engine].
type EngineTable struct {
	// Type of the engine. auto is the binary at paths.tau_bin if that exists, and otherwise the
	// embedded engine. With both, the binary decides and the embedded engine checks it.
	Type string `toml:"type" default:"auto" oneof:"auto embedded tau both"`
	// Protocol with the binary. session keeps one process for each spec and speaks to it over
	// pipes. file starts one for each tick, which takes seconds. docs/engines.md has the shortest tick
	// for each.
	Protocol string `toml:"protocol" default:"session" oneof:"session file"`
	// Specs that the binary runs: all nine, or the kernel alone. docs/engines.md says how much
	// memory each process needs.
	Specs string `toml:"specs" default:"all" oneof:"all kernel"`
	// StartDeadlineMS is how long a process of the binary may take to start.
	StartDeadlineMS int64 `toml:"start_deadline_ms" default:"60000" min:"1000" max:"120000"`
	// RootField is set by the operator: the field of spec.engine.tau that paths.tau_root is mounted
	// from. Errors then name the resource's fields instead of this file's keys.
	RootField string `toml:"root_field"`
}

// OracleTable is [oracle].
type OracleTable struct {
	// MaxAgeMS is how old a price may be. Each source may set its own limit.
	MaxAgeMS int64 `toml:"max_age_ms" default:"1500" min:"1" max:"86400000"`
	// MaxAgeHeldMS is how old a price may be while a position is held, if that is longer. With a
	// strategy of your own the default is three times max_age_ms.
	MaxAgeHeldMS *int64 `toml:"max_age_held_ms" min:"1" max:"86400000"`
	// MinQuorum is how many fresh sources must lie within ToleranceBps of their median.
	MinQuorum int64 `toml:"min_quorum" default:"3" min:"1" max:"16" unit:"sources"`
	// ToleranceBps is how far from the median a price may lie to count.
	ToleranceBps int64 `toml:"tolerance_bps" default:"50" min:"1" max:"5000"`
	// MaxMoveBps is how far the median may move from one tick to the next; 0: any distance. A
	// larger move is an anomaly, and the price of that tick is not used.
	MaxMoveBps int64 `toml:"max_move_bps" default:"0" min:"0" max:"100000"`
	// MaxSkewMS is how far our clock may be from those of the servers of sources and venue; 0: any
	// distance. Servers state whole seconds, so a second of difference is not seen.
	MaxSkewMS int64 `toml:"max_skew_ms" default:"0" min:"0" max:"3600000"`
	// Sources of the price; without any, three simulated ones stand in.
	Sources []SourceTable `toml:"sources,omitempty" max:"16"`
}

// SourceTable is one of [[oracle.sources]]: exactly one of its kinds.
type SourceTable struct {
	// Name of the source, unique.
	Name string `toml:"name" required:"true" form:"source"`
	// MaxAgeMS instead of oracle.max_age_ms.
	MaxAgeMS *int64 `toml:"max_age_ms" min:"1" max:"86400000"`
	// Chainlink reads a feed of the Chainlink network from its contract on an EVM chain.
	Chainlink *ChainlinkTable `toml:"chainlink,inline"`
	// HTTP polls a JSON document at every tick.
	HTTP *HTTPTable `toml:"http,inline"`
	// Pyth asks a Hermes server for a feed of the Pyth network.
	Pyth *PythTable `toml:"pyth,inline"`
	// Replay plays a recorded series.
	Replay *ReplayTable `toml:"replay,inline"`
	// Simulated is a seeded random walk. It is not a market.
	Simulated *SimulatedTable `toml:"simulated,inline"`
	// UniswapV2 reads the spot price of a Uniswap V2 pair on an EVM chain. It can be moved by
	// whoever pays for it: one of a quorum, never alone.
	UniswapV2 *UniswapV2SourceTable `toml:"uniswap_v2,inline"`
}

// HTTPTable is the http of a source.
type HTTPTable struct {
	// SecretDir is the folder of a Secret: one file for each key, as Kubernetes mounts it. $(KEY) in
	// URL and Headers stands for the value of a key, which is read again at every request.
	SecretDir string `toml:"secret_dir,omitempty" form:"credential"`
	// URL of the JSON document, which is read at every tick.
	URL string `toml:"url" required:"true" form:"inserted-url"`
	// Headers are sent with the request.
	Headers map[string]string `toml:"headers,omitempty" max:"16"`
	// Price is the path of the price in the document, such as $.result.XETHZUSD.c[0].
	Price string `toml:"price" required:"true" form:"jsonpath"`
	// Time is the path of the time of the price: Unix seconds, milliseconds, or RFC 3339. Without
	// it the time of receipt counts.
	Time string `toml:"time,omitempty" form:"jsonpath"`
	// Volume is the path of the volume traded since the last document.
	Volume string `toml:"volume,omitempty" form:"jsonpath"`
}

// PythTable is the pyth of a source.
type PythTable struct {
	// URL of the Hermes server, without the path of its interface.
	URL string `toml:"url" required:"true" form:"url"`
	// Feed is the price feed's ID.
	Feed string `toml:"feed" required:"true" form:"feed"`
	// MaxConfidenceBps is the widest confidence interval of a price, to either side. A price with a
	// wider one is refused.
	MaxConfidenceBps int64 `toml:"max_confidence_bps" default:"50" min:"1" max:"5000"`
	// Updates: poll asks at every tick. stream keeps a connection on which the server sends every
	// price.
	Updates string `toml:"updates" default:"poll" oneof:"poll stream"`
	// SecretDir is the folder of a Secret, if the server wants an access token: its key token. It is
	// read again at every request.
	SecretDir string `toml:"secret_dir,omitempty" form:"credential"`
}

// ChainlinkTable is the chainlink of a source.
type ChainlinkTable struct {
	// SecretDir is the folder of a Secret, if RPCURL needs a key.
	SecretDir string `toml:"secret_dir,omitempty" form:"credential"`
	// RPCURL is the URL of the JSON-RPC of a node. $(KEY) stands for the value of a key of the
	// Secret, which is read again at every request.
	RPCURL string `toml:"rpc_url" required:"true" form:"node"`
	// ChainID of the chain. A node of another chain is refused.
	ChainID int64 `toml:"chain_id" min:"1"`
	// Feed is the address of the feed's proxy contract.
	Feed string `toml:"feed" required:"true" form:"address"`
	// Decimals that the answers must have. Without it, all must have those of the first answer.
	Decimals *int64 `toml:"decimals" min:"0" max:"18"`
}

// UniswapV2SourceTable is the uniswap_v2 of a source.
type UniswapV2SourceTable struct {
	// SecretDir is the folder of a Secret, if RPCURL needs a key.
	SecretDir string `toml:"secret_dir,omitempty" form:"credential"`
	// RPCURL is the URL of the JSON-RPC of a node. $(KEY) stands for the value of a key of the
	// Secret, which is read again at every request.
	RPCURL string `toml:"rpc_url" required:"true" form:"node"`
	// ChainID of the chain. A node of another chain is refused.
	ChainID int64 `toml:"chain_id" min:"1"`
	// Pair is the address of the pair's contract.
	Pair string `toml:"pair" required:"true" form:"address"`
	// Base is the token whose price is read.
	Base string `toml:"base" required:"true" form:"address"`
	// MinReserve is how much of the other token the pair must hold. The less it holds, the cheaper
	// it is to move the price.
	MinReserve Scaled `toml:"min_reserve" default:"0" min:"0"`
}

// ReplayTable is the replay of a source: exactly one of Series and File.
type ReplayTable struct {
	// Series is the name of a series that the program has. Set either Series or File.
	Series string `toml:"series,omitempty" oneof:"sp500-daily"`
	// File is a CSV file with a column price or close, or a JSONL file with such members.
	File string `toml:"file,omitempty" form:"path"`
	// Times: stepped plays one row at each tick, as if it were new. recorded plays the row that is
	// due on the clock, with its own time.
	Times string `toml:"times" default:"stepped" oneof:"stepped recorded"`
	// Offset is the first row, with stepped times.
	Offset int64 `toml:"offset" default:"0" min:"0" max:"1000000" unit:"rows"`
	// BeginMS is when the first row is due, with recorded times, as a Unix time. The other rows
	// follow as they were recorded. 0: every row is due at its own time.
	BeginMS int64 `toml:"begin_ms,omitempty" default:"0" min:"0" max:"100000000000000"`
}

// SimulatedTable is the simulated of a source.
type SimulatedTable struct {
	// Seed of the random walk. Sources with the same seed walk together.
	Seed int64 `toml:"seed" default:"0" min:"0"`
	// Start is the price at tick 0.
	Start Scaled `toml:"start" default:"100" min:"1"`
	// StepBps is the largest move of one tick.
	StepBps int64 `toml:"step_bps" default:"20" min:"0" max:"1000"`
}

// EconomicsTable is [economics].
type EconomicsTable struct {
	// Scale says what an amount means that is written as an integer: it counts units of 1/Scale.
	// Scale must be a power of ten.
	Scale int64 `toml:"scale" default:"1000000000" min:"1" max:"1000000000"`
	// FeeBpsBuy and FeeBpsSell are the venue's fees, in bps of the notional.
	FeeBpsBuy  int64 `toml:"fee_bps_buy" default:"30" min:"0" max:"5000"`
	FeeBpsSell int64 `toml:"fee_bps_sell" default:"30" min:"0" max:"5000"`
	// SlippageBpsLimit is how far from the median the limit of an order lies. A fill beyond the
	// limit is an anomaly.
	SlippageBpsLimit int64 `toml:"slippage_bps_limit" default:"10" min:"0" max:"5000"`
	// GasUnitCost is what one order costs besides its fee, in quote units.
	GasUnitCost Scaled `toml:"gas_unit_cost" default:"0" min:"0"`
	// TradeQty is what one buy buys, in base units.
	TradeQty Scaled `toml:"trade_qty" required:"true" min:"1"`
	// MinProfit is what a sale must bring after all costs to count as a profit, in quote units. It
	// may be negative. A stop or a timeout sells without a profit too.
	MinProfit Scaled `toml:"min_profit" default:"0"`
	// BurnShareBps is the share of a realised profit that is burned, which can't be undone. 0
	// burns nothing.
	BurnShareBps int64 `toml:"burn_share_bps" default:"0" min:"0" max:"10000"`
}

// SignalTable is [signal]: the built-in signal, which decides if there is no strategy of your own.
// [strategy.signal] is another name of this table.
type SignalTable struct {
	// BandWindow is over how many ticks the mean is taken that the price is compared with.
	BandWindow int64 `toml:"band_window" default:"20" min:"1" max:"1024" unit:"ticks"`
	// BandBps is how far below the mean the price must be to be low. A negative value allows a
	// price above the mean.
	BandBps int64 `toml:"band_bps" default:"50" min:"-5000" max:"5000"`
	// TargetBps is how far above the entry price the signal sells.
	TargetBps int64 `toml:"target_bps" default:"100" min:"0" max:"100000"`
	// TrendWindow: the trend is up if the price is above that of so many ticks ago. 0: it is always
	// up.
	TrendWindow int64 `toml:"trend_window" default:"1" min:"0" max:"1024" unit:"ticks"`
	// VolumeWindow is over how many ticks the volume is summed.
	VolumeWindow int64 `toml:"volume_window" default:"1" min:"1" max:"1024" unit:"ticks"`
	// MinVolume is the sum from which on the volume is high. 0: it is always high.
	MinVolume Scaled `toml:"min_volume" default:"0" min:"0"`
}

// StrategyTable is [strategy]: your own strategy, which is asked at most once a tick. Set one of
// exec, http and inbox. Without them, the built-in signal decides. See strategies.md for the
// questions and answers.
type StrategyTable struct {
	// Exec is a program and its arguments. It reads a question from each line and answers with a
	// line. It runs in the folder of taud.toml, as the user of the daemon.
	Exec []string `toml:"exec,omitempty" max:"64"`
	// HTTP is the URL that a question is posted to.
	HTTP string `toml:"http,omitempty" form:"url"`
	// HTTPTokenFile is a file with the token that each question carries as its Bearer token. It is
	// read again at every question.
	HTTPTokenFile string `toml:"http_token_file,omitempty" form:"credential"`
	// Inbox takes the proposals of those who push.
	Inbox *InboxTable `toml:"inbox"`
	// Signal has the settings of the built-in signal. The table [signal] is another name for it.
	Signal *SignalTable `toml:"signal"`
	// Every is how often the strategy is asked: once in so many ticks.
	Every int64 `toml:"every" default:"1" min:"1" max:"1000000" unit:"ticks"`
	// TimeoutMS is how long an answer may take. 0: half of daemon.tick_period_ms.
	TimeoutMS int64 `toml:"timeout_ms" default:"0" min:"0" max:"600000"`
	// History is how many of the last bars the first question contains.
	History int64 `toml:"history" default:"0" min:"0" max:"10000" unit:"bars"`
	// SilentTicks is after how many questions in a row without an answer a position is sold. 0:
	// never.
	SilentTicks int64 `toml:"silent_ticks" default:"0" min:"0" max:"1000000"`
}

// InboxTable is [strategy.inbox]: proposals come as POST requests with a token.
type InboxTable struct {
	// Listen is the address of the inbox, on a port of its own.
	Listen string `toml:"listen" default:"127.0.0.1:8081" form:"listen"`
	// TokenFile holds the token that a sender must show: at least 16 characters. It is read again at
	// every request.
	TokenFile string `toml:"token_file" required:"true" form:"credential"`
}

// CooldownTable is [cooldown].
type CooldownTable struct {
	// Enabled switches the cooldown on.
	Enabled bool `toml:"enabled" default:"true"`
	// Ticks is for how many ticks after a sale nothing is bought.
	Ticks int64 `toml:"ticks" default:"8" min:"0" max:"1023"`
}

// RiskTable is [risk]: limits that no strategy can pass.
type RiskTable struct {
	// MaxPositionTicks is for how many ticks a position may be held. With a strategy of your own
	// the default is 1000000.
	MaxPositionTicks int64 `toml:"max_position_ticks" default:"12" min:"1" max:"1000000"`
	// MaxPositionQty is the largest position, in base units. The default is economics.trade_qty,
	// and it may not be less.
	MaxPositionQty *Scaled `toml:"max_position_qty" min:"1"`
	// MaxDrawdownBps is how far equity may fall below its highest value. Then the position is sold,
	// and nothing is bought until a person has looked. With a strategy of your own the default is
	// 1000.
	MaxDrawdownBps int64 `toml:"max_drawdown_bps" default:"200" min:"1" max:"10000"`
	// MaxTripsPerDay is how many positions may be opened in a day of UTC. 0: any number. It never
	// stops a sale.
	MaxTripsPerDay int64 `toml:"max_trips_per_day" default:"0" min:"0" max:"1000000" unit:"positions"`
	// MaxDailyLossBps is how far equity may fall below what it was when the day of UTC began. Then the
	// position is sold, and nothing is bought until the next day. 0: no limit.
	MaxDailyLossBps int64 `toml:"max_daily_loss_bps,omitempty" default:"0" min:"0" max:"10000"`
	// StopLossBps is how far below the entry price the position is sold. 0: no stop.
	StopLossBps int64 `toml:"stop_loss_bps" default:"0" min:"0" max:"9999"`
	// TrailingStopBps is how far below the highest price since the entry the position is sold. 0:
	// no stop.
	TrailingStopBps int64 `toml:"trailing_stop_bps" default:"0" min:"0" max:"9999"`
	// TakeProfitBps is how far above the entry price the position is sold. 0: no stop.
	TakeProfitBps int64 `toml:"take_profit_bps" default:"0" min:"0" max:"100000"`
	// EmergencySlippageBps is how far below the last good price a forced sale may go. A lower price
	// counts instead if most sources confirm it.
	EmergencySlippageBps int64 `toml:"emergency_slippage_bps" default:"200" min:"0" max:"5000"`
}

// TradingHoursTable is [trading_hours]: the hours in which the agent may buy. It may always sell.
type TradingHoursTable struct {
	// From is the time of the day at which the hours begin.
	From string `toml:"from" required:"true" form:"time"`
	// To is the time of the day at which the hours end. If it is not after From, it is on the next
	// day.
	To string `toml:"to" required:"true" form:"time"`
	// TimeZone is the time zone of both.
	TimeZone string `toml:"time_zone" default:"UTC" form:"zone"`
	// Days are the days on which the hours begin, such as ["Mon", "Fri"]. Without them, the hours
	// begin every day.
	Days []string `toml:"days,omitempty" max:"7"`
	// AtEnd is what happens to a position when the hours end. keep keeps it, and flatten sells it.
	// In a pod, spec.onStop says this instead.
	AtEnd string `toml:"at_end,omitempty" default:"keep" oneof:"keep flatten"`
}

// QuarantineTable is [quarantine].
type QuarantineTable struct {
	// Release: auto ends a quarantine after daemon.quarantine_clear_ticks. manual waits for a
	// person. Some anomalies always wait for one.
	Release string `toml:"release" default:"auto" oneof:"auto manual"`
}

// LedgerTable is [ledger].
type LedgerTable struct {
	// SnapshotTicks is the number of ticks between two snapshots. A start reads the ledger from the
	// last snapshot on.
	SnapshotTicks int64 `toml:"snapshot_ticks" default:"1000" min:"10" max:"1000000"`
	// SegmentBytes is the size at which a file of the ledger is closed and compressed.
	SegmentBytes int64 `toml:"segment_bytes" default:"4194304" min:"65536" max:"1073741824"`
	// RetentionHours: files whose records are all older are deleted, as far as Anchor covers them.
	// 0 keeps everything. What is kept can still be proven. In a pod spec.ledger.retention stands
	// for it.
	RetentionHours int64 `toml:"retention_hours,omitempty" default:"0" min:"0" max:"87600"`
	// Anchor is a copy of the file checkpoint of the ledger, kept outside paths.ledger_dir. Replace
	// it by a newer one now and then. What it does not cover is not deleted.
	Anchor string `toml:"anchor,omitempty" form:"path"`
}

// ReportTable is [report].
type ReportTable struct {
	// IntervalMS is the time between two reports to the operator. A change of health or quarantine
	// is reported at once.
	IntervalMS int64 `toml:"interval_ms" default:"10000" min:"1000" max:"300000"`
	// LeaseDurationMS is how long the daemon may act without a renewal of its Lease.
	LeaseDurationMS int64 `toml:"lease_duration_ms" default:"30000" min:"5000" max:"600000"`
	// OnLeaseRisk: what happens to a position when the Lease may be lost soon. exit sells, hold
	// keeps the position.
	OnLeaseRisk string `toml:"on_lease_risk" default:"exit" oneof:"exit hold"`
	// Listen is the address at which the daemon answers taud status, probes and Prometheus.
	Listen string `toml:"listen" default:"127.0.0.1:8080" form:"listen"`
}

// LogTable is [log].
type LogTable struct {
	// Level is the least that is logged. debug shows each tick.
	Level string `toml:"level" default:"info" oneof:"debug info warn error"`
}

// NotifyTable is [notify]: what happens to the agent is posted there as JSON. docs/notifications.md
// has recipes.
type NotifyTable struct {
	// SecretDir is the folder of a Secret. $(KEY) in URL and Headers stands for the value of a key.
	SecretDir string `toml:"secret_dir,omitempty" form:"credential"`
	// URL is where the news are posted.
	URL string `toml:"url" required:"true" form:"inserted-url"`
	// Headers are sent with the request.
	Headers map[string]string `toml:"headers,omitempty" max:"16"`
}

// DefaultFile returns the defaults: what a file says that sets economics.trade_qty (0 here: there
// is no default) and nothing else. Start from it to write a File, so that no key is left at a zero
// that was not meant.
func DefaultFile() File {
	var f File
	newReader("", nil, nil).fillDefaults(&f)
	return f
}

// Marshal writes f as TOML, all keys, in the order of File: the same File gives the same bytes.
func Marshal(f File) ([]byte, error) {
	var out bytes.Buffer
	if err := toml.NewEncoder(&out).Encode(f); err != nil {
		return nil, fmt.Errorf("write the configuration as TOML: %w", err)
	}
	return out.Bytes(), nil
}
