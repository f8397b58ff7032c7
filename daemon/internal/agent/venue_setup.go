package agent

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/go-logr/logr"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/internal/venue"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/binance"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/kraken"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/paper"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/transcript"
	"github.com/taudaemon/taudaemon/daemon/internal/venue/uniswapv2"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
)

// Keys holds the state of each Kraken key that several agents of a process use.
type Keys map[credential.File]*kraken.Key

// NewKeys returns the Keys of all agents of a process.
func NewKeys(all []*config.Config) Keys {
	keys := Keys{}
	seen := map[credential.File]bool{}
	for _, c := range all {
		if e := exchangeOf(c); e != nil && e.Name == "kraken" {
			if seen[e.KeyFile] {
				keys[e.KeyFile] = kraken.NewKey()
			}
			seen[e.KeyFile] = true
		}
	}
	return keys
}

// of returns the agent's key if it is shared, or nil.
func (k Keys) of(c *config.Config) *kraken.Key {
	if e := exchangeOf(c); e != nil {
		return k[e.KeyFile]
	}
	return nil
}

// share connects a new venue to its key, if that is shared.
func (k Keys) share(c *config.Config, live venue.Venue) {
	if v, ok := live.(*kraken.Venue); ok && k.of(c) != nil {
		v.Share(k.of(c))
	}
}

// newVenue returns the loop's venue, for the recovered state s.
func (d *daemon) newVenue(c *config.Config, s *core.State) (venue.Venue, error) {
	live, err := newLiveVenue(c, d.host.clock())
	switch {
	case err != nil:
		return nil, err
	case live == nil:
		return paperVenue(c, s, d.host.clock(), d.log), nil
	}
	d.member.Keys.share(c, live)
	if v, ok := live.(transcript.Recorder); ok {
		unread := transcript.NewUnread(c.Paths.StateDir, func(err error) {
			if err != nil {
				d.log.Error(err, "saving a response of the exchange failed")
				return
			}
			logging.Warn(d.log, "the exchange gave no clear result for a request. Its response may show your "+
				"balances and orders, and is saved for a bug report in "+
				filepath.Join(c.Paths.StateDir, transcript.UnreadFile))
		})
		v.Record(unread)
		d.closers.addStop(unreadResponses, func() { unread.Flush(time.Second) })
	}
	if v, ok := live.(*kraken.Venue); ok {
		v.InheritCount(checkCountFile(c))
		v.KeepRejections(filepath.Join(c.Paths.StateDir, "kraken-rejected-key"))
	}
	// Save Kraken's rate-limit count across restarts. An edit of any market restarts all agents of
	// an account, even one that has just traded.
	if v, ok := live.(*kraken.Venue); ok && d.member.Config != nil {
		v.KeepCount(filepath.Join(c.Paths.StateDir, "kraken-calls"))
	}
	return live, nil
}

// checkCountFile returns the file in which taud check saves its count of a Kraken key's calls. It
// is outside the state folder, because creating that folder would make an agent that has never run
// appear in listings.
func checkCountFile(c *config.Config) string {
	return filepath.Join(c.Paths.DataRoot, "calls_"+filepath.Base(filepath.Dir(string(exchangeOf(c).KeyFile))))
}

// keepCheckCount saves a check's count of Kraken calls for the next check or daemon. Errors are
// ignored, because they only make that count too low.
func keepCheckCount(c *config.Config, live venue.Venue) {
	v, ok := live.(*kraken.Venue)
	if !ok {
		return
	}
	// Under sudo, don't create the data folder: root would own it, and the user's daemon couldn't
	// use it.
	var parent syscall.Stat_t
	if os.Geteuid() != 0 || syscall.Stat(filepath.Dir(c.Paths.DataRoot), &parent) == nil && parent.Uid == 0 {
		_ = os.MkdirAll(c.Paths.DataRoot, 0o700)
	}
	v.KeepCount(checkCountFile(c))
}

// newLiveVenue returns the venue that trades with real money, or nil on paper. It reads the
// credentials, and makes no request.
func newLiveVenue(c *config.Config, clock loop.Clock) (venue.Venue, error) {
	switch v := c.Venue.Live.(type) {
	case *config.ExchangeVenue:
		switch v.Name {
		case "binance":
			return binance.New(*v, clock.Machine())
		case "kraken":
			return kraken.New(*v, clock.Machine())
		}
	case *config.UniswapV2Venue:
		return UniswapV2Venue(v, &c.Params)
	}
	// Never fall back to a simulated venue for an agent that should trade for real.
	if c.Mode != config.ModePaper {
		return nil, fmt.Errorf("venue: expected one that this program can trade on in mode %s, found %q",
			c.Mode, c.Venue.Kind)
	}
	return nil, nil
}

// paperVenue returns the simulated venue. Its balances are the position and the cash of the
// recovered state s, at the configured capital.
func paperVenue(c *config.Config, s *core.State, clock loop.Clock, log logr.Logger) venue.Venue {
	wall := clock.Wall()
	boot := clock.Boot()
	// The simulated venue's clock ignores jumps of the host's wall clock, as an exchange's would.
	settings := paper.Configured(c, func() time.Time { return wall.Add(clock.Boot() - boot) })
	settings.ClientNow = clock.Wall
	if !c.SimulatedPrices() {
		settings.Candles = missedCandles(c, log)
	}
	v := paper.New(settings, s.Position.Qty+s.Remainder, s.CashWith(c.Params.Capital))
	v.Resume(s)
	return v
}

// UniswapV2Venue returns the configured venue. It reads the account's key, and makes no request.
func UniswapV2Venue(u *config.UniswapV2Venue, p *core.Params) (*uniswapv2.Venue, error) {
	return uniswapv2.New(uniswapv2.Config{
		RPCURL:          u.RPCURL,
		Secret:          u.Secret,
		ChainID:         u.ChainID,
		Router:          u.Router,
		Base:            u.Base,
		Quote:           u.Quote,
		Account:         u.Account,
		BurnAddress:     u.BurnAddress,
		KeyFile:         u.KeyFile(),
		PasswordFile:    u.PasswordFile(),
		FeeBpsBuy:       p.Costs.FeeBpsBuy,
		FeeBpsSell:      p.Costs.FeeBpsSell,
		Confirmations:   u.Confirmations,
		GasMarginBps:    u.GasMarginBps,
		MaxGasPriceGwei: u.MaxGasPriceGwei,
		MaxBuyGas:       p.Costs.Gas,
		MaxDiscountBps:  max(p.Costs.SlippageBps, p.EmergencySlippageBps),
		NativePrice:     u.NativePrice,
		BuysFile:        u.BuysFile,
	})
}
