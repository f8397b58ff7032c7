package manifest_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/taudaemon/taudaemon/api/v1alpha1"
	"github.com/taudaemon/taudaemon/daemon/core"
	"github.com/taudaemon/taudaemon/daemon/core/guard"
	"github.com/taudaemon/taudaemon/daemon/core/signal"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
)

const (
	head = "apiVersion: taudaemon.io/v1alpha1\nkind: TauDaemon\nmetadata: {name: a}\nspec:\n"
	// shortest has five lines.
	shortest    = head + "  economics: {tradeQuantity: '1'}\n"
	missionFile = "../../../../config/samples/19-original-daemon/tau_daemon.toml"
)

func write(t testing.TB, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// load returns the configuration of a file, and its error without the file's folder.
func load(
	t testing.TB, name, text string, m config.Machine, settings ...manifest.Setting,
) (c *config.Config, problems string) {
	t.Helper()
	path := write(t, name, text)
	f, err := manifest.Read(path, m)
	if err == nil {
		c, err = f.Config(settings...)
	}
	if err != nil {
		return nil, strings.ReplaceAll(err.Error(), filepath.Dir(path)+"/", "")
	}
	return c, ""
}

// TestDefaultsAreThoseOfTheAPIServer compares with the specs that a real API server stored.
func TestDefaultsAreThoseOfTheAPIServer(t *testing.T) {
	files, err := filepath.Glob("../../../../api/v1alpha1/testdata/good/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("expected manifests, found none, %v", err)
	}
	for _, file := range files {
		var want v1alpha1.TauDaemonSpec
		stored, err := os.ReadFile(strings.Replace(file, "/good/", "/accepted/", 1))
		f, readErr := manifest.Read(file, config.Machine{SpecsDir: "specs"})
		if err := errors.Join(err, readErr, yaml.UnmarshalStrict(stored, &want)); err != nil {
			t.Fatal(err)
		}
		if td, err := f.Unvalidated(); err != nil || !reflect.DeepEqual(td.Spec, want) {
			t.Errorf("%s: expected\n%+v\nfound\n%+v, %v", file, want, td, err)
		}
		if _, err := f.Config(); err != nil {
			t.Error(err)
		}
	}
}

var badFiles = map[string]string{
	"": "a.yaml: expected one YAML document of kind TauDaemon, found 0",
	"{apiVersion: v1, kind: Secret}\n---\n" +
		shortest + "  risk: {stopLossBps: 0}": "a.yaml:8: spec.risk.stopLossBps: must be 1 to 9999, got 0",
	shortest + "  economics: {}": "a.yaml:6: spec.economics: duplicate key, " +
		"first set on line 5",
	shortest + "specs: {}": "a.yaml:6: specs: unknown field; " +
		"did you mean spec.engine.specs?",
	shortest + "  tick: a: b": "a.yaml:6: invalid YAML: unexpected ':': check the indentation and the ': " +
		"' of the line above, and quote a value that contains ': '",
	head + "  economics: {feeBpsBuy: 0.1%}": `a.yaml:5: spec.economics.feeBpsBuy: must be a whole number of basis points (3 % is 300), got "0.1%": write 10`,
	shortest + "  risk:\n    cooldownTicks: 1\n   stopLossBps: 300\n" +
		"  mode: Paper": "a.yaml:8: invalid YAML: check this line and the one above: " +
		"the fields of a block begin in one column, a space follows each colon, and quotes are closed",
	strings.Replace(shortest, "TauDaemon",
		"Taudaemon", 1): `a.yaml:2: kind: must be TauDaemon, got "Taudaemon"`,
	strings.Replace(shortest, "name: a", "name: a, labels: {b: 1}", 1): badMetadata,
	head + "  economics: {}": "a.yaml:5: spec.economics: " +
		"must set exactly one of tradeQuantity and tradeShareBps",
	head + "  economics: {tradeQuantity: 0.5}": `a.yaml:5: spec.economics.tradeQuantity: must be in quotes unless it is a whole number: write "0.5"`,
	strings.Replace(shortest,
		"v1alpha1", "v1", 1): "a.yaml:1: apiVersion: must be taudaemon.io/v1alpha1",
	strings.Replace(shortest, "name: a", "name: a, nme: b", 1): "a.yaml:3: metadata.nme: unknown field",
	strings.Replace(shortest, "name: a", "", 1):                badMetadata,
	strings.Replace(shortest, "name: a", "name: a.b", 1):       badName,
	strings.Replace(shortest, "name: a", "name: 1inch", 1):     badName,
	strings.Replace(shortest, "name: a", "name: My_Agent", 1):  badName,
	shortest + "  lease:\n    duration: 10s": "a.yaml:7: spec.lease.duration: " +
		"must be at least four times tick.deadline (5s), got 10s; omit it to get a duration that fits",
	shortest + "  tick: {interval: 1ms, foo: 2}\n" +
		"  quarantine: {clearTicks: 0}": `a.yaml:6: spec.tick.foo: unknown field; expected one of deadline, interval
a.yaml:7: spec.quarantine.clearTicks: must be 1 to 100000, got 0`,
}

const badMetadata = "a.yaml:3: metadata: must have a name, such as {name: my-agent}; quote a name, " +
	"label or annotation that is a number"

const badName = "a.yaml:3: metadata.name: must be a DNS label of at most 40 characters that begins with a letter: " +
	"the names of child objects are derived from it"

func TestMistakeGetsOneErrorThatSaysWhatToWrite(t *testing.T) {
	const bps = "must be a whole number of basis points (3 % is 300), got "
	const duration = "must be a duration in ms, s, m, h or whole days, without spaces, such as 1.5s, 5m or 1d, got "
	for _, c := range [][2]string{
		{"risk: {stopLossBps: 0.03}", "risk.stopLossBps: " + bps + "0.03"},
		{"risk: {stopLossBps: 2.5%}", "risk.stopLossBps: " + bps + `"2.5%": write 250`},
		{"risk: {takeProfitAfter: [{ticks: 1, bps: 1 %}]}", "risk.takeProfitAfter[0].bps: " + bps + `"1 %": write 100`},
		{"venue: {paper: {slippageBps: 0.1%}}", "venue.paper.slippageBps: " + bps + `"0.1%": write 10`},
		{"risk: {stopLossBps: 0300}", "risk.stopLossBps: must not begin with 0, which makes it an octal number: " +
			"remove the zero, or quote a string"},
		{"risk: {stopLossBps: }",
			"risk.stopLossBps: has no value, so there would be no such limit: give it one, or delete the line"},
		{"risk: {stopLossBps: .inf}", "risk.stopLossBps: must be a finite number"},
		{"risk: {stopLossBps: '300'}", `risk.stopLossBps: must be a whole number without quotes, got "300"`},
		{"risk: {stopLossBps: 99999999999}", "risk.stopLossBps: must be 1 to 9999, got 99999999999"},
		{"risk: {cooldownTicks: 5m}",
			`risk.cooldownTicks: must be a whole number, got "5m": for a duration, use risk.cooldown`},
		{"risk: {stoplossBps: 300, exchangeStop: true}", "risk.stoplossBps: unknown field; did you mean stopLossBps?"},
		{
			"strategy: {signal: null, program: {command: [sh], env: [{name: KEY, valueFrom: {}}]}}",
			"strategy.program.env[0].valueFrom: unknown field; a strategy gets no Secret: keep its key in a file, " +
				"and name that file in value",
		},
		{"risk: {approval: }",
			"risk.approval: has no value, so there would be no such limit: give it one, or delete the line"},
		{"venue: {coinbase: {}}", "venue.coinbase: unknown field; expected one of binance, kraken, paper, " +
			"uniswapV2; Binance.US is binance with environment: US"},
		{"stopLossBps: 300", "stopLossBps: unknown field; did you mean spec.risk.stopLossBps?"},
		{"risk: {exchangeStop: 'true'}", `risk.exchangeStop: must be true or false, without quotes, got "true"`},
		{"risk: {maxPositionQuantity: 1 ETH}",
			"risk.maxPositionQuantity: must be a whole number, or a decimal number in quotes such as '0.02', " +
				`without commas, and with at most nine digits before and nine after the point, got "1 ETH"`},
		{"risk: {tradingHours: {from: '09:00', to: '17:00', timeZone: Berlin}}",
			`risk.tradingHours.timeZone: must be an IANA time zone name, such as Europe/Berlin`},
		{"risk: {rules: [{name: a, when: ! holding}]}",
			"risk.rules[0].when: must not begin with !, which YAML drops as a tag: write not in a rule, " +
				"or quote a string"},
		{"strategy: {program: {command: [echo a: b]}}",
			"strategy.program.command[0]: must be a single value, got a map: quote a value that contains ': '"},
		{"mode: live", `mode: must be one of Paper, Live, got "live"; did you mean Live?`},
		{"market: [ETH/USD, BTC/USD]",
			"market: must be one market, such as ETH/USD; taud init --markets writes a file with several"},
		{"tick: {interval: 2d}", `tick.interval: must be from 50ms to 24h, got "2d"`},
		{"risk: {cooldown: 0}", "risk.cooldown: must have a unit, got 0: write 0s"},
		{"tick: {interval: 60}", "tick.interval: " + duration + "60"},
		{"tick: 5m", `tick: must have fields below it (deadline, interval), got "5m"`},
		{"oracle: {exchanges: Kraken}",
			`oracle.exchanges: must be a list: [a, b], or lines that begin with '- ', got "Kraken"`},
		{"ledger: {volume: {size: 10GB}}",
			`ledger.volume.size: must be a quantity, such as 10Gi, 256Mi or 500m, got "10GB"`},
	} {
		if _, found := load(t, "a.yaml", shortest+"  "+c[0], config.Machine{}); found != "a.yaml:6: spec."+c[1] {
			t.Errorf("%s\nexpected a.yaml:6: spec.%s\nfound    %s", c[0], c[1], found)
		}
		first := shortest + "  " + c[0]
		if !strings.HasPrefix(c[0], "market:") {
			first += "\n  market: SOL/USD"
		}
		_, err := configsOf(t, first+"\n---\n"+twoMarkets)
		if err == nil || !strings.HasSuffix(err.Error(), "a.yaml:6: spec."+c[1]) {
			t.Errorf("%s, with three markets\nexpected a.yaml:6: spec.%s\nfound    %v", c[0], c[1], err)
		}
	}
}

func TestDecimalMayBeAWholeNumber(t *testing.T) {
	c, problems := load(t, "a.yaml", head+"  economics: {capital: 200, tradeQuantity: 2}", config.Machine{})
	if problems != "" || c.Params.Capital != fixed.MustParse("200") || c.Params.TradeQty != fixed.MustParse("2") {
		t.Errorf("expected a capital of 200 and a quantity of 2, found %+v, %s", c, problems)
	}
}

func TestBadFileIsRejectedWithItsLineAndField(t *testing.T) {
	for text, want := range badFiles {
		if _, found := load(t, "a.yaml", text, config.Machine{}); found != want {
			t.Errorf("%s\nexpected\n%s\nfound\n%s", text, want, found)
		}
	}
	dir := t.TempDir()
	_, err := manifest.Load(dir+"/a.yaml", config.Machine{})
	if !errors.Is(err, os.ErrNotExist) || !strings.HasPrefix(err.Error(), dir) {
		t.Errorf("no file: found %v", err)
	}
	if _, err := manifest.Load(dir, config.Machine{}); err == nil || !strings.Contains(err.Error(), "found a folder") {
		t.Errorf("a folder: found %v", err)
	}
}

// TestErrorsQuoteNoSecret: --config may name any file, also a key, and a key may be pasted
// anywhere.
func TestErrorsQuoteNoSecret(t *testing.T) {
	for _, secret := range []string{
		"abcd464646464646464646464646464646464646464646464646464646464646",
		"kQH5HWabcdefghijklmnopqrstuvwxyz0123456789ABCDEFGHIJ==",
		"kQH5HW/8p1uGOVjbgWA7FunAmGO8lsSUXNsu3eow76sz84Q18fWxnyRzBHCd3pd5nE9qa99HAZtuZuj6F1huXg==",
	} {
		for _, text := range []string{
			secret, "*" + secret[:12], secret + ": 1",
			shortest + "  strategy: {inbox: {secretRef: {name: " + secret + "}}}",
		} {
			if _, found := load(t, "key", text, config.Machine{}); found == "" || strings.Contains(found, secret[:6]) {
				t.Errorf("expected an error without the secret, found %q", found)
			}
		}
	}
}

func TestAdmittedManifestIsNeitherDefaultedNorValidatedByTheCRD(t *testing.T) {
	const text = shortest + "  mode: Paper\n  tick: {interval: 1ms}\n"
	c, problems := load(t, "a.yaml", text, config.Machine{Admitted: true})
	if problems != "" || c.Tick.Interval != time.Millisecond || c.Params.EmergencySlippageBps != 0 {
		t.Errorf("expected the manifest as it is, found %+v, %s", c, problems)
	}
	for more, want := range map[string]string{
		"  newer: 1": `unknown field "spec.newer"`,
		"  strategy: {http: {url: 'http://a.example', secretRef: {name: a}}}": "spec.strategy.http.url: " +
			"must be https",
	} {
		if _, found := load(t, "a.yaml", text+more, config.Machine{Admitted: true}); !strings.Contains(found, want) {
			t.Errorf("expected %q, found %q", want, found)
		}
	}
}

func TestLocateFindsTheDataFolderOfABrokenManifest(t *testing.T) {
	path := write(t, "a.yaml", "{")
	m, _, err := manifest.Locate(path, config.Machine{})
	if err == nil || m.DataDir != filepath.Join(filepath.Dir(path), "data") {
		t.Errorf("expected an error and the data folder next to the manifest, found %q, %v", m.DataDir, err)
	}
}

func TestSettingOfAnAmountIsAnExactDecimal(t *testing.T) {
	for _, text := range []string{"0.25", "1", "0.000000001", "999999999.999999999", "1.10"} {
		grid, err := manifest.ParseGrid([]string{"economics.tradeQuantity=" + text})
		if err != nil {
			t.Fatal(err)
		}
		c, problems := load(t, "a.yaml", shortest, config.Machine{}, grid.At(0)...)
		if problems != "" || c.Params.TradeQty != fixed.MustParse(text) {
			t.Errorf("%s: found %+v, %s", text, c, problems)
		}
	}
}

func TestSettings(t *testing.T) {
	const text = shortest + "  risk: {stopLossBps: 5}\n  oracle: {sources: [{name: a, simulated: {}}]}\n" +
		"  strategy: {program: {command: [ema.py, '5'], env: [{name: A, value: a}, {name: SLOW, value: '20'}]}}\n"
	var m config.Machine
	c, problems := load(t, "a.yaml", text, m, []manifest.Setting{
		{Key: "risk.stopLossBps", Value: "null"}, {Key: "spec.tick.interval", Value: "2s"},
		{Key: "oracle.sources[0].maxAge", Value: "7s"}, {Key: "quarantine", Value: "{clearTicks: 4}"},
		{Key: "strategy.history", Value: "010"}, {Key: "strategy.program.command[1]", Value: "12"},
		{Key: "strategy.program.env[SLOW].value", Value: "48"},
	}...)
	if problems != "" {
		t.Fatal(problems)
	}
	found := fmt.Sprint(c.Params.Risk.Stops.LossBps, c.Tick.Interval, c.Params.Freshness.MaxAgeMS, c.Params.ClearTicks,
		c.Strategy.History, c.Strategy.Exec, c.Strategy.Env)
	if want := "0 2s [7000] 4 10 [ema.py 12] [A=a SLOW=48]"; found != want {
		t.Errorf("expected %s, found %s", want, found)
	}
	for s, want := range map[manifest.Setting]string{
		{
			Key:   "risk.stopLossBps",
			Value: "10000",
		}: "a.yaml: spec.risk.stopLossBps: must be 1 to 9999, got 10000",
		{Key: "risk.stopLossBps", Value: ""}: "--set risk.stopLossBps: expected a value, or null",
		{
			Key:   "risk.stop_loss_bps",
			Value: "1",
		}: `--set risk.stop_loss_bps: unknown field "stop_loss_bps"; did you mean stopLossBps?`,
		{Key: "oracle.sources[1].name", Value: "b"}: "an index into a list of length 1, found [1]",
		{
			Key:   "strategy.program.env[FAST].value",
			Value: "1",
		}: "expected an item's name or an index into a list of length 2, found [FAST]",
		{Key: "economics.tradeQuantity", Value: "1e3"}:    "or a decimal number in quotes",
		{Key: "economics", Value: "{tradeQuantity: 0.1}"}: "must be in quotes",
	} {
		if _, found := load(t, "a.yaml", text, config.Machine{}, s); !strings.Contains(found, want) {
			t.Errorf("%v: expected %q, found %q", s, want, found)
		}
	}
}

func TestValuesOfAGrid(t *testing.T) {
	for text, want := range map[string]string{
		"10":               "10",
		"10,20,50":         "10|20|50",
		"-10..10/10":       "-10|0|10",
		"0.5..1.5/0.5":     "0.5|1|1.5",
		"0.250":            "0.250",
		"true,false":       "true|false",
		"../a.csv":         "../a.csv",
		`"a,b",c`:          "a,b|c",
		"[Mon, Tue],[Wed]": "[Mon, Tue]|[Wed]",
	} {
		grid, err := manifest.ParseGrid([]string{"some.key=" + text})
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		var values []string
		for i := range grid.Len() {
			values = append(values, grid.At(i)[0].Value)
		}
		if found := strings.Join(values, "|"); found != want {
			t.Errorf("%s: expected %s, found %s", text, want, found)
		}
	}
	for _, text := range []string{
		"key", "=1", "key=", "key=1..10", "key=1..10/0", "key=10..1/1", "key=1..10000000/1", "key=a..b/c", "key=[",
		"key=1 key=2", "a=1..1000/1 b=1..1000/1",
	} {
		if _, err := manifest.ParseGrid(strings.Fields(text)); err == nil || !strings.HasPrefix(err.Error(), "--set") {
			t.Errorf("%s: expected an error, found %v", text, err)
		}
	}
}

func TestMissionsFileLoadsUnchanged(t *testing.T) {
	c, err := manifest.Load(missionFile, config.Machine{DataDir: "/flag"})
	if err != nil {
		t.Fatal(err)
	}
	dir, _ := filepath.Abs(filepath.Dir(missionFile))
	ten := fixed.MustParse("10")
	walk := &config.SimulatedSource{Start: fixed.MustParse("100"), StepBps: 100}
	for _, pair := range [][2]any{
		{c.Params, core.Params{
			FailHoldTicks:        2,
			ClearTicks:           10,
			CooldownTicks:        8,
			TradeQty:             ten,
			EmergencySlippageBps: 200,
			MostGainBps:          1000,
			Freshness: guard.FreshnessLimits{
				MinQuorum:    3,
				ToleranceBps: 50,
				MaxAgeMS:     []int64{1500, 1500, 1500},
			},
			Costs:   guard.Costs{FeeBpsBuy: 30, FeeBpsSell: 30, SlippageBps: 10},
			Capital: fixed.MustParse("100000"),
			Risk:    guard.RiskLimits{MaxPositionTicks: 12, MaxPositionQty: ten, MaxDrawdownBps: 200},
			Signal: signal.Params{
				BandWindow:   20,
				BandBps:      50,
				TargetBps:    100,
				TrendWindow:  1,
				VolumeWindow: 1,
			},
			Strategy: core.StrategyParams{Digest: "eacc3395b03bebb3"},
		}},
		{c.Tick, config.Tick{Interval: 250 * time.Millisecond, Deadline: time.Second, StopCheck: 10 * time.Second}},
		{c.Paths, config.Paths{
			SecretsDir: dir + "/secrets",
			DataRoot:   "/flag", StateDir: "/flag", LedgerDir: dir + "/ledger"}},
		{c.Report, config.Report{Interval: 10 * time.Second, LeaseDuration: 30 * time.Second}},
		{c.Venue, config.Venue{Kind: "paper"}},
		{c.Engine.Type, config.EngineEmbedded}, {c.Name, "taud"}, {c.Oracle.Sources[2].Name, "simulated-3"},
		{c.Oracle.Sources[2].Simulated, walk},
	} {
		if !reflect.DeepEqual(pair[0], pair[1]) {
			t.Errorf("expected %+v, found %+v", pair[1], pair[0])
		}
	}

	if warnings := strings.Join(c.Warnings, "\n"); !strings.Contains(warnings, "paths.kernel_outputs have no effect") {
		t.Errorf("expected a warning about the unused paths, found %q", warnings)
	}

	text, err := manifest.FromTOML(missionFile)
	if err != nil {
		t.Fatal(err)
	}
	converted, problems := load(t, "a.yaml", string(text), config.Machine{})
	if problems != "" || converted.Digest != c.Digest ||
		!strings.Contains(string(text), "--data-dir ../../../../config/samples/19-original-daemon/data\n") {
		t.Errorf("expected a manifest with the same digest, and the paths as flags, found\n%s%s", text, problems)
	}
}

func TestOnlyTheMissionsAbsentPathsSelectTheBundledSpecs(t *testing.T) {
	for _, c := range []struct{ kernel, root, exists, want string }{
		{"kernel/v35_integrated.tau", "specs", "other", " "},
		{"./specs/kernel/v35_integrated.tau", "./specs/", "other", " "},
		{"kernel/v35_integrated.tau", "specs", "specs", " /specs"},
		{"kernel/v35_integrated.tau", "specs", "kernel/v35_integrated.tau", "/kernel/v35_integrated.tau "},
		{"mine/v35_integrated.tau", "spces", "other", "/mine/v35_integrated.tau /spces"},
	} {
		file := write(t, "a.toml", fmt.Sprintf("economics.trade_qty = 1\npaths = {kernel_spec = %q, specs_root = %q}",
			c.kernel, c.root))
		dir := filepath.Dir(file)
		if err := os.MkdirAll(filepath.Join(dir, c.exists), 0o700); err != nil {
			t.Fatal(err)
		}
		f, err := manifest.Read(file, config.Machine{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.ReplaceAll(f.Machine.Kernel+" "+f.Machine.SpecsDir, dir, ""); got != c.want {
			t.Errorf("%+v: found the paths %q", c, got)
		}
	}
}

func TestTOMLWithABinaryObeysTheRulesOfAManifest(t *testing.T) {
	const head = "economics.trade_qty = 1\npaths.tau_bin = '/bin/sh'\ntick.interval_ms = "
	c, problems := load(t, "a.toml", head+"200", config.Machine{})
	if problems != "" {
		t.Fatal(problems)
	}
	want := config.Engine{
		Type: config.EngineBoth, KernelOnly: true, StartDeadline: time.Minute,
		BinaryField: "paths.tau_bin", RootField: "--tau-root",
	}
	if c.Engine != want {
		t.Errorf("want %+v, got %+v", want, c.Engine)
	}
	if _, got := load(t, "a.toml", head+"199", config.Machine{}); !strings.Contains(got, "that fit the Tau binary") {
		t.Errorf("want the interval rejected, got %q", got)
	}
}

func TestFromTOMLListsWhatItDoesNotConvert(t *testing.T) {
	text, err := manifest.FromTOML(write(t, "a.toml", "[vault]\nkey = 'SECRET'\n[economics]\ntrade_qty = 7"))
	for part, want := range map[string]bool{`unknown key "vault"`: true, `"0.000000007"`: true, "SECRET": false} {
		if strings.Contains(string(text), part) != want {
			t.Errorf("want %s in the manifest: %t; got %s and %v", part, want, text, err)
		}
	}
}

func TestTOMLAmountsAreConvertedFromTheirScale(t *testing.T) {
	c, problems := load(t, "a.toml",
		"cooldown.enabled = false\n[economics]\nscale = 100\ntrade_qty = 150\ngas_unit_cost = 5", config.Machine{})
	if problems != "" || c.Params.TradeQty != fixed.MustParse("1.5") || c.Params.Costs.Gas != fixed.MustParse("0.05") ||
		c.Params.CooldownTicks != 0 {
		t.Errorf("found %+v, %s", c, problems)
	}
}

func TestBadTOMLIsRejected(t *testing.T) {
	const quantity = "economics.trade_qty = 1\n"
	for text, want := range map[string]string{
		quantity + "[risk]\nstop_loss_bps = 1": "a.toml:3: risk.stop_loss_bps: unknown key: " +
			"TOML has only the original daemon's keys; use a manifest",
		quantity + "[venue.paper]":                              "a.toml:2: venue.paper: unknown key",
		quantity + quantity:                                     "a.toml:2: ",
		quantity + "tick.interval_ms = 250.0":                   "a.toml:2: must be a whole number",
		quantity + "tick.interval_ms = 1":                       "a.toml:2: tick.interval_ms: must be from 50ms to 24h",
		quantity + "tick.interval_ms = 9223372036854775807":     "a.toml:2: tick.interval_ms: ",
		quantity + "[oracle]\n# min_quorum = 2\nmin_quorum = 4": "a.toml:4: oracle.min_quorum: must be at most 3",
		quantity + "economics.scale = 500":                      "a.toml: economics.scale: must be a power of ten",
		"economics = {scale = 1, trade_qty = 9223372037}": "a.toml:1: economics.trade_qty: " +
			"must be a whole number, or",
		"": "a.toml: economics.trade_qty: must be above 0",
	} {
		if _, found := load(t, "a.toml", text, config.Machine{}); !strings.HasPrefix(found, want) {
			t.Errorf("%s\nexpected %q, found %q", text, want, found)
		}
	}
}

func TestMissingManifestPointsToTheOriginalDaemonsFile(t *testing.T) {
	for text, want := range map[string]string{
		"[tick]\ninterval_ms = 250\n[economics]\ntrade_qty = 1": "add --config ",
		"[project]\nname = 'a strategy'":                        "taud init writes one",
	} {
		missing := filepath.Join(filepath.Dir(write(t, "a.toml", text)), "agent.yaml")
		if _, _, err := manifest.Locate(missing, config.Machine{}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s\nexpected %q, found %v", text, want, err)
		}
	}
}

// FuzzLoad: no file causes a panic, and every error names the file.
func FuzzLoad(f *testing.F) {
	f.Add(shortest)
	for text := range badFiles {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, name := range []string{"a.yaml", "a.toml"} {
			_, problems := load(t, name, text, config.Machine{})
			if problems != "" && !strings.HasPrefix(problems, name) {
				t.Errorf("expected an error that names the file, found %q", problems)
			}
		}
	})
}

func TestEveryValueOfASearchIsValidated(t *testing.T) {
	f, err := manifest.Read(write(t, "a.yaml", shortest), config.Machine{})
	grid, gridErr := manifest.ParseGrid([]string{"risk.stopLossBps=1,2,10000", "risk.cooldownTicks=1,2"})
	if err := errors.Join(err, gridErr); err != nil {
		t.Fatal(err)
	}
	for i := range grid.Len() {
		c, err := f.Config(grid.At(i)...)
		if (err != nil) != (i >= 4) ||
			err == nil && (c.Params.Risk.Stops.LossBps != int64(1+i/2) || c.Params.CooldownTicks != uint64(1+i%2)) {
			t.Errorf("%v: expected these values, or an error for 10000; found %+v, %v", grid.At(i), c, err)
		}
	}
}

func TestRuleBetweenTwoVariedKeysIsCheckedForEveryCombination(t *testing.T) {
	f, err := manifest.Read(write(t, "a.yaml", shortest), config.Machine{})
	grid, gridErr := manifest.ParseGrid([]string{"market=ETH/USDT,ETH/USD", "oracle.exchanges=[Kraken],[Binance]"})
	if err := errors.Join(err, gridErr); err != nil {
		t.Fatal(err)
	}
	for i := range grid.Len() {
		if _, err := f.Config(grid.At(i)...); (err != nil) != (i == 3) {
			t.Errorf("%v: expected an error only for a USD market on Binance, found %v", grid.At(i), err)
		}
	}
}
