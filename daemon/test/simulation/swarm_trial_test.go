package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// trial is all that determines a run of the swarm. Its text is one line, such as
//
//	kraken Ktp gap flatten second; stuck@1 dip=500/13s; oracle.minQuorum=3; risk.stopLossBps=300
//
// The line begins with the venue, the sources, the move, the exit and the options. The faults and
// the settings follow.
type trial struct {
	// venue is kraken, binance, paper or pool.
	venue string
	// sources has a letter for each price source: see exchangeSources and jsonSources.
	sources string
	// move is the key in moves of what the true price does after the buy.
	move string
	// exit is how a sale is requested during the move: not at all, by a flatten, or by a flat.
	exit     string
	options  []string
	faults   []swarmFault
	settings []setting
}

// The venues that need special treatment.
const (
	paperVenue = "paper"
	// poolVenue is the simulated chain. The agent has no exchange stop, and the pool is not among its
	// sources.
	poolVenue = "pool"
)

// The values of trial.exit.
const (
	noExit      = "none"
	flattenExit = "flatten"
	flatExit    = "flat"
)

// The values of trial.options.
const (
	// secondTrade lets the agent close one trade at a small loss before the trade that meets the
	// move.
	secondTrade = "second"
	// underPolicy runs the agent in a pod, under a RiskPolicy. A flatten is then the kill switch.
	underPolicy = "policy"
	// boundedAge gives that policy a maxPriceAge of five minutes.
	boundedAge = "priceage"
	// earlyFaults begins the faults before the buy.
	earlyFaults = "early"
	// slowFromBuy begins the fault delay with the request for the buy.
	slowFromBuy = "slowbuy"
	// afterRise lets the price rise by 2.5 % before the faults begin, which moves a trailing stop.
	afterRise = "risen"
	// priceOf100 begins with a price of 100 in place of 2,000.
	priceOf100 = "at100"
	// ownersCoins gives the account coins of its owner.
	ownersCoins = "foreign"
	// lateBuy makes the statuses late from the start, and not only after the buy.
	lateBuy = "latebuy"
	// afterGrace lets the faults of the sources last beyond the grace of an outage before the move begins.
	afterGrace = "wait"
)

// trialOptions include the traits for a chain's block time.
var trialOptions = slices.AppendSeq([]string{
	secondTrade, underPolicy, boundedAge, earlyFaults, slowFromBuy, afterRise, priceOf100, ownersCoins, lateBuy,
	afterGrace,
}, maps.Values(blockTraits))

// exchangeSources are the sources that oracle.exchanges names. They have streams.
var exchangeSources = map[byte]string{'K': "Kraken", 'B': "Binance", 'C': "Coinbase", 'S': "Bitstamp"}

// jsonSource is a kind of entry in oracle.sources.
type jsonSource struct {
	paths string
	// maxAge is the source's own, or empty.
	maxAge string
}

var jsonSources = map[byte]jsonSource{
	'p': {paths: "price: $.bid"},
	't': {paths: "price: $.bid, time: $.time"},
	'a': {paths: "price: $.bid, time: $.time", maxAge: "20s"},
	'w': {paths: "bid: $.bid, ask: $.ask, volume: $.volume"},
}

// jsonSourceNames has the name of a JSON source for each position in trial.sources.
const jsonSourceNames = "abcde"

// swarmFault is something that goes wrong. Its text is NAME@SOURCE=ARG, where only the name is required.
type swarmFault struct {
	name string
	// source is a position in trial.sources, or noSource.
	source int
	arg    string
}

const noSource = -1

// setting is a field of the spec and its value in JSON.
type setting struct{ field, value string }

func (c trial) has(option string) bool { return slices.Contains(c.options, option) }

// value returns the value of a field, or "" if the trial does not set the field.
func (c trial) value(field string) string {
	for _, s := range c.settings {
		if s.field == field {
			return s.value
		}
	}
	return ""
}

// fault returns the first fault that has one of the names, and is not a fault of a source.
func (c trial) fault(names ...string) (f swarmFault, found bool) {
	for _, f := range c.faults {
		if f.source == noSource && slices.Contains(names, f.name) {
			return f, true
		}
	}
	return swarmFault{}, false
}

func (c trial) hasFault(names ...string) bool {
	_, found := c.fault(names...)
	return found
}

func (c trial) hasFaultySource() bool {
	return slices.ContainsFunc(c.faults, func(f swarmFault) bool { return f.source != noSource })
}

// simulatedVenue returns the key in venues of the exchange that serves the trial.
func (c trial) simulatedVenue() string {
	if c.venue == poolVenue {
		return chainVenue
	}
	return c.venue
}

// isVenue reports whether source n is the ticker of the venue.
func (c trial) isVenue(n int) bool {
	return strings.EqualFold(exchangeSources[c.sources[n]], c.simulatedVenue())
}

// swarmSpec has what a Live agent can't do without. With a stop-loss of 3 %, it buys for about 540.
const swarmSpec = `
mode: Live
economics: {capital: "1000", tradeShareBps: 9000}
risk: {maxLossPerDay: "30", maxTotalLoss: "150"}
strategy: {http: {url: "https://strategy.example"}}
`

// replaces has, for some fields, the fragment that removes their alternative from swarmSpec.
var replaces = map[string]string{
	"economics.tradeQuantity": "economics: {tradeShareBps: null}",
	"strategy.inbox":          "strategy: {http: null}",
	"strategy.signal":         "strategy: {http: null}",
}

// spec returns the fragments of the trial's manifest.
func (c trial) spec() []string {
	spec := []string{swarmSpec, venues[c.simulatedVenue()], c.sourcesSpec()}
	if c.venue == poolVenue {
		spec = append(spec, "tick: {deadline: 48s}") // Otherwise few manifests would buy on a slow chain.
	}
	for _, s := range c.settings {
		names := strings.Split(s.field, ".")
		nested := strings.Join(names, ": {") + ": " + s.value + strings.Repeat("}", len(names)-1)
		spec = append(spec, replaces[s.field], nested)
	}
	return spec
}

func (c trial) sourcesSpec() string {
	var exchanges, sources []string
	for n, letter := range []byte(c.sources) {
		if name, found := exchangeSources[letter]; found {
			exchanges = append(exchanges, name)
			continue
		}
		kind := jsonSources[letter]
		entry := fmt.Sprintf("name: %c, http: {url: 'https://%[1]c.example', %s}", jsonSourceNames[n], kind.paths)
		if kind.maxAge != "" {
			entry += ", maxAge: " + kind.maxAge
		}
		sources = append(sources, "{"+entry+"}")
	}
	return fmt.Sprintf("oracle: {exchanges: [%s], sources: [%s]}",
		strings.Join(exchanges, ", "), strings.Join(sources, ", "))
}

func (f swarmFault) String() string {
	text := f.name
	if f.source != noSource {
		text += "@" + strconv.Itoa(f.source)
	}
	if f.arg != "" {
		text += "=" + f.arg
	}
	return text
}

func (c trial) String() string {
	head := append([]string{c.venue, c.sources, c.move, c.exit}, c.options...)
	var faults []string
	for _, f := range c.faults {
		faults = append(faults, f.String())
	}
	parts := []string{strings.Join(head, " "), strings.Join(faults, " ")}
	for _, s := range c.settings {
		parts = append(parts, s.field+"="+s.value)
	}
	return strings.Join(parts, "; ")
}

// command returns the command that runs the trial with a trace.
func (c trial) command() string {
	return fmt.Sprintf("go test ./daemon/test/simulation -v -run SwarmTrial -trial '%s' -args -trace", c)
}

// parseFault is the inverse of fault.String.
func parseFault(text string) (swarmFault, error) {
	f := swarmFault{source: noSource}
	f.name, f.arg, _ = strings.Cut(text, "=")
	name, position, ofSource := strings.Cut(f.name, "@")
	if !ofSource {
		return f, nil
	}
	n, err := strconv.Atoi(position)
	return swarmFault{name, n, f.arg}, err
}

// parseTrial is the inverse of trial.String.
func parseTrial(text string) (trial, error) {
	parts := strings.Split(text, ";")
	head := strings.Fields(parts[0])
	if len(parts) < 2 || len(head) < 4 {
		return trial{}, fmt.Errorf("expected VENUE SOURCES MOVE EXIT; FAULTS, found %q", text)
	}
	c := trial{venue: head[0], sources: head[1], move: head[2], exit: head[3], options: head[4:]}
	if moves[c.move] == nil {
		return c, fmt.Errorf("expected a move, found %q", c.move)
	}
	for _, option := range c.options {
		if !slices.Contains(trialOptions, option) {
			return c, fmt.Errorf("expected one of the options %q, found %q", trialOptions, option)
		}
	}
	for word := range strings.FieldsSeq(parts[1]) {
		f, err := parseFault(word)
		if err != nil {
			return c, fmt.Errorf("fault %q: %w", word, err)
		}
		c.faults = append(c.faults, f)
	}
	for _, part := range parts[2:] {
		field, value, _ := strings.Cut(strings.TrimSpace(part), "=")
		c.settings = append(c.settings, setting{field, value})
	}
	return c, nil
}
