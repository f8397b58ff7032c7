package binance

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	sdk "github.com/adshao/go-binance/v2"

	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/spot"
)

// Describe implements spot.Driver. Not every host serves the endpoint for the key's permissions.
// They are then reported as unknown, and only the test order verifies them.
func (d *driver) Describe(ctx context.Context) (f venue.Facts) {
	f.Ask = spot.Fact(d.best(ctx, d.config.Pair, "ask")) // first, while the sources' prices are recent
	if d.config.Sandbox != "" {                          // it has no apiRestrictions, and no withdrawals
		f.MayWithdraw = venue.Known(false)
	} else if key, err := call(ctx, d.client, d.api.NewGetAPIKeyPermission().Do); err == nil && key != nil {
		f.MayWithdraw = venue.Known(key.EnableWithdrawals || key.EnableInternalTransfer || key.PermitsUniversalTransfer)
		f.NeedsAllowlist = d.secret.Reveal().HMAC != "" && !key.IPRestrict && !d.config.US
		if ms := int64(key.TradingAuthorityExpirationTime); ms > 0 {
			f.KeyExpires = time.UnixMilli(ms)
		}
		f.Rights = []venue.Right{
			{Name: "Enable Reading", Granted: venue.Known(key.EnableReading)},
			{Name: "Enable Spot & Margin Trading", Granted: venue.Known(key.EnableSpotAndMarginTrading)},
		}
	}
	f.AccountID = d.accountID
	err := d.readSymbol(ctx)
	f.Market = spot.Fact(venue.MarketStatus{Open: d.symbol.status == trading, Status: d.symbol.status}, err)
	f.Fee = spot.Fact(d.fee(ctx))
	return f
}

// AccountID implements venue.Identifier.
func (d *driver) AccountID(ctx context.Context) string {
	d.Balances(ctx, false)
	return d.accountID
}

// TryExitReads implements venue.ExitReader.
func (d *driver) TryExitReads(ctx context.Context, probe venue.Order) error {
	if _, err := d.Bid(ctx, probe.Qty); err != nil {
		return fmt.Errorf("bid: %w", err)
	}
	if d.symbol.sellFloor > 0 && d.readAverage(ctx) == 0 {
		return errors.New("the price band's average price could not be read")
	}
	if _, err := d.find(ctx, spot.Lookup{Order: probe}); err != nil && !hasCode(err, codeNoSuchOrder) {
		return fmt.Errorf("order status: %w", err)
	}
	const anyOrder = 1 // the exchange lists only this account's trades
	if _, err := d.trades(ctx, anyOrder); err != nil && !hasCode(err, codeNoSuchOrder) {
		return fmt.Errorf("trades: %w", err)
	}
	_, err := d.Since(ctx, d.clock.Wall().UnixMilli(), spot.Flat)
	return err
}

// fee returns the account's taker fee. It omits the discount for paying in BNB, which ends when the
// BNB runs out.
func (d *driver) fee(ctx context.Context) (fee venue.Fee, err error) {
	rates, err := call(ctx, d.client, d.api.NewGetCommissionRatesService().Symbol(d.config.Pair).Do)
	if err != nil && d.config.US && failureOf(err).status/100 == 4 && !failureOf(err).limited {
		return takerFee(d.rates) // it may lack the endpoint
	}
	if err != nil {
		return fee, err
	}
	var more struct {
		Special sdk.CommissionGroup `json:"specialCommission"`
	}
	_ = json.Unmarshal(d.body, &more) // most symbols have none
	fee, err = takerFee(rates.StandardCommission, rates.TaxCommission, more.Special)
	// Report the fee asset even at a zero BNB balance, because another agent may buy some.
	if rates.Discount.EnabledForAccount && rates.Discount.EnabledForSymbol && rates.Discount.DiscountAsset != d.base {
		fee.Asset = rates.Discount.DiscountAsset
	}
	return fee, err
}

// takerFee returns the sum of the rates. Only the standard one must be present.
func takerFee(standard sdk.CommissionGroup, more ...sdk.CommissionGroup) (fee venue.Fee, err error) {
	if standard.Taker == "" {
		return fee, errMalformed
	}
	var m amounts
	for _, g := range append(more, standard) {
		taker := m.parse(cmp.Or(g.Taker, "0"))
		fee.Buy = m.Keep(fee.Buy.Add(m.Keep(taker.Add(m.parse(cmp.Or(g.Buyer, "0"))))))
		fee.Sell = m.Keep(fee.Sell.Add(m.Keep(taker.Add(m.parse(cmp.Or(g.Seller, "0"))))))
	}
	return fee, m.Err
}
