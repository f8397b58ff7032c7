package check

import (
	"context"
	"fmt"
	"math"
	"time"

	"golang.org/x/sys/unix"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/internal/cli"
	"github.com/taudaemon/taudaemon/daemon/internal/agent"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/sys/terminal"
)

// bytesPerTick is what a sealed tick takes on disk. It was measured on a daemon with three HTTP
// sources: 101 bytes of compressed record, and 64 bytes of tree.
const bytesPerTick = 165

// ledgerGrowth estimates when the ledger fills its disk. That is the disk of the ledger's folder if
// the folder exists, and otherwise the volume that the manifest requests.
func ledgerGrowth(c *config.Config, spec *v1alpha1.LedgerSpec) string {
	pause := c.Tick.Interval / time.Duration(c.Tick.RecordsPerTick()) // between two records of a holder
	var disk unix.Statfs_t
	if unix.Statfs(c.Paths.LedgerDir, &disk) == nil {
		free := float64(disk.Bavail) * float64(disk.Bsize)
		return growth(pause, spec.Retention.Value(), free, "the "+roughBytes(free)+" free on its disk")
	}
	size := spec.Volume.Size
	return growth(pause, spec.Retention.Value(), size.AsApproximateFloat64(), "a volume of "+size.String())
}

// growth describes how a ledger fills room bytes, which the text place names. A retention of 0
// keeps every record.
func growth(interval, retention time.Duration, room float64, place string) string {
	const day = 24 * time.Hour
	perDay := bytesPerTick * float64(day) / float64(interval)
	text := fmt.Sprintf("grows by about %s a day, estimated at %d bytes a record; ", roughBytes(perDay), bytesPerTick)
	kept := perDay * float64(retention) / float64(day)
	switch {
	case retention == 0:
		return text + fmt.Sprintf("unless you set ledger.retention, it fills %s in %s", place, roughDays(room/perDay))
	case kept < room:
		return text + fmt.Sprintf("retention keeps about %s, which fits in %s", roughBytes(kept), place)
	}
	return text + fmt.Sprintf("it fills %s in %s, before retention deletes anything", place, roughDays(room/perDay))
}

// roughBytes formats a size with two significant digits.
func roughBytes(n float64) string {
	units := []string{"bytes", "KiB", "MiB", "GiB", "TiB"}
	for n >= 1024 && len(units) > 1 {
		n /= 1024
		units = units[1:]
	}
	return fmt.Sprintf("%.4g %s", twoDigits(n), units[0])
}

// roughDays formats a number of days with two significant digits.
func roughDays(days float64) string {
	switch years := days / 365; {
	case days < 2:
		return "less than two days"
	case years < 3:
		return fmt.Sprintf("about %.0f days", twoDigits(days))
	case years <= 100:
		return fmt.Sprintf("about %.0f years", years)
	}
	return "more than 100 years"
}

// twoDigits rounds a number that is not negative to two significant digits.
func twoDigits(x float64) float64 {
	if x == 0 {
		return 0
	}
	unit := math.Pow(10, math.Floor(math.Log10(x))-1)
	return math.Round(x/unit) * unit
}

// checkArchive tries the archive's store, and prints what it holds.
func checkArchive(ctx context.Context, p *terminal.Printer, c *config.Config) error {
	a, err := agent.OpenArchive(c)
	if err != nil {
		return fmt.Errorf("spec.ledger.archive: %w", err)
	}
	defer a.Close()
	records, err := a.Check(ctx)
	if err != nil {
		return cli.CheckError{Err: fmt.Errorf("spec.ledger.archive: %w", err)}
	}
	p.Linef("%-15s the store keeps a second daemon out, and has %d records of %s", "archive", records,
		agentspec.IdentityOf(c.Resource).Path())
	return nil
}
