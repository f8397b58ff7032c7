package strategy

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/clip"
)

// Number is an exact amount that a request encodes as a JSON number.
type Number fixed.Value

// Request is what a strategy is sent at a tick.
type Request struct {
	// Tick is the number that the response must echo.
	Tick uint64
	// Time is the time of the tick.
	Time time.Time
	// Price is the candle's close, or the median of the fresh sources if bars are sampled.
	Price Number
	// Bar is the newest closed candle, or summarizes the ticks since the last request.
	Bar Bar
	// Position is null while there is no position.
	Position *Position
	// Waiting is true while an earlier long waits for its price, its try or its approval.
	Waiting bool
	// May reports whether a position may be entered now.
	May May
	// History holds the last bars, oldest first. Only the first request after a start of the daemon
	// or of the strategy has them all. A later one has the missed candles.
	History []Bar
	// Missed is the number of candles at the end of History that no request had as its bar.
	Missed int
	// Series each have the last candles that had closed when Bar closed.
	Series []Series
	// IntervalMS is the length of Bar. It is required with Series.
	IntervalMS int64
	// offerPacked lets the program choose packed columns for the rest of a backtest.
	offerPacked bool
	// plot has the open times of the candles for which the charts want the strategy's lines.
	plot []int64
}

// Append appends the request as JSON. It does so by hand, because a request is written at every
// tick.
func (q *Request) Append(b []byte) []byte {
	b = strconv.AppendUint(append(b, `{"tick":`...), q.Tick, 10)
	b = append(q.Time.UTC().AppendFormat(append(b, `,"time":"`...), "2006-01-02T15:04:05.000Z"), '"')
	b = q.Price.append(b, `,"price":`)
	b = appendBar(append(b, `,"bar":`...), &q.Bar)
	b = q.Position.append(b)
	if q.Waiting {
		b = append(b, `,"waiting":true`...)
	}
	b = strconv.AppendBool(append(b, `,"may":{"enter":`...), q.May.Enter)
	if q.May.Why != "" {
		why, _ := json.Marshal(q.May.Why) // a string never fails
		b = append(append(b, `,"why":`...), why...)
	}
	b = append(b, '}')
	for i := range q.History {
		between := byte(',')
		if i == 0 {
			b = append(b, `,"history":`...)
			between = '['
		}
		b = appendBar(append(b, between), &q.History[i])
	}
	if len(q.History) > 0 {
		b = append(b, ']')
	}
	if q.Missed > 0 {
		b = strconv.AppendInt(append(b, `,"missed":`...), int64(q.Missed), 10)
	}
	b = appendSeries(b, q.IntervalMS, q.Series, false)
	b = appendPlot(b, q.plot)
	if q.offerPacked {
		b = append(b, `,"offer":"packed"`...)
	}
	return append(b, '}')
}

func (n Number) append(b []byte, name string) []byte {
	b, _ = fixed.Value(n).AppendText(append(b, name...)) // it never fails
	return b
}

func appendBar(b []byte, bar *Bar) []byte {
	b = strconv.AppendInt(append(b, `{"time":`...), bar.MS, 10)
	b = Number(bar.Open).append(b, `,"open":`)
	b = Number(bar.High).append(b, `,"high":`)
	b = Number(bar.Low).append(b, `,"low":`)
	b = Number(bar.Close).append(b, `,"close":`)
	return append(append(append(b, `,"volume":`...), bar.Volume.String()...), '}')
}

// Position is the open position.
type Position struct {
	Quantity Number
	// Entry is the average price that was paid for a unit, without fees.
	Entry Number
	// Ticks counts the ticks since the first fill.
	Ticks uint64
	// OpenedMS is the open time of the candle in which the buy was ordered, or the tick's time if bars
	// are sampled. Why is the reason of that long. They are zero if no strategy opened the position.
	OpenedMS int64
	Why      string
	// Stop is the highest stop that the strategy has set for the position; 0 for none.
	Stop Number
	// Hold is the share of the bought quantity that the agent holds on to; 0 if the strategy has set none.
	Hold Number
	// High and Low are the extremes of the bars since OpenedMS. Only a request with the whole history has
	// them, and no request of a backtest.
	High, Low Number
	// Profit is the PnL of selling now, net of all costs, in quote units.
	Profit Number
	// MarkedProfit is the PnL at the tick's price, net of fees and gas but without slippage. It is not
	// sent, because in a backtest that price is the next open.
	MarkedProfit Number
}

// append appends a request's member. p may be nil.
func (p *Position) append(b []byte) []byte {
	if p == nil {
		return append(b, `,"position":null`...)
	}
	b = p.Quantity.append(b, `,"position":{"quantity":`)
	b = p.Entry.append(b, `,"entry":`)
	b = strconv.AppendUint(append(b, `,"ticks":`...), p.Ticks, 10)
	b = p.Profit.append(b, `,"profit":`)
	if p.OpenedMS != 0 {
		b = strconv.AppendInt(append(b, `,"opened":`...), p.OpenedMS, 10)
	}
	if p.Why != "" {
		why, _ := json.Marshal(p.Why) // a string never fails
		b = append(append(b, `,"why":`...), why...)
	}
	if p.Stop != 0 {
		b = p.Stop.append(b, `,"stop":`)
	}
	if p.Hold != 0 {
		b = p.Hold.append(b, `,"hold":`)
	}
	if p.High != 0 {
		b = p.High.append(b, `,"high":`)
		b = p.Low.append(b, `,"low":`)
	}
	return append(b, '}')
}

// May reports whether a position may be entered now, and if not, why.
type May struct {
	Enter bool
	Why   string
}

// MaxResponseBytes is the largest response that is read.
const MaxResponseBytes = 64 << 10

// MaxWhy is the longest reason that is kept, in characters.
const MaxWhy = 280

// response is what a strategy responds to a request, apart from its signal.
type response struct {
	Tick *uint64 `json:"tick"`
	// Window is the number of candles that a signal depends on; 0 if it is not declared.
	Window int `json:"window"`
	// Args are the program's own arguments, if it lets a request replace them.
	Args []string `json:"args"`
	// Packed is set if the program accepts a backtest's candles in binary form instead of JSON.
	Packed bool `json:"packed"`
	// Review is set if the program wants to review a backtest's precomputed signals, given the
	// position.
	Review bool `json:"review"`
	// Failed is the error of a review. The signal is then the one that was to be reviewed.
	Failed string `json:"failed"`
	// Plot is parsed apart from the signal, so that no fault in it voids a long.
	Plot json.RawMessage `json:"plot"`
}

// attempt matches a line that was meant as a response, however malformed. Other lines are a log.
var attempt = regexp.MustCompile(
	`^\s*(\{.*("tick"|"error":|["'](wants?|long|flat|keep)["'])|\[?["']?(long|flat|keep)(["']|\s*$)|null\s*$)`)

// ParseProposal parses the response to a tick's request. Errors do not quote the response, because
// it may come from a service with restricted access.
func ParseProposal(text []byte, tick uint64) (core.Proposal, error) {
	c, err := new(response).parse(text, tick)
	return c.Proposal, err
}

// parse is ParseProposal, and keeps the fields in r.
func (r *response) parse(text []byte, tick uint64) (conditional, error) {
	tooLong := len(text) > MaxResponseBytes
	text = plainText(text)
	if tooLong {
		return r.exitDespite(fmt.Errorf("expected a response of at most %d bytes", MaxResponseBytes), text, tick)
	}
	c, err := r.parseValid(text, tick)
	if err != nil {
		return r.exitDespite(err, text, tick)
	}
	return c, nil
}

// exitDespite returns the flat of a faulty response if that is an exit for this tick, and else the fault.
func (r *response) exitDespite(fault error, text []byte, tick uint64) (conditional, error) {
	s, err := decodeSignal(text)
	// A program's log may have a line such as {'tick': 7, 'want': 'flat'}, which was not meant as a response.
	if err != nil && beginsAsJSON.Match(text) {
		s = salvageExit(text)
	}
	if !s.isExit() || strings.TrimSuffix(fmt.Sprint(s["tick"]), ".0") != strconv.FormatUint(tick, 10) {
		return conditional{}, fault
	}
	r.Window, _ = strconv.Atoi(fmt.Sprint(s["window"])) // 0 if it is not declared
	why, _ := s.text("why")                             // One fault is reported.
	return conditional{Proposal: core.Proposal{Want: core.Flat, Why: shorten(why), Ignored: fault.Error()}}, nil
}

var beginsAsJSON = regexp.MustCompile(`^\{\s*"`)

// parseValid parses a response that is a JSON object with the right tick.
func (r *response) parseValid(text []byte, tick uint64) (conditional, error) {
	if err := json.Unmarshal(text, r); err != nil {
		if wrong := new(json.UnmarshalTypeError); errors.As(err, &wrong) && wrong.Field != "" {
			expected := map[string]string{
				"tick":   fmt.Sprintf("the number %d", tick),
				"window": "a whole number",
				"args":   "a list of strings",
				"packed": "true or false",
				"review": "true or false",
				"failed": "a string",
			}
			// The path has the response's own spelling, and the index of a list's item.
			field, _, _ := strings.Cut(strings.ToLower(wrong.Field), ".")
			return conditional{}, fmt.Errorf("%s: expected %s, found a value of another type", field, expected[field])
		}
		return conditional{}, fmt.Errorf(
			`expected a response such as {"tick": %d, "want": "long"}, found %d bytes of something else`,
			tick, len(text))
	}
	if r.Tick == nil {
		return conditional{}, fmt.Errorf("tick: expected %d, as in the request, found none", tick)
	}
	if *r.Tick != tick {
		return conditional{}, fmt.Errorf("the response is for a different tick than %d", tick)
	}
	s, err := decodeSignal(text)
	if err != nil {
		return conditional{}, errors.New("expected a JSON object, found something else")
	}
	// Remove these rarely used keys first, so that an unknown-key error does not suggest them.
	delete(s, "packed")
	delete(s, "review")
	delete(s, "failed")
	delete(s, "plot")
	c, err := s.conditional("tick", "window", "args")
	if err != nil || r.Failed == "" {
		return c, err
	}
	if c.Want == core.Long {
		return conditional{}, errReview
	}
	c.Ignored = errReview.Error()
	return c, nil
}

// withResponse appends an excerpt of the raw response to p.Ignored, if the proposal has a fault.
func withResponse(p conditional, text []byte) conditional {
	if faultOf(&p.Proposal) != "" {
		p.Ignored = shorten(fmt.Sprintf("%s; it responded %s", p.Ignored, excerpt(bytes.TrimSpace(text))))
	}
	return p
}

// shorten truncates a text to MaxWhy characters, and replaces unprintable ones with spaces.
// Otherwise a strategy could inject escape sequences into the user's terminal.
func shorten(s string) string {
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return ' '
		}
		return r // U+FFFD for invalid UTF-8
	}, clip.Chars(s, MaxWhy))
}

// excerpt quotes the beginning of a strategy's output.
func excerpt(output []byte) string {
	const longest = 100 // characters

	output, _, _ = bytes.Cut(output, []byte(`"plot":`)) // an error is recorded, and a line must not be
	return fmt.Sprintf("%#q", clip.Chars(string(output), longest))
}

// Failure classifies a request that got no valid response.
type Failure int

const (
	// OtherFailure is any failure but those below, such as a crash or a malformed response.
	OtherFailure Failure = iota
	// TimedOut means that the strategy was still silent at the request's deadline.
	TimedOut
	// NotListening means that the strategy's own pod could not be reached, as while it starts.
	NotListening
)

func missing(format string, args ...any) core.Proposal {
	return core.Proposal{Missing: shorten(fmt.Sprintf(format, args...))}
}
