package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/config/manifest"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/report"
)

func statusCommand() *cobra.Command {
	var a agentFlags
	var asJSON bool
	c := &cobra.Command{
		Use: "status", Short: "Show the status of the local daemon", Args: cobra.NoArgs,
		Long: "Show the status of the local daemon, by querying its listen address. Exit code 1: no daemon is running with this configuration.",
		RunE: func(c *cobra.Command, _ []string) error {
			f, err := manifest.Read(a.file, a.machine)
			if err != nil {
				return err
			}
			body, err := askStatus(c.Context(), f.Machine.Listen)
			if err != nil {
				return wrongError{fmt.Errorf("%w; start one with taud run --config %s, or see the last decision with taud why", err, a.file)}
			}
			if asJSON {
				_, err := c.OutOrStdout().Write(body)
				return err
			}
			var s report.Status
			if err := json.Unmarshal(body, &s); err != nil {
				return fmt.Errorf("response from %s: %w", f.Machine.Listen, err)
			}
			return printStatus(c.OutOrStdout(), f, &s)
		},
	}
	a.addTo(c)
	jsonFlag(c, &asJSON)
	return c
}

// askStatus returns the /statusz response of the daemon that listens on addr.
func askStatus(ctx context.Context, addr string) ([]byte, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "localhost"
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+net.JoinHostPort(host, port)+"/statusz", nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, fmt.Errorf("no daemon at --listen: %w", err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("no daemon at --listen: the server there responded with %s", response.Status)
	}
	return io.ReadAll(io.LimitReader(response.Body, 1<<20))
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

func printStatus(out io.Writer, f *manifest.File, s *report.Status) error {
	td, err := f.Unvalidated()
	if err != nil {
		return err
	}
	p := &printer{w: out}
	if s.NotReady != "" {
		p.line("not ready: %s", s.NotReady)
	}
	r := s.Report
	if r == nil {
		return p.err
	}
	key, err := ledger.FolderKey(f.Machine.LedgerDir)
	if origin, _, _ := strings.Cut(key, "+"); err == nil && origin != "" && r.Ledger != nil && origin != r.Ledger.Origin {
		return wrongError{fmt.Errorf("the daemon at --listen, %s, uses a different ledger than this configuration: give each "+
			"daemon its own address", f.Machine.Listen)}
	}
	p.line("%s; tick %d was %v ago; equity %s", headline(r), r.Tick, time.Duration(s.TickAgeMillis)*time.Millisecond, explain.Amount(s.Equity))
	for _, b := range r.Blocks {
		if b.Kind != v1alpha1.BlockTrade {
			p.line("buys are blocked by %s", b)
		}
	}
	p.line("position %s; realized PnL %s%s", r.KnownQuantity(), explain.Amount(r.Position.RealizedPnL), explain.Burned(r.Position.Burned))
	if held := &r.Position; held.Mark != "" {
		p.line("mark %s", explain.Mark(held.Mark, time.Since(held.MarkTime.Time).Milliseconds(), held.StopPrice, held.IgnoredBid))
	}
	if o := r.UnresolvedOrder; o != nil {
		p.line("a %s; if that lasts, state its outcome with taud resolve", o.Describe(time.Now()))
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
	if r.MaxLossPerDay != "" {
		p.line("capital %s; PnL today %s", explain.Amount(r.Capital), explain.Amount(r.Position.PnLToday))
		p.line("today can cost at most %s, %s; %s", explain.Amount(r.MaxLossPerDay), explain.Proviso, explain.Gap(r.Position.Value))
	}
	if stop := r.ExchangeStop; stop.Open() {
		p.line("exchange stop %s for %s at %s: %s", stop.OrderID, stop.Quantity, stop.Trigger, stop.State)
	} else if stop != nil && r.Position.Quantity != "0" {
		p.line("the position has no exchange stop")
	}
	if q := &r.Quarantine; q.Active {
		ends := fmt.Sprintf("it ends after %d clean ticks, %d so far", td.Spec.Quarantine.ClearTicks, q.CleanTicks)
		if q.Release == v1alpha1.ReleaseManual {
			ends = "review it, then run taud resume"
		}
		p.line("in quarantine since tick %d (%s, incident %s): %s", q.SinceTick, q.Reason, q.Incident, ends)
	}
	if s.Why != "" {
		p.line("%s", s.Why)
	}
	if r.ConfigDigest != "" && r.ConfigDigest != "sha256:"+config.Digest(td) {
		p.line("the manifest has changed since startup: restart taud run to apply it")
	}
	return p.err
}
