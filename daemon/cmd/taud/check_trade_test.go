package main

import (
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/daemon/test/fake/binancetest"
	"github.com/taudaemon/taudaemon/hack/test/harness/tier"
)

func TestCheckTradesOnlyWithConsentAndAnIdleAgentLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	exchange := binancetest.New(apiKey, apiSecret, time.Now)
	server := httptest.NewServer(exchange)
	defer server.Close()
	n := newNewcomer(t)
	trade := func(answer string, wantCode int, want string) {
		t.Helper()
		c := taud(t, append([]string{"check", "--venue", "--trade"}, n.flags()...)...)
		c.Stdin = strings.NewReader(answer)
		code, stdout, stderr := exited(t, c)
		if code != wantCode || !strings.Contains(stdout+stderr, want) {
			t.Fatalf("expected exit code %d and %q, found %d:\n%s%s", wantCode, want, code, stdout, stderr)
		}
	}
	n.write()
	trade("y\n", exitUnsaid, "found the paper venue")

	put(t, secretOf(n.dir), credential.APIKey, apiKey)
	put(t, secretOf(n.dir), credential.PrivateKey, apiSecret)
	put(t, secretOf(n.dir), credential.AllowedHosts, "127.0.0.1")
	n.write(configtest.Live, "risk: {exchangeStop: true}",
		fmt.Sprintf("market: ETH/USDT\nvenue: {binance: {url: %q, secretRef: {name: secret}}}", server.URL))
	trade("", exitUnsaid, "not confirmed")
	trade("y\n", exitGood, "the rehearsal passed")
	exchange.With(func(s *binancetest.State) {
		if len(s.Orders) != 6 {
			t.Errorf("expected a buy, three stops and two sells, found %d orders", len(s.Orders))
		}
	})
	paths, _ := filepath.Glob(filepath.Join(agentIn(t, n.dir).Dir, "transcript-*.json"))
	if len(paths) == 0 {
		t.Fatal("expected a transcript, found none")
	}
	text, _ := os.ReadFile(paths[len(paths)-1])
	if !strings.Contains(string(text), "move stop") || strings.Contains(string(text), apiKey) {
		t.Errorf("expected a transcript with the steps and without the key, found %s", text)
	}

	listed := func(want string, flags ...string) {
		t.Helper()
		code, stdout, stderr := exited(t, taud(t, slices.Concat([]string{"trades"}, flags, n.flags())...))
		if code != exitGood || !regexp.MustCompile(want).MatchString(stdout) {
			t.Errorf("expected %q, found exit code %d:\n%s%s", want, code, stdout, stderr)
		}
	}
	listed(`\nrehearsal +20.*\n\nrealized PnL 0\.0+ USDT;.*; PnL of rehearsals -0\.\d+ USDT`)
	listed(`\nrehearsal,20[^,]+,20[^,]+,ETH,USDT,0\.00.*,live,.*\n$`, "--csv")

	stop := n.run()
	trade("y\n", exitUnsaid, "is running")
	stop()
	listed(`\nrehearsal,.*\n(closed,.*\n)*open,`, "--csv")
	trade("y\n", exitUnsaid, "holds a position")
}

func TestCheckReadsSecretsAndTheirLimitsFromItsInputLong(t *testing.T) {
	tier.Long(t)
	t.Parallel()
	server := httptest.NewServer(binancetest.New(apiKey, apiSecret, time.Now))
	defer server.Close()
	n := newNewcomer(t)
	n.write(configtest.Live,
		fmt.Sprintf("market: ETH/USDT\nvenue: {binance: {url: %q, secretRef: {name: piped}}}", server.URL))
	secret := func(name, data string) string {
		return fmt.Sprintf("{kind: Secret, metadata: {name: %s}, data: {%s}, "+
			"stringData: {api-key: %q, private-key: %q}}", name, data, apiKey, apiSecret)
	}
	const loopback = "allowed-hosts: MTI3LjAuMC4x"
	for _, c := range []struct{ input, want string }{
		{"{kind: List, items: [" + secret("piped", loopback) + "]}", "the checks passed"},
		{secret("piped", "allowed-hosts: YS50ZXN0"), "expected 127.0.0.1 in allowed-hosts"},
		{secret("piped", ""), "which a cluster requires"},
		{secret("other", loopback), "expected the Secret piped"},
		{apiKey, "expected only Secrets"},
	} {
		check := taud(t, append(append([]string{"check", "--venue"}, n.flags()...), "--secrets-dir", "-")...)
		check.Stdin = strings.NewReader(c.input)
		_, stdout, stderr := exited(t, check)
		if all := stdout + stderr; !strings.Contains(all, c.want) || strings.Contains(all, apiKey) {
			t.Errorf("expected %q and no key, found:\n%s", c.want, all)
		}
	}
}
