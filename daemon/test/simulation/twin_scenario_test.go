package simulation

import (
	"cmp"
	"embed"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// initFiles are kept current by TestInitWritesTheFilesOfTheTwinRuns.
//
//go:embed testdata/*.yaml
var initFiles embed.FS

// firstClose is the origin of a twin run's times. The second hourly close is also a daily one.
var firstClose = time.Date(2026, time.March, 1, 23, 0, 0, 0, time.UTC)

const (
	dayBegins = -8 * time.Minute
	lastClose = 3 * time.Hour
	// recoveryTime is how long an event may show after its end.
	recoveryTime = time.Minute
)

// story is what the strategy and the price of one market do.
type story struct {
	// The strategy is long from entry to exit.
	entry, exit time.Duration
	// fallBps, if set, is how far below the stop the price falls at exit, which is then no close.
	fallBps int64
}

var stories = []story{
	{entry: 0, exit: 2 * time.Hour},
	{entry: time.Hour, exit: lastClose},
	{entry: time.Hour, exit: 2*time.Hour + 5*time.Minute, fallBps: 100}, // the exchange stop fills
	{entry: time.Hour, exit: 2*time.Hour + 5*time.Minute, fallBps: 500}, // a gap passes its limit
}

func (s story) want(at time.Duration) core.Want {
	switch {
	case at >= s.entry && at < s.exit:
		return core.Long
	case at >= s.exit && s.fallBps > 0: // only the stop may sell
		return core.Keep
	}
	return core.Flat
}

// setUp is all that determines the twin that is left alone.
type setUp struct {
	venue, file string
	daily       bool
	story       int // that of the first market; the second has the next
	// twice replaces the story with two trades of an hour, so that a remainder joins the second.
	twice bool
	// coinFee makes Kraken take a buy's fee in coins, as Binance always does.
	coinFee bool
	// parts makes the strategy name an amount and a price, and sell half: see twin.signal.
	parts bool
	// interval is that of a signal run, and otherwise 0.
	interval time.Duration
	// blockTime is 0 at an exchange.
	blockTime time.Duration
}

// setUps lack their venue. Each serves four seeds in a row.
var setUps = []setUp{
	{file: "one", story: 3},
	{file: "one", twice: true, coinFee: true},
	{file: "two", story: 1},
	{file: "mcp", story: 3},
	{file: "one", story: 2, daily: true, coinFee: true},
	{file: "one", story: 1},
	{file: "mcp", twice: true},
	{file: "two", story: 2, daily: true},
	{file: "one", story: 2},
	{file: "one", story: 3, daily: true},
	{file: "two", story: 0},
	{file: "one", story: 0},
	{file: "two", twice: true},
}

func (s setUp) pushed() bool { return s.file == "mcp" }

func (s setUp) coins() []string {
	if s.file == "two" {
		return []string{"ETH", "SOL"}
	}
	return []string{"ETH"}
}

func (s setUp) storiesOf(market int) []story {
	if s.twice {
		return []story{{entry: 0, exit: time.Hour}, {entry: 2 * time.Hour, exit: lastClose}}
	}
	return []story{stories[(s.story+market)%len(stories)]}
}

// storyAt returns the last story that has begun by a time, or the first.
func (s setUp) storyAt(market int, at time.Duration) story {
	all := s.storiesOf(market)
	if last := all[len(all)-1]; at >= last.entry {
		return last
	}
	return all[0]
}

func (s setUp) candle() time.Duration {
	if s.daily {
		return 24 * time.Hour
	}
	return cmp.Or(s.interval, time.Hour)
}

// price changes at half past, so a trade that is minutes late still has the price of its twin.
// A rally comes with a close, because only a tick moves the trailing stop.
func (s setUp) price(market int, at time.Duration) fixed.Value {
	bps := 15 * int64(max(at+30*time.Minute, 0)/time.Hour%3)
	if s.trails(market) && at >= s.storyAt(market, at).rally() {
		bps += s.stopLossBps() + rallyBps
	}
	if story := s.storyAt(market, at); story.fallBps > 0 && at >= story.exit {
		bps = -story.fallBps - s.stopLossBps()
	}
	return scale([]fixed.Value{2000 * fixed.One, 1000 * fixed.One}[market], bps)
}

// stopLossBps returns that of the file.
func (s setUp) stopLossBps() int64 {
	if s.venue != "binance" && !s.pushed() {
		return 1000
	}
	return 500
}

// initFile returns the file that taud init writes. For Uniswap, it is Kraken's with the edits of the guide.
// It also keeps its position through a long outage, which by default sells one that has no exchange stop.
func (s setUp) initFile() string {
	if s.venue != chainVenue {
		return string(must(initFiles.ReadFile("testdata/" + s.venue + "-" + s.file + ".yaml")))
	}
	s.venue = "kraken"
	return strings.NewReplacer("{kraken: {secretRef: {name: kraken}}}", chainVenueSpec,
		"feeBpsBuy: 80", "feeBpsBuy: 30", "feeBpsSell: 80", "feeBpsSell: 30\n      gasUnitCost: '2'",
		"exchanges:", "maxAgeHeld: 2h\n      exchanges:").Replace(s.initFile())
}

// manifest returns the file of taud init with the edits of docs/trading/live.md. A service replaces the
// program, because a child process has no virtual time. A run is too short for candles of 4h, and has
// daily ones only if its story fits them.
func (s setUp) manifest() string {
	text := s.initFile()
	text = regexp.MustCompile(`(?s)program:.*?\{name: eth-strategy\}`).
		ReplaceAllString(text, `http: {url: "https://strategy.example"}`)
	text = regexp.MustCompile(`interval: \d+h`).
		ReplaceAllString(text, fmt.Sprintf("interval: %.0fh", s.candle().Hours()))
	// A run has its own interval, so the file's durations become the ticks that they stand for.
	text = strings.NewReplacer("cooldown: 20h", "cooldownTicks: 5", "cooldown: 5d", "cooldownTicks: 5",
		"cooldown: 5m", "cooldownTicks: 20", "maxHoldingTime: 7d", "maxPositionTicks: 40320").Replace(text)
	if s.twice {
		text = regexp.MustCompile(`cooldownTicks: \d+`).ReplaceAllString(text, "cooldownTicks: 0")
	}
	return strings.Replace(text, "mode: Paper", `mode: Live
    notifications:
      receivers: [{format: JSON, url: "https://hook.example/events"}]
      heartbeat: {url: "https://hook.example/heartbeat"}`, 1)
}

// disruption is one thing that an ordinary day brings.
type disruption string

const (
	offline      disruption = "no network"
	packetsLost  disruption = "lost packets" // the connections of before stay silent
	noDNS        disruption = "no DNS"       // open connections still work
	sourceDown   disruption = "one source down"
	sourcesDown  disruption = "both other sources down"
	maintenance  disruption = "maintenance" // the venue responds with 503
	cancelOnly   disruption = "closed market"
	strategyAway disruption = "strategy restarts"
	asleep       disruption = "sleep"
	clockBehind  disruption = "clock behind"
	restart      disruption = "restart"
	powerCut     disruption = "power cut"
	hangUp       disruption = "closed terminal"
	upgrade      disruption = "upgrade"
	edit         disruption = "edit"
)

var (
	remoteDisruptions = []disruption{offline, packetsLost, noDNS, sourceDown, sourcesDown, maintenance, cancelOnly}
	// downtimes end the process. A new one starts when they are over.
	downtimes = []disruption{restart, powerCut, hangUp, upgrade, edit}
)

// spell is a disruption, and when it lasts.
type spell struct {
	disruption disruption
	from, to   time.Duration
}

func (s spell) String() string { return fmt.Sprintf("%s from %v to %v", s.disruption, s.from, s.to) }

// incident is an ordinary event, or two at once.
type incident struct {
	from, to time.Duration
	spells   []spell
	events   int
}

func (i *incident) add(t disruption, from, to time.Duration) {
	i.spells = append(i.spells, spell{t, from, to})
	i.to = max(i.to, to)
}

func (i *incident) restarts() bool { return slices.Contains(downtimes, i.spells[0].disruption) }

// day is all that determines a twin run.
type day struct {
	setUp
	streams   bool
	incidents []incident
	// ownCoins is what the owner has of each coin at first.
	ownCoins fixed.Value
	acts     []act
	// neighbours adds another program and another market's agent to the account.
	neighbours bool
	// script, if set, is called each second. The day ends when it returns false.
	script func(*twin) bool
	// driver and strategy, if set, replace twin.play and twin.serveStrategy.
	driver   func(*twin)
	strategy func(rw http.ResponseWriter, r *http.Request, body []byte)
	// afterwards, if set, is called once the daemon has ended, while its files still exist.
	afterwards func(*twin)
}

func seconds(r *rand.Rand, from, to int) time.Duration {
	return time.Duration(from+r.IntN(to-from+1)) * time.Second
}

// drawDay returns a day at an exchange.
func drawDay(seed uint64) day {
	d := day{setUp: setUps[seed/4%uint64(len(setUps))], streams: seed%7 == 1, neighbours: hasNeighbours(seed)}
	d.venue = []string{"kraken", "binance"}[seed%2]
	owner := rand.New(rand.NewPCG(seed, 3))
	var sale handSale
	if seed%5 == 2 { // a minority, because the twins' trades differ after it
		sale = d.drawHandSale(owner)
	}
	d.drawIncidents(seed, sale, owner)
	d.drawActs(owner)
	return d
}

// drawIncidents puts an event on every close, and more after it. A long one fills the rest of each hour,
// because a daemon that works takes far more of the test's time than one that sleeps. owner draws the
// details of the sale, if there is one.
func (d *day) drawIncidents(seed uint64, sale handSale, owner *rand.Rand) {
	r := rand.New(rand.NewPCG(seed, 2))
	saleStory := d.storyAt(sale.market, 0)
	free := dayBegins + 30*time.Second
	schedule := func(i incident) {
		d.incidents = append(d.incidents, i)
		free = i.to + recoveryTime + seconds(r, 2, 12)
	}
	add := func(t disruption, from, to time.Duration) { schedule(drawIncident(r, t, from, to)) }
	short := slices.Concat(remoteDisruptions, remoteDisruptions, downtimes, []disruption{strategyAway, asleep, asleep})
	addShort := func() {
		add(pick(r, short...), free, free+pick(r, seconds(r, 2, 15), seconds(r, 2, 15), seconds(r, 15, 90)))
	}
	addShort()
	overslept := time.Duration(1+r.IntN(10)) * time.Hour // the close that a long event covers, if any
	if d.twice {
		overslept += lastClose // a signal of one candle would be missed
	}
	for at := time.Duration(0); at <= lastClose; at += time.Hour {
		_, disruptions := d.swapAt(at)
		switch {
		case free >= at:
		case sale.during == exitIsNear && at == saleStory.exit:
			schedule(d.planSale(owner, sale, max(free, d.beforeExit(owner, sale, at))))
		case disruptions != nil && overslept != at-time.Hour && r.IntN(3) > 0: // or a late buy might be due
			schedule(swapIncident(pick(r, disruptions...), at, seconds(r, 45, 150)))
		default:
			add(pick(r, short...), at+seconds(r, -20, 6), at+seconds(r, 10, 150))
		}
		addShort()
		if sale.during != "" && sale.during != exitIsNear && at == saleStory.entry {
			schedule(d.planSale(owner, sale, free))
		} else {
			addShort()
		}
		if at == time.Hour { // longer than oracle.maxAgeHeld
			add(pick(r, remoteDisruptions...), free, free+seconds(r, 310, 400))
		}
		end := at + time.Hour - 3*time.Minute
		if at+time.Hour == overslept {
			end = overslept + seconds(r, 600, 1900)
		}
		if at < lastClose {
			add(pick(r, asleep, asleep, asleep, asleep, asleep, powerCut, hangUp, offline), free, end)
		}
	}
	add(pick(r, asleep, powerCut), free, lastClose+seconds(r, 3600, 3*3600))
	for d.events() < 20 {
		addShort()
	}
}

// drawIncident returns a disruption with what may come with it, which ends up to 50 s later.
func drawIncident(r *rand.Rand, t disruption, from, to time.Duration) incident {
	i := incident{from: from, events: 1}
	if t == asleep && to-from > 2*time.Minute && r.IntN(2) == 0 {
		nap := ((to - from) / 4).Truncate(time.Second)
		for range 3 { // short wakes without a network
			i.add(asleep, from, from+nap-seconds(r, 3, 25))
			from += nap
		}
	}
	i.add(t, from, to)
	switch {
	case t == asleep:
		i.add(offline, i.from, to+seconds(r, 0, 15))
	case t == restart || t == powerCut:
		i.add(pick(r, offline, offline, noDNS, clockBehind), to, to+seconds(r, 0, 50))
	case r.IntN(5) == 0:
		i.add(pick(r, remoteDisruptions...), to-min(to-from, seconds(r, 1, 60)), to+seconds(r, 0, 50))
		i.events++
	}
	return i
}

func (d *day) events() (n int) {
	for _, i := range d.incidents {
		n += i.events
	}
	return n
}

// incidentAt returns the last incident that has begun by a time, or an empty one.
func (d *day) incidentAt(at time.Duration) incident {
	n, _ := slices.BinarySearchFunc(d.incidents, at+1, func(i incident, t time.Duration) int {
		return cmp.Compare(i.from, t)
	})
	if n == 0 {
		return incident{}
	}
	return d.incidents[n-1]
}
