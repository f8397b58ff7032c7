package exchange

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle/remote"
	"github.com/taudaemon/taudaemon/daemon/sys/httpx"
)

const (
	// maxPageBytes is about five times Binance's page, which is the largest.
	maxPageBytes   = 1 << 20
	requestTimeout = 10 * time.Second
	// pagePause keeps us at half of the lowest rate limit, Coinbase's ten requests a second.
	pagePause = 200 * time.Millisecond
)

// Client reads the candles of one market and interval from one exchange.
type Client struct {
	// Sleep waits between requests, or until ctx is done. Tests replace it.
	Sleep func(ctx context.Context, d time.Duration) error

	source config.CandleSource
	api    api
	step   int64         // the interval in milliseconds
	pause  time.Duration // between two pages
	http   *http.Client
}

// NewClient returns a client. It makes no request yet.
func NewClient(s *config.CandleSource) *Client {
	return &Client{
		Sleep:  sleep,
		source: *s,
		api:    apis[s.Exchange],
		step:   s.Interval.Milliseconds(),
		pause:  pagePause,
		http:   httpx.NewClient(),
	}
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// Latest returns up to count of the candles that have closed by now, oldest first. No candle at all
// is an error.
func (c *Client) Latest(ctx context.Context, now time.Time, count int) ([]candle.Candle, error) {
	defer c.http.CloseIdleConnections()
	all, err := c.since(ctx, now.UnixMilli()-int64(count+2)*c.step, now.UnixMilli())
	if err == nil && len(all) == 0 {
		err = errors.New("expected a closed candle, found none")
	}
	return all[max(0, len(all)-count):], err
}

// Probe makes one small request for candles, and returns why it has failed, or nil. A quiet market's
// empty response is no failure.
func (c *Client) Probe(ctx context.Context) error {
	defer c.http.CloseIdleConnections()
	now := time.Now().UnixMilli()
	_, err := c.page(ctx, now-2*c.step, now)
	return err
}

// since returns the closed candles whose open times lie between from and ms, in Unix milliseconds.
func (c *Client) since(ctx context.Context, from, ms int64) (all []candle.Candle, _ error) {
	most := 2*(ms-from)/c.step + c.api.page // generous, for candles off the grid
	err := c.read(ctx, from, ms, func(closed []candle.Candle, _ int64) error {
		if all = append(all, closed...); int64(len(all)) > most {
			return fmt.Errorf("expected at most %d candles since %s, found more", most, timestamp(from))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

// read calls each with every page of closed candles that open between from and until, in Unix
// milliseconds, oldest first. To resume later, pass next as from.
func (c *Client) read(ctx context.Context, from, until int64, each func(
	closed []candle.Candle, next int64,
) error) error {
	var newest []candle.Candle // at most one, which no later candle has closed yet
	for from <= until {
		to := min(from+c.api.page*c.step-1, until)
		if c.api.onlyLatest {
			to = until
		}
		page, err := c.page(ctx, from, to)
		if err != nil {
			return err
		}
		if from = to + 1; int64(len(page)) >= c.api.page && !c.api.onlyLatest {
			from = page[len(page)-1].MS + 1 // after an outage, Binance's candles can be closer than the interval
		}
		closed := append(newest, page...)
		next := from
		if n := len(closed); n > 0 {
			closed, newest, next = closed[:n-1], []candle.Candle{closed[n-1]}, closed[n-1].MS
		}
		if err := each(closed, next); err != nil || from > until {
			return err
		}
		if err := c.Sleep(ctx, c.pause); err != nil {
			return err
		}
	}
	return nil
}

// page returns the candles that open from one time to another, oldest first, closed or not.
func (c *Client) page(ctx context.Context, from, to int64) ([]candle.Candle, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, _, failure := remote.Open(ctx, c.http, c.source.URL+c.api.path(c.source.Symbol, c.step, from, to), nil)
	if failure != nil {
		return nil, failure
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(io.LimitReader(response.Body, maxPageBytes+1))
	if err != nil {
		return nil, remote.Worded(err)
	}
	if len(body) > maxPageBytes {
		return nil, fmt.Errorf("expected a response of at most %d bytes, found more", maxPageBytes)
	}
	if failure := remote.Limited(response, body); failure != nil {
		return nil, failure
	}
	rows, err := c.api.rows(body)
	if err != nil {
		return nil, err
	}
	var candles []candle.Candle
	for i := range rows {
		switch one, err := rows[i].candle(c.api.unitMS); {
		case err != nil && (one.MS == 0 || from <= one.MS && one.MS <= to):
			return nil, err
		case from <= one.MS && one.MS <= to:
			candles = append(candles, one)
		}
	}
	slices.SortStableFunc(candles, func(a, b candle.Candle) int { return cmp.Compare(a.MS, b.MS) })
	return slices.CompactFunc(candles, func(a, b candle.Candle) bool { return a.MS == b.MS }), nil
}
