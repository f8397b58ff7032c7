package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/loop/replay"
	"github.com/taudaemon/taudaemon/daemon/ledger"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/krakentest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

// outcomes returns the outcome records of a ledger, in their order.
func outcomes(t *testing.T, dir string) (all []core.Outcome) {
	t.Helper()
	for rec, err := range ledger.Scan(dir, 0) {
		if err != nil { // it is being written
			return all
		}
		if rec.Kind == ledger.KindOutcome {
			var out core.Outcome
			if err := json.Unmarshal(rec.Body(), &out); err != nil {
				t.Fatal(err)
			}
			all = append(all, out)
		}
	}
	return all
}

// krakenVenue is the spec of a live agent on the exchange at a URL. The CRD accepts only https
// there, so the tests pass it with --admitted. See secretOf for its credentials.
const krakenVenue = configtest.Live + "economics: {capital: '100000'}\n" +
	"market: ETH/USD\nvenue: {kraken: {url: %q, secretRef: {name: secret}}}\n"

// secretOf returns the folder of the Secret named secret, for the agent in dir.
func secretOf(dir string) string { return filepath.Join(dir, "secrets", "secret") }

// waitFor waits until a condition holds. It fails the test after two minutes.
func waitFor(t *testing.T, what string, so func() bool) {
	t.Helper()
	for begun := time.Now(); !so(); time.Sleep(20 * time.Millisecond) {
		if time.Since(begun) > 2*time.Minute {
			t.Fatalf("not within two minutes: %s", what)
		}
	}
}

// TestDiskThatFailsWhileAPositionIsHeldLong breaks the system calls that a real taud makes on its
// ledger, while it holds what it bought on an exchange. Only the fallback exit is submitted.
// The daemon is stopped during its halt, and the next one asks the exchange for that exit's status.
func TestDiskThatFailsWhileAPositionIsHeldLong(t *testing.T) {
	tier.Long(t)
	strace := tier.Program(t, "strace")
	for name, fault := range map[string]struct{ call, inject, says string }{
		"the sync fails: EIO":      {"fdatasync", "error=EIO", "input/output error"},
		"the disk is full: ENOSPC": {"write", "error=ENOSPC", "no space left on device"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			value := fixed.MustParse
			exchange := krakentest.New(krakentest.Options{
				Key:          apiKey,
				Secret:       apiSecret,
				Pair:         "XETHZUSD",
				Base:         "XETH",
				Quote:        "ZUSD",
				LotDecimals:  8,
				PairDecimals: 2,
				FeeBps:       26,
				Balances:     map[string]fixed.Value{"XETH": value("3"), "ZUSD": value("100000")}, // 3 are not ours
			})
			exchange.SetBook([]krakentest.Level{{Price: value("1999"), Qty: value("50")}},
				[]krakentest.Level{{Price: value("2001"), Qty: value("50")}})
			server := httptest.NewServer(exchange)
			t.Cleanup(server.Close)
			dir := t.TempDir()
			put(t, dir, "agent.yaml", configtest.Admitted(fastSpec, tradesAtOnce, "tick: {interval: 2s, deadline: 5s}",
				fmt.Sprintf("oracle: {sources: [{name: feed, http: {url: %q, price: $.p}}]}\n"+krakenVenue,
					prices(t), server.URL)))
			put(t, secretOf(dir), credential.APIKey, apiKey)
			put(t, secretOf(dir), credential.PrivateKey, apiSecret)
			put(t, secretOf(dir), "allowed-hosts", "127.0.0.1")
			config := filepath.Join(dir, "agent.yaml")
			ledgerDir := ledgerOf(t, dir)

			daemon := taud(t, "run", "--admitted", "--config", config)
			var said bytes.Buffer
			daemon.Stdout = &said
			daemon.Stderr = &said
			if err := daemon.Start(); err != nil {
				t.Fatal(err)
			}
			waitFor(t, "a position, by the ledger", func() bool { return len(outcomes(t, ledgerDir)) > 0 })
			bought := outcomes(t, ledgerDir)[0]
			if bought.Side != core.Buy || bought.Result != core.Filled || bought.Fallback == nil {
				t.Fatalf("expected a buy that authorises an exit, found %+v", bought)
			}
			segment := filepath.Join(ledgerDir, strings.Repeat("0", 20)+".log")
			breaks := exec.CommandContext(t.Context(), strace, "-f", "-qq",
				"-o", "/dev/null", "-p", strconv.Itoa(daemon.Process.Pid), "-P", segment,
				"-e", "trace="+fault.call, "-e", "inject="+fault.call+":"+fault.inject)
			var out []byte
			var straceErr error
			traced, detach := context.WithCancel(t.Context())
			go func() {
				defer detach()
				out, straceErr = breaks.CombinedOutput() // until the daemon is gone
			}()
			waitFor(t, "the fallback exit", func() bool { return traced.Err() != nil || len(exchange.Orders()) > 1 })
			err := errors.Join(daemon.Process.Signal(syscall.SIGTERM), daemon.Wait())
			<-traced.Done()
			if straceErr != nil && strings.Contains(string(out), "attach") {
				tier.Missing(t, "the right to attach strace: %s", out)
			}
			if daemon.ProcessState.ExitCode() != exitUnsaid {
				t.Fatalf("expected the daemon to end with exit %d, found %v: %s %s",
					exitUnsaid, err, out, &said)
			}
			last := said.String()[strings.LastIndex(strings.TrimSpace(said.String()), "\n")+1:]
			for _, want := range []string{
				fault.says,
				"the fallback exit " + bought.Fallback.ID + " of 1 was submitted: filled",
				"the venue's report leaves a position of 0,",
			} {
				if !strings.Contains(last, want) {
					t.Errorf("expected %q in what it said at last, found %q", want, last)
				}
			}
			sent := exchange.Orders()
			if len(sent) != 2 || dashless(sent[0].ClientID) != bought.ID ||
				dashless(sent[1].ClientID) != bought.Fallback.ID ||
				sent[1].Side != "sell" || sent[1].Executed != fixed.One {
				t.Fatalf("expected the buy and its exit at the exchange and nothing else, found %+v", sent)
			}
			if got := exchange.Balance("XETH"); got != value("3") {
				t.Fatalf("expected the 3 that are not ours, found %s", got)
			}
			if n := len(outcomes(t, ledgerDir)); n != 1 {
				t.Fatalf("expected no outcome in a ledger that could not be written, found %d", n)
			}

			daemon = taud(t, "run", "--admitted", "--config", config)
			said.Reset()
			daemon.Stdout = &said
			daemon.Stderr = &said
			if err := daemon.Start(); err != nil {
				t.Fatal(err)
			}
			waitFor(t, "the exit in the ledger", func() bool { return len(outcomes(t, ledgerDir)) > 1 })
			if err := daemon.Process.Signal(syscall.SIGTERM); err != nil {
				t.Fatal(err)
			}
			if err := daemon.Wait(); err != nil {
				t.Fatalf("%v: %s", err, &said)
			}
			exit := outcomes(t, ledgerDir)[1]
			if exit.ID != bought.Fallback.ID || exit.Side != core.Sell || exit.Result != core.Filled ||
				len(exit.Fills) == 0 {
				t.Errorf("expected the exit as the exchange tells it, found %+v", exit)
			}
			var ids []string
			for _, o := range exchange.Orders() {
				if slices.Contains(ids, o.ClientID) {
					t.Errorf("order %s twice", o.ClientID)
				}
				ids = append(ids, o.ClientID)
			}
			for _, args := range [][]string{{"ledger", "verify", ledgerDir}, {"replay", ledgerDir}} {
				if code, out, stderr := exited(t, taud(t, args...)); code != 0 {
					t.Fatalf("%v: exit %d: %s %s", args, code, out, stderr)
				}
			}
			var replayer replay.Replayer
			for rec, err := range ledger.Scan(ledgerDir, 0) {
				if err == nil {
					err = replayer.Apply(rec)
				}
				if err != nil {
					t.Fatal(err)
				}
			}
			ours := exchange.Balance("XETH") - value("3")
			if replayer.State.Position.Qty != ours || replayer.State.Open != nil {
				t.Errorf("the exchange holds %s of ours, the ledger says %s, open %+v",
					ours, replayer.State.Position.Qty, replayer.State.Open)
			}
		})
	}
}

// dashless returns a client order ID without dashes, as the ledger has it.
func dashless(id string) string { return strings.ReplaceAll(id, "-", "") }
