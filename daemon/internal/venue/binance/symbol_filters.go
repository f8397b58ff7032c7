package binance

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	sdk "github.com/adshao/go-binance/v2"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

const (
	// symbolAge is how long the description of an open market is used.
	symbolAge = time.Minute
	// unit is the last decimal place of the exchange's amounts.
	unit = fixed.One / 100_000_000
	// bandMarginBps is a safety margin above the price band's floor, which moves while an order is
	// in flight.
	bandMarginBps = 10
	// The statuses of a symbol. DELISTED is our own, for a symbol that the exchange does not list.
	trading  = "TRADING"
	delisted = "DELISTED"
)

// symbol holds the market's status and filters. A bound of 0 does not apply.
type symbol struct {
	status string
	// readAt is zero if the description must be read again.
	readAt              time.Time
	lot                 core.Lot
	tick, minPrice      fixed.Value
	maxQty, maxNotional fixed.Value
	sellFloor           fixed.Value // a sell's lowest limit, as a share of the average price
	stops               bool        // whether it accepts STOP_LOSS_LIMIT orders
	// An account needs one permission of each of the permissionSets.
	permissionSets [][]string
	selfTrade      selfTradeModes
}

// selfTradeModes are the modes of self-trade prevention for our orders. An empty one leaves the
// symbol's default.
type selfTradeModes struct {
	buy, sell sdk.SelfTradePreventionMode
	// noBuy is set if every mode that the symbol allows would let a buy cancel another order.
	noBuy bool
}

// parseSelfTradeModes chooses among the modes in an exchangeInfo response, which the library omits.
// A buy must cancel no other order, and a sell must go through. NONE does both, by trading with the
// other order, so it is the second choice.
func parseSelfTradeModes(body []byte) selfTradeModes {
	var info struct {
		Symbols [1]struct {
			Allowed []sdk.SelfTradePreventionMode `json:"allowedSelfTradePreventionModes"`
		} `json:"symbols"`
	}
	_ = json.Unmarshal(body, &info) // without the list, the defaults apply
	allowed := info.Symbols[0].Allowed
	choose := func(best sdk.SelfTradePreventionMode) sdk.SelfTradePreventionMode {
		for _, mode := range []sdk.SelfTradePreventionMode{best, sdk.SelfTradePreventionModeNone} {
			if slices.Contains(allowed, mode) {
				return mode
			}
		}
		return ""
	}
	buy := choose(sdk.SelfTradePreventionModeExpireTaker)
	return selfTradeModes{
		buy:   buy,
		sell:  choose(sdk.SelfTradePreventionModeExpireMaker),
		noBuy: buy == "" && len(allowed) > 0,
	}
}

// permits reports whether an account with these permissions may trade the symbol. An empty list
// passes, so the exchange decides.
func (s *symbol) permits(permissions []string) bool {
	granted := func(p string) bool { return slices.Contains(permissions, p) }
	for _, set := range s.permissionSets {
		if len(permissions) > 0 && len(set) > 0 && !slices.ContainsFunc(set, granted) {
			return false
		}
	}
	return true
}

// amounts parses the exchange's decimals, and keeps the first error.
type amounts struct{ spot.Sums }

func (m *amounts) parse(text string) fixed.Value {
	v, err := fixed.ParseJSONNumber(text)
	if err != nil || v < 0 {
		return m.Keep(0, errors.New("expected an amount from 0 to 9.2e9 with at most 9 decimals, found something else"))
	}
	return v
}

// Market implements spot.Driver.
func (d *driver) Market() spot.Market {
	s := &d.symbol
	floor, _ := s.bandFloor(d.average) // otherwise the exchange decides
	m := spot.Market{
		Status:        d.marketStatus(),
		Lot:           s.lot,
		Tick:          s.tick,
		MaxQty:        s.maxQty,
		MaxNotional:   s.maxNotional,
		Floor:         max(floor, s.minPrice),
		NoSells:       d.rejectsSells(),
		NoStops:       !s.stops && s.status == trading,
		SelfTradeBuy:  string(s.selfTrade.buy),
		SelfTradeSell: string(s.selfTrade.sell),
		TakerRate:     cmp.Or(d.takerRate, standardRate), // the account may not have been read yet
		FeeInCoins:    true,
	}
	switch {
	case !s.permits(d.permissions):
		m.NoBuys = "the account lacks a permission in the symbol's permissionSets, " +
			"as for a coin that is not offered in its country"
	case s.selfTrade.noBuy:
		m.NoBuys = "the symbol allows no self-trade prevention that keeps a buy from cancelling another order"
	}
	return m
}

// Refresh implements spot.Driver.
func (d *driver) Refresh(ctx context.Context, why spot.RefreshReason) error {
	switch why {
	case spot.Anytime:
		return d.learn(ctx)
	case spot.ForProbe:
		if !d.within(d.symbol.readAt, spot.ProbeAge) {
			return d.readSymbol(ctx)
		}
	case spot.BeforeBuy:
		return cmp.Or(d.refresh(ctx, core.Buy), d.checkExitReserve())
	case spot.BeforeSell:
		return d.refresh(ctx, core.Sell)
	case spot.AfterRejection:
		d.syncedAt = time.Time{}
		return d.readSymbol(ctx)
	case spot.BeforeSwap:
		if d.symbol.status == "" && d.Latency().Slow { // The optional read below would time out.
			if err := d.learn(ctx); err != nil {
				return err
			}
		}
		ctx, cancel := withOptionalTimeout(ctx)
		defer cancel()
		if err := d.fetchSymbol(ctx); err != nil && d.symbol.status == "" { // it has the exchange's time too
			return fmt.Errorf("symbol %s: %w", d.config.Pair, err)
		}
		d.updateAverage(ctx)
		d.preparedAt = d.now()
	}
	return nil
}

// learn reads the symbol's description if it is due. After an error the earlier one stays in use,
// so it fails only if there is none.
func (d *driver) learn(ctx context.Context) error {
	if d.symbol.status == trading && (d.within(d.symbol.readAt, symbolAge) || d.skipsOptional(ctx)) {
		return nil
	}
	if err := d.readSymbol(ctx); err != nil && d.symbol.status == "" {
		return fmt.Errorf("symbol %s: %w", d.config.Pair, err)
	}
	return nil
}

// readSymbol fetches the symbol's description. If one is cached, it uses a short timeout, and none
// of the request weight reserved for exits. But a sale that waits for the market to open must learn of that
// at a slow exchange too.
func (d *driver) readSymbol(ctx context.Context) error {
	if d.symbol.status == "" {
		return d.fetchSymbol(ctx)
	}
	if err := d.checkExitReserve(); err != nil {
		return err
	}
	if d.symbol.closed() != "" && venue.SeriesOf(ctx) != nil && d.Latency().Response > 0 {
		return d.fetchSymbol(ctx)
	}
	ctx, cancel := withOptionalTimeout(ctx)
	defer cancel()
	err := d.fetchSymbol(ctx)
	d.noteOptional(ctx, err)
	return err
}

func (d *driver) fetchSymbol(ctx context.Context) error {
	d.symbol.readAt = time.Time{}
	info, err := call(ctx, d.client, d.api.NewExchangeInfoService().Symbol(d.config.Pair).Do)
	switch {
	case hasCode(err, codeUnknownSymbol):
		d.symbol.status = delisted
		return nil
	case err != nil:
		if d.symbol.status == "" {
			d.access.NoteNoMarket(translate(err))
		}
		return err
	case len(info.Symbols) != 1 || info.Symbols[0].BaseAsset != d.base || info.Symbols[0].QuoteAsset != d.quote:
		return fmt.Errorf("expected one symbol that trades %s for %s, found something else", d.base, d.quote)
	}
	_ = d.setClock(info.ServerTime) // so that no exit depends on the time endpoint alone
	s, err := parseSymbol(&info.Symbols[0])
	if err != nil {
		return err
	}
	for _, l := range info.RateLimits {
		if l.RateLimitType == "REQUEST_WEIGHT" && l.Interval == "MINUTE" && l.IntervalNum == 1 {
			d.weightLimit = l.Limit
		}
	}
	s.permissionSets = info.Symbols[0].PermissionSets
	s.selfTrade = parseSelfTradeModes(d.body)
	s.readAt = d.now()
	d.symbol = s
	return nil
}

func parseSymbol(x *sdk.Symbol) (symbol, error) {
	s := symbol{status: x.Status}
	s.stops = x.OrderTypes == nil || slices.Contains(x.OrderTypes, string(sdk.OrderTypeStopLossLimit))
	if !venue.Quotable(s.status) || s.status == trading && !x.IsSpotTradingAllowed {
		s.status = "NO_SPOT_TRADING"
	}
	var tick, step string
	for _, filter := range x.Filters {
		text := func(name string) string { t, _ := filter[name].(string); return t }
		// An unreadable bound becomes 0 (none); the exchange still enforces it. A huge one is
		// capped at fixed.Max, which no order exceeds.
		bound := func(name string) fixed.Value { v, _ := venue.ParseBalance(text(name)); return v }
		switch text("filterType") {
		case "PRICE_FILTER":
			tick = text("tickSize")
			s.minPrice = bound("minPrice")
		case "LOT_SIZE":
			step = text("stepSize")
			s.lot.MinQty = bound("minQty")
			s.maxQty = bound("maxQty")
		case "NOTIONAL", "MIN_NOTIONAL":
			s.lot.MinNotional = max(s.lot.MinNotional, bound("minNotional"))
			s.maxNotional = max(s.maxNotional, bound("maxNotional"))
		case "PERCENT_PRICE_BY_SIDE":
			s.sellFloor = max(s.sellFloor, bound("askMultiplierDown"))
		case "PERCENT_PRICE":
			s.sellFloor = max(s.sellFloor, bound("multiplierDown"))
		}
	}
	var m amounts
	s.tick = max(m.parse(tick), unit)
	s.lot.Step = max(m.parse(step), unit)
	if m.Err != nil || x.Status == "" {
		return s, errors.New("expected a status, a tickSize and a stepSize, found something else")
	}
	return s, nil
}

// closed returns "" while the symbol is trading, and otherwise its status in lower case.
func (s *symbol) closed() string {
	if s.status == trading {
		return ""
	}
	return strings.ToLower(s.status)
}

// bandFloor returns the lowest price and stopPrice that the percent filters allow for a sell.
func (s *symbol) bandFloor(average fixed.Value) (fixed.Value, error) {
	floor, err := average.Mul(s.sellFloor, fixed.Ceil)
	if err != nil {
		return 0, err
	}
	return floor.MulBps(fixed.BpsScale+bandMarginBps, fixed.Ceil)
}

// stopBandBps returns core.Account.StopBandBps, for a market that is at its average price.
func (s *symbol) stopBandBps() int64 {
	floor, err := s.bandFloor(fixed.One)
	if err != nil || floor == 0 {
		return 0
	}
	return max(int64((fixed.One-floor)/(fixed.One/fixed.BpsScale)), 1)
}
