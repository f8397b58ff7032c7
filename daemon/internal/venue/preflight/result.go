package preflight

import (
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// Verdict is the outcome of one check.
type Verdict string

// The verdicts. Only Fail blocks buys.
const (
	Pass    Verdict = "ok"
	Unknown Verdict = "unknown"
	Warn    Verdict = "warning"
	Fail    Verdict = "failed"
)

// postponed is the text of a check that failed only because its request was held back.
const postponed = "postponed to stay within the exchange's rate limit; try again in a minute"

// Check is one line of a preflight.
type Check struct {
	Name    string  `json:"name"`
	Verdict Verdict `json:"verdict"`
	// Text is what was found and, unless the check passed, what to do.
	Text string `json:"text"`
	// Need is the quote balance that ends a warning of too little cash, and otherwise 0.
	Need fixed.Value `json:"-"`
	// CannotSell is true if the check has failed because the venue rejects a test sell.
	CannotSell bool `json:"-"`
	// Postponed is true if the check has failed only because its request was held back.
	Postponed bool `json:"-"`
}

// Result holds the checks of one preflight. It is empty if none has run.
type Result []Check

// Has reports whether a check has that verdict.
func (r Result) Has(v Verdict) bool {
	return slices.ContainsFunc(r, func(c Check) bool { return c.Verdict == v })
}

// WithBalance returns r without the low-cash warnings that this quote balance resolves. It does not
// change r.
func (r Result) WithBalance(quote fixed.Value) Result {
	ended := func(c Check) bool { return c.Need > 0 && !fallsShort(quote, c.Need) }
	if !slices.ContainsFunc(r, ended) {
		return r
	}
	return slices.DeleteFunc(slices.Clone(r), ended)
}

// Passed reports whether a preflight has run, and no check failed.
func (r Result) Passed() bool { return len(r) > 0 && !r.Has(Fail) }

// Summary returns the failures, then the warnings, then the names of the unknown checks, in one
// line.
func (r Result) Summary() string {
	var parts, unknown []string
	waits := false
	for _, v := range []Verdict{Fail, Warn, Unknown} {
		for _, c := range r {
			switch {
			case c.Verdict != v:
			case c.Postponed:
				waits = true
			case v == Unknown:
				unknown = append(unknown, c.Name)
			default:
				parts = append(parts, c.Name+": "+c.Text)
			}
		}
	}
	switch {
	case len(r) == 0:
		return "the checks run once no position is held and no order is open"
	case waits: // The unknown checks may only be waiting too.
		parts = append(parts, "some checks are postponed to stay within the exchange's rate limit")
	case len(unknown) > 0:
		parts = append(parts, "could not check "+strings.Join(unknown, ", "))
	case len(parts) == 0:
		return "every check passed"
	}
	return strings.Join(parts, ". ")
}
