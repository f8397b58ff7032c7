package config

import (
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// Config is a validated configuration: what the daemon runs on.
type Config struct {
	// Name of the agent, with its namespace if it has one.
	Name string
	Mode Mode
	// Params holds every setting that affects a decision.
	Params core.Params
	// NewBudget is true if [Machine.NewBudget] names this agent.
	NewBudget bool
	// Portfolio lists the agents of the manifest's file, if it has several.
	Portfolio []agentspec.Identity

	Tick     Tick
	Engine   Engine
	Paths    Paths
	Oracle   Oracle
	Strategy Strategy
	// Hours in which the agent may buy; nil for all.
	Hours  *Hours
	Venue  Venue
	Ledger Ledger
	Report Report
	Log    Log
	Notify Notify

	// Digest is the SHA-256 of agentspec.ForDaemon in lower-case hex. It does not depend on the
	// machine, on the notifications, on the rules, or on the manifest's comments and layout.
	Digest string
	// SpecDigest is the result of [SpecDigest] for the manifest.
	SpecDigest string
	// TauFilesDigest is the result of [TauFilesDigest] for Paths.SpecsRoot, when the rule files were read.
	TauFilesDigest string
	// Resource is the result of agentspec.ForDaemon. It is what is checked against a RiskPolicy.
	Resource *v1alpha1.TauDaemon
	// Spans are the limits that the manifest gives as durations. Params and Resource have them in ticks.
	Spans agentspec.Spans
	// CommandFlags ends a command that the daemon suggests, so that the command finds this agent. It is
	// "", or flags such as " -n prod" or " --config live.yaml".
	CommandFlags string
	// Exchanges are those that the manifest names for prices or candles, the default of CandlesAt first.
	Exchanges []string
	// Written is only for advice on editing the manifest.
	Written Written
	// FreezeAtLimit is Machine.FreezeAtLimit.
	FreezeAtLimit bool
	// Warnings are problems that do not prevent a start, one line each.
	Warnings []string
	// Suspended is spec.suspend, which Resource omits. On a host, such an agent only guards its position.
	Suspended bool
	// BadRules is why spec.risk.rules and the rule files were left out, or nil. Such a configuration
	// must not buy. See manifest.LoadToRun.
	BadRules error
	// Policy is the RiskPolicy in the manifest's file, or nil. BadPolicy is why it is invalid, or
	// nil. The daemon still starts with an invalid or violated policy, because it may have a
	// position to guard: see CheckPolicy.
	Policy    *v1alpha1.RiskPolicy
	BadPolicy error

	origin agentspec.Origin
	// inPod is Machine.Admitted. The paths of a pod mean nothing to the user.
	inPod bool
	// ownLimits are the limits that would apply with a user's strategy. WithoutSignal uses them.
	ownLimits ownLimits
	// market and candleExchange are the defaults of CandlesAt.
	market         v1alpha1.Market
	candleExchange v1alpha1.Exchange
}

// Mode selects whether orders are simulated or real.
type Mode string

const (
	// ModePaper trades on the simulated paper venue only.
	ModePaper Mode = "paper"
	// ModeLive trades on a real venue only, with its credentials, and on prices of a real market
	// only.
	ModeLive Mode = "live"
)

// EngineType selects what runs the specs.
type EngineType string

const (
	// EngineEmbedded is the daemon's own evaluator.
	EngineEmbedded EngineType = "embedded"
	// EngineTau is the Tau binary.
	EngineTau EngineType = "tau"
	// EngineBoth is the Tau binary, shadowed by the embedded engine.
	EngineBoth EngineType = "both"
)

// Tick is the timing of the ticks.
type Tick struct {
	// Interval between the starts of two ticks, 50 ms to 24 h.
	Interval time.Duration
	// Deadline of one tick, gather to commit, 10 ms to 150 s.
	Deadline time.Duration
	// StopCheck is the interval of the stop checks between ticks; 0 for none.
	StopCheck time.Duration
	// Phase spreads the ticks of different agents.
	Phase Phase
}

// StopCheckRecordPause returns how long a holder may go without recording a price. It then records its next
// stop check. An audit expects that record within a minute after the next tick is due, and within four minutes.
func (t *Tick) StopCheckRecordPause() time.Duration {
	const usual = 3 * time.Minute
	latest := min(t.Interval, usual) + 30*time.Second
	return max(min(usual, latest-t.StopCheck), 0)
}

// RecordsPerTick returns how many records a quiet holder writes for each tick: the tick's own, and those of
// its stop checks.
func (t *Tick) RecordsPerTick() uint64 {
	if t.StopCheck == 0 {
		return 1
	}
	return 1 + uint64((t.Interval-1)/max(t.StopCheckRecordPause(), t.StopCheck))
}

// Engine configures what runs the specs.
type Engine struct {
	Type EngineType
	// FileProtocol starts the Tau binary at each tick, with files for I/O. Otherwise each spec has
	// one process, with pipes.
	FileProtocol bool
	// KernelOnly: the binary runs the kernel alone, the embedded engine the rest.
	KernelOnly bool
	// InPod: the binary never runs unconfined, even without credentials, because the pod's volume also
	// holds the agent's live ledgers. Its errors advise only what a manifest can set.
	InPod bool
	// MemoryLimit is Machine.MemoryLimit.
	MemoryLimit int64
	// StartDeadline of the binary, 1 s to 2 min.
	StartDeadline time.Duration
	// BinaryField and RootField are the user's names for Paths.TauBin and Paths.TauRoot, for errors.
	BinaryField, RootField string
}

// SpecsTime returns how much of a tick's deadline is reserved for the specs. That is an eighth, or
// as much as the Tau binary was measured to need.
func (c *Config) SpecsTime() time.Duration {
	share := c.Tick.Deadline / 8
	if e := &c.Engine; e.Type == EngineTau || e.Type == EngineBoth {
		return max(share, agentspec.ShortestTick(e.FileProtocol, e.KernelOnly)*55/100)
	}
	return share
}

// Paths of files and folders.
type Paths struct {
	// TauBin may be empty or missing. If TauRoot is set, TauBin is a path inside it.
	TauBin, TauRoot string
	// KernelSpec and SpecsRoot locate the user's specs. Both are empty for the bundled ones.
	KernelSpec, SpecsRoot string
	// DataRoot is the data folder, which other agents may share. No file of this agent belongs there.
	DataRoot string
	// StateDir holds all that this agent writes. It and LedgerDir are created if they are missing.
	StateDir, LedgerDir string
	// SecretsDir has a folder for each Secret.
	SecretsDir string
}

// Strategy is a strategy of the user's own: Exec, HTTP or Inbox. With none of them the built-in
// signal decides.
type Strategy struct {
	// Exec is a program and its arguments. It works in the folder Dir, with the variables in Env,
	// each as NAME=VALUE.
	Exec, Env []string
	Dir       string
	// Unconfined runs that program without its sandbox.
	Unconfined bool
	// AllowNetwork is Machine.AllowNetwork.
	AllowNetwork bool
	// HTTP is the URL that requests are posted to, with the token in HTTPToken if that is set.
	HTTP      string
	HTTPToken credential.File
	// Image is the container that serves HTTP in a pod, or "".
	Image string
	// Inbox receives pushed proposals.
	Inbox *Inbox
	// Every is the number of ticks between two requests, and Timeout bounds each request.
	Every   int64
	Timeout time.Duration
	// History is the number of recent bars in the first request.
	History int64
	// Candles is the source of the bars; nil if they are sampled from the prices of the ticks.
	Candles *CandleSource
	// Series are the further candles that the strategy reads. They need Candles.
	Series []Series
}

// Inbox receives pushed proposals at the address Listen, or at one that the daemon chooses if that
// is empty. Each must carry the token.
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
		return core.Inbox
	}
	return ""
}

// Ledger keeps the record of every tick.
type Ledger struct {
	// Archive is the folder of the archive's Secret, or "".
	Archive credential.Dir
	// SnapshotTicks between two snapshots.
	SnapshotTicks int64
	// SegmentBytes after which a segment is sealed, 64 KiB to 1 GiB.
	SegmentBytes int64
	// Retention is the age after which sealed segments that an anchor covers may be deleted, 1 h to
	// 10 years; 0 keeps everything.
	Retention time.Duration
}

// Report configures how the daemon reports, and how it holds its Lease.
type Report struct {
	// Interval between two reports: a third of LeaseDuration, and at most 10 s.
	Interval time.Duration
	// LeaseDuration, 5 s to 10 min, at least four tick deadlines: two tries of an exit must fit
	// into half of it.
	LeaseDuration time.Duration
	// Listen is the address of the HTTP server.
	Listen string
}

// Log is the daemon's log.
type Log struct {
	// Level is debug, info, warn or error.
	Level string
}

// Identity returns the agent's name, mode and market.
func (c *Config) Identity() agentspec.Identity { return agentspec.IdentityOf(c.Resource) }

// FileSets reports whether the user's file has a field such as spec.risk.cooldown. It is false in a
// pod, whose file also has the defaults.
func (c *Config) FileSets(field string) bool { return c.origin.Lines[field] > 0 }
