package freqtrade_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/taudaemon/taudaemon/daemon/core/rules"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
	"github.com/taudaemon/taudaemon/daemon/internal/config/freqtrade"
	"github.com/taudaemon/taudaemon/daemon/internal/config/manifest"
)

var options = freqtrade.Options{Python: "python3", File: "mine.py", Market: "BTC/USDT", FeeBps: 10}

// translate translates a class of 5m candles with a stop of 10 %, unless settings replace those.
func translate(t *testing.T, settings string) *freqtrade.Agent {
	t.Helper()
	class := &freqtrade.Class{
		Name:     "My_Strategy",
		Window:   500,
		Settings: []byte(`{"timeframe": "5m", "stoploss": -0.1, ` + settings + "}"),
	}
	agent, err := freqtrade.Translate(class, options)
	if err != nil {
		t.Fatal(err)
	}
	return agent
}

var comment = regexp.MustCompile(`#.*|\|`) // and the bar that begins a block

func TestSettingsBecomeLevelsAndRules(t *testing.T) {
	const stop = "stopLossBps: 1000 "
	for _, c := range []struct{ settings, want string }{
		{`"stoploss": -1, "minimal_roi": {"0": 100}`, ""},
		{`"trailing_stop_positive": 0.01`, stop},
		{`"trailing_stop": true, "trailing_stop_positive_offset": 0.02`, stop + "trailingStopBps: 1000"},
		{`"trailing_stop": true, "trailing_stop_positive": 0.01, "trailing_stop_positive_offset": 0.02`,
			stop + "trailingStopBps: 100 trailingStartBps: 220"},
		{`"trailing_stop": true, "trailing_only_offset_is_reached": true, "trailing_stop_positive_offset": 0.02`,
			stop + "trailingStopBps: 1000 trailingStartBps: 220"},
		{`"minimal_roi": {"0": 0.05, "6": 0.01, "9": 0.02, "100": 0}`,
			stop + "takeProfitAfter: - {ticks: 0, bps: 521} - {ticks: 2, bps: 220} - {ticks: 20, bps: 20}"},
		{`"minimal_roi": {"-10": 0.05}`, stop + "takeProfitAfter: - {ticks: 0, bps: 521}"},
		{`"minimal_roi": {"0": 0.01, "10": 0.05}`, stop + "takeProfitAfter: - {ticks: 0, bps: 521} - {ticks: 2, bps: " +
			"521} rules: - name: roi-0h when: holding and held < 10m and gain > 1% then: Exit"},
		{`"minimal_roi": {"60": -0.02, "120": -1}`,
			stop + "rules: - name: roi-1h when: held >= 1h and held < 2h and gain > -2% then: Exit - name: " +
				"roi-2h when: held >= 2h then: Exit"},
		{`"protections": [{"method": "CooldownPeriod", "stop_duration_candles": 2}, {"method": "StoplossGuard", "only_per_pair": true}]`,
			stop + "rules: - name: cooldownperiod-0 when: sold for: 10m - name: stoplossguard-1 when: " +
				"stopped and count(stopped, 1h) >= 10 for: 1h"},
		{`"protections": [{"method": "MaxDrawdown", "lookback_period_candles": 48, "trade_limit": 20, "max_allowed_drawdown": 0.2}]`,
			stop + "rules: - name: maxdrawdown-0 when: sold and count(sold, 4h) >= 20 and fall(gain, " +
				"4h) > 20% for: 1h"},
		{`"protections": [{"method": "LowProfitPairs", "lookback_period": 90, "stop_duration": 30}]`,
			stop + "rules: - name: lowprofitpairs-0 when: sold and sum(gain, 90m) < 0% for: 30m"},
		{`"protections": [{"method": "LowProfitPairs", "trade_limit": 2, "required_profit": 0.02}]`,
			stop + "rules: - name: lowprofitpairs-0 when: sold and count(sold, 1h) >= 2 and sum(gain, 1h) < 2% " +
				"for: 1h"},
	} {
		agent := translate(t, c.settings)
		_, risk, _ := strings.Cut(comment.ReplaceAllString(string(agent.Manifest), ""), "maxDrawdownBps: 10000")
		if got := strings.Join(strings.Fields(risk), " "); got != strings.TrimSpace(c.want) {
			t.Errorf("%s:\nexpected %s\nfound    %s %q", c.settings, c.want, got, agent.Refused)
		}
		if found := rules.CountExamples(string(agent.Manifest)); found != strings.Count(c.want, "when:") {
			t.Errorf("%s: expected an example for each rule, found %d", c.settings, found)
		}
		path := filepath.Join(t.TempDir(), "agent.yaml")
		if err := os.WriteFile(path, agent.Manifest, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := manifest.Load(path, config.Machine{}); err != nil {
			t.Errorf("%s: expected a valid manifest, found %v", c.settings, err)
		}
	}
}

func TestUnsupportedSettingIsRefusedByName(t *testing.T) {
	for settings, want := range map[string]string{
		`"timeframe": "3d"`: "timeframe: expected 1m to 1d",
		`"stoploss": 0`:     "stoploss: expected a ratio",
		`"trailing_stop": true, "trailing_stop_positive": 0.2`: "trailing_stop_positive: " +
			"expected at most",
		`"protections": [{"method": "Mine"}]`: `found "Mine"`,
		//nolint:lll // a raw string can't be wrapped
		`"protections": [{"method": "CooldownPeriod", "unlock_at": "01:00"}]`:   `protections[0]: unknown field "unlock_at"`,
		`"protections": [{"method": "StoplossGuard", "required_profit": -0.1}]`: "protections[0]: required_profit",
	} {
		agent := translate(t, settings)
		if len(agent.Refused) != 1 || !strings.Contains(agent.Refused[0], want) || agent.Manifest != nil {
			t.Errorf("%s: expected only a refusal with %q, found %q", settings, want, agent.Refused)
		}
	}
}

func TestClassCannotNameAPathForItsSandbox(t *testing.T) {
	for _, name := range []string{"/home/user/.ssh", "..", "Mine/../../keys", ""} {
		class := &freqtrade.Class{Name: name, Window: 500, Settings: []byte(`{"timeframe": "5m", "stoploss": -0.1}`)}
		agent, err := freqtrade.Translate(class, options)
		if err != nil || agent.Manifest != nil ||
			!strings.Contains(strings.Join(agent.Refused, ""), "the name of the class") {
			t.Errorf("%q: expected a refusal, found %+v, %v", name, agent, err)
		}
	}
}

// FuzzTranslate checks that no settings give both a refusal and a manifest, or neither.
func FuzzTranslate(f *testing.F) {
	f.Add(`{"timeframe": "1h", "stoploss": -0.1, "minimal_roi": {"0": 0.1, "61": -1}, "protections": [{"method": "MaxDrawdown"}]}`)
	f.Add(`{"timeframe": "0m", "minimal_roi": {"-5": 1e300}}`)
	f.Fuzz(func(t *testing.T, settings string) {
		agent, err := freqtrade.Translate(&freqtrade.Class{Name: "Mine", Settings: []byte(settings)}, options)
		if err == nil && (agent.Manifest == nil) == (agent.Refused == nil) {
			t.Errorf("expected a manifest or a refusal, found %q and %q", agent.Manifest, agent.Refused)
		}
	})
}
