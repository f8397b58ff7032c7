package kraken

import (
	"context"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/daemon/test/venuetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// TestConformance checks that the venue survives lost responses, and crashes around an order.
func TestConformance(t *testing.T) {
	venuetest.Run(t, openVenue, nil)
}

func openVenue(t *testing.T) *venuetest.Venue {
	d := newTrader(t, nil)
	t.Cleanup(d.checkSecrets)
	return d.conformance()
}

func TestInterruptedSwapsLong(t *testing.T) {
	tier.Long(t)
	venuetest.RunPart(t, venuetest.WithoutChanges(openVenue), nil, true)
}

func TestLostRecordsOfSwapsLong(t *testing.T) {
	tier.Long(t)
	venuetest.RunLostRecords(t, venuetest.WithoutChanges(openVenue))
}

func TestSpotConformance(t *testing.T) {
	venuetest.RunSpot(t, func(t *testing.T) *venuetest.Venue {
		return newTrader(t, func(o *krakentest.Options) {
			o.CostMinimum = val("5")
			o.Calls = 15
			o.CallsPerSecond = 0.33
		}).conformance()
	})
}

func (d *trader) conformance() *venuetest.Venue {
	d.server.Change(func(r *rules) { r.BaseDecimals = 6 })
	price := val("2000")
	d.Sources = func(_ context.Context, _ uint64, ms int64) []guard.Quote { return d.quote(price, val("5"), ms) }
	return &venuetest.Venue{
		Agent: d.Agent, Books: d.books, Inject: d.faults(),
		Owner: venuetest.Owner{
			Cancel:  func() { d.server.Cancel(d.server.Stops()[0].TxID) },
			Sell:    d.server.SellManually,
			Retract: d.server.RetractManually,
			Deposit: func(qty fixed.Value) { d.server.Add("XETH", qty) },
			Amend: func(edit func(qty, trigger, limit *fixed.Value)) {
				stop := d.server.Stops()[0]
				d.server.Amend(stop.TxID, func(o *krakentest.Order) { edit(&o.Volume, &o.Trigger, &o.Limit) })
			},
		},
		Heal: func() {
			d.server.Heal()
			d.proxy.Heal()
			d.server.Hide(0)
			d.server.Change(func(r *rules) {
				r.Status = online
				r.Delisted = false
				r.Empty = false
				r.OrderMinimum = val("0.002")
			})
		},
		Move: func(bps int64) { price = val("0.2") * fixed.Value(bps); d.quote(price, val("5"), 0) },
	}
}

func TestConformanceLong(t *testing.T) {
	tier.Long(t)
	TestConformance(t)
}

// reads are the methods that read the account or the market.
var reads = []string{"BalanceEx", "Time", "AssetPairs", "Assets", "Ticker"}

type rules = krakentest.Rules

// noAmends leaves the agent only the swap.
func noAmends(r *rules) { r.Amends = "none" }

func (d *trader) faults() map[venuetest.Fault]func(core.Action) {
	fail := func(f krakentest.Fault) func(core.Action) { return func(core.Action) { d.server.Fail(f) } }
	refuse := func(method, text string) func(core.Action) {
		return fail(krakentest.Fault{Method: method, Errors: []string{text}, Unexecuted: true})
	}
	change := func(f func(*rules)) func(core.Action) { return func(core.Action) { d.server.Change(f) } }
	edit := func(e venuetest.Edit) func(core.Action) { return func(core.Action) { d.proxy.Add(e) } }
	return map[venuetest.Fault]func(core.Action){
		venuetest.NoFee: edit(venuetest.Edit{Request: "Orders", Replace: `"fee":`, With: `"charge":`}),
		venuetest.UnknownStatus: edit(venuetest.Edit{
			Request: "Orders", Replace: `"status":"\w+"`, With: `"status":"x"`,
		}),
		venuetest.IgnoredCancel: edit(venuetest.Edit{
			Request: "CancelOrder", With: `{"error":[],"result":{"count":1}}`, Times: 1,
		}),
		venuetest.HiddenOrders: func(core.Action) {
			d.server.Hide(9)
			d.proxy.Add(venuetest.Edit{Replace: `"hold_trade":"[^"]*"`, With: `"hold_trade":"0"`})
		},
		venuetest.DeniedOrders:   edit(venuetest.Edit{Request: "QueryOrders", With: `{"error":[],"result":{}}`}),
		venuetest.UnlistedOrders: func(core.Action) { d.server.Hide(9) },
		venuetest.SellsRefused: edit(venuetest.Edit{
			Request: "IOC.*type=sell&volume", With: `{"error":["EOrder:Invalid price"]}`,
		}),
		venuetest.OverstatedMinimum: edit(venuetest.Edit{Replace: `"ordermin":"0`, With: `"ordermin":"9`}),
		venuetest.StopsRejected: edit(venuetest.Edit{
			Request: `stop-loss-limit|trigger_price=19`, // The trigger of a sale is above the market.
			With:    `{"error":["EOrder:Scheduled orders limit exceeded"]}`,
		}),
		venuetest.LaggingLists: func(core.Action) { d.server.Lag(8 * time.Second) },
		venuetest.NoHistory:    edit(venuetest.Edit{Request: "start=", Status: 503}),
		venuetest.NoChanges:    change(noAmends),
		venuetest.LateCoins: func(core.Action) {
			d.server.Change(func(r *rules) { r.FreeLag = venuetest.FreeLag })
		},

		venuetest.LostReply:   fail(krakentest.Fault{Method: "AddOrder", Cut: true}),
		venuetest.PartialFill: func(a core.Action) { d.quote(a.Reference, a.Qty/2, 0) },
		venuetest.Rejection:   refuse("AddOrder", "EOrder:Insufficient funds"),
		venuetest.Outage:      fail(krakentest.Fault{Times: -1, Cut: true, Unexecuted: true}),

		venuetest.FailedBalanceRead: fail(krakentest.Fault{Method: "BalanceEx", Status: 502}),
		venuetest.FailedClockRead:   fail(krakentest.Fault{Method: "Time", Times: -1, Status: 502}),
		venuetest.Throttled:         refuse("BalanceEx", "EService: Throttled: 1700000000"),
		venuetest.ThrottledAfterCancel: fail(krakentest.Fault{Method: "CancelOrder", After: func() {
			for _, method := range reads {
				d.server.Fail(krakentest.Fault{
					Method: method,
					Times:  -1,
					Errors: []string{"EGeneral:Too many requests"},
				})
			}
		}}),
		venuetest.UnknownError: refuse("AddOrder", "EOrder:"+venuetest.UnknownWords),
		venuetest.EarnBalance:  change(func(r *rules) { r.Earn = true }),
		venuetest.FeeInCoins:   change(func(r *rules) { r.FeeInCoins = true }),
		venuetest.HigherFee:    change(func(r *rules) { r.FeeBps *= 2 }),
		venuetest.HugeBalance:  change(func(r *rules) { r.ExtraBase = 9_300_000_000 }),
		venuetest.EmptyAccount: change(func(r *rules) { r.Empty = true }),
		venuetest.CoarserTick:  change(func(r *rules) { r.TickSize = val("7") }),
		venuetest.MarketClosed: change(func(r *rules) { r.Status = "cancel_only" }),
		venuetest.Delisted:     change(func(r *rules) { r.Delisted = true }),
		venuetest.ClockAhead:   change(func(r *rules) { r.Skew = venuetest.Skew }),
		venuetest.ClockBehind:  change(func(r *rules) { r.Skew = -venuetest.Skew }),
		venuetest.SharedKey:    func(core.Action) { d.server.UseNonce(d.Clock.Now().UnixNano()) },
		venuetest.RaisedMinimum: func(a core.Action) {
			d.server.Change(func(r *rules) { r.OrderMinimum = 2 * a.Qty })
		},
		venuetest.RoundedBalance: func(a core.Action) { d.quote(a.Reference, val("0.05678912"), 0) },
	}
}
