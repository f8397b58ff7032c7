package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agent/state"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/report"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

func statusCommand() *cobra.Command {
	var a agentFlags
	var asJSON bool
	c := &cobra.Command{
		Use: "status", Short: "Show the status of the local daemon", Args: cobra.NoArgs,
		Long: "Show the status of an agent's daemon on this machine. Exit code 1: it is not running, or does not respond.",
		RunE: func(c *cobra.Command, _ []string) error {
			agents, err := a.agents()
			for _, each := range agents {
				if failed := a.showStatus(c, each, asJSON); failed != nil {
					err = errors.Join(err, fmt.Errorf("%s: %w", each.Identity, failed))
				}
			}
			return a.withStrays(c, err, "")
		},
	}
	a.addTo(c, selectionFlags)
	a.addAll(c)
	jsonFlag(c, &asJSON)
	return c
}

// showStatus asks one agent's daemon for its status, and prints it.
func (a *agentFlags) showStatus(c *cobra.Command, of *state.Agent, asJSON bool) error {
	file, out := cmp.Or(of.Daemon.Manifest, a.file), c.OutOrStdout()
	body, err := askStatus(c.Context(), of, a.machine.Listen)
	if errors.Is(err, errNotRunning) {
		err = fmt.Errorf("%w; start one with taud run --config %s, or see the last decision with taud why", err, file)
	}
	if err != nil {
		return wrongError{err}
	}
	if asJSON {
		_, err := out.Write(body)
		return err
	}
	var s report.Status
	if err := json.Unmarshal(body, &s); err != nil {
		return fmt.Errorf("the daemon's response: %w", err)
	}
	var td *v1alpha1.TauDaemon
	if f, err := manifest.Read(file, a.machine); err == nil {
		td, _ = f.Unvalidated() // a bad edit must not hide the status
	}
	fmt.Fprintf(out, "%s: ", of.Identity)
	if err := printStatus(out, td, of, &s); err != nil || !a.all {
		return err
	}
	_, err = fmt.Fprintln(out)
	return err
}

var errNotRunning = errors.New("no daemon is running")

// askStatus returns the /statusz response of an agent's daemon, and never that of another. A daemon
// on a host has recorded its address. In a pod it is podAddress.
func askStatus(ctx context.Context, of *state.Agent, podAddress string) ([]byte, error) {
	addr := of.Daemon.Listen
	switch {
	case inPod():
		addr = podAddress
	case !of.Running():
		return nil, errNotRunning
	case addr == "":
		return nil, fmt.Errorf("its daemon is starting, or has no address that this user can read in %s", of.Dir)
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, localURL(addr)+"/statusz", nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set(httpx.AgentHeader, of.Daemon.ID)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, fmt.Errorf("its daemon does not respond: %w", err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("another agent or program has its address %s, and responded with %s", addr, response.Status)
	}
	return io.ReadAll(io.LimitReader(response.Body, 1<<20))
}

// localURL returns the URL at which this machine reaches one of its listen addresses.
func localURL(addr string) string {
	host, port, _ := net.SplitHostPort(addr) // a malformed address gives a URL that fails
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = "localhost"
	}
	return "http://" + net.JoinHostPort(host, port)
}

// headline returns the daemon's phase, unless something blocks the buys of a running one.
func headline(r *v1alpha1.Report) string {
	switch kind := r.Blocked().Kind; {
	case r.Phase == v1alpha1.PhaseRunning && !r.Ticked():
		return "Starting"
	case r.Phase != v1alpha1.PhaseRunning || kind == "":
		return string(r.Phase)
	case kind == v1alpha1.BlockPause:
		return string(v1alpha1.StatePaused)
	}
	return "Not buying"
}

// statusRows returns the decision and the books of a status with a report, as pairs of a topic and a text.
func statusRows(u explain.Units, s *report.Status) (rows [][2]string) {
	r, held := s.Report, &s.Report.Position
	add := func(topic, text string) {
		if text != "" {
			rows = append(rows, [2]string{topic, text})
		}
	}
	for _, b := range r.Blocks {
		if b.Kind != v1alpha1.BlockTrade {
			add("buys blocked", b.String())
		}
	}
	add("last decision", s.Why)
	if quantity := r.KnownQuantity(); quantity == "0" {
		add("position", "flat")
	} else {
		add("position", u.Quantity(quantity))
	}
	if held.Mark != "" {
		add("mark", u.Mark(held.Mark, time.Since(held.MarkTime.Time).Milliseconds(), held.StopPrice, held.IgnoredBid))
	}
	if stop := r.ExchangeStop; stop.Open() {
		add("exchange stop", fmt.Sprintf("%s: sells %s at %s, order %s", stop.State, u.Quantity(stop.Quantity), u.Price(stop.Trigger), stop.OrderID))
	} else if stop != nil && held.Quantity != "0" {
		add("exchange stop", "none: nothing guards the position while taud is down")
	}
	add("realized PnL", u.PnL(held.RealizedPnL)+u.Burned(held.Burned))
	add("PnL today", u.PnL(held.PnLToday)+explain.Share(held.PnLToday, r.Capital))
	add("equity", u.Money(s.Equity))
	add("capital", u.Money(r.Capital))
	if r.MaxLossPerDay != "" {
		add("max loss", u.Money(r.MaxLossPerDay)+" a day"+explain.Share(r.MaxLossPerDay, r.Capital)+",")
		add("", explain.Proviso+";")
		add("", u.Gap(held.Value))
	}
	return rows
}

// printStatus prints a daemon's status. td is its manifest, or nil if that is invalid or gone.
func printStatus(out io.Writer, td *v1alpha1.TauDaemon, of *state.Agent, s *report.Status) error {
	p := &printer{w: out}
	if s.NotReady != "" {
		p.line("not ready: %s", s.NotReady)
	}
	r := s.Report
	if r == nil {
		return p.err
	}
	p.line("%s; tick %d was %v ago", headline(r), r.Tick, time.Duration(s.TickAgeMillis)*time.Millisecond)
	for _, row := range statusRows(explain.UnitsOf(string(of.Market)), s) {
		p.line("  %-14s %s", row[0], row[1])
	}
	if o := r.UnresolvedOrder; o != nil {
		p.line("a %s; if that lasts, state its outcome with taud resolve", o.Describe(time.Now()))
	}
	if request := r.BuyRequest; request != nil && request.Approved {
		p.line("%s", request)
	} else if request != nil {
		p.line("%s: run taud approve %s --agent %s", request, request.ID, of.Path())
	}
	if r.Preflight != "" {
		p.line("preflight %s: %s", r.Preflight, r.PreflightFindings)
	}
	if r.StrategyDown != "" {
		p.line("the strategy is down: it %s", r.StrategyDown)
	}
	if r.NotListening != "" {
		p.line("not listening: %s", r.NotListening)
	}
	if q := &r.Quarantine; q.Active {
		ends := fmt.Sprintf("%d clean ticks so far", q.CleanTicks)
		if td != nil {
			ends = fmt.Sprintf("it ends after %d clean ticks, %d so far", td.Spec.Quarantine.ClearTicks, q.CleanTicks)
		}
		if q.Release == v1alpha1.ReleaseManual {
			ends = "review it, then run taud resume"
		}
		p.line("in quarantine since tick %d (%s, incident %s): %s", q.SinceTick, q.Reason, q.Incident, ends)
	}
	if td == nil {
		p.line("the manifest is invalid or gone, so the daemon could not start again: see taud check")
	} else if runs := of.Daemon.Spec; runs != "" && runs != config.SpecDigest(td) { // a pod records none: its manifest never changes
		p.line("the manifest has changed since startup: restart taud run to apply it")
	}
	return p.err
}
