package strategy

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/span"
)

// This file holds the one parser of a signal: in a response, in columns, or pushed.
//
// An unknown key or an invalid value voids a long, because it may be a mistyped size or stop. A
// flat or a keep still counts, and core.Proposal.Ignored describes the fault. No text quotes a
// value, because a response may come from a service with restricted access.

// signalKeys are the keys of a signal. Each transport has a few more of its own.
var signalKeys = []string{"want", "size", "amount", "below", "valid", "hold", "stop", "target", "why"}

// A long with the key below waits for DefaultValid, unless its key valid names a time up to MaxValid.
// The default outlasts a daily candle, so that an agent with daily ticks compares the price again.
const (
	DefaultValid = 48 * time.Hour
	MaxValid     = maxValidDays * 24 * time.Hour
	maxValidDays = 7
)

// errWant is the error for a signal without a valid target position.
var errWant = errors.New("want: expected long, flat or keep")

// errFlatSize describes a size that is needless, but not invalid.
var errFlatSize = errors.New("size: ignored, because a flat sells the whole position")

// plainKey matches a JSON key that is safe to quote in an error, because it is too short to be a
// secret token.
var plainKey = regexp.MustCompile(`^[a-z_][a-z0-9_-]{0,19}$`)

// partialExitKeys are the keys with which a sender may ask to sell only a part: ours, and those that are common
// in the alerts for other trading bots.
var partialExitKeys = []string{
	"size", "amount", "hold", "share", "percent", "quantity", "qty", "contracts",
	"percentage", "pct", "qty_percent", "fraction", "portion",
}

// want returns the target position. taud sells only what it holds, so short and sell are a flat. A buy
// is no long, because it may close the sender's short.
func (s signal) want() (core.Want, error) {
	word, err := s.text("want")
	if err != nil {
		return "", err
	}
	switch want := core.Want(word); want {
	case core.Long, core.Flat, core.Keep:
		return want, nil
	case "short":
		return core.Flat, nil
	case "sell":
		for _, key := range partialExitKeys {
			if s[key] != nil {
				return "", fmt.Errorf("%s: expected none with want sell, which sells the whole position; "+
					`to sell half of it, send {"want": "keep", "hold": 0.5}`, key)
			}
		}
		return core.Flat, nil
	}
	return "", errWant
}

// isExit reports whether the signal asks to sell the whole position.
func (s signal) isExit() bool {
	want, _ := s.want() // empty if it is invalid
	return want == core.Flat
}

// WantIn returns the target position in the arguments of a model's call. It is empty if they have none,
// or leave a doubt. It is also empty for short, because the model must learn that it has opened none.
func WantIn(object []byte) core.Want {
	s, _ := decodeSignal(object) // An invalid object has no fields.
	if s["want"] == "short" {
		return ""
	}
	want, _ := s.want() // empty if it is invalid
	return want
}

// proposal validates the signal. transportKeys are allowed too, and left to the caller.
func (s signal) proposal(transportKeys ...string) (core.Proposal, error) {
	want, err := s.want()
	if err != nil {
		return core.Proposal{}, err
	}
	p := core.Proposal{Want: want}
	var sizeErr, stopErr, targetErr error
	switch {
	case p.Want == core.Long:
		p.Size, sizeErr = s.number("size", fixed.One, "a number above 0 and at most 1, such as 0.5")
	case p.Want == core.Flat && s["size"] != nil:
		sizeErr = errFlatSize
	}
	if p.Want != core.Flat {
		p.Stop, stopErr = s.number("stop", fixed.Max, "a price above 0")
		p.Target, targetErr = s.number("target", fixed.Max, "a price above 0")
	}
	why, whyErr := s.text("why")
	p.Why = shorten(why)

	fault := cmp.Or(s.checkKeys(transportKeys), s.setEntry(&p), s.setHold(&p), sizeErr, stopErr, targetErr, whyErr)
	switch {
	case fault == nil:
	case p.Want == core.Long:
		return core.Proposal{}, fault
	default:
		p.Ignored = fault.Error()
	}
	return p, nil
}

// setHold sets the share that a keep holds on to.
func (s signal) setHold(p *core.Proposal) (err error) {
	if p.Want != core.Keep && s["hold"] != nil {
		return fmt.Errorf("hold: expected only with want keep, which sells a part, found it with %s", p.Want)
	}
	p.KeepShare, err = s.number("hold", fixed.One,
		"a share above 0 and at most 1, such as 0.5 (a flat sells everything)")
	return err
}

// setEntry sets the amount of a long, and the price for which it waits. p has its stop and target.
func (s signal) setEntry(p *core.Proposal) (err error) {
	for _, key := range []string{"amount", "below", "valid"} {
		if p.Want != core.Long && s[key] != nil {
			return fmt.Errorf("%s: expected only with want long, found it with %s", key, p.Want)
		}
	}
	p.Amount, err = s.number("amount", fixed.Max, "an amount of the quote currency above 0, such as 50")
	if err != nil {
		return err
	}
	p.Below, err = s.number("below", fixed.Max, "a price above 0")
	if err != nil || p.Below == 0 && s["valid"] == nil {
		return err
	}
	valid := DefaultValid
	if s["valid"] != nil {
		ms, _ := span.Parse(fmt.Sprint(s["valid"])) // 0 if it is invalid
		valid = time.Duration(ms) * time.Millisecond
	}
	switch {
	case p.Below == 0:
		return errors.New("valid: expected only together with below, the price to wait for")
	case valid > MaxValid:
		return fmt.Errorf("valid: expected at most %dd, found a longer duration", maxValidDays)
	case valid < time.Second:
		return fmt.Errorf("valid: expected a number with the unit s, m, h or d, from 1s to %dd, such as 12h or 3d",
			maxValidDays)
	case p.Stop >= p.Below:
		return errors.New("stop: expected a price under below, because the long ends if the price falls to its stop")
	case p.Target > 0 && p.Target <= p.Below:
		return errors.New("target: expected a price over below, because the position would be sold at once")
	}
	p.ValidMS = valid.Milliseconds()
	return nil
}

// checkKeys returns an error that names the first unknown key.
func (s signal) checkKeys(transportKeys []string) error {
	for _, key := range slices.Sorted(maps.Keys(s)) {
		if slices.Contains(signalKeys, key) || slices.Contains(transportKeys, key) {
			continue
		}
		name := fmt.Sprintf("of %d bytes", len(key))
		if plainKey.MatchString(key) {
			name = fmt.Sprintf("%q", key)
		}
		return fmt.Errorf("unknown key %s: expected only %s",
			name, strings.Join(slices.Concat(signalKeys, transportKeys), ", "))
	}
	return nil
}

// text returns a string, or "" if it is missing. A badly encoded one is returned with its error.
func (s signal) text(key string) (string, error) {
	switch value := s[key].(type) {
	case nil:
		return "", nil
	case string:
		return value, nil
	case badlyEncoded:
		return string(value), fmt.Errorf("%s: expected %%25 for a percent sign and %%3B for a semicolon in a form, "+
			"found one that is not encoded", key)
	case conflict:
		return "", fmt.Errorf("%s: expected one value, found different ones", key)
	}
	return "", fmt.Errorf("%s: expected a string, found a value of another type", key)
}

// number returns a number above 0 and at most limit, or 0 if it is missing. Digits after the ninth
// decimal are dropped.
func (s signal) number(key string, limit fixed.Value, expected string) (fixed.Value, error) {
	if s[key] == nil {
		return 0, nil
	}
	v, err := fixed.ParseTruncate(fmt.Sprint(s[key]))
	if err != nil || v <= 0 || v > limit {
		return 0, fmt.Errorf("%s: expected %s, found something else", key, expected)
	}
	return v, nil
}

// StopWarning returns a warning if the stop of p is so far below the price that it was probably
// meant as a share or a percentage, and "" otherwise.
func StopWarning(p *core.Proposal, price fixed.Value) string {
	if p.Stop == 0 || p.Stop >= cmp.Or(p.Below, price)/4 {
		return ""
	}
	return fmt.Sprintf("the strategy's stop of %s is far below the price of %s, so it protects almost nothing. "+
		"A stop is a price: for 2 %%, return 0.98 times the close", p.Stop, price.Rounded())
}

// faultOf returns why a response was missing or invalid, or "".
func faultOf(p *core.Proposal) string {
	if p.Ignored == errFlatSize.Error() {
		return ""
	}
	return cmp.Or(p.Missing, p.Ignored)
}

// Refusal returns the error with which a backtest ends if p, the response to q, is missing or invalid.
func Refusal(q *Request, p *core.Proposal) error {
	fault := faultOf(p)
	if fault == "" {
		return nil
	}
	short := *q
	omitted := ""
	if len(q.History) > 0 {
		short.History = nil
		omitted = fmt.Sprintf(" (its history of %d is omitted)", len(q.History))
	}
	if len(q.Series) > 0 {
		short.Series = nil
		omitted += " (its series are omitted)"
	}
	return fmt.Errorf("the strategy ended the run at tick %d: %s\nthe request was %s%s",
		q.Tick, fault, short.Append(nil), omitted)
}
