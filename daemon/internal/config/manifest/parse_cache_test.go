package manifest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
)

func TestCacheParsesOnceAndSeesEachEdit(t *testing.T) {
	path := write(t, "a.yaml", twoMarkets)
	var cache manifest.Cache
	for _, step := range []struct {
		text, agent, want string
		parses            int
	}{
		{twoMarkets, "btc", "BTC/USD", 1},
		{twoMarkets, "eth", "ETH/USD", 1},
		{strings.Replace(twoMarkets, "ETH/", "XRP/", 1), "eth", "XRP/USD", 2}, // The size stays the same.
		{"{", "eth", "invalid", 3},
		{"{", "btc", "invalid", 3},
		{twoMarkets, "eth", "ETH/USD", 4},
	} {
		if err := os.WriteFile(path, []byte(step.text), 0o600); err != nil {
			t.Fatal(err)
		}
		got := "invalid"
		if file, err := cache.Select(path, config.Machine{}, step.agent); err == nil {
			got = string(file.Agents[0].Identity().Market)
		}
		if got != step.want || cache.Parses() != step.parses {
			t.Errorf("%s: got %s after %d parses, want %s after %d",
				step.agent, got, cache.Parses(), step.want, step.parses)
		}
	}
}

func TestCacheSharesCopiesOfAFileButNamesEach(t *testing.T) {
	text := strings.Replace(twoMarkets, "stopLossBps: 300", "stopLossBps: -1", 1)
	var cache manifest.Cache
	m := config.Machine{Dir: t.TempDir()}
	for range 3 {
		path := write(t, "manifest.yaml", text)
		file, err := cache.Select(path, m, "eth")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := file.Configs(); !strings.HasPrefix(fmt.Sprint(err), path+":") {
			t.Errorf("got the error %v, want one in %s", err, path)
		}
	}
	if got := cache.Parses(); got != 1 {
		t.Errorf("three copies were parsed %d times, want once", got)
	}
}

func TestCacheKeepsFoldersAndMachinesApart(t *testing.T) {
	first := write(t, "a.yaml", twoMarkets)
	second := write(t, "a.yaml", twoMarkets)
	var cache manifest.Cache
	for _, c := range []struct{ path, flag, want string }{
		{first, "", filepath.Join(filepath.Dir(first), "data")},
		{second, "", filepath.Join(filepath.Dir(second), "data")},
		{second, "/flag", "/flag"},
	} {
		if m, _, err := cache.Locate(c.path, config.Machine{DataDir: c.flag}); err != nil || m.DataDir != c.want {
			t.Errorf("%s: got the data folder %s and the error %v, want %s", c.path, m.DataDir, err, c.want)
		}
	}
}

func TestErrorsEndAfterTwenty(t *testing.T) {
	const agent = "apiVersion: taudaemon.io/v1alpha1\nkind: TauDaemon\nmetadata: {name: a%d}\nspec:\n" +
		"  market: C%d/USD\n  economics: {tradeQuantity: \"1\"}\n"
	for _, c := range []struct {
		agents, keys, lines int
		more                bool
	}{{1, 20, 20, false}, {1, 21, 21, true}, {1, 500, 21, true}, {10, 2, 20, false}, {30, 3, 21, true}} {
		var documents []string
		for a := range c.agents {
			text := fmt.Sprintf(agent, a, a)
			for key := range c.keys {
				text += fmt.Sprintf("  unknown%d: 1\n", key)
			}
			documents = append(documents, text)
		}
		_, err := configsOf(t, strings.Join(documents, "---\n"))
		lines := strings.Split(fmt.Sprint(err), "\n")
		more := lines[len(lines)-1] == "there are more than 20 errors; correct these, and try again"
		if len(lines) != c.lines || more != c.more {
			t.Errorf("%+v: got %d lines:\n%v", c, len(lines), err)
		}
	}
}
