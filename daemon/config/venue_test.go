package config

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/fixed"
)

// The lines of a live agent that are the same for every venue; 6 lines.
const live = "daemon = { mode = 'live', tick_period_ms = 2500 }\ntick.interval_ms = 5000\noracle = { min_quorum = 1, sources = [{ name " +
	"= 'a', http = { url = 'https://example/x', price = '$.p' } }] }\n" +
	"[economics]\ntrade_qty = 20_000_000\nburn_share_bps = 0\n"

const (
	onKraken  = "[venue.kraken]\npair = 'ETHUSD'\nsecret_dir = 'kraken'\n"
	onUniswap = "[venue.uniswap_v2]\nrpc_url = 'https://node.example'\nchain_id = 1\nrouter = '0x1111111111111111111111111111111111111111'\n" +
		"base = '0x2222222222222222222222222222222222222222'\nquote = '0x3333333333333333333333333333333333333333'\n" +
		"account = '0xAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAa'\nsecret_dir = 'wallet'\n"
)

func TestALiveAgentOnEachVenueIsReadWithItsDefaults(t *testing.T) {
	for name, test := range map[string]struct {
		src  string
		want Venue
	}{
		"kraken": {live + onKraken, Venue{Kind: "kraken", Live: &KrakenVenue{
			URL: "https://api.kraken.com", Pair: "ETHUSD",
			KeyFile: "/etc/taud/kraken/api-key", SecretFile: "/etc/taud/kraken/private-key", DeadMan: time.Minute}}},
		"kraken on this machine, without a dead man's switch": {live + onKraken + "url = 'http://127.0.0.1:8090'\ndead_man_ms = 0\n",
			Venue{Kind: "kraken", Live: &KrakenVenue{
				URL: "http://127.0.0.1:8090", Pair: "ETHUSD",
				KeyFile: "/etc/taud/kraken/api-key", SecretFile: "/etc/taud/kraken/private-key"}}},
		"uniswap": {live + onUniswap, Venue{Kind: "uniswap_v2", Live: &UniswapV2Venue{
			RPCURL: "https://node.example", ChainID: 1, Router: "0x1111111111111111111111111111111111111111",
			Base: "0x2222222222222222222222222222222222222222", Quote: "0x3333333333333333333333333333333333333333",
			Account: "0xAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAa", Secret: "/etc/taud/wallet",
			Confirmations: 12, GasMarginBps: 15000, MaxGasPriceGwei: 100}}},
		"uniswap with everything said": {live + strings.Replace(onUniswap, "https://node.example", "https://node.example/v3/$(project)", 1) +
			"confirmations = 2\ngas_margin_bps = 0\nmax_gas_price_gwei = 7\nnative_price = " +
			"2_500_000_000_000\nburn_address = '0x000000000000000000000000000000000000dEaD'\n",
			Venue{Kind: "uniswap_v2", Live: &UniswapV2Venue{
				RPCURL: "https://node.example/v3/$(project)", ChainID: 1, Router: "0x1111111111111111111111111111111111111111",
				Base: "0x2222222222222222222222222222222222222222", Quote: "0x3333333333333333333333333333333333333333",
				Account: "0xAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAa", Secret: "/etc/taud/wallet",
				Confirmations: 2, MaxGasPriceGwei: 7, NativePrice: fixed.MustParse("2500"),
				BurnAddress: "0x000000000000000000000000000000000000dEaD"}}},
	} {
		t.Run(name, func(t *testing.T) {
			c, err := Parse("/etc/taud/taud.toml", []byte(test.src))
			if err != nil {
				t.Fatal(err)
			}
			test.want.Paper = PaperVenue{QuoteBalance: fixed.MustParse("100000")}
			if c.Mode != ModeLive || !reflect.DeepEqual(c.Venue, test.want) {
				t.Errorf("expected live on\n%+v\nfound %s on\n%+v", test.want, c.Mode, c.Venue)
			}
			src, err := Marshal(c.Written)
			if err != nil {
				t.Fatal(err)
			}
			if again, err := Parse("/etc/taud/taud.toml", src); err != nil || !reflect.DeepEqual(again.Venue, c.Venue) {
				t.Errorf("what Marshal writes is read otherwise: %v\n%s", err, src)
			}
		})
	}
}

// TestTheNameOfAMarketNeverChanges: ledgers hold this name. With another, their daemons would halt.
func TestTheNameOfAMarketNeverChanges(t *testing.T) {
	for table, expected := range map[string]string{
		onKraken: "kraken https://api.kraken.com ETHUSD",
		onUniswap: "uniswap_v2 chain 1 account 0xaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa " +
			"0x2222222222222222222222222222222222222222/0x3333333333333333333333333333333333333333",
	} {
		c, err := Parse("taud.toml", []byte(live+table))
		if err != nil {
			t.Fatal(err)
		}
		if found := c.Venue.Market(); found != expected {
			t.Errorf("expected %q, found %q", expected, found)
		}
	}
}

func TestABadVenueIsRefusedWithItsLine(t *testing.T) {
	without := func(src, line string) string {
		if !strings.Contains(src, line) {
			t.Fatalf("no %q in %q", line, src)
		}
		return strings.Replace(src, line, "\n", 1)
	}
	simulated := strings.Replace(live, "http = { url = 'https://example/x', price = '$.p' }", "simulated = {}", 1)
	replayed := strings.Replace(live, "http = { url = 'https://example/x', price = '$.p' }", "replay = { series = 'sp500-daily' }", 1)
	for name, test := range map[string]struct{ src, want string }{
		"live without a venue": {live,
			`taud.toml: venue: expected kraken or uniswap_v2, with its credentials, found none: daemon.mode is live`},
		"live on paper": {live + "[venue.paper]\n",
			`taud.toml:7: venue: expected kraken or uniswap_v2, with its credentials, found paper: daemon.mode is live`},
		"paper on kraken": {strings.Replace(live, "'live'", "'paper'", 1) + onKraken,
			`taud.toml:1: daemon.mode: expected "live" with a real venue, found "paper"`},
		"paper by default on chain": {without(live, "daemon = { mode = 'live', tick_period_ms = 2500 }\n") + onUniswap,
			`taud.toml: daemon.mode: expected "live" with a real venue, found "paper": that is its default`},
		"two venues": {live + onKraken + "[venue.paper]\n",
			`taud.toml:7: venue: expected exactly one of paper, kraken, uniswap_v2, found 2`},
		"three venues": {live + onKraken + onUniswap + "[venue.paper]\n",
			`taud.toml:7: venue: expected exactly one of paper, kraken, uniswap_v2, found 3`},
		"live on a simulated price": {simulated + onKraken,
			`taud.toml:3: oracle.sources[0].simulated: expected a source of a real market, found a simulated one: daemon.mode is live`},
		"live on a recording": {replayed + onUniswap,
			`taud.toml:3: oracle.sources[0].replay: expected a source of a real market, found a replay one: daemon.mode is live`},
		"live on the stand-ins": {"daemon = { mode = 'live', tick_period_ms = 2500 }\ntick.interval_ms = 5000\n[economics]\ntrade_qty = " +
			"20_000_000\nburn_share_bps = 0\n" + onKraken,
			`taud.toml: oracle.sources: expected sources of a real market, found none: daemon.mode is live, and simulated ones stand in on paper only`},
		"a burn at kraken": {strings.Replace(live, "burn_share_bps = 0", "burn_share_bps = 5", 1) + onKraken,
			`taud.toml:6: economics.burn_share_bps: expected 0 with venue.kraken, where nothing can be burned, found 5`},
		"kraken over plain http": {live + onKraken + "url = 'http://api.kraken.com'",
			`taud.toml:10: venue.kraken.url: expected an https URL of a host (http on this machine only), without a path, of at most 256 characters, found "http://api.kraken.com"`},
		"kraken with a path": {live + onKraken + "url = 'https://api.kraken.com/0'",
			`taud.toml:10: venue.kraken.url: expected an https URL of a host (http on this machine only), without a path, of at most 256 characters, found "https://api.kraken.com/0"`},
		"kraken with a password": {live + onKraken + "url = 'https://me:secret@api.kraken.com'",
			`taud.toml:10: venue.kraken.url: expected an https URL of a host (http on this machine only), without a path, of at most 256 characters, found "https://...@api.kraken.com"`},
		"kraken without a pair": {live + without(onKraken, "pair = 'ETHUSD'\n"),
			`taud.toml:7: venue.kraken.pair: expected a pair such as XETHZUSD, 1 to 32 letters and digits, found nothing`},
		"kraken without a secret": {live + without(onKraken, "secret_dir = 'kraken'\n"),
			`taud.toml:7: venue.kraken.secret_dir: expected a path, found nothing`},
		"too quick a dead man": {live + onKraken + "dead_man_ms = 9999",
			`taud.toml:10: venue.kraken.dead_man_ms: expected 0 (off), or at least 10000, found 9999: it must outlive a late tick`},
		"too slow a dead man": {live + onKraken + "dead_man_ms = 600001",
			`taud.toml:10: venue.kraken.dead_man_ms: expected an integer from 0 to 600000, found 600001`},
		"a tick too short for the exchange": {strings.Replace(live, "interval_ms = 5000", "interval_ms = 4999", 1) + onKraken,
			`taud.toml:2: tick.interval_ms: expected at least 5000 with venue.kraken, or daemon.tick_period_ms, found 4999: an order lives as long as the longer of the two, and the exchange takes none that expires in less than 2 s`},
		"a period too short for the exchange": {strings.Replace(live, "tick_period_ms = 2500", "tick_period_ms = 2499", 1) + onKraken,
			`taud.toml:1: daemon.tick_period_ms: expected at least 2500 with venue.kraken, found 2499: an order lives at most twice that, and the exchange takes none that expires in less than 2 s`},
		"no node": {live + without(onUniswap, "rpc_url = 'https://node.example'\n"),
			`taud.toml:7: venue.uniswap_v2.rpc_url: expected an https URL (http on this machine only) of at most 2048 characters, found nothing`},
		"a node's URL with its key kept out of the error": {live + strings.Replace(onUniswap, "https://node.example",
			"ws://node.example?key=secret", 1),
			`taud.toml:8: venue.uniswap_v2.rpc_url: expected an https URL (http on this machine only) of at most 2048 characters, found "ws://node.example..."`},
		"a chain of no number": {live + strings.Replace(onUniswap, "chain_id = 1", "chain_id = 0", 1),
			`taud.toml:9: venue.uniswap_v2.chain_id: expected an integer of at least 1, found 0`},
		"no chain": {live + without(onUniswap, "chain_id = 1\n"),
			`taud.toml:7: venue.uniswap_v2.chain_id: expected an integer of at least 1, found nothing`},
		"a short address": {live + strings.Replace(onUniswap, "0x1111111111111111111111111111111111111111", "0x11", 1),
			`taud.toml:10: venue.uniswap_v2.router: expected 0x and 40 hex digits, found "0x11"`},
		"one token for two sides": {live + strings.Replace(onUniswap, "0x3333333333333333333333333333333333333333",
			"0x2222222222222222222222222222222222222222", 1),
			`taud.toml:12: venue.uniswap_v2.quote: expected another token than base, found "0x2222222222222222222222222222222222222222"`},
		"no account": {live + without(onUniswap, "account = '0xAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAaAa'\n"),
			`taud.toml:7: venue.uniswap_v2.account: expected 0x and 40 hex digits, found nothing`},
		"no key": {live + without(onUniswap, "secret_dir = 'wallet'\n"),
			`taud.toml:7: venue.uniswap_v2.secret_dir: expected a path, found nothing`},
		"no confirmations": {live + onUniswap + "confirmations = 0",
			`taud.toml:15: venue.uniswap_v2.confirmations: expected an integer from 1 to 256, found 0`},
		"a margin beyond all": {live + onUniswap + "gas_margin_bps = 50001",
			`taud.toml:15: venue.uniswap_v2.gas_margin_bps: expected an integer from 0 to 50000, found 50001`},
		"a cap of nothing": {live + onUniswap + "max_gas_price_gwei = 0",
			`taud.toml:15: venue.uniswap_v2.max_gas_price_gwei: expected an integer from 1 to 100000, found 0`},
		"a negative coin": {live + onUniswap + "native_price = -1",
			`taud.toml:15: venue.uniswap_v2.native_price: expected an amount such as "0.5", or an integer of 1/1000000000 units of at least 0, found -1`},
		"a burn to nowhere": {live + onUniswap + "burn_address = 'dead'",
			`taud.toml:15: venue.uniswap_v2.burn_address: expected 0x and 40 hex digits, found "dead"`},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := Parse("taud.toml", []byte(test.src)); err == nil || err.Error() != test.want {
				t.Errorf("expected\n%s\nfound\n%v", test.want, err)
			}
		})
	}
}

func TestCredentialsMustBeThereAndNotReadableByOthers(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "taud.toml")
	write(t, filepath.Join(dir, "kernel.tau"), "x")
	write(t, filepath.Join(dir, "rpc"), "https://node.example/v3/key")
	write(t, filepath.Join(dir, "allowed-hosts"), "node.example")
	if err := os.Mkdir(filepath.Join(dir, "key"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"private-key", "password"} {
		write(t, filepath.Join(dir, name), "x")
		if err := os.Chmod(filepath.Join(dir, name), 0o644); err != nil { //nolint:gosec // that is what is refused
			t.Fatal(err)
		}
	}
	for name, test := range map[string]struct{ src, want string }{
		"kraken": {strings.Replace(onKraken, "'kraken'", "'.'", 1),
			path + ":10: venue.kraken.secret_dir: expected a readable file at " + dir + "/api-key, found none\n" +
				path + ":10: venue.kraken.secret_dir: expected a file that others cannot read or write, found mode 0644 of " + dir +
				"/private-key: run chmod o= on the file"},
		"uniswap": {strings.NewReplacer("https://node.example", "$(rpc)", "'wallet'", "'.'").Replace(onUniswap),
			path + ":15: venue.uniswap_v2.secret_dir: expected a readable file at " + dir + "/key, found a folder\n" +
				path + ":15: venue.uniswap_v2.secret_dir: expected a file that others cannot read or write, found mode 0644 of " + dir +
				"/password: run chmod o= on the file"},
	} {
		t.Run(name, func(t *testing.T) {
			write(t, path, "paths.kernel_spec = 'kernel.tau'\n"+live+test.src)
			c, err := Load(path)
			if err != nil {
				t.Fatal(err)
			}
			if err := c.CheckFiles(); err == nil || err.Error() != test.want {
				t.Errorf("expected\n%s\nfound\n%v", test.want, err)
			}
		})
	}
}

// TestACredentialThatItsOwnerDoesNotAllowThereIsRefusedBeforeTheStart, by taud check and in a pod.
func TestACredentialThatItsOwnerDoesNotAllowThereIsRefusedBeforeTheStart(t *testing.T) {
	wallet := map[string]string{
		"allowed-hosts": "node.example", "allowed-chain": "1", "allowed-router": "0x1111111111111111111111111111111111111111",
		"max-order":            "1000",
		"allowed-burn-address": "0x000000000000000000000000000000000000dEaD",
	}
	without := func(name string) map[string]string {
		m := maps.Clone(wallet)
		delete(m, name)
		return m
	}
	kraken := strings.Replace(onKraken, "'kraken'", "'.'", 1)
	for name, test := range map[string]struct {
		src    string
		limits map[string]string
		want   []string // each a part of a line of its own
	}{
		"kraken, and nothing said": {kraken, nil, nil},
		"kraken elsewhere, and nothing said": {kraken + "url = 'https://kraken.evil.example'\n", nil,
			[]string{"api-key: expected kraken.evil.example in allowed-hosts", "private-key: expected kraken.evil.example"}},
		"kraken elsewhere, as its owner wants": {kraken + "url = 'https://kraken.example'\n",
			map[string]string{"allowed-hosts": "kraken.example"}, nil},
		"a wallet as its owner wants":       {onUniswap, wallet, nil},
		"a wallet of which nothing is said": {onUniswap, nil, []string{"expected node.example in allowed-hosts"}},
		"a wallet with another node": {strings.Replace(onUniswap, "node.example", "evil.example", 1), wallet,
			[]string{"expected evil.example in allowed-hosts"}},
		"a wallet on another chain": {strings.Replace(onUniswap, "chain_id = 1", "chain_id = 5", 1), wallet,
			[]string{"expected 5 in allowed-chain"}},
		"a wallet without a most for an order": {onUniswap, without("max-order"), []string{"in max-order next to it, found no such file"}},
		"a wallet that burns elsewhere": {onUniswap + "burn_address = '0x6666666666666666666666666666666666666666'\n", wallet,
			[]string{"expected 0x6666666666666666666666666666666666666666 in allowed-burn-address"}},
		"a wallet that burns nothing, and may not": {onUniswap, without("allowed-burn-address"), nil},
		"a wallet that burns as its owner wants":   {onUniswap + "burn_address = '0x000000000000000000000000000000000000dead'\n", wallet, nil},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			path := filepath.Join(dir, "taud.toml")
			src := live + test.src
			if strings.Contains(src, "burn_address") {
				src = strings.Replace(src, "burn_share_bps = 0", "burn_share_bps = 1000", 1)
			}
			write(t, path, "paths.kernel_spec = 'kernel.tau'\n"+strings.Replace(src, "'wallet'", "'.'", 1))
			write(t, filepath.Join(dir, "kernel.tau"), "x")
			for _, name := range []string{"api-key", "private-key", "key"} {
				write(t, filepath.Join(dir, name), "a2V5")
			}
			for name, text := range test.limits {
				write(t, filepath.Join(dir, name), text)
			}
			c, err := Load(path)
			if err != nil {
				t.Fatal(err)
			}
			found := strings.Split(fmt.Sprint(c.CheckFiles()), "\n")
			if test.want == nil {
				test.want = []string{"<nil>"}
			}
			for i, want := range test.want {
				if len(found) != len(test.want) || !strings.Contains(found[i], want) {
					t.Fatalf("expected a line with each of %q, found %q", test.want, found)
				}
			}
		})
	}
}

// TestAFileThatIsNoConfigurationIsNotShown: --config may name any file, also a key.
func TestAFileThatIsNoConfigurationIsNotShown(t *testing.T) {
	for _, secret := range []string{
		"4646464646464646464646464646464646464646464646464646464646464646", "kQH5HWabcdefghijklmnopqrstuvwxyz0123456789ABCDEFGHIJ==",
		"kQH5HW/8p1uGOVjbgWA7FunAmGO8lsSUXNsu3eow76sz84Q18fWxnyRzBHCd3pd5nE9qa99HAZtuZuj6F1huXg==", "two words",
	} {
		_, err := Parse("key", []byte(secret+"\n"))
		if err == nil || strings.Contains(err.Error(), secret[:6]) {
			t.Errorf("expected an error without the file's text, found %v", err)
		}
	}
	const pasted = "0x4646464646464646464646464646464646464646464646464646464646464646"
	_, err := Parse("taud.toml", []byte(live+strings.Replace(onUniswap, "'wallet'", "'"+pasted+"'", 1)))
	if err == nil || strings.Contains(err.Error(), "4646") ||
		!strings.Contains(err.Error(), "secret_dir: expected a path, found a text that looks like the secret itself") {
		t.Errorf("found %v", err)
	}
}

// TestTheTablesToGoLiveAreAccepted: docs/live.md has the tables, and docs/oracles.md the prices.
func TestTheTablesToGoLiveAreAccepted(t *testing.T) {
	text := ""
	for _, file := range []string{"../../docs/live.md", "../../docs/oracles.md"} {
		page, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		_, after, _ := strings.Cut(string(page), "```toml\n")
		block, _, _ := strings.Cut(after, "```")
		text += block
	}
	c, err := Parse("/etc/taud/taud.toml", []byte("economics.trade_qty = \"0.02\"\noracle.min_quorum = 2\n"+text))
	if err != nil || c.Mode != ModeLive || len(c.Oracle.Sources) != 4 {
		t.Fatalf("expected a live agent with four sources, found %+v, %v", c, err)
	}
}
