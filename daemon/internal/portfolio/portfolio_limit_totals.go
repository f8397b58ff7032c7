package portfolio

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/explain"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/agent/state"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
)

// sums are the capital and the loss limits of a file's agents together. Limits of 0 mean none.
type sums struct {
	units                  explain.Units
	capital, perDay, total fixed.Value
}

func sumsOf(file []*config.Config) sums {
	s := sums{units: explain.UnitsOf(file[0].Venue.Symbol())}
	for _, c := range file { // Each sum saturates, because it is only shown.
		s.capital += min(c.Params.Capital, fixed.Max-s.capital)
		s.perDay += min(c.Params.Budget.PerDay, fixed.Max-s.perDay)
		s.total += min(c.Params.Budget.Total, fixed.Max-s.total)
	}
	return s
}

func (s sums) money(v fixed.Value) string { return s.units.Money(v.String()) }

// DescribeSums returns a sentence with the capital and the loss limits of all agents of a file.
func DescribeSums(file []*config.Config) string {
	s := sumsOf(file)
	subject := "The agent has"
	if len(file) > 1 {
		subject = fmt.Sprintf("Together, the %d markets have", len(file))
	}
	limits := "no loss limits"
	if s.perDay > 0 {
		limits = fmt.Sprintf("loss limits of %s in any 24 hours and %s in total", s.money(s.perDay), s.money(s.total))
	}
	return fmt.Sprintf("%s a capital of %s, and %s.", subject, s.money(s.capital), limits)
}

// DescribeRise returns a warning if the file at path puts more at stake than in its last run on
// machine m, and otherwise "". file has the configurations of all its agents.
func DescribeRise(path string, m config.Machine, file []*config.Config) string {
	now := sumsOf(file)
	last, ok := lastSums(path, m, file)
	if !ok || last.units.Quote != now.units.Quote {
		return ""
	}
	var changes []string
	compare := func(name string, was, is fixed.Value) {
		if was > 0 && is == 0 {
			changes = append(changes, fmt.Sprintf("the %s of %s was removed", name, now.money(was)))
		} else if was > 0 && is > was {
			changes = append(changes, fmt.Sprintf("the %s rose from %s to %s", name, now.money(was), now.money(is)))
		}
	}
	compare("capital", last.capital, now.capital)
	compare("daily loss limit", last.perDay, now.perDay)
	compare("total loss limit", last.total, now.total)
	if changes == nil {
		return ""
	}
	return fmt.Sprintf("More is at stake than in the last run: %s. If you did not intend that, edit %s.",
		strings.Join(changes, ", "), path)
}

// lastSums returns the sums of the file's last run in its present mode, if they are known. They come
// from the newest copy of the file that an agent has kept. The ledgers would not do, because they
// don't record which agents ran together.
func lastSums(path string, m config.Machine, file []*config.Config) (_ sums, ok bool) {
	var newest string
	var keptAt time.Time
	known, _ := state.List(file[0].Paths.DataRoot) // Unreadable folders belong to another user.
	for _, a := range known {
		listed := slices.ContainsFunc(file, func(c *config.Config) bool { return c.Identity() == a.Identity })
		wasListed := a.Daemon.Manifest == state.Canonical(path) && a.Mode == file[0].Identity().Mode
		if !listed && !wasListed {
			continue
		}
		if info, err := os.Stat(a.KeptManifest()); err == nil && info.ModTime().After(keptAt) {
			newest = a.KeptManifest()
			keptAt = info.ModTime()
		}
	}
	if newest == "" {
		return sums{}, false
	}
	m.Dir = cmp.Or(m.Dir, filepath.Dir(path)) // The paths of a kept manifest start at the original's folder.
	kept, err := manifest.ReadPortfolio(newest, m)
	if err != nil {
		return sums{}, false
	}
	kept.IgnoreStrayDocuments()
	configs, err := kept.ConfigsToRun()
	if err != nil {
		return sums{}, false
	}
	return sumsOf(configs), true
}
