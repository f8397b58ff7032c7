package agentspec

import (
	"cmp"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
)

// Bounds of the derived values.
const (
	shortestDeadline = time.Second
	usualDeadline    = 5 * time.Second
	// chainDeadline is longer than usual, because an order on a chain takes several requests.
	chainDeadline = 30 * time.Second
	shortestLease = 30 * time.Second
	// soleGuardLease is a sole guard's default lease duration: longer than a control plane upgrade,
	// so that it can still sell during one.
	soleGuardLease = 5 * time.Minute
	longestLease   = 10 * time.Minute
	longestAge     = 24 * time.Hour
)

// paperCapital is the default of economics.capital. Mode Live has none.
const paperCapital = "100000"

// StrategyPort is the port where the pod of spec.strategy.program listens.
const StrategyPort = 8082

// EnvStrategyAddress is the variable in which the operator names the HOST:PORT of that pod's Service.
const EnvStrategyAddress = "TAUD_STRATEGY_ADDRESS"

// Values holds the optional fields of a spec whose defaults depend on other fields. Its JSON has the
// same paths as the spec.
type Values struct {
	Tick struct {
		Deadline v1alpha1.Duration `json:"deadline"`
	} `json:"tick"`
	Lease struct {
		Duration v1alpha1.Duration `json:"duration"`
	} `json:"lease"`
	Oracle struct {
		MinQuorum  int32             `json:"minQuorum"`
		MaxAgeHeld v1alpha1.Duration `json:"maxAgeHeld"`
	} `json:"oracle"`
	Risk struct {
		MaxPositionQuantity v1alpha1.Decimal `json:"maxPositionQuantity,omitempty"`
		MaxPositionTicks    HoldingLimit     `json:"maxPositionTicks"`
		CooldownTicks       int32            `json:"cooldownTicks"`
		MaxDrawdownBps      int32            `json:"maxDrawdownBps"`
		ExchangeStop        bool             `json:"exchangeStop"`
	} `json:"risk"`
	Economics struct {
		Capital          v1alpha1.Decimal `json:"capital"`
		FeeBpsBuy        int32            `json:"feeBpsBuy"`
		FeeBpsSell       int32            `json:"feeBpsSell"`
		SlippageBpsLimit int32            `json:"slippageBpsLimit"`
	} `json:"economics"`
	Strategy struct {
		Candles v1alpha1.CandleSource `json:"candles,omitempty"`
	} `json:"strategy,omitzero"`
}

// Effective returns the values that apply to a spec. It is the only place that derives them.
func Effective(s *v1alpha1.TauDaemonSpec) (e Values) {
	e.Tick.Deadline = cmp.Or(s.Tick.Deadline, text(deadline(s)))
	e.Oracle.MinQuorum = ptr.Deref(s.Oracle.MinQuorum, sourceCount(s)/2+1)
	e.Economics.Capital = cmp.Or(s.Economics.Capital, paperCapital)
	fee, slippage := defaultCosts(s)
	e.Economics.FeeBpsBuy = ptr.Deref(s.Economics.FeeBpsBuy, fee)
	e.Economics.FeeBpsSell = ptr.Deref(s.Economics.FeeBpsSell, fee)
	e.Economics.SlippageBpsLimit = ptr.Deref(s.Economics.SlippageBpsLimit, slippage)
	e.Risk.MaxPositionQuantity = cmp.Or(s.Risk.MaxPositionQuantity, s.Economics.TradeQuantity)
	e.Strategy.Candles = candles(s)
	var grace time.Duration
	ticks := int32(12)
	drawdown := int32(200)
	if OwnStrategy(s) {
		// A user's strategy manages its own exits, so its default limits are looser.
		grace = min(5*s.Oracle.MaxAge.Value(), longestAge)
		ticks = NoHoldingLimit
		drawdown = 1000
	}
	e.Oracle.MaxAgeHeld = cmp.Or(s.Oracle.MaxAgeHeld, text(grace))
	interval := s.Tick.Interval.Value()
	ticks = ptr.Deref(s.Risk.MaxPositionTicks, ticks)
	e.Risk.MaxPositionTicks = HoldingLimit(Ticks(s.Risk.MaxHoldingTime, interval, ticks))
	e.Risk.CooldownTicks = Ticks(s.Risk.Cooldown, interval, ptr.Deref(s.Risk.CooldownTicks, defaultCooldownTicks))
	e.Risk.MaxDrawdownBps = ptr.Deref(s.Risk.MaxDrawdownBps, drawdown)
	e.Risk.ExchangeStop = ptr.Deref(s.Risk.ExchangeStop, s.Venue.Exchange() != nil)
	lease := ReportLife(longestLease, e.Tick.Deadline.Value())
	if s.Mode == v1alpha1.ModeLive && !e.Risk.ExchangeStop {
		lease = max(lease, soleGuardLease)
	}
	e.Lease.Duration = cmp.Or(s.Lease.Duration, text(lease))
	return e
}

// defaultCosts returns the default fee and slippage limit at the spec's venue, in basis points. An
// exchange's fee is that of its lowest tier, and its price often differs from that of the sources.
func defaultCosts(s *v1alpha1.TauDaemonSpec) (fee, slippage int32) {
	switch v := &s.Venue; {
	case v.Kraken != nil:
		return 80, 50
	case v.Binance != nil && s.Mode == v1alpha1.ModeLive: // A lower fee would make real buys larger.
		return 30, 50
	case v.Binance != nil:
		return 10, 50
	}
	return 30, 10
}

// SlippageFollowsPolicy reports whether the slippage limit is the default of an exchange. A RiskPolicy
// that allows less lowers that default, and the agent complies.
func SlippageFollowsPolicy(s *v1alpha1.TauDaemonSpec) bool {
	return s.Economics.SlippageBpsLimit == nil && s.Venue.Exchange() != nil
}

// OutlastsOutages reports whether a position with an exchange stop is kept however long the oracle
// has no quorum.
func OutlastsOutages(s *v1alpha1.TauDaemonSpec) bool {
	return OwnStrategy(s) && s.Oracle.MaxAgeHeld == "" && ptr.Deref(s.Risk.ExchangeStop, s.Venue.Exchange() != nil)
}

// ReportLife returns how long a healthy daemon with that lease duration and tick deadline can go
// without reporting. Failure detection uses this value. So a longer Lease delays no alarm, and only
// lets the daemon keep selling for longer without a renewal.
func ReportLife(lease, deadline time.Duration) time.Duration {
	return min(max(4*deadline, shortestLease), lease)
}

// sourceCount returns the number of price sources. Without any, a simulated one is used.
func sourceCount(s *v1alpha1.TauDaemonSpec) int32 {
	return int32(max(len(s.Oracle.Exchanges)+len(s.Oracle.Sources), 1))
}

// deadline returns the default of tick.deadline. The venue counts in mode Paper too, so that a dry
// run has the timing of the live agent.
func deadline(s *v1alpha1.TauDaemonSpec) time.Duration {
	d := min(max(s.Tick.Interval.Value(), shortestDeadline), usualDeadline)
	switch {
	case s.Venue.Exchange() != nil:
		d = usualDeadline
	case s.Venue.UniswapV2 != nil:
		d = chainDeadline
	}
	if t := s.Engine.Tau; t != nil {
		return max(d, ShortestTick(t.Protocol == v1alpha1.ProtocolFile, t.Runs == v1alpha1.RunsKernel))
	}
	return d
}

// ShortestTick returns the shortest interval and deadline at which the Tau binary gives verdicts.
// Each is about twice the slowest measurement in docs/trust/tau-binary.md. A CEL rule of the TauDaemon
// resource has the same values.
func ShortestTick(fileProtocol, kernelOnly bool) time.Duration {
	switch {
	case fileProtocol && kernelOnly:
		return 5 * time.Second
	case fileProtocol:
		return 30 * time.Second
	case kernelOnly:
		return 200 * time.Millisecond
	}
	return time.Second
}

// OwnStrategy reports whether the strategy is the user's own, and not the built-in signal.
func OwnStrategy(s *v1alpha1.TauDaemonSpec) bool {
	return s.Strategy != nil && s.Strategy.Signal == nil
}

// Strategy returns spec.strategy, or the built-in signal if that is absent. The CRD cannot supply
// this default: a later server-side apply would add its strategy next to the defaulted signal. A
// test keeps the values equal to those of "signal: {}".
func Strategy(s *v1alpha1.TauDaemonSpec) *v1alpha1.StrategySpec {
	if s.Strategy != nil {
		return s.Strategy
	}
	return &v1alpha1.StrategySpec{Every: 1, Signal: &v1alpha1.SignalStrategy{
		BandWindow:   20,
		BandBps:      new(int32(50)),
		TargetBps:    new(int32(100)),
		TrendWindow:  new(int32(1)),
		VolumeWindow: 1,
		MinVolume:    "0",
	}}
}

// text formats a duration without trailing zero units: 3m, not 3m0s.
func text(d time.Duration) v1alpha1.Duration {
	short := d.String()
	if strings.HasSuffix(short, "m0s") {
		short = strings.TrimSuffix(short, "0s")
	}
	if strings.HasSuffix(short, "h0m") {
		short = strings.TrimSuffix(short, "0m")
	}
	return v1alpha1.Duration(short)
}

// EnvMemoryLimit is the variable that holds the memory limit of the daemon's container, in bytes. Only a
// pod with a Tau binary has it.
const EnvMemoryLimit = "TAUD_MEMORY_LIMIT"
