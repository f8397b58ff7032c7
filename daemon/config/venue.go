package config

import (
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/taudaemon/taudaemon/daemon/credential"
	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// VenueTable is [venue]: set one of its tables. Without any, orders are simulated by the defaults
// of paper.
type VenueTable struct {
	// Paper is the simulated venue inside the daemon.
	Paper *PaperTable `toml:"paper,omitempty"`
	// Kraken is the spot market of the exchange Kraken.
	Kraken *KrakenTable `toml:"kraken,omitempty"`
	// UniswapV2 is a pair of a Uniswap V2 router on an EVM chain.
	UniswapV2 *UniswapV2Table `toml:"uniswap_v2,omitempty"`
}

// PaperTable is [venue.paper].
type PaperTable struct {
	// QuoteBalance is the money that a new ledger begins with, in quote units. It can't be
	// changed later.
	QuoteBalance Scaled `toml:"quote_balance" default:"100000" min:"0"`
	// SlippageBps is by how much each fill is worse than the median.
	SlippageBps int64 `toml:"slippage_bps" default:"0" min:"0" max:"5000"`
	// Seed of what happens to orders.
	Seed int64 `toml:"seed" default:"0" min:"0"`
	// LatencyMS is how long it takes until an order is carried out.
	LatencyMS int64 `toml:"latency_ms" default:"0" min:"0" max:"600000"`
	// PartialBps is the share of orders that are filled in part, or in two parts.
	PartialBps int64 `toml:"partial_bps" default:"0" min:"0" max:"10000"`
	// RejectBps is the share of orders that are refused.
	RejectBps int64 `toml:"reject_bps" default:"0" min:"0" max:"10000"`
	// AmbiguousBps is the share of orders whose outcome is not told at once: the answer or the
	// order is lost, or the order comes late.
	AmbiguousBps int64 `toml:"ambiguous_bps" default:"0" min:"0" max:"10000"`
}

// liveTable is the table of a venue that trades with real money. Each such venue has a file
// venue_NAME.go, and a field in VenueTable. No other file of this package names it.
type liveTable interface {
	// check checks the table's keys beyond what their tags say, and what the venue asks of other keys.
	// A venue that can't burn must refuse economics.burn_share_bps.
	check(r *reader, f *File)
	// resolve returns what the table means. secret returns the folder at a path of the file.
	resolve(f *File, secret func(string) credential.Dir) LiveVenue
	// inResource maps each key of the table to its field in the resource, or to "".
	inResource() map[string]string
}

// Venue is where orders go.
type Venue struct {
	// Kind is the name of the venue's table, such as paper or kraken.
	Kind string
	// Paper has its defaults in mode live. A backtest of a live configuration trades on it.
	Paper PaperVenue
	// Live is the venue that trades with real money, or nil on paper.
	Live LiveVenue
}

// LiveVenue is a venue that trades with real money, such as a *KrakenVenue.
type LiveVenue interface {
	// Server returns the URL that the daemon calls. The URL may carry a key.
	Server() string
	// market names the account and what is traded on it. A ledger is tied to this name. So no daemon
	// takes up the position of another account.
	market() string
	// credentials returns the venue's part of Config.Credentials.
	credentials(e Economics) []Credential
}

// Market names the account that holds a ledger's position, and what is traded. It is "" on paper.
func (v Venue) Market() string {
	if v.Live == nil {
		return ""
	}
	return v.Live.market()
}

// PaperVenue is the simulated venue inside the daemon.
type PaperVenue struct {
	// QuoteBalance at the ledger's first boot, in quote units, at least 0.
	QuoteBalance fixed.Value
	// SlippageBps by which each fill is worse than the median, 0 to 5000.
	SlippageBps int64
	// Seed of what happens to orders, at least 0.
	Seed int64
	// Latency until an order is carried out, 0 to 10 min.
	Latency time.Duration
	// PartialBps, RejectBps and AmbiguousBps are the shares of orders that are filled in parts,
	// refused, answered ambiguously; 0 to 10000 each.
	PartialBps, RejectBps, AmbiguousBps int64
}

// paperKind is the name of the simulated venue's table.
const paperKind = "paper"

// live returns the name and the table of the venue that trades with real money, or nil.
func (v VenueTable) live() (kind string, table liveTable) {
	for field, value := range reflect.ValueOf(v).Fields() {
		if kind := keyOf(field); kind != paperKind && !value.IsNil() {
			return kind, value.Interface().(liveTable)
		}
	}
	return "", nil
}

// liveKinds returns the names of all venues that trade with real money.
func liveKinds() []string {
	return slices.DeleteFunc(allKinds[VenueTable](), func(kind string) bool { return kind == paperKind })
}

// paperVenue fills in the paper venue where the file names none.
func (r *reader) paperVenue(f *File) {
	if v := &f.Venue; len(givenKinds(*v)) == 0 && r.good("venue") {
		v.Paper = &PaperTable{}
		r.table(reflect.ValueOf(v.Paper).Elem(), "venue.paper", nil)
	}
}

// checkVenue checks that there is one venue, and what the tags of its keys can't say.
func (r *reader) checkVenue(f *File) {
	if kinds := givenKinds(f.Venue); len(kinds) > 1 {
		r.problem("venue", "exactly one of "+strings.Join(allKinds[VenueTable](), ", "), strconv.Itoa(len(kinds)), "")
	}
	if _, table := f.Venue.live(); table != nil {
		table.check(r, f)
	}
}

// checkInserted checks each $(KEY) in a URL and in headers, which are in the table at that key.
// name is the URL's key.
func (r *reader) checkInserted(at, dir, name, url string, headers map[string]string) {
	if !r.good(join(at, "secret_dir"), join(at, name), join(at, "headers")) {
		return
	}
	keys, err := credential.InsertedInURL(url)
	if err != nil {
		r.problem(join(at, name), "a URL with usable keys", showURL(url), err.Error())
	}
	for _, header := range slices.Sorted(maps.Keys(headers)) {
		more, err := credential.Inserted(headers[header])
		if err != nil {
			r.problem(join(at, "headers"), "headers with usable keys", "another one in "+header, err.Error())
		}
		if len(more) > 0 && !credential.IsKey(url) && !credential.Private(url) {
			r.problem(join(at, name), "an https URL (http on this machine only)", showURL(url), "the header "+header+" has a key of a Secret")
		}
		keys = append(keys, more...)
	}
	if len(keys) > 0 && dir == "" {
		r.problem(join(at, "secret_dir"), "the folder of the Secret with $("+keys[0]+")", "none", "")
	}
}

// checkMode checks what real orders must not do without, and what they must not come from.
func (r *reader) checkMode(f *File) {
	if !r.good("venue", "daemon.mode") {
		return
	}
	_, live := f.Venue.live()
	switch {
	case f.Daemon.Mode == string(ModeLive) && live == nil:
		found := "none"
		if r.given["venue.paper"] {
			found = "paper"
		}
		r.problem("venue", strings.Join(liveKinds(), " or ")+", with its credentials", found, "daemon.mode is live")
	case f.Daemon.Mode == string(ModePaper) && live != nil:
		r.problem("daemon.mode", `"live" with a real venue`, show(f.Daemon.Mode), r.unlessGiven("daemon.mode"))
	case f.Daemon.Mode == string(ModeLive):
		r.checkLive(f)
	}
}

func (r *reader) checkLive(f *File) {
	if len(f.Oracle.Sources) == 0 && r.good("oracle.sources") {
		r.problem("oracle.sources", "sources of a real market", "none", "daemon.mode is live, and simulated ones stand in on paper only")
	}
	for i, s := range f.Oracle.Sources {
		var kind string
		switch {
		case s.Replay != nil:
			kind = "replay"
		case s.Simulated != nil:
			kind = "simulated"
		default:
			continue
		}
		r.problem(join(element("oracle.sources", i), kind), "a source of a real market", "a "+kind+" one", "daemon.mode is live")
	}
}

// units of money or quantity: exact, and in range, since the reader's bounds are those of a
// fixed.Value.
func (e EconomicsTable) units(n Scaled) fixed.Value {
	return fixed.Value(n) * fixed.Value(fixed.Scale/e.Scale)
}

func resolveVenue(f *File, secret func(string) credential.Dir) Venue {
	p := f.Venue.Paper
	if p == nil {
		p = &PaperTable{}
		newReader("", nil, map[string]any{"economics": map[string]any{"scale": f.Economics.Scale}}).table(reflect.ValueOf(p).Elem(), "", nil)
	}
	v := Venue{Kind: paperKind, Paper: PaperVenue{
		QuoteBalance: f.Economics.units(p.QuoteBalance), SlippageBps: p.SlippageBps,
		Seed: p.Seed, Latency: ms(p.LatencyMS), PartialBps: p.PartialBps, RejectBps: p.RejectBps, AmbiguousBps: p.AmbiguousBps,
	}}
	if kind, table := f.Venue.live(); table != nil {
		v.Kind, v.Live = kind, table.resolve(f, secret)
	}
	return v
}
