package simulation

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/test/fake/streamtest"
)

// streamsEvery is which seeds get streams. Their messages make a run several times as slow.
const streamsEvery = 10

var streamFaults = map[string]streamtest.Fault{
	"silent":  {Silent: true},
	"late":    {Delay: 20 * time.Second},
	"crossed": {Crossed: true},
	"denied":  {Status: http.StatusTooManyRequests},
}

// addStreams gives a script the trait streams, and events for it.
func (s *script) addStreams(r *rand.Rand) {
	s.traits = append(s.traits, "streams")
	for range 6 {
		k := kindOf(pick(r, "stream", "stream", "drop"))
		s.events = slices.Insert(s.events, 1+r.IntN(len(s.events)),
			event{k.name, pick(r, strings.Split(k.args, " ")...)})
	}
}

// exchanges returns what sources a, b and c are with the trait streams. None is the venue.
func (s *script) exchanges() []string {
	if s.venue == "kraken" {
		return []string{"Binance", "Coinbase", "Bitstamp"}
	}
	return []string{"Kraken", "Coinbase", "Bitstamp"}
}

func (s *script) streamsSpec() string {
	spec := fmt.Sprintf("oracle: {sources: null, exchanges: [%s]}", strings.Join(s.exchanges(), ", "))
	if !s.has("signal") {
		spec += "\nstrategy: {candles: Sampled}"
	}
	return spec
}

func (s *script) newStreams() (streams []*streamtest.Server) {
	if !s.has("streams") {
		return nil
	}
	market := "ETH/USD"
	if s.venue == "binance" {
		market = "ETH/USDT"
	}
	for _, exchange := range s.exchanges() {
		server := streamtest.New(strings.ToLower(exchange), market, 0, 0)
		server.Levels = 1
		streams = append(streams, server)
	}
	return streams
}

// sourceAt returns the number of the source at a host, or -1.
func (w *world) sourceAt(host string) int64 {
	if w.streams == nil {
		return int64(slices.Index([]string{"a.example", "b.example", "c.example"}, host))
	}
	return int64(slices.IndexFunc(w.exchanges(), func(name string) bool {
		return strings.EqualFold(name, streamtest.Hosts[host])
	}))
}

// quoteStreams sends each source's price. A source that fails has no stream either.
func (w *world) quoteStreams() {
	for n, server := range w.streams {
		price, state := w.source(int64(n))
		fault := streamFaults[w.streamFault]
		fault.Silent = fault.Silent || state != "ok" && state != "wrong"
		server.SetFault(fault)
		server.Set(price, price+cent)
	}
}

func (w *world) dropStreams() {
	for _, server := range w.streams {
		server.Drop()
	}
}

// TestNoFaultOfTheStreamsSellsOrHidesAFall lets each fault outlast maxAgeHeld, and the final fall.
func TestNoFaultOfTheStreamsSellsOrHidesAFall(t *testing.T) {
	for _, fault := range []string{"stream=silent", "stream=late", "stream=crossed", "stream=denied drop"} {
		s := must(parse("paper 1m streams: hold " + fault + " wait=90s"))
		if f := run(t, s, nil).failure; f != nil {
			t.Errorf("%s\n%s", f, s.command())
		}
	}
}
