package explain_test

import (
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

func TestSourceFaultsNameEachSource(t *testing.T) {
	const now = 100_000
	gives := func(name, price string) guard.Quote {
		return guard.Quote{Source: name, Price: fixed.MustParse(price), Published: now, Received: now}
	}
	fails := func(name, err string) guard.Quote { return guard.Quote{Source: name, Err: err} }
	old := gives("b", "100")
	old.Published -= 61_000
	for _, c := range []struct {
		quotes         []guard.Quote
		want, unquoted string
	}{
		{quotes: []guard.Quote{gives("a", "100"), gives("b", "100.5"), gives("c", "99.5")}},
		{
			quotes: []guard.Quote{gives("a", "98.59"), gives("b", "101.57")},
			want: "sources a and b disagreed: they give 98.59 USD and 101.57 USD, " +
				"but oracle.toleranceBps allows only 0.5 % from the median of 100.08 USD",
		},
		{
			quotes: []guard.Quote{gives("a", "100"), gives("b", "100"), gives("c", "100.501")},
			want: "source c disagreed: it gives 100.501 USD, " +
				"but oracle.toleranceBps allows only 0.5 % from the median of 100 USD",
		},
		{
			quotes:   []guard.Quote{fails("a", "deadline"), fails("b", "json: found <html>"), fails("c", "deadline")},
			want:     "sources a and c failed: no response in time; source b failed: found <html>",
			unquoted: "sources a, b and c failed",
		},
		{
			quotes:   []guard.Quote{gives("a", "100"), old},
			want:     "source b failed: its price is 61 s old, and the limit is 60 s",
			unquoted: "source b failed",
		},
		{
			quotes: []guard.Quote{fails("a", "unauthorized: the reply was HTTP 401")},
			want: "source a failed: the reply was HTTP 401; " +
				"check the source's key, which is missing, wrong or expired",
			unquoted: "source a failed; check the source's key, which is missing, wrong or expired",
		},
	} {
		limits := guard.FreshnessLimits{MinQuorum: 2, ToleranceBps: 50}
		for range c.quotes {
			limits.MaxAgeMS = append(limits.MaxAgeMS, 60_000)
		}
		faults := explain.UnitsOf("ETH/USD").SourceFaults(&limits, c.quotes, now)
		if got := faults.String(); got != c.want {
			t.Errorf("want %q, got %q", c.want, got)
		}
		if c.unquoted == "" {
			c.unquoted = c.want
		}
		if got := faults.Unquoted(); got != c.unquoted {
			t.Errorf("want %q without quotations, got %q", c.unquoted, got)
		}
	}
}

func TestSourceFaultsSaySinceWhenEachHasLasted(t *testing.T) {
	faults := explain.SourceFaults{{Name: "a", Since: "noon"}, {Name: "b", Since: "one"}, {Name: "c", Since: "noon"}}
	const want = "sources a and c have failed since noon; source b has failed since one"
	if got := faults.String(); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}
