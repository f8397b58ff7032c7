package watch_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/watch"
)

// A reading is the venue's bid, and the prices of three sources. 0 stands for no price.
func TestEditedSourcesAreUsedOnlyNearTheVenuesPrice(t *testing.T) {
	limits := guard.FreshnessLimits{MinQuorum: 2, ToleranceBps: 50, MaxAgeMS: []int64{1, 1, 1}}
	for _, c := range []struct {
		readings string
		holds    bool
		want     string
	}{
		{"200 230 230 230", true, "accepted [230 230 230]"},
		{"200 170 170 170", false, "accepted [170 170 170]"},
		{"200 230.01 230.01 230.01", true, "rejected s0 [0 0 0]"},
		{"200 169.99 169.99 169.99", true, "rejected s0 [0 0 0]"},
		{"100 100 100 900", true, "accepted [100 100 0]"},
		{"100 100 100 0, 100 0 0 900", true, "accepted [0 0 0]"},
		{"100 100 100 0, 0 100 100 100", true, "accepted [100 100 0]"},
		{"100 100 100 0, 100 0 0 100, 100 50 50 50", true, "accepted [50 50 50]"},
		{"100 100 0 900", true, "rejected s2 [0 0 0]"},
		{"100 100 0 0", true, "unconfirmed [100 0 0]"},
		{"0 115 85 115.01", true, "unconfirmed [115 85 0]"},
		{"0 100 100 100", false, "unconfirmed [0 0 0]"},
		{"0 900 900 900, 100 900 900 900", true, "rejected s0 [0 0 0]"},
		{"50 100 100 100, 0 100 100 100", true, "rejected s0 [0 0 0]"},
		{"50 100 100 100, 100 100 100 100", true, "accepted [100 100 100]"},
		{"100 100 100 100, 100 50 50 50", true, "accepted [50 50 50]"},
	} {
		e := watch.EditedSources{Unconfirmed: true, LastPrice: 100 * fixed.One}
		var r core.Reading
		for text := range strings.SplitSeq(c.readings, ",") {
			prices := strings.Fields(text)
			r = core.Reading{Bid: fixed.MustParse(prices[0])}
			for i, price := range prices[1:] {
				r.Quotes = append(r.Quotes, guard.Quote{Source: fmt.Sprint("s", i), Price: fixed.MustParse(price)})
			}
			e.Vet(limits, r, c.holds)
		}
		verdict := "accepted"
		if e.Mismatch.Source != "" {
			verdict = "rejected " + e.Mismatch.Source
		} else if e.Unconfirmed {
			verdict = "unconfirmed"
		}
		got := fmt.Sprintf("%s [%s %s %s]", verdict, r.Quotes[0].Price, r.Quotes[1].Price, r.Quotes[2].Price)
		if got != c.want {
			t.Errorf("%s: want %s, got %s", c.readings, c.want, got)
		}
	}
}

func TestEditedSourceThatFailsKeepsItsOwnError(t *testing.T) {
	e := watch.EditedSources{Unconfirmed: true}
	r := core.Reading{Quotes: []guard.Quote{{Err: "status: 404"}}}
	if e.Vet(guard.FreshnessLimits{}, r, false); r.Quotes[0].Err != "status: 404" {
		t.Errorf("want the source's error, got %+v", r.Quotes[0])
	}
}

func TestEditedSourcesAreSettledOnceEachWasNearTheBid(t *testing.T) {
	limits := guard.FreshnessLimits{MinQuorum: 2, ToleranceBps: 50, MaxAgeMS: []int64{1, 1, 1}}
	for _, c := range []struct {
		bid, third string
		want       bool
	}{
		{"0", "1", false},
		{"1", "9", false},
		{"1", "1", true},
	} {
		e := watch.EditedSources{Unconfirmed: true}
		quotes := []guard.Quote{{Price: fixed.One}, {Price: fixed.One}, {Price: fixed.MustParse(c.third)}}
		e.Vet(limits, core.Reading{Bid: fixed.MustParse(c.bid), Quotes: quotes}, true)
		if got := e.Settled(); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
