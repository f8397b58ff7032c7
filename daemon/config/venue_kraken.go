package config

import (
	"fmt"
	"strconv"
	"time"

	"github.com/taudaemon/taudaemon/daemon/credential"
)

// KrakenHost is where the exchange's keys may go if their owner says nothing else.
const KrakenHost = "api.kraken.com"

// KrakenTable is [venue.kraken].
type KrakenTable struct {
	// URL of the REST interface. It must be https, except for a server on this machine.
	URL string `toml:"url" default:"https://api.kraken.com" form:"origin"`
	// Pair as the exchange's requests name it, such as ETHUSD. The exchange says which assets it has,
	// and how fine quantities and prices may be.
	Pair string `toml:"pair" required:"true" form:"pair"`
	// SecretDir is the folder of a Secret. Its key api-key is the API key, and private-key the private
	// key in base64.
	SecretDir string `toml:"secret_dir" required:"true" form:"credential"`
	// DeadManMS is after how long without a sign of life the exchange cancels all orders of the
	// account. 0: never. Otherwise at least 10000.
	DeadManMS int64 `toml:"dead_man_ms" default:"60000" min:"0" max:"600000"`
}

func (*KrakenTable) inResource() map[string]string {
	return map[string]string{
		"venue.kraken.url":         "", // only the file may name a server of this machine
		"venue.kraken.pair":        "",
		"venue.kraken.secret_dir":  "",
		"venue.kraken.dead_man_ms": "venue.kraken.deadMan",
	}
}

func (k *KrakenTable) check(r *reader, f *File) {
	if r.good("venue.kraken.dead_man_ms") && 0 < k.DeadManMS && k.DeadManMS < 10_000 {
		r.problem("venue.kraken.dead_man_ms", "0 (off), or at least 10000", strconv.FormatInt(k.DeadManMS, 10), "it must outlive a late tick")
	}
	if r.good("economics.burn_share_bps") && f.Economics.BurnShareBps != 0 {
		r.problem("economics.burn_share_bps", "0 with venue.kraken, where nothing can be burned",
			strconv.FormatInt(f.Economics.BurnShareBps, 10), "")
	}
	// An order lives as long as the longer of the two, and at most two periods.
	const least = 5000
	if r.good("tick.interval_ms", "daemon.tick_period_ms") && max(f.Tick.IntervalMS, f.Daemon.TickPeriodMS) < least {
		r.problem("tick.interval_ms", fmt.Sprintf("at least %d with venue.kraken, or daemon.tick_period_ms", least),
			strconv.FormatInt(f.Tick.IntervalMS, 10),
			"an order lives as long as the longer of the two, and the exchange takes none that expires in less than 2 s")
	}
	if r.good("daemon.tick_period_ms") && f.Daemon.TickPeriodMS < least/2 {
		r.problem("daemon.tick_period_ms", fmt.Sprintf("at least %d with venue.kraken", least/2), strconv.FormatInt(f.Daemon.TickPeriodMS, 10),
			"an order lives at most twice that, and the exchange takes none that expires in less than 2 s")
	}
}

func (k *KrakenTable) resolve(_ *File, secret func(string) credential.Dir) LiveVenue {
	dir := secret(k.SecretDir)
	return &KrakenVenue{
		URL: k.URL, Pair: k.Pair, KeyFile: dir.File(credential.APIKey), SecretFile: dir.File(credential.PrivateKey), DeadMan: ms(k.DeadManMS),
	}
}

// KrakenVenue is the spot market of the exchange Kraken, over its REST interface.
type KrakenVenue struct {
	// URL of the interface, without a path.
	URL string
	// Pair as the exchange's requests name it, such as ETHUSD.
	Pair string
	// KeyFile and SecretFile hold the API key and the private key (base64).
	KeyFile, SecretFile credential.File
	// DeadMan is the time after which the exchange cancels our live orders unless it is renewed: 0
	// (off), or 10 s to 10 min.
	DeadMan time.Duration
}

// Server implements LiveVenue.
func (k *KrakenVenue) Server() string { return k.URL }

func (k *KrakenVenue) market() string { return "kraken " + k.URL + " " + k.Pair }

func (k *KrakenVenue) credentials(Economics) []Credential {
	const key = "venue.kraken.secret_dir"
	return []Credential{token(key, k.KeyFile, k.URL, KrakenHost), token(key, k.SecretFile, k.URL, KrakenHost)}
}
