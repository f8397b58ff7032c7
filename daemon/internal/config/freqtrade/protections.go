package freqtrade

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// rule is an element of spec.risk.rules.
type rule struct {
	Name, When, For string
	// Example has the steps of an example that the rule passes.
	Example string
	Exit    bool
}

// exampleMargin is how far the gain in an example is beyond the rule's limit.
const exampleMargin = 0.01

// protection has the keys that a rule can honour. A duration is in minutes or in candles.
type protection struct {
	Method          string   `json:"method"`
	Lookback        float64  `json:"lookback_period"`
	LookbackCandles *float64 `json:"lookback_period_candles"`
	Stop            float64  `json:"stop_duration"`
	StopCandles     *float64 `json:"stop_duration_candles"`
	TradeLimit      *int     `json:"trade_limit"`
	RequiredProfit  float64  `json:"required_profit"`
	MaxDrawdown     float64  `json:"max_allowed_drawdown"`
	// An agent has one pair and one side, so these change nothing.
	OnlyPerPair bool `json:"only_per_pair"`
	OnlyPerSide bool `json:"only_per_side"`
}

// freqtrade's defaults.
const (
	defaultMinutes = 60
	defaultStops   = 10
)

// addProtection adds the rule for the class's protection with this index.
func (t *translation) addProtection(index int, text []byte, trailing bool) {
	const advice = "remove it, and write a rule in spec.risk.rules"
	p := protection{Lookback: defaultMinutes, Stop: defaultMinutes}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&p); err != nil {
		if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok { // Its text names a Go type.
			err = fmt.Errorf("%s has a value of the wrong type (%s)", cmp.Or(wrong.Field, "it"), wrong.Value)
		}
		t.refuse("protections[%d]: %s; %s", index, strings.TrimPrefix(err.Error(), "json: "), advice)
		return
	}
	window := duration(t.minutes(p.Lookback, p.LookbackCandles))
	var earlierTrades string // the steps of the example before the trade that starts the pause
	atLeast := func(event string, count int) string {
		if p.TradeLimit != nil {
			count = *p.TradeLimit
		}
		if count <= 1 {
			return event
		}
		earlierTrades = fmt.Sprintf("%dx %s -> allowed, ", count-1, event)
		return fmt.Sprintf("%s and count(%[1]s, %s) >= %d", event, window, count)
	}

	var when string
	lastTrade := "sold"
	switch p.Method {
	case "CooldownPeriod":
		when = "sold"
	case "StoplossGuard":
		when = atLeast("stopped", defaultStops)
		lastTrade = "stopped"
		if p.RequiredProfit != 0 {
			t.refuse("protections[%d]: required_profit: expected 0, found %v, because a rule counts every stop; %s",
				index, p.RequiredProfit, advice)
		}
		if trailing {
			t.note("StoplossGuard also counts a trailing stop that ends with a profit")
		}
	case "MaxDrawdown":
		when = fmt.Sprintf("%s and fall(gain, %s) > %s", atLeast("sold", 1), window, percent(p.MaxDrawdown))
		lastTrade = "sold gain " + percent(-p.MaxDrawdown-exampleMargin)
	case "LowProfitPairs":
		when = fmt.Sprintf("%s and sum(gain, %s) < %s", atLeast("sold", 1), window, percent(p.RequiredProfit))
		lastTrade = "sold gain " + percent(p.RequiredProfit-exampleMargin)
	default:
		t.refuse("protections[%d]: expected CooldownPeriod, StoplossGuard, MaxDrawdown or LowProfitPairs, found %q; %s",
			index, p.Method, advice)
	}
	if pause := t.minutes(p.Stop, p.StopCandles); pause > 0 {
		t.Rules = append(t.Rules, rule{
			Name:    fmt.Sprintf("%s-%d", strings.ToLower(p.Method), index),
			When:    when,
			For:     duration(pause),
			Example: fmt.Sprintf("%s%s -> blocked, %s -> allowed", earlierTrades, lastTrade, duration(pause)),
		})
	}
}

// minutes returns a duration of a protection. One in candles takes precedence.
func (t *translation) minutes(minutes float64, candles *float64) int {
	if candles != nil {
		return int(*candles) * t.Minutes
	}
	return int(minutes)
}
