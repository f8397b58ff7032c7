package agent

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/taudaemon/taudaemon/daemon/config"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/loop"
	"github.com/taudaemon/taudaemon/daemon/venue"
	"github.com/taudaemon/taudaemon/daemon/venue/kraken"
	"github.com/taudaemon/taudaemon/daemon/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/venue/uniswapv2"
)

// newLiveVenue returns the venue that trades with real money, or nil on paper. It reads the
// credentials, and makes no request.
func newLiveVenue(c *config.Config) (venue.Venue, error) {
	switch v := c.Venue.Live.(type) {
	case *config.KrakenVenue:
		return kraken.New(*v, loop.SystemClock().Wall)
	case *config.UniswapV2Venue:
		return UniswapV2Venue(v, &c.Params)
	}
	if c.Mode != config.ModePaper { // never simulate what should be real
		return nil, fmt.Errorf("venue: expected one that this program can trade on in mode %s, found %q", c.Mode, c.Venue.Kind)
	}
	return nil, nil
}

// checkPaperBalance returns an error if the configured balance is not the one that the ledger began
// with. Only a first boot applies it, so a change would have no effect.
func checkPaperBalance(c *config.Config) error {
	dir := c.Paths.LedgerDir
	for record, err := range ledger.Scan(dir, 0) {
		if errors.As(err, new(*ledger.PrunedError)) {
			return nil // the first boot is deleted
		}
		if err != nil {
			return err
		}
		var first core.Boot
		if err := json.Unmarshal(record.Body(), &first); err != nil {
			return fmt.Errorf("record %d: %w", record.Seq, err)
		}
		if had, now := first.Baseline.Quote, c.Venue.Paper.QuoteBalance; had != now {
			return fmt.Errorf("spec.venue.paper.quoteBalance: expected %s, with which the ledger %s began, found %s: set it back, or set "+
				"--ledger-dir to a new folder", had, dir, now)
		}
		break
	}
	return nil
}

// paperVenue returns the simulated venue. s has the position by the ledger's own fills, and first
// reports whether the ledger is new. The balances are what those fills leave, or on a first boot
// the configured one.
func paperVenue(c *config.Config, s *core.State, first bool) (venue.Venue, error) {
	quote := s.Cash
	if first {
		quote = c.Venue.Paper.QuoteBalance
	} else if err := checkPaperBalance(c); err != nil {
		return nil, err
	}
	v := paper.New(paper.Configured(c, loop.SystemClock().Wall), s.Position.Qty, quote)
	if s.Open != nil && s.Open.Trigger > 0 {
		v.Restore(venue.OrderOf(s.Open))
	}
	return v, nil
}

// UniswapV2Venue returns the configured venue. It reads the account's key, and makes no request.
func UniswapV2Venue(u *config.UniswapV2Venue, p *core.Params) (*uniswapv2.Venue, error) {
	return uniswapv2.New(uniswapv2.Config{
		RPCURL: u.RPCURL, Secret: u.Secret, ChainID: u.ChainID,
		Router: u.Router, Base: u.Base, Quote: u.Quote, Account: u.Account, BurnAddress: u.BurnAddress,
		KeyFile: u.KeyFile(), PasswordFile: u.PasswordFile(), FeeBpsBuy: p.Costs.FeeBpsBuy, FeeBpsSell: p.Costs.FeeBpsSell, TradeQty: p.TradeQty,
		Confirmations: u.Confirmations, GasMarginBps: u.GasMarginBps, MaxGasPriceGwei: u.MaxGasPriceGwei, NativePrice: u.NativePrice,
	})
}
