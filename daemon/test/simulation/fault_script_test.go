package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
)

// changesEvery is how many seeds share one in which the exchange may treat a change otherwise than we assume.
const changesEvery = 6

// script is all that determines a run.
type script struct {
	venue    string
	interval time.Duration
	traits   []string
	events   []event
	// more has further fragments of the first manifest. The text of a script lacks them.
	more []string
}

// event is a kind's name, and one of its arguments.
type event struct{ name, arg string }

// venues holds each venue's part of the manifest.
var venues = map[string]string{
	"paper":    "mode: Paper\nmarket: ETH/USD",
	"kraken":   "market: ETH/USD\nvenue: {kraken: {secretRef: {name: exchange}}}",
	chainVenue: chainSpec,
	"binance":  "market: ETH/USDT\nvenue: {binance: {secretRef: {name: exchange}}}",
}

// trait is an option of a set-up. One without a spec is looked up with script.has.
type trait struct {
	name    string
	percent int
	venues  string // empty for all
	spec    string
}

var traits = []trait{
	{name: "stop", percent: 65, spec: "risk: {exchangeStop: true}"},
	{name: "trailing", percent: 50, spec: "risk: {stopLossBps: null, trailingStopBps: 300}"},
	{name: "signal", percent: 10, spec: "strategy: null\n" + configtest.Eager},
	// Never drawn: see TestMarks.
	{name: "allin", spec: "economics: {capital: '202'}\nrisk: {maxLossPerDay: '8', stopLossBps: 200}"},
	// Never drawn: see TestNotificationsLong.
	{name: "notify", spec: notifySpec},
	// Never drawn: the strategy does not repeat its long once a buy was sent.
	{name: "onelong"},
	// Never drawn: the chain's blocks take that long, in place of 12 s.
	{name: "blocks2s"},
	{name: "blocks250ms"},
	// The sources are exchanges: see addStreams.
	{name: "streams"},
	{name: "limits", spec: limitsSpec},                          // see addLimits
	{name: "approval", spec: "risk: {approval: {timeout: 1m}}"}, // see addApproval
	{name: "rules", spec: ruleVersions["first"]},                // never drawn: see TestRules
	{name: "parts"},                                             // see addPartialExits
	{name: "archive", spec: archiveSpec},                        // see addArchive
	// In a pod, with a Lease and a RiskPolicy.
	{name: "cluster", percent: 50},
	{name: "longlease", spec: "lease: {duration: 299.9s}"}, // see addLongLease
	// The account has coins of its owner.
	{name: "foreign", percent: 60, venues: "kraken binance"},
	{name: "lowtier", percent: 30, venues: "kraken"},  // the lowest rate limit
	{name: "coinfee", percent: 50, venues: "binance"}, // a buy's fee is taken in coins
	{name: "bnb", percent: 25, venues: "binance"},     // fees are taken in BNB
	{name: "latency", percent: 50, venues: "paper", spec: "venue: {paper: {latency: 1500ms, slippageBps: 5}}"},
	{name: "gas", percent: 30, venues: "paper", spec: "economics: {gasUnitCost: '0.02'}"},
	{name: "flaky", percent: 60, venues: "paper"}, // see world.configure
}

// baseSpec has loss limits that no run reaches, so that the agent can always buy again. See
// limitsSpec.
const baseSpec = configtest.Live + `
economics: {tradeQuantity: "0.1", feeBpsBuy: 10, feeBpsSell: 10, slippageBpsLimit: 50}
oracle:
  maxAge: 10s
  minQuorum: 2
  sources:
  - {name: a, http: {url: "https://a.example", price: $.price, time: $.time}}
  - {name: b, http: {url: "https://b.example", price: $.price, time: $.time}}
  - {name: c, http: {url: "https://c.example", price: $.price}}
strategy: {http: {url: "https://strategy.example"}}
risk: {stopLossBps: 300, stopCheckInterval: 10s, cooldownTicks: 0, maxDrawdownBps: 9000}
quarantine: {clearTicks: 2}
lease: {duration: 29.9s} # so that no heartbeat is due at the instant of a tick
`

func (s *script) has(trait string) bool { return slices.Contains(s.traits, trait) }

// spec returns the fragments of the first manifest.
func (s *script) spec() []string {
	spec := []string{baseSpec, venues[s.venue], fmt.Sprintf("tick: {interval: %v, deadline: 5s}", s.interval)}
	if s.venue == chainVenue {
		spec = append(spec, chainTimes(s.interval))
	}
	for _, t := range traits {
		if s.has(t.name) {
			spec = append(spec, t.spec)
		}
	}
	if s.has("streams") {
		spec = append(spec, s.streamsSpec())
	}
	return append(spec, s.more...)
}

// draw returns the script of a seed. Each script uses a random half of the kinds, so that some
// scripts are dense in a few faults: see Groce et al., "Swarm Testing" (2012).
func draw(seed uint64) script {
	r := rand.New(rand.NewPCG(seed, 0))
	s := script{
		venue:    pick(r, "paper", "kraken", "kraken", "binance", "binance"),
		interval: pick(r, 5*time.Second, 5*time.Second, 10*time.Second, time.Minute, time.Minute, 5*time.Minute),
		events:   []event{{name: "hold"}},
	}
	if *deadKeyFlag {
		s.venue = "kraken"
	}
	for _, t := range traits {
		if t.percent > 0 && r.IntN(100) < t.percent && (t.venues == "" || strings.Contains(t.venues, s.venue)) {
			s.traits = append(s.traits, t.name)
		}
	}
	if *longLeaseFlag && !s.has("cluster") {
		s.traits = append(s.traits, "cluster")
	}
	faultFree := r.IntN(8) == 0
	var mix []*kind
	for i := range kinds {
		k := &kinds[i]
		if !k.undrawn && k.fits(&s) && (k.harmless || !faultFree) && (k.weight > 0 || r.IntN(2) == 0) {
			mix = append(mix, slices.Repeat([]*kind{k}, max(k.weight, 1))...)
		}
	}
	for range 10 + r.IntN(30) {
		k := pick(r, mix...)
		s.events = append(s.events, event{k.name, pick(r, strings.Split(k.args, " ")...)})
	}
	if seed%streamsEvery == 0 {
		s.addStreams(r)
	}
	if seed%approvalEvery == 1 {
		s.addApproval(r)
	}
	if seed%limitsEvery == 2 || *limitsFlag {
		s.addLimits(r)
	}
	if seed%partsEvery == 3 || *partsFlag {
		s.addPartialExits(r)
	}
	if seed%longLeaseEvery == 4 && s.has("cluster") || *longLeaseFlag {
		s.addLongLease(r)
	}
	if seed%changesEvery == 5 {
		how := pick(r, slices.Concat(krakentest.AmendBehaviours[1:], binancetest.ReplaceBehaviours[1:])...)
		s.events = slices.Insert(s.events, 0, event{"changes", how})
	}
	if seed%deadKeyEvery == 6 && s.venue == "kraken" || *deadKeyFlag {
		s.addDeadKey(r)
	}
	if *archiveFlag {
		s.addArchive(r)
	}
	if *freeLagFlag != "" {
		s.events = slices.Insert(s.events, 0, event{"freelag", *freeLagFlag})
	}
	return s
}

func pick[T any](r *rand.Rand, of ...T) T { return of[r.IntN(len(of))] }

func (e event) String() string { return strings.TrimSuffix(e.name+"="+e.arg, "=") }

func (s script) String() string {
	text := strings.Join(append([]string{s.venue, s.interval.String()}, s.traits...), " ") + ":"
	for _, e := range s.events {
		text += " " + e.String()
	}
	return text
}

// command returns the command that runs the script.
func (s script) command() string {
	return fmt.Sprintf("go test ./daemon/test/simulation -run Script -script '%s'", s)
}

// parse is the inverse of script.String.
func parse(text string) (s script, err error) {
	head, events, _ := strings.Cut(text, ":")
	words := strings.Fields(head)
	if len(words) < 2 || venues[words[0]] == "" {
		return s, fmt.Errorf("expected a venue and a tick interval, found %q", head)
	}
	s.venue = words[0]
	s.traits = words[2:]
	s.interval, err = time.ParseDuration(words[1])
	if err != nil {
		return s, err
	}
	for _, name := range s.traits {
		if !slices.ContainsFunc(traits, func(t trait) bool { return t.name == name }) {
			return s, fmt.Errorf("expected a trait, found %q", name)
		}
	}
	for word := range strings.FieldsSeq(events) {
		name, arg, _ := strings.Cut(word, "=")
		if kindOf(name) == nil {
			return s, fmt.Errorf("expected an event, found %q", name)
		}
		s.events = append(s.events, event{name, arg})
	}
	return s, nil
}

// shrink removes events and traits from s for as long as it still fails.
func shrink(s script, fails func(script) bool) script {
	for before := ""; before != s.String(); {
		before = s.String()
		s.events = shorten(s.events, func(less []event) bool {
			return fails(script{s.venue, s.interval, s.traits, less, s.more})
		})
		s.traits = shorten(s.traits, func(less []string) bool {
			return fails(script{s.venue, s.interval, less, s.events, s.more})
		})
	}
	return s
}

// shorten removes ever smaller stretches of a list, where the rest still fails.
func shorten[T any](list []T, fails func([]T) bool) []T {
	for size := len(list); size > 0; size /= 2 {
		for end := len(list); end >= size; end -= size {
			if less := slices.Concat(list[:end-size], list[end:]); fails(less) {
				list = less
			}
		}
	}
	return list
}
