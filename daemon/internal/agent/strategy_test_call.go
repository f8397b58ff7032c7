package agent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/market/candle"
	"github.com/taudaemon/taudaemon/daemon/internal/market/oracle"
	"github.com/taudaemon/taudaemon/daemon/internal/strategy"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/sandbox"
)

// ErrNotTried means that a test call was not made, or that it says nothing about the program.
var ErrNotTried = errors.New("not tried")

const (
	// testCallTimeout is as long as a real request stays open.
	testCallTimeout = time.Minute
	// testPriceTimeout is short, because a test call can do without the current price.
	testPriceTimeout = time.Second
	// longestTestWindow limits the bars that a program can ask for.
	longestTestWindow = 1000
)

// TryProgram makes a test call: it sends a request with made-up bars and a made-up position to a
// new process of the strategy's program, and discards the signal. It waits for a minute, or until
// the deadline of ctx. It may run while the agent trades, because that process has no network, and
// can write only to a temporary folder of its own.
//
// The error wraps ErrNotTried if there is no program or no sandbox, if the program needs the network,
// or if ctx is canceled. Any other error is a [*TestCallError]. A correct program can fail a test call,
// so an error must block nothing.
func (s *Setup) TryProgram(ctx context.Context) error {
	c := s.Config
	switch {
	case c.Strategy.Kind() != "exec":
		return fmt.Errorf("%w, because the strategy is not a program on this machine", ErrNotTried)
	case c.Strategy.Unconfined || sandbox.Check() != nil:
		return fmt.Errorf("%w, because the program has no sandbox", ErrNotTried)
	}
	timeout := testCallTimeout
	if deadline, ok := ctx.Deadline(); ok {
		timeout = min(timeout, time.Until(deadline).Round(time.Second/10))
	}
	var output strategy.Tail
	program := strategy.NewExec(strategy.Program{
		Command: c.Strategy.Exec, Dir: c.Strategy.Dir, Env: c.Strategy.Env, Timeout: timeout, Strict: true,
		Patient: true, Log: logr.Discard(), Stderr: &output, Private: privatePaths(c),
	})
	failure := newTestCaller(ctx, c).run(ctx, program)
	_ = program.Close() // It never fails, and it waits for the rest of the output.
	switch {
	case failure == "":
		return nil
	case errors.Is(ctx.Err(), context.Canceled):
		return fmt.Errorf("%w, because the test call was interrupted", ErrNotTried)
	case output.DeniedSocket():
		return fmt.Errorf("%w, because the program needs the network", ErrNotTried)
	}
	cause := "the strategy failed a test call with made-up bars: " + failure
	return &TestCallError{Cause: cause, Output: output.Lines()}
}

// TestCallError is the failure of a test call.
type TestCallError struct {
	Cause string
	// Output has the last lines that the program printed.
	Output []string
}

// Error returns the cause in its first line, and then the program's output.
func (e *TestCallError) Error() string {
	return strings.Join(append([]string{e.Cause}, e.Output...), "\n")
}

// testedProgram is a strategy that may declare how many bars its signals depend on.
type testedProgram interface {
	Ask(context.Context, *strategy.Request) core.Proposal
	Window() int
}

// testCaller sends made-up requests to one program.
type testCaller struct {
	config *config.Config
	price  fixed.Value
	sent   uint64
}

func newTestCaller(ctx context.Context, c *config.Config) *testCaller {
	return &testCaller{config: c, price: testPrice(ctx, c)}
}

// run returns why the program failed, or "". A program that declares a longer window than the
// history gets a second request that fills it, because most of its code waits for those bars.
func (t *testCaller) run(ctx context.Context, program testedProgram) string {
	bars := t.config.Strategy.History + 1
	failure := t.ask(ctx, program, bars)
	if window := int64(min(program.Window(), longestTestWindow)); failure == "" && window > bars {
		return t.ask(ctx, program, window)
	}
	return failure
}

// ask sends the request of the next tick, with that many bars. It returns why the program failed, or "".
func (t *testCaller) ask(ctx context.Context, program testedProgram, bars int64) string {
	request := madeUpRequest(t.config, bars, time.Now().Add(time.Duration(t.sent)*t.config.Tick.Interval), t.price)
	request.Tick += t.sent
	t.sent++
	answer := program.Ask(ctx, request)
	if refusal := strategy.Refusal(request, &answer); refusal != nil {
		return cmp.Or(answer.Missing, answer.Ignored, refusal.Error())
	}
	return ""
}

// testPrice returns the current price, or 100 if no source has one. It creates sources of its own,
// because a running agent's sources keep state between two polls.
func testPrice(ctx context.Context, c *config.Config) fixed.Value {
	ctx, cancel := context.WithTimeout(ctx, testPriceTimeout)
	defer cancel()
	sources, _ := oracle.New(c.Oracle.Sources) // An error leaves no sources.
	for _, quote := range oracle.Gather(ctx, oracle.WithoutStreams(sources), 1, time.Now().UnixMilli()) {
		if quote.Err == "" {
			return quote.Price
		}
	}
	return 100 * fixed.One
}

// madeUpRequest returns a first request whose count bars end at price. It has a position, so that the
// program's code for exits runs too.
func madeUpRequest(c *config.Config, count int64, now time.Time, price fixed.Value) *strategy.Request {
	closed := now.Truncate(c.Tick.Interval)
	bars := madeUpBars(count, c.Tick.Interval, closed, price)
	last := bars[len(bars)-1]
	profit := strategy.Number(last.Close - last.Open)
	request := &strategy.Request{
		Tick: 1, Time: now, Price: strategy.Number(last.Close), Bar: last, History: bars[:len(bars)-1],
		IntervalMS: c.Tick.Interval.Milliseconds(),
		May:        strategy.May{Why: "this is a test call"},
		Position: &strategy.Position{
			Quantity: strategy.Number(fixed.One), Entry: strategy.Number(last.Open), Ticks: 1, OpenedMS: last.MS,
			Profit: profit, MarkedProfit: profit,
		},
	}
	for _, series := range c.Strategy.Series {
		request.Series = append(request.Series, strategy.Series{
			Name: series.Name, IntervalMS: series.Interval.Milliseconds(), History: int(series.History),
			Bars: madeUpBars(series.History, series.Interval, closed.Truncate(series.Interval), price),
		})
	}
	return request
}

// madeUpBars returns count bars, the last of which closes at the time closed and at price. Prices
// and volumes vary, because many indicators divide by a range or a deviation.
func madeUpBars(count int64, interval time.Duration, closed time.Time, price fixed.Value) []strategy.Bar {
	priceAt := func(age int64) fixed.Value {
		trend := 0.05 * math.Sin(float64(age)/17)
		noise := 0.01 * math.Sin(float64(age*age))
		return price + fixed.Value(float64(price)*(trend+noise))
	}
	var bars []strategy.Bar
	for age := count; age > 0; age-- {
		bar := strategy.Bar{
			MS: closed.UnixMilli() - age*interval.Milliseconds(), Open: priceAt(age), Close: priceAt(age - 1),
			Volume: candle.Volume(strconv.FormatInt(1000+age*377%1000, 10)),
		}
		bar.High = max(bar.Open, bar.Close) + price/200
		bar.Low = min(bar.Open, bar.Close) - price/200
		bars = append(bars, bar)
	}
	return bars
}
