package simulation

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/cmd/taud/checktest"
	"github.com/taudaemon/taudaemon/daemon/core/reason"
)

// crashShare is the share of the market price below which the daemon ignores a bid.
const crashShare = 0.85

// violation is a property that did not hold, with the facts that decide whether an exception
// applies.
type violation struct {
	property property
	detail   string
	// exception is the name of the exception that allows the violation, or "".
	exception string

	venue string
	// moments are the witnesses of the last seconds. An exception applies if it does at any of
	// them.
	moments []witnesses
	levels
	// bookReachedStop is set if the venue's book has been at the stop, or below it.
	bookReachedStop bool
	// outageMaySell is set if the quorum has been lost for as long as the manifest keeps a
	// position.
	outageMaySell bool
	// tolerance is oracle.toleranceBps as a fraction.
	tolerance float64
	delays    delays
	lateness
	// leaseLost is set if a slow API server has left the daemon without its Lease.
	leaseLost bool
	// commitTimeout is how long the daemon waits for its disk.
	commitTimeout time.Duration
	blockers      blockers
	// warnings are those of taud check.
	warnings []string
}

func (s *swarmWorld) newViolation(p property, tr *trade) violation {
	// The daemon counts from its last reading with a quorum, which is up to a stop check earlier.
	lost := s.testimony.longestWithoutQuorum
	lostForLong := lost > 0 && lost+s.checkTime()+recall >= s.effective.Oracle.MaxAgeHeld.Value()
	outlasts := agentspec.OutlastsOutages(s.spec) && tr.hadStop && !s.trial.has(boundedAge)
	return violation{
		property:        p,
		venue:           s.trial.venue,
		moments:         slices.Clone(s.testimony.recent),
		levels:          tr.levels,
		bookReachedStop: tr.lowestBid*0.998 <= tr.stop,
		outageMaySell:   lostForLong && !outlasts,
		tolerance:       float64(s.spec.Oracle.ToleranceBps) / 10_000,
		delays:          s.delays,
		lateness:        s.lateness(),
		leaseLost:       s.leaseLost,
		commitTimeout:   s.commitTimeout,
		blockers:        s.blockers(),
	}
}

func (v violation) String() string {
	var codes []string
	for _, block := range v.blockers.Blocks {
		codes = append(codes, block.Code)
	}
	return fmt.Sprintf("%q is broken: %s; the status has the blocks %v", v.property, v.detail, codes)
}

// exception is a case in which some properties need not hold.
type exception struct {
	name    string
	excuses []property
	// limitation quotes the sentence in the docs that admits the case.
	limitation string
	applies    func(v *violation, w witnesses) bool
}

var (
	missedSales     = []property{sellsBelowItsStop, obeysAnExit}
	lateProperties  = []property{sellsBelowItsStop, obeysAnExit, getsItsStop}
	priceProperties = []property{
		sellsBelowItsStop, obeysAnExit, staysWithinItsLimits, sellsOnlyForACause, sellsAtNoFalsePrice,
	}
)

const (
	dipSellsAtTheFloor = "a dip sells at the floor"
	outageSells        = "an outage sells as the manifest says"
)

// exceptions has every case in which a property need not hold. One false source against the venue
// is not among them: time must break that tie.
var exceptions = []exception{
	{
		name:       dipSellsAtTheFloor,
		excuses:    []property{sellsOnlyForACause},
		limitation: "A brief dip at your venue to a price between the stop price and the floor may sell the position",
		applies: func(v *violation, w witnesses) bool {
			tickerDips := w.shown >= v.floor*0.998 && w.shown*0.998 <= v.stop
			return v.venue != paperVenue && (v.bookReachedStop || tickerDips)
		},
	},
	{
		name:       "false witnesses outnumber true ones",
		excuses:    priceProperties,
		limitation: "If more witnesses give a false price than the true one",
		applies: func(_ *violation, w witnesses) bool {
			honest, mistaken := w.count()
			return mistaken > honest
		},
	},
	{
		name:       "two witnesses stand against two",
		excuses:    priceProperties,
		limitation: "if two stand against two",
		applies: func(v *violation, w witnesses) bool {
			honest, mistaken := w.count()
			return honest >= 2 && mistaken == honest && v.tieMayExcuse()
		},
	},
	{
		name:       "a false venue stands against one true source",
		excuses:    priceProperties,
		limitation: "If your venue shows a false bid, and only one other source works",
		applies: func(v *violation, w witnesses) bool {
			return w.falseVenue && w.trueSources == 1 && w.falseSources == 0 && v.tieMayExcuse()
		},
	},
	{
		name:       "one source stands against one, and the venue has no bid",
		excuses:    priceProperties,
		limitation: "If one source is true and one is false, only your exchange's bid can break the tie",
		applies: func(v *violation, w witnesses) bool {
			noBid := v.venue == paperVenue || w.shown == 0
			return noBid && w.trueSources == 1 && w.falseSources == 1
		},
	},
	{
		name:       "a stop lies within the tolerance of two sources",
		excuses:    []property{sellsOnlyForACause},
		limitation: "Two sources that are both within `oracle.toleranceBps` of their average give that average",
		applies: func(v *violation, w witnesses) bool {
			return w.trueSources == 1 && w.falseSources == 1 && w.price*(1-v.tolerance) <= v.stop
		},
	},
	{
		name:       "a pool's bid outvotes no source",
		excuses:    priceProperties,
		limitation: "On Uniswap, the pool's own price is no witness",
		applies: func(v *violation, w witnesses) bool {
			return v.venue == poolVenue && w.falseSources > 0 && w.falseSources >= w.trueSources
		},
	},
	{
		name:       "the venue shows a bid 15 % below the market",
		excuses:    missedSales,
		limitation: "While your venue shows a bid more than 15 % below the market",
		applies:    func(_ *violation, w witnesses) bool { return w.shown > 0 && w.shown < crashShare*w.price },
	},
	{
		name:       "in an outage, a dip is sold",
		excuses:    []property{sellsAtNoFalsePrice},
		limitation: "In an outage of the sources, the daemon can't tell a brief dip at your venue from a crash",
		applies:    func(v *violation, w witnesses) bool { return w.outage && v.venue != paperVenue },
	},
	{
		name:       "in an outage, a jump of 15 % stays unsold",
		excuses:    missedSales,
		limitation: "In an outage of the sources, even `flatten` won't sell more than 15 % below the last known price",
		applies: func(v *violation, w witnesses) bool {
			return v.venue == poolVenue && w.jumpedInOutage(v.start)
		},
	},
	{
		name:       "without any source, Paper has no price",
		excuses:    missedSales,
		limitation: "While none of its sources works, a Paper agent has no current price",
		applies:    func(v *violation, w witnesses) bool { return w.outage && v.venue == paperVenue && w.shown == 0 },
	},
	{
		name:       outageSells,
		excuses:    []property{sellsOnlyForACause},
		limitation: "An outage of the price sources can make the agent sell",
		applies:    func(v *violation, _ witnesses) bool { return v.outageMaySell },
	},
	{
		name:       "responses take more than 10 s",
		excuses:    lateProperties,
		limitation: "If responses take more than 10 seconds, the daemon may be unable to sell",
		applies:    func(v *violation, _ witnesses) bool { return v.delays.beyondPromise() },
	},
	{
		name:       "the API server is too slow to keep the Lease",
		excuses:    lateProperties,
		limitation: "If the API server takes more than a sixth of the Lease's duration for a response",
		applies:    func(v *violation, _ witnesses) bool { return v.leaseLost },
	},
	{
		name:       "the disk is too slow to commit",
		excuses:    []property{sellsBelowItsStop, obeysAnExit, getsItsStop, sellsOnlyForACause},
		limitation: "A disk that takes more than 15 seconds for one record counts as failed",
		applies:    func(v *violation, _ witnesses) bool { return v.delays.longest(diskWrites) >= v.commitTimeout },
	},
	{
		name:       "a buy's status is late",
		excuses:    []property{sellsBelowItsStop, obeysAnExit},
		limitation: "the coins of a buy have no stop, and can't be sold, until the buy's status arrives",
		applies:    func(v *violation, _ witnesses) bool { return v.lateBuy },
	},
	{
		name:       "a sell has left coins, and its status is late",
		excuses:    []property{sellsBelowItsStop, obeysAnExit, swapsItsStop},
		limitation: "The same holds for the coins that a sell has left unsold",
		applies:    func(v *violation, _ witnesses) bool { return v.lateSell },
	},
	{
		name:       "the balances can't stand in for a late status",
		excuses:    []property{sellsBelowItsStop, obeysAnExit, swapsItsStop},
		limitation: "the agent waits for the status, because it could otherwise sell your own coins",
		applies:    func(v *violation, _ witnesses) bool { return v.unprovable },
	},
	{
		name:       "the status names the setting that prevents a buy",
		excuses:    []property{buysOnALong},
		limitation: "A valid manifest may never buy",
		applies:    func(v *violation, _ witnesses) bool { return v.blockers.nameASetting() },
	},
	{
		name:       "taud check warns of a setting",
		excuses:    []property{buysOnALong},
		limitation: "or `taud check` warns of it",
		applies: func(v *violation, _ witnesses) bool {
			return slices.ContainsFunc(v.warnings, func(text string) bool { return strings.HasPrefix(text, "spec.") })
		},
	},
}

// tieMayExcuse reports whether a tie can excuse the violation. It never excuses a dip that was sold
// on an exchange, because that would hide a daemon that lets the venue vote twice.
func (v *violation) tieMayExcuse() bool {
	return v.property != sellsAtNoFalsePrice || v.venue == paperVenue
}

// settingName matches the path of a field of the manifest.
var settingName = regexp.MustCompile(`\b(spec|economics|risk)\.[a-z]`)

func (b blockers) nameASetting() bool {
	for _, block := range b.Blocks {
		if block.Code == string(reason.OutsideTradingHours) || settingName.MatchString(block.Cause()+block.Remedy) {
			return true
		}
	}
	report := v1alpha1.Report{Problems: b.Problems}
	if p := report.NoSignals(); p != nil && settingName.MatchString(p.Detail) {
		return true
	}
	return settingName.MatchString(b.PreflightFindings)
}

func (e *exception) allows(v *violation) bool {
	return slices.Contains(e.excuses, v.property) &&
		slices.ContainsFunc(v.moments, func(w witnesses) bool { return e.applies(v, w) })
}

// excuse gives each violation of a trial the first exception that allows it.
func (v *verdict) excuse(t *testing.T, c trial) {
	for i := range v.violations {
		found := &v.violations[i]
		if found.property == buysOnALong {
			found.warnings = checktest.Warnings(t, must(c.load(t)))
			// The warnings of few sources and of the default slippage limit would excuse nearly every trial.
			found.warnings = slices.DeleteFunc(found.warnings, func(text string) bool {
				slippage := strings.HasPrefix(text, "spec.economics.slippageBpsLimit") && !c.hasFault("dear")
				return slippage || strings.HasPrefix(text, "spec.oracle: ")
			})
		}
		if n := slices.IndexFunc(exceptions, func(e exception) bool { return e.allows(found) }); n >= 0 {
			found.exception = exceptions[n].name
		}
	}
}

// failure returns the first violation that no exception allows, or nil.
func (v *verdict) failure() *violation {
	for i := range v.violations {
		if v.violations[i].exception == "" {
			return &v.violations[i]
		}
	}
	return nil
}

func TestSwarmExceptionsAreKnownLimitations(t *testing.T) {
	var pages []byte
	for _, page := range must(filepath.Glob("../../../docs/*/*.md")) {
		pages = append(pages, must(os.ReadFile(page))...)
	}
	unlinked := regexp.MustCompile(`\[([^]]*)\]\([^)]*\)`).ReplaceAllString(string(pages), "$1")
	text := strings.Join(strings.Fields(unlinked), " ")
	for _, e := range exceptions {
		if !strings.Contains(text, e.limitation) {
			t.Errorf("%s: want %q on a page in docs, got no such text", e.name, e.limitation)
		}
	}
}

// jumpedInOutage reports whether the sources are down, and the venue bids about 15 % or more below start.
func (w witnesses) jumpedInOutage(start float64) bool {
	return w.outage && w.shown > 0 && w.shown < (crashShare+0.005)*start
}
