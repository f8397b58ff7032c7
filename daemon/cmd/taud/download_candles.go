package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle/exchange"
	"github.com/taudaemon/taudaemon/daemon/internal/market/listing"
	"github.com/taudaemon/taudaemon/daemon/sys/suggest"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// dates are the layouts of --from and --to.
var dates = []string{time.DateOnly, time.RFC3339}

func downloadCommand() *cobra.Command {
	var (
		a    cli.AgentFlags
		d    exchange.Download
		name string
	)
	c := &cobra.Command{
		Use:   "download",
		Short: "Download the candles of the manifest's markets and tick interval, for a backtest",
		Args:  cobra.NoArgs,
		Long: "Download past prices, as candles, for a backtest of the manifest's markets and tick interval.\n" +
			"Any further series in strategy.series is downloaded too, with the earlier candles that it needs.\n" +
			"Each file is named like kraken-ETH-USD-5m.csv. If it exists, the download continues at its end.",
		RunE: func(c *cobra.Command, _ []string) error {
			sources, err := candleSources(&a, name)
			if err != nil {
				return err
			}
			if now := time.Now(); d.To.IsZero() || d.To.After(now) {
				d.To = now
			}
			if d.From.IsZero() {
				d.From = d.To.AddDate(-1, 0, 0)
			}
			if !d.From.Before(d.To) {
				return fmt.Errorf("--from: expected a time before %s, got %s",
					d.To.UTC().Format(time.RFC3339), d.From.Format(time.RFC3339))
			}
			return downloadAll(c, sources, d)
		},
	}
	a.AddTo(c, cli.SelectionFlags)
	c.Flags().StringVar(&name, "exchange", "",
		"Binance, Bitstamp, Coinbase or Kraken (default: as for spec.strategy.candles)")
	c.Flags().TimeVar(&d.From, "from", time.Time{}, dates,
		"the first day, such as 2025-01-01, in UTC (default: a year before --to)")
	c.Flags().TimeVar(&d.To, "to", time.Time{}, dates, "stop before this day (default: now)")
	c.Flags().StringVar(&d.Dir, "dir", ".", "the folder of the files")
	return c
}

// wantedFile is a file to download.
type wantedFile struct {
	*config.CandleSource
	// agent is the one whose own candles these are, or nil for a series.
	agent *config.Config
	// keys are the file's keys in taud backtest --data KEY=FILE.
	keys []string
	// leadIn is how long before --from it begins.
	leadIn time.Duration
}

// wantSeries adds the file of an additional candle series to files. If that file also holds an
// agent's main candles, its start is not moved earlier, because it sets the backtest's period.
func wantSeries(files []*wantedFile, key string, s *config.Series) []*wantedFile {
	leadIn := time.Duration(s.History+1) * s.Interval
	i := slices.IndexFunc(files, func(f *wantedFile) bool {
		return f.Exchange == s.Source.Exchange && f.Market == s.Market && f.Interval == s.Source.Interval
	})
	if i < 0 {
		return append(files, &wantedFile{CandleSource: s.Source, keys: []string{key}, leadIn: leadIn})
	}
	if f := files[i]; f.leadIn > 0 {
		f.keys = append(f.keys, key)
		f.leadIn = max(f.leadIn, leadIn)
	}
	return files
}

// candleSources returns the candles and series of each agent at an exchange, or by default at its own.
func candleSources(a *cli.AgentFlags, exchangeName string) (sources []*wantedFile, _ error) {
	named, err := a.Portfolio()
	if err != nil {
		return nil, err
	}
	configs, err := named.Configs()
	if err != nil {
		return nil, err
	}
	for _, cfg := range configs {
		source, err := cfg.CandlesAt(exchangeName)
		if err != nil && cfg.Strategy.Inbox != nil {
			return nil, errInbox
		}
		if err != nil && len(configs) > 1 {
			err = fmt.Errorf("%s: %w", cfg.Name, err)
		}
		if err != nil {
			return nil, err
		}
		sources = append(sources, &wantedFile{CandleSource: source, agent: cfg, keys: []string{source.Market}})
	}
	for i, cfg := range configs {
		series, err := cfg.SeriesAt(sources[i].CandleSource)
		if err != nil {
			return nil, err
		}
		for _, s := range series {
			key := s.Name
			if len(configs) > 1 || a.Agent != "" || key == cfg.Resource.Name {
				key = seriesKey(cfg.Resource.Name, key)
			}
			sources = wantSeries(sources, key, &s)
		}
	}
	return sources, nil
}

// downloadedFiles returns the files that taud download has saved in the working folder, as values
// of --data. It uses the first exchange whose files are all present, and tries the manifest's
// exchange first.
func downloadedFiles(a *cli.AgentFlags) ([]string, error) {
	named, err := a.Portfolio()
	if err != nil {
		return nil, err
	}
	configs, err := named.Configs()
	if err != nil {
		return nil, err
	}
	if configs[0].Strategy.Inbox != nil {
		return nil, errInbox
	}
	for _, name := range []string{"", "Binance", "Bitstamp", "Coinbase", "Kraken"} {
		sources, err := candleSources(a, name)
		complete := err == nil // or else it has no such candles
		var values []string
		for _, source := range sources {
			path := exchange.NewClient(source.CandleSource).FileName()
			info, err := os.Stat(path)
			complete = complete && err == nil && info.Size() > 0
			for _, key := range source.keys {
				values = append(values, key+"="+path)
			}
		}
		if complete {
			return values, nil
		}
	}
	example := "sp500-daily"
	if len(configs) > 1 {
		example = configs[0].Resource.Name + "=FILE for each market"
	}
	return nil, fmt.Errorf("missing --data; run taud download in this folder first, or name a recording, "+
		"such as --data %s", example)
}

// downloadAll downloads one market after another, because they share the exchange's rate limit. One
// that fails does not stop the others, unless the exchange is unreachable.
func downloadAll(c *cobra.Command, sources []*wantedFile, d exchange.Download) (failed error) {
	var flags []string
	for _, source := range sources {
		path, err := download(c, source, d)
		if len(sources) == 1 {
			return err
		}
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s: %w", source.Market, err))
		}
		if err != nil && c.Context().Err() != nil || errors.Is(err, exchange.ErrUnreachable) {
			break
		}
		for _, key := range source.keys {
			flags = append(flags, "--data "+suggest.Quote(key+"="+path))
		}
	}
	if failed != nil {
		return failed
	}
	_, err := fmt.Fprintln(c.OutOrStdout(), "for taud backtest:", strings.Join(flags, " "))
	return err
}

// download downloads one market, and returns its file.
func download(c *cobra.Command, source *wantedFile, d exchange.Download) (string, error) {
	d.From = d.From.Add(-source.leadIn)
	d.Progress = func(share float64) { terminal.Progress(c.Context(), int64(100*share), 100, "") }
	d.Waiting = func(pause time.Duration, cause error) {
		fmt.Fprintf(c.ErrOrStderr(), "%s: %v; retrying in %v\n", source.Exchange, cause, pause)
	}
	file, err := exchange.NewClient(source.CandleSource).Download(c.Context(), &d)
	if err != nil && file.Added == 0 && !errors.Is(err, exchange.ErrUnreachable) {
		if cause := source.checkListed(c.Context()); cause != nil {
			return file.Path, cause
		}
	}
	return file.Path, printDownload(c, &file, err)
}

// checkListed returns an error with the next step if the file's exchange does not list its market.
func (f *wantedFile) checkListed(ctx context.Context) error {
	if !listing.Lacks(ctx, listing.Public{}, v1alpha1.Exchange(f.Exchange), v1alpha1.Market(f.Market)) {
		return nil
	}
	if f.agent != nil {
		if found := listing.Diagnose(ctx, listing.Public{}, f.agent); found.Names(f.Exchange) {
			return errors.New(found.Text())
		}
	}
	return fmt.Errorf("%s does not list %s; name another exchange with --exchange", f.Exchange, f.Market)
}

// printDownload prints what a download has written, also if it failed with err.
func printDownload(c *cobra.Command, file *exchange.File, err error) error {
	for _, note := range file.Notes {
		fmt.Fprintln(c.ErrOrStderr(), "warning:", note)
	}
	if file.Count == 0 {
		return err
	}
	p := terminal.NewPrinter(c.OutOrStdout())
	date := func(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04") }
	p.Linef("%s has %s candles from %s to %s UTC; %s are new",
		file.Path, explain.Count(file.Count), date(file.First), date(file.Last), explain.Count(file.Added))
	if err != nil {
		return fmt.Errorf("%w; run the command again to continue", err)
	}
	return p.Err()
}
