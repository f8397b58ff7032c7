package report

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/explain/status"
	"github.com/taudaemon/taudaemon/daemon/internal/lease"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/preflight"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

// Options configure Listen.
type Options struct {
	// Listen is the TCP address, such as ":8080".
	Listen string
	// Mount, if set, is a path on a shared port to serve on instead of Listen.
	Mount *httpx.Mount
	// Name, Mode and Market are copied into Status.
	Name, Mode, Market string
	// SimulatedPrices is copied into Status too.
	SimulatedPrices bool
	// CommandFlags is copied into Status.
	CommandFlags string
	// AgentID is the one value of httpx.AgentHeader that is served.
	AgentID string
	// MayRead is as for [RequireLink].
	MayRead func(*http.Request) bool
	// Interval is the tick interval, and Deadline the tick's deadline.
	Interval, Deadline time.Duration
	// DroppedLogLines counts the lines that the log has lost. It may be nil.
	DroppedLogLines func() uint64
	// Version is the program's version, for taud_build_info.
	Version string
	// Anomalies are the codes that may be counted.
	Anomalies []string
	// Sides and Results are those that an order may have.
	Sides, Results []string
	// MCPRefusals are the reasons for which a request over MCP may be refused.
	MCPRefusals []string
	// Log receives the server's own errors. The zero Logger discards.
	Log logr.Logger
}

// Server serves the daemon's HTTP endpoints. All methods are safe for concurrent use.
type Server struct {
	// refusedSignal is the argument of the last NoteSignal, or nil.
	refusedSignal atomic.Pointer[string]
	// unreportedRefusal is the last refusal, until a report has listed it.
	unreportedRefusal atomic.Pointer[string]

	http     *http.Server
	mux      *http.ServeMux
	listener *httpx.Listener
	limit    time.Duration
	metrics  *Metrics
	mount    *httpx.Mount

	name, mode, market string
	commandFlags       string
	simulated          bool

	state     atomic.Pointer[state]
	fence     atomic.Pointer[lease.Fence]
	waiting   atomic.Pointer[string]
	recovered atomic.Pointer[Recovered]
	inbox     atomic.Pointer[httpx.Listener]
	// polled has the name of each source whose stream was down at its last reading.
	polled sync.Map
}

// shutdownTime is how long Serve lets requests finish.
const shutdownTime = 3 * time.Second

// Listen binds the address. It fails for a malformed one. If it is busy, Serve keeps trying.
func Listen(o Options) (*Server, error) {
	l, err := o.listener()
	if err != nil {
		return nil, fmt.Errorf("--listen: expected an address such as \":8080\", found %q: %w", o.Listen, err)
	}
	if o.Log.GetSink() == nil {
		o.Log = logr.Discard()
	}
	mux := http.NewServeMux()
	s := &Server{
		mux: mux, listener: l, mount: o.Mount, limit: wedgeLimit(o.Deadline),
		name: o.Name, mode: o.Mode, market: o.Market, commandFlags: o.CommandFlags, simulated: o.SimulatedPrices,
	}
	s.metrics = newMetrics(s, &o)

	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) {
		respond(w, s.Hung())
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, r *http.Request) {
		why := notReady(s.state.Load(), s.loadFence(), s.loadWaiting(), time.Now(), s.limit)
		if o.MayRead != nil && !o.MayRead(r) {
			why = withoutHaltMessage(why)
		}
		respond(w, why.String())
	})
	mux.HandleFunc("GET /statusz", s.statusz)
	mux.Handle("GET /metrics", metricsHandler(s.metrics.registry))
	routes := RequireLink(mux, o.MayRead, o.CommandFlags)
	s.http = httpx.NewServer(http.MaxBytesHandler(RequireLocalHost(httpx.OnlyFor(o.AgentID, routes)), 1<<10), o.Log)
	return s, nil
}

func (o *Options) listener() (*httpx.Listener, error) {
	if o.Mount != nil {
		return o.Mount.Listener, nil
	}
	return httpx.Listen(o.Listen, o.Log)
}

// Hung returns why the loop counts as hung, or "". Only a restart of the process helps then.
func (s *Server) Hung() string { return wedged(s.state.Load(), time.Now(), s.limit) }

// Handle registers a handler for a pattern of http.ServeMux. Request contexts are canceled with
// Serve's.
func (s *Server) Handle(pattern string, h http.Handler) { s.mux.Handle(pattern, h) }

// Addr returns the address that the server listens on.
func (s *Server) Addr() net.Addr { return s.listener.Addr() }

// WatchInbox makes NotListening cover the inbox's listener too.
func (s *Server) WatchInbox(l *httpx.Listener) { s.inbox.Store(l) }

// NoteSignal sets the problem SignalRefused for the next reports. An empty refusal ends it, but
// only after one report, so that the owner learns of a lost exit that a valid signal follows at once.
func (s *Server) NoteSignal(refusal string) {
	s.refusedSignal.Store(&refusal)
	if refusal != "" {
		s.unreportedRefusal.Store(&refusal)
	}
}

// takeRefusal returns the check of SignalRefused for one report.
func (s *Server) takeRefusal() check {
	unreported := s.unreportedRefusal.Swap(nil)
	c := check{code: fault.SignalRefused, recurred: unreported != nil}
	if refusal := cmp.Or(unreported, s.refusedSignal.Load()); refusal != nil {
		c.detail = *refusal
	}
	return c
}

// NotListening returns why the server or the inbox can't listen, or "".
func (s *Server) NotListening() string {
	if err := s.listener.Err(); err != nil {
		return "page, probes and metrics: " + err.Error()
	}
	if inbox := s.inbox.Load(); inbox != nil {
		if err := inbox.Err(); err != nil && !errors.Is(err, net.ErrClosed) {
			return "inbox: " + err.Error()
		}
	}
	return ""
}

// Serve handles requests until ctx is done. The address is free when Serve returns, and requests in
// flight may take three seconds more.
func (s *Server) Serve(ctx context.Context) error {
	if s.mount != nil {
		defer s.mount.Attach(s.http.Handler)() //nolint:contextcheck // detaching cancels the requests
		<-ctx.Done()
		return nil
	}
	stop := context.AfterFunc(ctx, func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTime)
		defer cancel()
		if s.http.Shutdown(ctx) != nil {
			_ = s.http.Close()
		}
	})
	defer stop()
	s.http.BaseContext = func(net.Listener) context.Context { return ctx }
	if err := s.http.Serve(s.listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("http server: %w", err)
	}
	return nil
}

// Set publishes the snapshot n, and counts as a heartbeat. Only the loop's goroutine calls it.
func (s *Server) Set(n Snapshot) {
	now := time.Now()
	next := &state{Snapshot: n, heartbeat: now, ticked: now}
	if prev := s.state.Load(); prev != nil && prev.Report.Phase == n.Report.Phase && prev.Report.Tick == n.Report.Tick {
		next.ticked = prev.ticked
	}
	s.state.Store(next)
}

// SetFence sets the fence that /readyz and the metrics consult.
func (s *Server) SetFence(f lease.Fence) { s.fence.Store(&f) }

// Waiting sets the message of /readyz until the first Set: what startup is waiting for.
func (s *Server) Waiting(why string) { s.waiting.Store(&why) }

// Recovered is what the ledger says about the position, while no tick has read a price yet.
type Recovered struct {
	Held bool `json:"held"`
	// LastPrice is the last recorded price, in quote units.
	LastPrice string `json:"lastPrice"`
}

// NoteRecovered sets Status.Recovered, which is shown until the first Set.
func (s *Server) NoteRecovered(state *core.State) {
	s.recovered.Store(&Recovered{Held: state.Position.Qty > 0, LastPrice: state.LastPrice.String()})
}

// NoteStream records whether a price source's stream is live, and reports whether it was down.
func (s *Server) NoteStream(source string, live bool) (wasDown bool) {
	if live {
		_, wasDown = s.polled.LoadAndDelete(source)
		return wasDown
	}
	_, wasDown = s.polled.Swap(source, nil)
	return wasDown
}

// Metrics returns the daemon's metrics, which the loop updates.
func (s *Server) Metrics() *Metrics { return s.metrics }

func (s *Server) loadFence() lease.Fence {
	if f := s.fence.Load(); f != nil {
		return *f
	}
	return nil
}

func (s *Server) loadWaiting() string {
	if w := s.waiting.Load(); w != nil {
		return *w
	}
	return ""
}

// respond writes 200 if nothing is wrong, and 503 with the reason otherwise.
func respond(w http.ResponseWriter, wrong string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	if wrong != "" {
		w.WriteHeader(http.StatusServiceUnavailable)
		_, _ = io.WriteString(w, wrong+"\n")
		return
	}
	_, _ = io.WriteString(w, "ok\n")
}

// Status is the response of /statusz.
type Status struct {
	// Name, Mode and Market are absent if the daemon could not read its manifest.
	Name   string `json:"name,omitempty"`
	Mode   string `json:"mode,omitempty"`
	Market string `json:"market,omitempty"`
	// SimulatedPrices is true while any price source is simulated.
	SimulatedPrices bool `json:"simulatedPrices,omitempty"`
	// CommandFlags is config.Config.CommandFlags, for the dashboard. Other readers have their own flags.
	CommandFlags string `json:"-"`
	// Report is the last published report; absent before the first.
	Report *v1alpha1.Report `json:"report,omitempty"`
	// NotReady is why /readyz is not 200.
	NotReady status.NotReady `json:"notReady,omitzero"`
	// Recovered is present from when a starting daemon has its ledger and its Lease until its first report.
	Recovered *Recovered `json:"recovered,omitempty"`
	// TickAgeMillis is the time since the last tick ended.
	TickAgeMillis int64 `json:"tickAgeMs"`
	// LeaseMarginMillis is the time for which the daemon may still act; absent if there is no
	// Lease.
	LeaseMarginMillis *int64 `json:"leaseMarginMs,omitempty"`
	// Price is the latest one; absent until this process has read one. Equity is at that price, in quote
	// units.
	Price  Price  `json:"price,omitzero"`
	Equity string `json:"equity,omitempty"`
	// NextCandle is when the strategy's next candle closes; absent without an exchange's candles.
	NextCandle time.Time `json:"nextCandle,omitzero"`
	// NextTick is when the next regular tick is due; absent before the first tick.
	NextTick time.Time `json:"nextTick,omitzero"`
	// Limits bind the strategy; absent before the first tick.
	Limits *Limits `json:"limits,omitempty"`
	// Sources are the price sources at their latest reading.
	Sources []Source `json:"sources,omitempty"`
	// StreamsDown names the sources whose stream was down at their last reading.
	StreamsDown []string `json:"streamsDown,omitempty"`
	// Preflight holds the checks of a Live daemon's last preflight.
	Preflight preflight.Result `json:"preflight,omitempty"`
	// Why explains in one sentence the last tick's signal, and why no order was submitted.
	Why string `json:"why,omitempty"`
	// Solver holds the break-even price and size after all costs.
	Solver any `json:"solver,omitempty"`
	// Detail comes from the loop: guards, anomalies, verdicts.
	Detail any `json:"detail,omitempty"`
}

// Ready reports whether the daemon ticks, so that its report is current.
func (s *Status) Ready() bool { return s.NotReady.Code == "" && s.Report != nil }

// State returns the agent's state.
func (s *Status) State() v1alpha1.State { return status.StateOf(s.Report, s.NotReady) }

// Topic returns what the verdict on the agent is about.
func (s *Status) Topic() status.Topic { return status.TopicOf(s.Report, s.NotReady) }

// Status returns the current response of /statusz.
func (s *Server) Status() Status {
	now := time.Now()
	st := s.state.Load()
	f := s.loadFence()
	out := Status{Name: s.name, Mode: s.mode, Market: s.market, CommandFlags: s.commandFlags}
	out.SimulatedPrices = s.simulated
	out.NotReady = notReady(st, f, s.loadWaiting(), now, s.limit)
	if st == nil {
		out.Recovered = s.recovered.Load()
	} else {
		out.Report = &st.Report
		out.Price = st.Price
		out.Equity = st.Equity
		out.NextCandle = st.NextCandle
		out.NextTick = st.NextTick
		out.Sources = st.Sources
		out.Why = st.Why
		out.Solver = st.Solver
		out.Detail = st.Detail
		out.TickAgeMillis = now.Sub(st.ticked).Milliseconds()
		out.Preflight = st.Preflight
		out.Limits = st.Limits
	}
	for source := range s.polled.Range {
		out.StreamsDown = append(out.StreamsDown, fmt.Sprint(source))
	}
	slices.Sort(out.StreamsDown)
	if f != nil && f.Margin() != math.MaxInt64 {
		out.LeaseMarginMillis = new(f.Margin().Milliseconds())
	}
	return out
}

func (s *Server) statusz(w http.ResponseWriter, _ *http.Request) { respondJSON(w, s.Status()) }

func respondJSON(w http.ResponseWriter, body any) {
	b, err := json.MarshalIndent(body, "", "  ")
	if err != nil {
		http.Error(w, "statusz: "+err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write(append(b, '\n'))
}
