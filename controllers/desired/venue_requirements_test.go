package desired_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/controllers/desired"
	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/sys/credential"
	"github.com/taudaemon/taudaemon/daemon/test/configtest"
	"github.com/taudaemon/taudaemon/hack/test/harness/golden"
)

// fromSample returns the resource of a sample, in the namespace trading.
func fromSample(t *testing.T, file string) *v1alpha1.TauDaemon {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../../config/samples", file))
	if err != nil {
		t.Fatal(err)
	}
	first, _, _ := strings.Cut(string(text), "\n---\n")
	td := configtest.Resource(first)
	td.Namespace = "trading"
	td.UID = "uid-1"
	return td
}

const (
	onKraken  = "03-live-kraken/agent.yaml"
	onUniswap = "04-live-uniswap/agent.yaml"
)

// TestEverySampleBecomesAPod renders each sample. What the daemon and the kubelet get for the ones
// with a golden file is there to be read.
func TestEverySampleBecomesAPod(t *testing.T) {
	files, err := filepath.Glob("../../config/samples/*/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	withGolden := map[string]bool{
		onKraken:                    true,
		onUniswap:                   true,
		"06-own-model/agent.yaml":   true,
		"07-tradingview/agent.yaml": true,
		"10-private-registry-and-proxy/agent.yaml": true,
	}
	rendered := 0
	for _, path := range files {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(text), "kind: TauDaemon") {
			continue
		}
		rendered++
		file := filepath.Base(filepath.Dir(path)) + "/" + filepath.Base(path)
		agent := render(t, fromSample(t, file))
		if !withGolden[file] {
			continue
		}
		pod, err := yaml.Marshal(agent.Template.Apply)
		if err != nil {
			t.Fatal(err)
		}
		name := "testdata/sample-" + filepath.Dir(file)
		golden.Compare(t, name+".mounted.yaml", agent.ConfigMap.Data["agent.yaml"])
		golden.Compare(t, name+".yaml", string(pod))
	}
	if rendered < 12 {
		t.Errorf("expected at least 12 samples, found %d", rendered)
	}
}

func TestLiveAgentHasItsCredentialsAndAPaperAgentNone(t *testing.T) {
	for file, keys := range map[string]string{
		onKraken:  "/secrets/kraken: allowed-hosts api-key private-key",
		onUniswap: "/secrets/wallet: allowed-chain allowed-hosts infura key",
	} {
		t.Run(file, func(t *testing.T) {
			td := fromSample(t, file)
			if found := secretFiles(t, render(t, td)); found != keys {
				t.Errorf("Live: expected %q, found %q", keys, found)
			}
			td.Spec.Mode = v1alpha1.ModePaper
			paper := render(t, td)
			if found := secretFiles(t, paper); found != "" {
				t.Errorf("Paper: expected no Secret, found %q", found)
			}
			if needs := paper.Template.Needs; needs != "" {
				t.Errorf("Paper: expected no volume with a Secret, found %q", needs)
			}
			if c := configOf(t, paper); c.Mode != configtest.ModePaper || c.Venue.Live != nil {
				t.Errorf("Paper: expected the simulated venue alone, found %+v", c.Venue)
			}
		})
	}
}

// secretFiles returns folder and needed keys of each Secret in the daemon's container. It checks
// that no other container has them.
func secretFiles(t *testing.T, agent *desired.Agent) string {
	t.Helper()
	var all []string
	for _, v := range agent.Template.Apply.Spec.Volumes {
		if *v.Name != desired.SecretsVolume {
			continue
		}
		for _, source := range v.Projected.Sources {
			if source.Secret == nil || source.Secret.Optional != nil && *source.Secret.Optional {
				continue
			}
			text := "/secrets/" + *source.Secret.Name + ":"
			for _, item := range source.Secret.Items {
				text += " " + *item.Key
				want := *source.Secret.Name + "/" + *item.Key
				if *item.Path != want || *v.Projected.DefaultMode != 0o440 {
					t.Errorf("expected the file %s for the daemon's group, found %s, %o",
						want, *item.Path, *v.Projected.DefaultMode)
				}
			}
			all = append(all, text)
		}
	}
	if n := len(agent.Template.Apply.Spec.Containers); n != 1 {
		t.Errorf("expected only the daemon's container, found %d", n)
	}
	return strings.Join(all, ", ")
}

func TestOwnersLimitsComeWithEachSecret(t *testing.T) {
	encoded, err := yaml.Marshal(render(t, fromSample(t, onKraken)).Template.Apply.Spec.Volumes)
	if err != nil {
		t.Fatal(err)
	}
	for _, limit := range credential.Limits() {
		if !strings.Contains(string(encoded), "path: kraken/"+limit) {
			t.Errorf("expected the limit %s next to the credential, found\n%s", limit, encoded)
		}
	}
	role, err := yaml.Marshal(desired.BuildRole(sample()))
	if err != nil || strings.Contains(string(role), "secrets") {
		t.Errorf("expected no right to read Secrets, found %s, %v", role, err)
	}
}

func TestEachEnvironmentHasItsOwnLedgerAndAccount(t *testing.T) {
	var accounts, markets []string
	for environment, want := range map[v1alpha1.Environment]string{
		"Demo":    "live-demo-ETH-USDT Live Demo",
		"Testnet": "live-testnet-ETH-USDT Live Testnet",
		"Live":    "live-ETH-USDT Live Live",
	} {
		td := fromSample(t, "16-binance-demo/agent.yaml")
		td.Spec.Venue.Binance.Environment = environment
		td.Spec.Venue.Binance.URL = "https://proxy.test"
		folder := desired.LedgerFolder(td)
		agent := render(t, td)
		if got := fmt.Sprint(folder, " ", desired.ModeOf(folder), " ", desired.EnvironmentOf(folder)); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
		got := secretFiles(t, agent)
		keys := "/secrets/binance-demo: allowed-hosts api-key private-key"
		if got != keys {
			t.Errorf("want %q, got %q", keys, got)
		}
		accounts = append(accounts, desired.AccountDigest(td))
		markets = append(markets, configOf(t, agent).Venue.Market())
	}
	slices.Sort(accounts)
	slices.Sort(markets)
	if len(slices.Compact(accounts)) != 3 || len(slices.Compact(markets)) != 3 {
		t.Errorf("want two accounts and two markets, got %q and %q", accounts, markets)
	}
}

func TestAccountIsToldByWhatTheVenueKnowsItBy(t *testing.T) {
	account := func(file string, changes ...func(*v1alpha1.TauDaemon)) string {
		td := fromSample(t, file)
		for _, change := range changes {
			change(td)
		}
		return desired.Account(td)
	}
	kraken := account(onKraken)
	uniswap := account(onUniswap)
	if kraken != "kraken, Secret trading/kraken" ||
		uniswap != "uniswapV2 chain 1, account 0x00000000000000000000000000000000000000aa" {
		t.Errorf("found %q and %q", kraken, uniswap)
	}
	toPaper := func(td *v1alpha1.TauDaemon) { td.Spec.Mode = v1alpha1.ModePaper }
	for name, test := range map[string]struct {
		got  string
		same bool
	}{
		"another market of one account": {account(onKraken, func(td *v1alpha1.TauDaemon) {
			td.Spec.Market = "BTC/USD"
		}), true},
		"another resource's name": {account(onKraken, func(td *v1alpha1.TauDaemon) { td.Name = "other" }), true},
		"another spelling of the exchange's URL": {account(onKraken, func(td *v1alpha1.TauDaemon) {
			td.Spec.Venue.Kraken.URL = "https://API.kraken.com:443"
		}), true},
		"another namespace's Secret": {account(onKraken, func(td *v1alpha1.TauDaemon) { td.Namespace = "other" }),
			false},
		"another Secret": {account(onKraken, func(td *v1alpha1.TauDaemon) {
			td.Spec.Venue.Kraken.SecretRef.Name = "other"
		}),
			false},
		"paper": {account(onKraken, toPaper), false},
		"paper, while the live agent sells": {account(onKraken, toPaper, func(td *v1alpha1.TauDaemon) {
			td.Status.Mode = v1alpha1.ModeLive
		}),
			true},
	} {
		if (test.got == kraken) != test.same {
			t.Errorf("%s: expected the same account: %t, found %q", name, test.same, test.got)
		}
	}
	td := fromSample(t, onKraken)
	label := desired.BuildLease(td, time.Second, false).Labels[desired.LabelAccount]
	if len(label) != 32 || label != desired.AccountDigest(td) {
		t.Errorf("expected the account's digest on the Lease, found %q", label)
	}
}

func TestOmittedSettingsAreDerived(t *testing.T) {
	for name, test := range map[string]struct{ spec, want string }{
		"nothing but the quantity": {"", "deadline 5s, lease 30s, quorum 1, age 0s, position 2 for 12, drawdown 200"},
		"a quick tick": {"tick: {interval: 500ms}",
			"deadline 1s, lease 30s, quorum 1, age 0s, position 2 for 12, drawdown 200"},
		"kraken": {"market: ETH/USD, tick: {interval: 1s}, venue: {kraken: {}}, oracle: {exchanges: [Kraken, " +
			"Coinbase, Bitstamp]}", "deadline 5s, lease 30s, quorum 2, age 0s, position 2 for 12, drawdown 200"},
		"an EVM chain": {`venue: {uniswapV2: {rpcURL: "https://n.test", chainID: 1, base: "0x1", quote: "0x2"}}`,
			"deadline 30s, lease 2m, quorum 1, age 0s, position 2 for 12, drawdown 200"},
		"a strategy of one's own": {"strategy: {program: {image: a}}, oracle: {maxAge: 90s}",
			"deadline 5s, lease 30s, quorum 1, age 7m30s, position 2 for 2147483647, drawdown 1000"},
		"all said": {`tick: {deadline: 3s}, lease: {duration: 12s}, oracle: {minQuorum: 3, maxAgeHeld: 7s}, risk: {maxPositionQuantity: "9", ` +
			`maxPositionTicks: 5, maxDrawdownBps: 50}`,
			"deadline 3s, lease 12s, quorum 3, age 7s, position 9 for 5, drawdown 50"},
	} {
		e := agentspec.Effective(&configtest.Resource(`{spec: {economics: {tradeQuantity: "2"}, ` +
			test.spec + `}}`).Spec)
		found := fmt.Sprintf("deadline %s, lease %s, quorum %d, age %s, position %s for %d, drawdown %d",
			e.Tick.Deadline, e.Lease.Duration, e.Oracle.MinQuorum, e.Oracle.MaxAgeHeld, e.Risk.MaxPositionQuantity,
			e.Risk.MaxPositionTicks, e.Risk.MaxDrawdownBps)
		if found != test.want {
			t.Errorf("%s: expected %s, found %s", name, test.want, found)
		}
	}
}

func TestPlatformMayChooseTheUser(t *testing.T) {
	agent, err := desired.Render(sample(), desired.Settings{Image: "a", PlatformUser: true}, tauSpecs, "")
	if err != nil {
		t.Fatal(err)
	}
	c := agent.Template.Apply.Spec.SecurityContext
	if c.RunAsUser != nil || c.RunAsGroup != nil || c.FSGroup != nil || !*c.RunAsNonRoot {
		t.Errorf("expected no user and no groups, but not root; found %+v", c)
	}
}

func TestOperatorsProxyAndCertificatesReachEveryAgent(t *testing.T) {
	operators := desired.Settings{Image: "a", HasCA: true,
		Proxy: []v1alpha1.EnvVar{{Name: "HTTPS_PROXY", Value: "http://proxy.test:3128"}}}
	agent, err := desired.Render(fromSample(t, onKraken), operators, tauSpecs, "")
	if err != nil {
		t.Fatal(err)
	}
	variables := map[string]string{}
	for _, v := range agent.Template.Apply.Spec.Containers[0].Env {
		if v.Value != nil {
			variables[*v.Name] = *v.Value
		}
	}
	if variables["HTTPS_PROXY"] != "http://proxy.test:3128" || variables[desired.EnvCertificates] == "" ||
		agent.Template.CA == "" {
		t.Errorf("expected the proxy and a CA, found %v and the ConfigMap %q", variables, agent.Template.CA)
	}
	if !strings.Contains(agent.Addresses(), "proxy.test:3128") {
		t.Error("expected the proxy among the addresses that the network policy allows, found none")
	}
}

// TestExchangesAreAskedByTheRecipesOfTheDocs compares with docs/trading/prices.md, whose recipes are
// tested against what the exchanges answer.
func TestExchangesAreAskedByTheRecipesOfTheDocs(t *testing.T) {
	docs, err := os.ReadFile("../../docs/trading/prices.md")
	if err != nil {
		t.Fatal(err)
	}
	configured := func(market, exchanges string) *configtest.Config {
		return configOf(t, render(t, configtest.Resource(`{metadata: {name: a, namespace: b}, spec: {market: `+market+
			`, oracle: {exchanges: [`+exchanges+`]}, economics: {tradeQuantity: "1"}}}`)))
	}
	for market, exchanges := range map[string]string{"ETH/USD": "Bitstamp, Coinbase, Kraken", "ETH/USDT": "Binance"} {
		for _, s := range configured(market, exchanges).Oracle.Sources {
			recipe := "- name: " + s.Name + "\n"
			if s.HTTP.Time != "" {
				recipe += "  maxAge: 60s\n" // the resource's default
			}
			recipe += "  http:\n    url: " + s.HTTP.URL + "\n    bid: " + s.HTTP.Bid + "\n    ask: " + s.HTTP.Ask + "\n"
			if s.HTTP.Time != "" {
				recipe += "    time: " + s.HTTP.Time + "\n"
			}
			if !strings.Contains(string(docs), recipe) {
				t.Errorf("expected this recipe in docs/trading/prices.md, found another:\n%s", recipe)
			}
		}
	}
	for market, pair := range map[string]string{"BTC/USD": "XBTUSD", "SOL/EUR": "SOLEUR", "ETH/BTC": "ETHXBT"} {
		if url := configured(market, "Kraken").Oracle.Sources[0].HTTP.URL; !strings.HasSuffix(url, "?pair="+pair) {
			t.Errorf("%s: expected the pair %s, found %s", market, pair, url)
		}
	}
}

func TestDaemonMayReadOnlyItsLeaseItsResourceAndTheRiskPolicy(t *testing.T) {
	td := sample()
	td.Spec.OnStop = v1alpha1.StopFlatten
	var resources []string
	for _, rule := range desired.BuildRole(td).Rules {
		resources = append(resources, rule.Resources...)
	}
	if got, want := strings.Join(resources, " "), "leases riskpolicies taudaemons"; got != want {
		t.Errorf("want rights to %s, got %s", want, got)
	}
}

// TestWholeSecretIsItsVolumesFirstSource: the API server warns of overlapping paths if a source without
// items follows one with items.
func TestWholeSecretIsItsVolumesFirstSource(t *testing.T) {
	for _, v := range render(t, fromSample(t, onKraken)).Template.Apply.Spec.Volumes {
		if v.Projected == nil {
			continue
		}
		for i, source := range v.Projected.Sources {
			if i > 0 && source.Secret != nil && len(source.Secret.Items) == 0 {
				t.Errorf("volume %s: expected the source without items first, found it at index %d", *v.Name, i)
			}
		}
	}
}
