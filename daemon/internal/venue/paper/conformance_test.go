package paper_test

import (
	"context"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/test/agenttest"
	"github.com/taudaemon/taudaemon/daemon/test/venuetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

const (
	noClock   = "the simulator runs on the daemon's clock"
	noServer  = "the simulator has no server and no key"
	noAccount = "the simulator's balances come from the ledger, and its fees are in quote units"
	noRules   = "the simulator's market has no rules that change"
)

// TestConformance checks that the venue survives lost responses, and crashes around an order.
func TestConformance(t *testing.T) {
	venuetest.Run(t, func(t *testing.T) *venuetest.Venue {
		a := agenttest.New(t)
		r := &remote{Market: a.UseMarket(paper.Config{FeeBpsBuy: 10, FeeBpsSell: 10})}
		a.UseVenue(r)
		return &venuetest.Venue{
			Agent: a, Books: r.books, Heal: func() {
				r.down = false
				r.loseReply = false
			},
			Move: func(bps int64) {
				price := fixed.Value(bps) * fixed.One / 100
				a.Price = agenttest.At(price.String())
				r.SetPrice(price, price)
			},
			Inject: map[venuetest.Fault]func(core.Action){
				venuetest.LostReply:   func(core.Action) { r.loseReply = true },
				venuetest.PartialFill: func(core.Action) { r.Config().PartialBps = fixed.BpsScale },
				venuetest.Rejection:   func(core.Action) { r.Config().RejectBps = fixed.BpsScale },
				venuetest.Outage:      func(core.Action) { r.down = true },

				venuetest.FailedBalanceRead: func(core.Action) { r.failRead = true },
				venuetest.HigherFee: func(core.Action) {
					r.Config().FeeBpsBuy = 20
					r.Config().FeeBpsSell = 20
				},
			},
		}
	}, map[venuetest.Fault]string{
		venuetest.FailedClockRead:      noClock,
		venuetest.ClockAhead:           noClock,
		venuetest.ClockBehind:          noClock,
		venuetest.Throttled:            noServer,
		venuetest.ThrottledAfterCancel: noServer,
		venuetest.UnknownError:         noServer,
		venuetest.SharedKey:            noServer,
		venuetest.EarnBalance:          noAccount,
		venuetest.RoundedBalance:       noAccount,
		venuetest.FeeInCoins:           noAccount,
		venuetest.HugeBalance:          noAccount,
		venuetest.EmptyAccount:         noAccount,
		venuetest.RaisedMinimum:        noRules,
		venuetest.CoarserTick:          noRules,
		venuetest.MarketClosed:         noRules,
		venuetest.Delisted:             noRules,
	})
}

func TestConformanceLong(t *testing.T) {
	tier.Long(t)
	TestConformance(t)
}

// remote is the paper venue behind a connection that can fail.
type remote struct {
	*agenttest.Market
	down, loseReply, failRead bool
}

var noReply = venue.OrderStatus{Result: core.Ambiguous, Reason: "no reply"}

func (r *remote) Account(ctx context.Context) core.Account {
	if r.down || r.failRead {
		r.failRead = false
		return core.Account{Err: "no reply"}
	}
	return r.Market.Account(ctx)
}

func (r *remote) Do(ctx context.Context, o venue.Order) venue.OrderStatus {
	if r.down {
		return noReply
	}
	status := r.Market.Do(ctx, o)
	r.Config().PartialBps = 0
	r.Config().RejectBps = 0
	if r.loseReply {
		return noReply
	}
	return status
}

func (r *remote) Query(ctx context.Context, o venue.Order) venue.OrderStatus {
	if r.down {
		return noReply
	}
	return r.Market.Query(ctx, o)
}

func (r *remote) Cancel(ctx context.Context, o venue.Order) venue.OrderStatus {
	if r.down {
		return noReply
	}
	return r.Market.Cancel(ctx, o)
}

func (r *remote) books() venuetest.Books {
	b := venuetest.Books{Base: r.Held(), Quote: r.Market.Account(context.Background()).Quote}
	for _, sent := range r.Sent {
		o := venuetest.Order{ID: sent.ID, Side: sent.Side}
		status := r.Market.Query(context.Background(), sent)
		if sent.Trigger > 0 && status.Result == core.Pending {
			b.Stops++
		}
		for _, f := range status.Fills {
			o.Executed += f.Qty
		}
		b.Orders = append(b.Orders, o)
	}
	return b
}

// failures counts the errors of a check that is meant to fail.
type failures struct {
	testing.TB
	count int
}

func (f *failures) Errorf(string, ...any) { f.count++ }

func TestConformanceRejectsBooksThatDiffer(t *testing.T) {
	a := agenttest.New(t)
	r := &remote{Market: a.UseMarket(paper.Config{})}
	a.Start()
	a.Tick(6) // a buy and its sell
	r.books().Check(a)
	for name, change := range map[string]func(*venuetest.Books){
		"a duplicate trade": func(b *venuetest.Books) { b.Orders = append(b.Orders, b.Orders...) },
		"a missing trade":   func(b *venuetest.Books) { b.Orders = nil },
		"an unknown order": func(b *venuetest.Books) {
			b.Orders = append(b.Orders, venuetest.Order{ID: "other", Side: core.Buy})
		},
		"oversold":          func(b *venuetest.Books) { b.Orders[1].Executed++ },
		"another position":  func(b *venuetest.Books) { b.Base++ },
		"a stop order left": func(b *venuetest.Books) { b.Stops++ },
		"other cash":        func(b *venuetest.Books) { b.Quote++ },
	} {
		books := r.books()
		failed := &failures{TB: t}
		change(&books)
		a.T = failed
		if books.Check(a); failed.count == 0 {
			t.Errorf("%s: want an error, got none", name)
		}
	}
}
