package config

import (
	"time"

	"github.com/taudaemon/taudaemon/daemon/credential"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Config is a validated configuration: what the daemon runs on. All paths are absolute if the
// file's name was.
type Config struct {
	// Name of the agent, used in the ledger's origin.
	Name string
	// Mode of the agent.
	Mode Mode

	Tick       Tick
	Quarantine Quarantine
	Engine     Engine
	Paths      Paths
	Oracle     Oracle
	Economics  Economics
	Signal     Signal
	Strategy   Strategy
	Cooldown   Cooldown
	Risk       Risk
	// Hours in which the agent may buy; nil for all.
	Hours  *Hours
	Venue  Venue
	Ledger Ledger
	Report Report
	Log    Log
	// Notify is where news are posted; nil for nowhere.
	Notify *Notify

	// Digest is the SHA-256 of the file's bytes and of the settings that replaced some of them, in
	// lower-case hex.
	Digest string
	// Written is the file with its defaults filled in.
	Written File
	// Warnings are what a person should know and the daemon can live with, one line each.
	Warnings []string

	file  string
	lines lineIndex
	given map[string]bool
}

// Mode says whether orders are simulated or real.
type Mode string

const (
	// ModePaper trades on the simulated paper venue only.
	ModePaper Mode = "paper"
	// ModeLive trades on a real venue only, with its credentials, and on prices of a real market
	// only.
	ModeLive Mode = "live"
)

// Release says how a quarantine ends.
type Release string

const (
	// ReleaseAuto ends a quarantine after ClearTicks clean ticks in a row, unless its reason is one
	// that is always manual.
	ReleaseAuto Release = "auto"
	// ReleaseManual ends a quarantine when a person releases its incident.
	ReleaseManual Release = "manual"
)

// EngineType says what runs the specs.
type EngineType string

const (
	// EngineAuto is the Tau binary at Paths.TauBin if it is there, else the embedded engine.
	EngineAuto EngineType = "auto"
	// EngineEmbedded is the daemon's own evaluator.
	EngineEmbedded EngineType = "embedded"
	// EngineTau is the Tau binary.
	EngineTau EngineType = "tau"
	// EngineBoth is the Tau binary, shadowed by the embedded engine.
	EngineBoth EngineType = "both"
)

// LeaseRisk says what the daemon does with a position while its Lease's margin is thin.
type LeaseRisk string

const (
	// LeaseRiskExit sells while the Lease still holds.
	LeaseRiskExit LeaseRisk = "exit"
	// LeaseRiskHold keeps the position and takes on nothing new.
	LeaseRiskHold LeaseRisk = "hold"
)

// Tick is the beat of the daemon.
type Tick struct {
	// Interval between the starts of two ticks, 50 ms to 24 h.
	Interval time.Duration
	// Deadline of one tick, gather to commit, 10 ms to 10 min.
	Deadline time.Duration
	// FailHoldTicks: for how many ticks after an anomaly the failure echo is held, 2 to 63.
	FailHoldTicks int64
}

// Quarantine says how a quarantine ends.
type Quarantine struct {
	// ClearTicks: clean ticks in a row that end an auto quarantine, 1 to 100000.
	ClearTicks int64
	// Release is auto or manual.
	Release Release
}

// Engine says what runs the specs.
type Engine struct {
	Type EngineType
	// FileProtocol: one process of the binary a tick, on files; else one a spec, over pipes.
	FileProtocol bool
	// KernelOnly: the binary runs the kernel alone, the embedded engine the rest.
	KernelOnly bool
	// StartDeadline of the binary, 1 s to 2 min.
	StartDeadline time.Duration
	// BinaryField and RootField are the user's names for Paths.TauBin and Paths.TauRoot, for errors.
	BinaryField, RootField string
}

// Paths of files and folders. TauBin may be empty or not there; the kernel's folders, DataDir and
// LedgerDir are created where missing.
type Paths struct {
	TauBin, TauRoot, KernelSpec, KernelInputs, KernelOutputs, SpecsRoot, DataDir, LedgerDir string
}

// Economics is the size and the costs of a trade. Bps are basis points of a notional, 0 to 5000
// unless said otherwise.
type Economics struct {
	FeeBpsBuy, FeeBpsSell, SlippageBpsLimit int64
	// GasUnitCost of one order, in quote units, at least 0.
	GasUnitCost fixed.Value
	// TradeQty of one buy, in base units, above 0.
	TradeQty fixed.Value
	// MinProfit that selling everything now must exceed, in quote units.
	MinProfit fixed.Value
	// BurnShareBps of a realised profit is burned, 0 to 10000.
	BurnShareBps int64
}

// Signal turns prices into the market bits of the kernel; windows are in ticks, 1 to 1024.
type Signal struct {
	BandWindow int64
	// BandBps below the mean, -5000 to 5000.
	BandBps int64
	// TargetBps above the entry price, 0 to 100000.
	TargetBps int64
	// TrendWindow may be 0: the trend is always up.
	TrendWindow  int64
	VolumeWindow int64
	// MinVolume may be 0: volume is always high.
	MinVolume fixed.Value
}

// Strategy is a strategy of the user's own: Exec, HTTP or Inbox. With none of them the built-in
// signal decides.
type Strategy struct {
	// Exec is a program and its arguments, and Dir the folder that it runs in.
	Exec []string
	Dir  string
	// HTTP is the URL that a question is posted to, with the token of HTTPToken if there is one.
	HTTP      string
	HTTPToken credential.File
	// Inbox takes pushed proposals.
	Inbox *Inbox
	// Every so many ticks it is asked, for at most Timeout.
	Every   int64
	Timeout time.Duration
	// History is how many of the last bars the first question has.
	History int64
	// SilentTicks: after so many questions in a row without an answer, what is held is sold; 0:
	// never.
	SilentTicks int64
}

// Inbox takes pushed proposals at the address Listen, from those who have the token.
type Inbox struct {
	Listen string
	Token  credential.File
}

// Kind returns "exec", "http", "inbox", or "" for the built-in signal.
func (s Strategy) Kind() string {
	switch {
	case len(s.Exec) > 0:
		return "exec"
	case s.HTTP != "":
		return "http"
	case s.Inbox != nil:
		return "inbox"
	}
	return ""
}

// Cooldown blocks entries after a sell.
type Cooldown struct {
	Enabled bool
	// Ticks after a sell, 0 to 1023.
	Ticks int64
}

// Risk limits the position.
type Risk struct {
	// MaxPositionTicks since the fill, 1 to 1000000.
	MaxPositionTicks int64
	// MaxPositionQty in base units, above 0.
	MaxPositionQty fixed.Value
	// MaxDrawdownBps from the peak of equity, 1 to 10000.
	MaxDrawdownBps int64
	// MaxTripsPerDay is how many positions may be opened in a day of UTC; 0: no limit.
	MaxTripsPerDay int64
	// MaxDailyLossBps from the equity with which the day of UTC began; 0: no limit.
	MaxDailyLossBps int64
	// The stops, in basis points; 0: off.
	StopLossBps, TrailingStopBps, TakeProfitBps int64
	// EmergencySlippageBps is the limit of a forced exit, 0 to 5000.
	EmergencySlippageBps int64
}

// Ledger keeps the record of every tick.
type Ledger struct {
	// SnapshotTicks between two snapshots, 10 to 1000000.
	SnapshotTicks int64
	// SegmentBytes after which a segment is sealed, 64 KiB to 1 GiB.
	SegmentBytes int64
	// Retention: sealed segments whose records are all older may go, 1 h to 10 years; 0 keeps
	// everything.
	Retention time.Duration
	// Anchor is the file with a checkpoint that is kept outside the ledger: only what it covers
	// goes. Empty with a Retention of 0.
	Anchor string
}

// Report says how the daemon reports, and how it holds its Lease.
type Report struct {
	// Interval between two reports, 1 s to 5 min, at most half of LeaseDuration.
	Interval time.Duration
	// LeaseDuration, 5 s to 10 min, at least four tick deadlines: two tries of an exit must fit
	// into half of it.
	LeaseDuration time.Duration
	OnLeaseRisk   LeaseRisk
	// Listen is the address of the HTTP server.
	Listen string
}

// Notify is the service that news are posted to.
type Notify struct {
	// Secret has the keys that URL and Headers ask for as $(KEY).
	Secret  credential.Dir
	URL     string
	Headers map[string]string
}

// Log is the daemon's log.
type Log struct {
	// Level is debug, info, warn or error.
	Level string
}

// Given reports whether the file sets a key, such as "paths.kernel_spec".
func (c *Config) Given(key string) bool { return c.given[key] }
