package explain

import (
	"cmp"
	"slices"
	"strings"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
)

// This file names the price sources that fail or disagree. Every screen takes its sentence from here.

// SourceFault is a price source that gives no usable price, or whose price is too far from the median.
type SourceFault struct {
	Name string
	// Failure is why the source gives no usable price. It may quote the source. It is "" if the source disagrees.
	Failure string
	// Price is the price of a source that disagrees, and Limit a clause with the range that it has left.
	Price, Limit string
	// Remedy is set if only the user can end the failure, as with a refused key.
	Remedy string
	// Since is when the fault began, such as "2 Mar 12:47 UTC", or "" if that is unknown.
	Since string
}

// SourceFaults lists faults in the order of their sources.
type SourceFaults []SourceFault

// sourceRemedies has the advice for each failure that waiting does not end, by the code of its error.
var sourceRemedies = map[string]string{
	guard.ErrUnauthorized: "check the source's key, which is missing, wrong or expired",
	guard.ErrForbidden:    "check that your key and your plan cover this feed, and that your IP address is not blocked",
	guard.ErrRestricted:   "replace the source with one that serves your country",
	guard.ErrCredentials:  "correct the source's Secret",
}

// SourceFaults returns the faults among the quotes that were requested at the Unix time nowMS. If l is nil, or
// belongs to other sources, it finds only the failed requests.
func (u Units) SourceFaults(l *guard.FreshnessLimits, quotes []guard.Quote, nowMS int64) (all SourceFaults) {
	judged := l != nil && len(l.MaxAgeMS) == len(quotes)
	var agreed guard.Consensus
	if judged {
		agreed = guard.NewConsensus(l, quotes, nowMS)
	}
	for i := range quotes {
		switch q := &quotes[i]; {
		case q.Err != "":
			code, _ := guard.SplitError(q.Err)
			all = append(all, SourceFault{Name: q.Source, Failure: SourceError(q.Err), Remedy: sourceRemedies[code]})
		case !judged:
		case l.WhyStale(i, q, nowMS) != "":
			all = append(all, SourceFault{Name: q.Source, Failure: staleSource(l, i, q, nowMS)})
		case !guard.Move(l.ToleranceBps, agreed.Median(), q.Price).OK:
			limit := "oracle.toleranceBps allows only " + Percent(l.ToleranceBps) + " from the median of " +
				u.price(agreed.Median())
			all = append(all, SourceFault{Name: q.Source, Price: u.price(q.Price), Limit: limit})
		}
	}
	return all
}

// SourceError returns the error of a price source as a clause, without its code.
func SourceError(text string) string {
	switch code, detail := guard.SplitError(text); code {
	case "deadline":
		return cmp.Or(detail, "no response in time")
	case guard.ErrRestricted: // Its detail has advice for an exchange.
		return "the reply was HTTP 451"
	case "ratelimit":
		return "it gets too many requests, " + detail
	case "price", "time", "volume", "confidence":
		return "its " + code + " is unusable, " + detail
	default:
		return cmp.Or(detail, code)
	}
}

// Of returns the fault of the source with that name, or nil.
func (all SourceFaults) Of(name string) *SourceFault {
	if i := slices.IndexFunc(all, func(f SourceFault) bool { return f.Name == name }); i >= 0 {
		return &all[i]
	}
	return nil
}

// String names each source with its error or its price, and with any remedy. It returns "" if there is no fault.
// It has no parentheses of its own, because a detail is shown in a pair of them.
func (all SourceFaults) String() string { return all.describe(true) }

// Unquoted is String without the errors. It is for texts that must not quote a stranger, such as notifications.
func (all SourceFaults) Unquoted() string { return all.describe(false) }

// describe makes one clause of the sources that have the same fault, so that a limit on its length cuts off
// as few names as possible.
func (all SourceFaults) describe(withErrors bool) string {
	var groups []SourceFaults
	for _, f := range all {
		if !withErrors {
			f.Failure = ""
		}
		alike := func(g SourceFaults) bool {
			other := g[0]
			other.Name = f.Name
			other.Price = f.Price
			return other == f
		}
		if i := slices.IndexFunc(groups, alike); i >= 0 {
			groups[i] = append(groups[i], f)
		} else {
			groups = append(groups, SourceFaults{f})
		}
	}
	clauses := make([]string, len(groups))
	for i, g := range groups {
		clauses[i] = g.clause()
	}
	return strings.Join(clauses, "; ")
}

// clause describes sources that have the same fault.
func (all SourceFaults) clause() string {
	var names, prices []string
	for _, f := range all {
		names = append(names, f.Name)
		prices = append(prices, f.Price)
	}
	subject, has, gives := "source "+names[0], " has ", ": it gives "
	if len(all) > 1 {
		subject, has, gives = "sources "+List(names), " have ", ": they give "
	}
	verb, why := "failed", ""
	switch f := &all[0]; {
	case f.Limit != "":
		verb = "disagreed"
		why = gives + List(prices) + ", but " + f.Limit
	case f.Failure != "":
		why = ": " + strings.ReplaceAll(f.Failure, ": ", ", ")
	}
	if remedy := all[0].Remedy; remedy != "" {
		why += "; " + remedy
	}
	if all[0].Since == "" {
		return subject + " " + verb + why
	}
	return subject + has + verb + " since " + all[0].Since + why
}
