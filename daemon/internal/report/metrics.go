package report

import (
	"math"
	"net/http"
	"runtime"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Metrics counts events in the loop. The current state (tick, health, position) is read from the
// Snapshot at each scrape. All methods are safe for concurrent use.
type Metrics struct {
	registry    *prometheus.Registry
	ticks       prometheus.Counter
	unhealthy   prometheus.Counter
	anomalies   *prometheus.CounterVec
	tickSeconds prometheus.Histogram
	guards      prometheus.Histogram
	commit      prometheus.Histogram
	quarantines *prometheus.CounterVec
	orders      *prometheus.CounterVec
	sources     *prometheus.CounterVec
	turnover    prometheus.Counter
	guesses     prometheus.Counter
	mcpRefused  *prometheus.CounterVec
}

// Tick counts one tick and the time it took, without the wait before it.
func (m *Metrics) Tick(took time.Duration, healthy bool) {
	m.ticks.Inc()
	if !healthy {
		m.unhealthy.Inc()
	}
	m.tickSeconds.Observe(took.Seconds())
}

// Anomaly counts an anomaly or a warning by its code.
func (m *Metrics) Anomaly(code string) { m.anomalies.WithLabelValues(code).Inc() }

// LedgerCommit counts one durable commit and the time it took.
func (m *Metrics) LedgerCommit(took time.Duration) { m.commit.Observe(took.Seconds()) }

// Quarantine counts a quarantine that begins, by its reason code.
func (m *Metrics) Quarantine(reason string) { m.quarantines.WithLabelValues(reason).Inc() }

// Order counts an order by side, buy or sell, and result, such as filled, rejected or ambiguous.
func (m *Metrics) Order(side, result string) { m.orders.WithLabelValues(side, result).Inc() }

// Fill adds the value of a buy's or a sell's fill to the turnover.
func (m *Metrics) Fill(f core.Fill) {
	const scale = float64(fixed.Scale)
	m.turnover.Add(max(float64(f.Qty)/scale*float64(f.Price)/scale, 0))
}

// InboxUnauthorized counts a request to the inbox with a missing or invalid token.
func (m *Metrics) InboxUnauthorized() { m.guesses.Inc() }

// MCPRefused counts a request to the MCP endpoint that had the token, and was refused.
func (m *Metrics) MCPRefused(reason string) { m.mcpRefused.WithLabelValues(reason).Inc() }

// SourceFailed counts a tick at which a source had no price, by the code of its guard.Quote.Err.
func (m *Metrics) SourceFailed(source, quoteErr string) {
	code, _ := guard.SplitError(quoteErr)
	m.sources.WithLabelValues(source, code).Inc()
}

func metricsHandler(registry *prometheus.Registry) http.Handler {
	process := prometheus.NewRegistry()
	process.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return promhttp.HandlerFor(prometheus.Gatherers{registry, process}, promhttp.HandlerOpts{
		// Each scrape costs memory. Three are enough for two scrapers and a manual request.
		MaxRequestsInFlight: 3,
		Timeout:             5 * time.Second,
	})
}

// AllMetrics returns a registry with every metric that a daemon can export. docs/reference/metrics.md is
// generated from it.
func AllMetrics() *prometheus.Registry {
	return newMetrics(&Server{}, &Options{DroppedLogLines: func() uint64 { return 0 }}).registry
}

func newMetrics(s *Server, o *Options) *Metrics {
	m := &Metrics{
		registry: prometheus.NewRegistry(),
		ticks: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "taud_ticks_total",
			Help: "Ticks since this process started.",
		}),
		unhealthy: prometheus.NewCounter(prometheus.CounterOpts{Name: "taud_unhealthy_ticks_total",
			Help: "Ticks that had a fault, or at which too few price sources agreed."}),
		anomalies: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "taud_anomalies_total",
			Help: "Serious faults (anomalies) and minor faults (warnings), by their reason code."}, []string{"code"}),
		tickSeconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "taud_tick_seconds", Help: "Time a tick took, from reading prices to recording the decision.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 15), // 0.5 ms to 8 s
		}),
		guards: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "taud_guards_seconds", Help: "Time a tick took to compute its guards.",
			Buckets: []float64{0.00001, 0.0001, 0.001, 0.01},
		}),
		commit: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "taud_ledger_commit_seconds", Help: "Time it took to write a ledger record safely to disk.",
			Buckets: prometheus.ExponentialBuckets(0.00005, 2, 16), // 50 us to 1.6 s
		}),
		quarantines: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "taud_quarantines_total",
			Help: "Quarantines begun, by the reason code of the fault that began each."}, []string{"reason"}),
		orders: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "taud_orders_total",
			Help: "Orders, by side and result.",
		},
			[]string{"side", "result"}),
		turnover: prometheus.NewCounter(prometheus.CounterOpts{Name: "taud_turnover_quote_total",
			Help: "Value of all buys and sells that were filled, in quote units."}),
		guesses: prometheus.NewCounter(prometheus.CounterOpts{Name: "taud_inbox_unauthorized_total",
			Help: "Requests to the endpoint for webhooks and AI clients that had no valid token."}),
		mcpRefused: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "taud_mcp_refused_total",
			Help: "Requests of AI clients to /mcp that had the token and were refused, by reason.",
		}, []string{"reason"}),
		sources: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "taud_oracle_source_failures_total",
			Help: "Ticks at which a source had no price, by the code of its reason.",
		}, []string{"source", "code"}),
	}
	build := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "taud_build_info", Help: "Always 1; the labels identify the build.",
		ConstLabels: prometheus.Labels{"version": o.Version, "goversion": runtime.Version()},
	})
	build.Set(1)
	interval := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "taud_tick_interval_seconds",
		Help: "Configured time between two ticks.",
	})
	interval.Set(o.Interval.Seconds())
	if o.DroppedLogLines != nil {
		m.registry.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "taud_log_lines_dropped_total", Help: "Log lines that were lost, because nothing read the log.",
		}, func() float64 { return float64(o.DroppedLogLines()) }))
	}
	// Prometheus sees a counter's first increment only if the counter starts at 0.
	for _, code := range o.Anomalies {
		m.anomalies.WithLabelValues(code)
		m.quarantines.WithLabelValues(code)
	}
	for _, reason := range o.MCPRefusals {
		m.mcpRefused.WithLabelValues(reason)
	}
	for _, side := range o.Sides {
		for _, result := range o.Results {
			m.orders.WithLabelValues(side, result)
		}
	}
	m.registry.MustRegister(interval, m.unhealthy, m.anomalies, m.ticks, m.guards, m.mcpRefused,
		m.tickSeconds, m.commit, m.quarantines, m.orders, m.sources, m.turnover, m.guesses, build, (*gauges)(s))
	return m
}

// gauges collects the Server's current state.
type gauges Server

var (
	tickedDesc = desc("taud_last_tick_timestamp_seconds",
		"When the last tick of this process ended, as a Unix time.")
	haltedDesc      = desc("taud_halted", "1 while the daemon is halted, so that it neither buys nor sells.", "reason")
	exitPendingDesc = desc("taud_exit_pending",
		"1 while the agent has decided to sell its position, but has not sold all of it yet.")
	unresolvedDesc = desc("taud_unresolved_order_age_seconds",
		"How long the agent has waited for the exchange to say how an order ended. A transaction that only "+
			"waits for blocks is left out.", "id", "side")
	stopConfirmedDesc = desc("taud_exchange_stop_confirmed_timestamp_seconds",
		"When the exchange last confirmed that the agent's stop order is in place, as a Unix time.")
	tickDesc   = desc("taud_tick", "Number of the last tick in this ledger.")
	healthDesc = desc("taud_health",
		"1 if the agent is healthy: at the last tick, enough price sources agreed and no fault blocked buys. It is "+
			"also 0 while the agent has a problem, or a quarantine waits for you.")
	problemDesc = desc("taud_problem_since_timestamp_seconds",
		"When each current problem began, as a Unix time. needs_fix is true if you must correct something, and "+
			"endangers is true if the position may not be sold in time.",
		"code", "needs_fix", "endangers")
	cannotSellDesc = desc("taud_cannot_sell",
		"1 while a problem, or a fault of the last tick, would keep the agent from selling. A slow exchange and "+
			"missing prices do not count.")
	quarantineDesc = desc("taud_quarantine", "1 while the agent is quarantined and does not buy.")
	causeDesc      = desc("taud_quarantine_cause",
		"1 while the agent is quarantined, with the cause in the labels. If a spec caused the quarantine, they also "+
			"name that spec and the safety rule that failed.",
		"reason", "spec", "invariant")
	manualDesc  = desc("taud_quarantine_manual", "1 while a quarantine needs a manual release.")
	anomalyDesc = desc("taud_last_tick_anomaly",
		"1 for each fault that the last tick had, by its reason code.", "code")
	diskDesc = desc("taud_disk_low",
		"1 while the free space of the ledger's disk is below the warning threshold, or can't be read.")
	preflightDesc = desc("taud_preflight",
		"1 for the state of a Live agent's check of its API key, fees and balance. The states Pending and Failed "+
			"block buys.", "state")
	killSwitchDesc = desc("taud_policy_kill_switch",
		"1 while the RiskPolicy's kill switch is engaged, by mode: Pause or Flatten.", "mode")
	policyDesc = desc("taud_policy",
		"1 for the result of checking the agent against its RiskPolicy. The results Violated, Required and "+
			"Unreadable block buys.", "verdict")
	freshDesc  = desc("taud_oracle_fresh", "1 if enough price sources agreed on a recent price at the last tick.")
	sourceDesc = desc("taud_oracle_source_ok",
		"1 if the source's price was fresh and usable at the last tick.", "source")
	streamedDesc = desc("taud_oracle_source_streamed",
		"1 if the source's price at the last tick came over a WebSocket, and not from polling.", "source")
	priceDesc = desc("taud_oracle_source_price",
		"Price that the source gave at the last tick, in quote units.", "source")
	confidenceDesc = desc("taud_oracle_source_confidence",
		"Confidence interval that the source reports for its price, in quote units.", "source")
	ageDesc = desc("taud_oracle_source_age_seconds",
		"Age of the source's price at the last tick, by its publish time.", "source")
	skewDesc = desc("taud_oracle_source_clock_ahead_seconds",
		"How far the price source's clock is known to be ahead of the daemon's clock.", "source")
	positionDesc    = desc("taud_position_base", "Position in base units.")
	realizedPnLDesc = desc("taud_realized_pnl_quote",
		"Profit or loss of all sales since the ledger's start, after all costs, in quote units.")
	equityDesc = desc("taud_equity_quote", "The agent's cash plus the current value of its position, in quote "+
		"units.")
	capitalDesc  = desc("taud_capital_quote", "Configured capital, in quote units.")
	exposureDesc = desc("taud_position_quote", "Value of the position at the latest price, in quote units.")
	markedDesc   = desc("taud_position_mark_timestamp_seconds",
		"When the daemon read the price at which it values the position, as a Unix time. It is 0 if that was before "+
			"the daemon's start.")
	pnlTodayDesc = desc("taud_pnl_today_quote",
		"Profit or loss since 00:00 UTC, including the open position and all costs, in quote units.")
	lossLimitDesc = desc("taud_loss_limit_quote",
		"The configured risk.maxLossPerDay (limit=day) and risk.maxTotalLoss (limit=total), in quote units.", "limit")
	lossDesc = desc("taud_loss_quote",
		"How much of the daily (limit=day) and the total loss limit (limit=total) is used, in quote units. A loss "+
			"counts once the coins are sold.", "limit")
	lossReachedDesc = desc("taud_loss_limit_reached",
		"1 while too little is left of the daily or the total loss limit for another buy.", "limit")
	reservedDesc = desc("taud_loss_reserved_quote",
		"The worst loss that the agent has planned for on its open position, in quote units. If the price jumps past "+
			"the stop, the real loss can be larger.")
	leftDesc = desc("taud_loss_left_quote",
		"What is left of the daily or the total loss limit, whichever is less, in quote units. Past losses and the "+
			"planned worst loss of the open position are both deducted.")
	roomBackDesc = desc("taud_loss_room_back_timestamp_seconds",
		"When earlier losses stop counting towards the daily loss limit, as a Unix time. It is absent if waiting "+
			"would free nothing.")
	recordsDesc = desc("taud_ledger_records",
		"Records in the ledger. If the ledger has an archive, only the records copied there count.")
	archivePendingDesc = desc("taud_archive_pending_records", "Ledger records that are not yet copied to the archive.")
	archiveLagDesc     = desc("taud_archive_lag_seconds",
		"Age of the oldest ledger record that is not yet copied to the archive. Up to 60 s is normal.")
	marginDesc = desc("taud_lease_margin_seconds",
		"How much longer the daemon may trade without renewing its Lease, a Kubernetes lock. It is 0 while the "+
			"daemon waits for the Lease, and +Inf outside Kubernetes.")
	ruleBlockedDesc = desc("taud_rule_blocked_buys_total",
		"Buy signals that one of your rules has blocked. A signal counts once, however many ticks it lasts, and "+
			"not while a cooldown, a quarantine or a limit blocks it anyway.", "rule")
	ruleSalesDesc  = desc("taud_rule_sales_total", "Positions that one of your rules has sold.", "rule")
	ruleActiveDesc = desc("taud_rule_active",
		"1 if one of your rules forbade buys at the last tick, with or without a buy signal.", "rule")
	epochDesc = desc("taud_epoch",
		"A number that rises each time a daemon acquires this agent's Lease, the lock that lets it trade.")
)

func desc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc(name, help, labels, nil)
}

// Describe implements prometheus.Collector.
func (g *gauges) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		tickedDesc, haltedDesc, exitPendingDesc, unresolvedDesc, manualDesc, anomalyDesc, diskDesc, preflightDesc,
		killSwitchDesc, policyDesc, tickDesc, healthDesc, quarantineDesc, freshDesc, sourceDesc, priceDesc,
		confidenceDesc, ageDesc, skewDesc, positionDesc, realizedPnLDesc, streamedDesc, equityDesc, capitalDesc,
		exposureDesc, pnlTodayDesc, lossLimitDesc, lossDesc, lossReachedDesc, reservedDesc, leftDesc, roomBackDesc,
		recordsDesc, marginDesc, epochDesc, stopConfirmedDesc, archivePendingDesc, archiveLagDesc, markedDesc,
		causeDesc, problemDesc, cannotSellDesc, ruleBlockedDesc, ruleSalesDesc, ruleActiveDesc,
	} {
		ch <- d
	}
}

// Collect implements prometheus.Collector. It omits unknown values, because a zero would look like
// a value.
func (g *gauges) Collect(ch chan<- prometheus.Metric) {
	s := (*Server)(g)
	set := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	decimal := func(d *prometheus.Desc, text string, labels ...string) {
		if v, err := strconv.ParseFloat(text, 64); err == nil {
			set(d, v, labels...)
		}
	}
	seconds := func(d *prometheus.Desc, ms *int64, labels ...string) {
		if ms != nil {
			set(d, float64(*ms)/1000, labels...)
		}
	}
	if f := s.loadFence(); f != nil {
		margin := f.Margin().Seconds()
		if f.Margin() == math.MaxInt64 {
			margin = math.Inf(1)
		}
		set(marginDesc, margin)
		set(epochDesc, float64(f.Epoch()))
	} else {
		set(marginDesc, 0)
	}
	st := s.state.Load()
	if st == nil {
		return
	}
	r := st.Report
	halted := r.Phase == v1alpha1.PhaseHalted
	if halted {
		set(haltedDesc, 1, r.Reason)
	} else {
		set(haltedDesc, 0, "")
		set(tickedDesc, float64(st.ticked.UnixMilli())/1000)
	}
	set(exitPendingDesc, bit(r.Position.ExitPending))
	if o := r.UnresolvedOrder; o != nil && !o.Progresses() { // Confirmations can take longer than its alert allows.
		set(unresolvedDesc, max(time.Since(o.Since.Time), 0).Seconds(), o.ID, o.Side)
	}
	if at := r.Position.StopConfirmTime; !at.IsZero() {
		set(stopConfirmedDesc, float64(at.Unix()))
	}
	if r.Position.Cost != "" {
		set(markedDesc, float64(max(r.Position.MarkTime.Unix(), 0)))
	}
	if a := r.Archive; a != nil && !halted {
		lag := 0.0
		if a.PendingRecords > 0 {
			lag = max(time.Since(a.PendingSince.Time), 0).Seconds()
		}
		set(archivePendingDesc, float64(a.PendingRecords))
		set(archiveLagDesc, lag)
	}
	set(tickDesc, float64(r.Tick))
	set(healthDesc, bit(r.Healthy && len(r.Problems) == 0))
	for _, p := range r.Problems {
		set(problemDesc, float64(p.Since.Unix()),
			p.Code, strconv.FormatBool(p.NeedsFix), strconv.FormatBool(p.Endangers))
	}
	set(cannotSellDesc, bit(cannotSell(r.Problems, st.Anomalies)))
	set(quarantineDesc, bit(r.Quarantine.Active))
	if q := r.Quarantine; q.Active {
		set(causeDesc, 1, q.Reason, q.Spec, q.Invariant)
	}
	set(manualDesc, bit(r.Quarantine.Release == v1alpha1.ReleaseManual))
	for _, code := range slices.Compact(slices.Sorted(slices.Values(st.Anomalies))) {
		set(anomalyDesc, 1, code)
	}
	set(diskDesc, bit(st.DiskLow))
	if r.Preflight != "" {
		set(preflightDesc, 1, string(r.Preflight))
	}
	if p := r.Policy; p != nil && !halted { // a halt's report is only the last known state
		set(policyDesc, 1, string(p.Verdict))
		if p.KillSwitch != "" {
			set(killSwitchDesc, 1, string(p.KillSwitch))
		}
	}
	for _, e := range st.Rules {
		ch <- prometheus.MustNewConstMetric(ruleBlockedDesc, prometheus.CounterValue, float64(e.BlockedBuys), e.Name)
		ch <- prometheus.MustNewConstMetric(ruleSalesDesc, prometheus.CounterValue, float64(e.Sales), e.Name)
		if st.Detail != nil { // it is unknown before the first tick
			set(ruleActiveDesc, bit(e.Active), e.Name)
		}
	}
	set(freshDesc, bit(r.OracleFresh))
	for _, src := range st.Sources {
		set(sourceDesc, bit(src.OK), src.Name)
		set(streamedDesc, bit(src.Streamed), src.Name)
		decimal(priceDesc, src.Price, src.Name)
		decimal(confidenceDesc, src.Confidence, src.Name)
		seconds(ageDesc, src.AgeMillis, src.Name)
		seconds(skewDesc, src.ClockAheadMillis, src.Name)
	}
	// Export a nonzero position even if it is uncertain, because alerts depend on it. Export zero
	// only if it is certain.
	if r.Position.Quantity != "0" || r.KnownQuantity() == "0" {
		decimal(positionDesc, r.Position.Quantity)
		decimal(exposureDesc, r.Position.Value)
	}
	decimal(realizedPnLDesc, r.Position.RealizedPnL)
	decimal(equityDesc, st.Equity)
	decimal(capitalDesc, r.Capital)
	decimal(pnlTodayDesc, r.Position.PnLToday)
	if l := r.Losses; l != nil && l.Left != v1alpha1.Unlimited {
		decimal(lossLimitDesc, l.MaxLossPerDay, "day")
		decimal(lossLimitDesc, l.MaxTotalLoss, "total")
		decimal(lossDesc, l.LostInDay, "day")
		decimal(lossDesc, l.LostInTotal, "total")
		set(lossReachedDesc, bit(r.HasBlock(string(reason.MaxDailyLoss))), "day")
		set(lossReachedDesc, bit(r.HasBlock(string(reason.MaxTotalLoss))), "total")
		decimal(reservedDesc, l.Reserved)
		decimal(leftDesc, l.Left)
		if !l.RoomBack.IsZero() {
			set(roomBackDesc, float64(l.RoomBack.Unix()))
		}
	}
	if r.Ledger != nil {
		set(recordsDesc, float64(r.Ledger.Size))
	}
}

func bit(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// cannotSell reports whether the catalog pages for one of the problems, or for one of a tick's anomalies.
func cannotSell(problems []v1alpha1.Problem, anomalies []string) bool {
	pages := func(code string) bool { return fault.Of(code).Pages() }
	return slices.ContainsFunc(anomalies, pages) ||
		slices.ContainsFunc(problems, func(p v1alpha1.Problem) bool { return pages(p.Code) })
}
