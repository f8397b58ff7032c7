package main

import (
	"bytes"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/agentspec/proof"
	"github.com/taudaemon/taudaemon/daemon/core/contract"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/race"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
	"github.com/taudaemon/taudaemon/specs"
)

// TestRunProvesOwnSpecsBeforeItsFirstLiveBuyLong runs a real taud, with its prover, against an exchange.
func TestRunProvesOwnSpecsBeforeItsFirstLiveBuyLong(t *testing.T) {
	tier.Long(t)
	tier.OneQuarter(t)
	race.Skip(t)
	t.Parallel() // so that the other tests don't queue behind a proof of the lowest priority
	for _, c := range []struct {
		name, file, old, edited string
		want                    proof.Outcome
	}{
		{"a comment", "v35_integrated.tau", "# ", "#  ", proof.Proven},
		{"an exit adapter that ignores limits", specs.ExitAdapter, "irisk_breached[t]",
			"irisk_breached[t] & iposition[t]'", proof.Refuted},
		{"a kernel that cannot buy", "v35_integrated.tau", "ostate[t-1]' & iprice[t]' &",
			"ostate[t-1]' & iprice[t]' & iprice[t] &", proof.Vacuous},
	} {
		t.Run(c.name, func(t *testing.T) {
			exchange := krakentest.New(krakentest.Options{
				Key:          apiKey,
				Secret:       apiSecret,
				Pair:         "XETHZUSD",
				Base:         "XETH",
				Quote:        "ZUSD",
				LotDecimals:  8,
				PairDecimals: 2,
				FeeBps:       26,
				Balances:     map[string]fixed.Value{"ZUSD": 100_000 * fixed.One},
			})
			level := []krakentest.Level{{Price: 2000 * fixed.One, Qty: 50 * fixed.One}}
			exchange.SetBook(level, level)
			server := httptest.NewServer(exchange)
			t.Cleanup(server.Close)
			dir := t.TempDir()
			put(t, dir, "agent.yaml",
				configtest.Admitted(fastSpec, tradesAtOnce, fmt.Sprintf(krakenVenue, server.URL), fmt.Sprintf(`
tick: {interval: 1s, deadline: 5s}
oracle: {sources: [{name: feed, http: {url: %q, price: $.p}}]}
economics: {capital: "100000", tradeQuantity: "1", feeBpsBuy: 26, feeBpsSell: 26}
quarantine: {failHoldTicks: 2, clearTicks: 2}
`, prices(t))))
			put(t, secretOf(dir), credential.APIKey, apiKey)
			put(t, secretOf(dir), credential.PrivateKey, apiSecret)
			put(t, secretOf(dir), credential.AllowedHosts, "127.0.0.1")
			for file, text := range specs.Bundled() {
				if at := strings.LastIndex(text, c.old); file == c.file {
					text = text[:at] + c.edited + text[at+len(c.old):]
				}
				put(t, dir, file, text)
			}
			var output bytes.Buffer
			daemon := taud(t, "run", "--admitted", "--config", filepath.Join(dir, "agent.yaml"),
				"--listen", "127.0.0.1:0", "--specs-dir", dir, "--kernel", filepath.Join(dir, "v35_integrated.tau"))
			daemon.Stdout = &output
			daemon.Stderr = &output
			if err := daemon.Start(); err != nil {
				t.Fatal(err)
			}
			defer func() {
				_ = daemon.Process.Signal(syscall.SIGTERM)
				if err := daemon.Wait(); err != nil || t.Failed() {
					t.Errorf("taud run: %v\n%s", err, &output)
				}
			}()
			var saved []string
			// The proof has the lowest priority, so it may have to wait for the other packages' tests.
			// Only the timeout of go test bounds that.
			for ; saved == nil; time.Sleep(100 * time.Millisecond) {
				orders := exchange.Orders()
				if saved, _ = filepath.Glob(filepath.Join(dir, "data", "*", "*", "proof-*.json")); saved == nil &&
					len(orders) > 0 {
					t.Fatalf("expected no order before the proof, found %+v", orders)
				}
			}
			result, _ := os.ReadFile(saved[0])
			if !bytes.Contains(result, []byte(c.want)) ||
				c.want == proof.Refuted && !bytes.Contains(result, []byte("the first boot")) {
				t.Fatalf("expected %s, found %s", c.want, result)
			}
			if c.want == proof.Proven {
				waitFor(t, "a buy", func() bool { return len(exchange.Orders()) > 0 })
			}
		})
	}
}

func TestCheckWarnsOfAnEditThatNoProofCovers(t *testing.T) {
	dir := folder(t)
	file := contract.FreshnessCrossCheck.File()
	text := specs.Bundled()[file]
	at := strings.LastIndex(text, "<=")
	put(t, dir, file, text[:at]+"<"+text[at+2:])
	code, _, stderr := runCLI(t, "check", "--config", filepath.Join(dir, "agent.yaml"), "--specs-dir", dir)
	if code != 0 || !strings.Contains(stderr, "mode Live buys nothing with these specs, which are not checked: "+file) {
		t.Errorf("expected exit 0 and a warning, found exit %d, %s", code, stderr)
	}
}
