package agent

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/explain/fault"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/loop"
	"github.com/taudaemon/taudaemon/daemon/internal/sys/logging"
	"github.com/taudaemon/taudaemon/daemon/sys/durable"
)

// This file holds the rule for a Paper agent whose prices change between simulated and real. A coin that
// was bought at a made-up price of 100 would otherwise be sold at a real one of 2,000.
//
//  1. A ledger has one kind of prices, which each boot record states.
//  2. On a host, the daemon moves a ledger of the other kind aside. It continues the ledger that it moved
//     aside earlier, or else begins a new one.
//  3. In a cluster, the operator gives the pod another folder: see desired.LedgerFolder.
//  4. An archive holds one ledger for each name, mode and market. So an agent with an archive halts, and so
//     does a pod that finds the other kind in its folder. The operator then corrects status.firstPrices,
//     which gives the next pod another folder.

// pricesOf returns core.Boot.Prices for a configuration.
func pricesOf(c *config.Config) v1alpha1.PriceKind {
	if c.Mode != config.ModePaper {
		return ""
	}
	return agentspec.PricesOf(&c.Resource.Spec)
}

// OtherPrices returns the kind of prices of the ledger whose last boot record is last, if the
// configuration has the other kind. Otherwise it returns "".
func OtherPrices(c *config.Config, last *core.Boot) v1alpha1.PriceKind {
	now := pricesOf(c)
	was := v1alpha1.PriceKind(last.Prices)
	if now == "" || was == now {
		return ""
	}
	return was
}

// KeptLedger returns the folder to which the ledger moves while the agent has other prices than kind.
func KeptLedger(c *config.Config, kind v1alpha1.PriceKind) string {
	return filepath.Clean(c.Paths.LedgerDir) + "-" + string(kind)
}

// switchLedgerForPrices returns nil if the open ledger has the configured kind of prices. Otherwise it
// returns errRestart after it has switched the ledger, or a *loop.HaltError.
func (d *daemon) switchLedgerForPrices() error {
	c := d.Config
	was := OtherPrices(c, d.replayed.lastBoot)
	if was == "" {
		return nil
	}
	now := pricesOf(c)
	halt := func(why error) error {
		return &loop.HaltError{Reason: fault.HaltOtherPrices,
			Err: fmt.Errorf("the ledger has %s prices, spec.oracle has %s ones, and %w", was, now, why)}
	}
	if c.Ledger.Archive != "" {
		return halt(errors.New("its archive can hold only one ledger"))
	}
	if d.known.onLease() {
		return halt(errors.New("the operator has not given the pod another ledger yet, which it usually does " +
			"within a minute"))
	}
	d.closers.close(d.log, ledgerFiles, ledgerFiles)
	dir := filepath.Clean(c.Paths.LedgerDir)
	if err := os.Rename(dir, KeptLedger(c, was)); err != nil {
		return halt(fmt.Errorf("it can't be moved aside: %w", err))
	}
	next := "continues its earlier ledger of those prices"
	err := os.Rename(KeptLedger(c, now), dir)
	if errors.Is(err, fs.ErrNotExist) {
		next = "begins a new ledger"
		err = nil
	}
	if err := errors.Join(err, durable.SyncFolder(filepath.Dir(dir))); err != nil {
		return halt(fmt.Errorf("the other ledger can't be moved back: %w", err))
	}
	logging.Warn(d.log, fmt.Sprintf("the prices are now %s, so the agent %s; the ledger of %s prices is kept in %s",
		now, next, was, KeptLedger(c, was)))
	return errRestart
}
