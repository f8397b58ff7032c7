package backtest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	"github.com/taudaemon/taudaemon/daemon/agentspec"
	"github.com/taudaemon/taudaemon/daemon/fixed"
	"github.com/taudaemon/taudaemon/daemon/internal/config"
)

// Setting is the value that a run used for a field of the spec. Path is as for --set.
type Setting struct {
	Path  string `json:"path"`
	Value string `json:"value"`
}

// The paths of the strategy's command, and around the name of one of its variables.
const (
	programPath = "program"
	envPath     = "strategy.program.env["
	envPathEnd  = "].value"
)

// hidden stands for a value that may be a secret.
const hidden = "(hidden)"

var (
	secretName = regexp.MustCompile(
		`(?i)key|token|secret|pass|auth|cred|private|mnemonic|cookie|account|(^|_)(pw|pwd|pin|user|login)($|_)`)
	// plainValue matches numbers, durations, short words and markets, and lists of up to eight of those.
	plainValue = regexp.MustCompile(`^((-?\d{0,8}\.?\d{1,8}([a-z%]{1,2}|e-?\d\d?)?|` +
		`[A-Za-z][a-z_/-]{0,15}|[A-Z_/-]{1,16}|[A-Za-z]{1,4}\d{1,3})(,|$)){0,8}$`)
)

// shownValue returns a variable's value if it is plainly a parameter, or names a file in the strategy's folder dir.
// It hides any other value, because people share reports, and a variable may hold an API key.
func shownValue(name, value, dir string) string {
	const longestNumber = 9 // A longer one may be an account's number.
	_, err := os.Stat(filepath.Join(dir, value))
	isLongNumber := len(value) > longestNumber && strings.Trim(value, "0123456789") == ""
	if secretName.MatchString(name) || isLongNumber || err != nil && !plainValue.MatchString(value) {
		return hidden
	}
	return value
}

// Shown returns how the outputs of a search name the value that c has for a key. If the value holds
// something that a single backtest hides, they name only its place in the flag's list, which is
// given from 0.
func (c *Candidate) Shown(key, value string, place int) string {
	if slices.ContainsFunc(c.Agents, func(a Agent) bool { return setsSecret(key, a.Config) }) {
		return fmt.Sprintf("(hidden %d)", place+1)
	}
	return value
}

// setsSecret reports whether the field at key is or contains a value of c that [settings] hides.
func setsSecret(key string, c *config.Config) bool {
	key = strings.TrimPrefix(key, "spec.")
	sets := func(path string) bool {
		return path == key || strings.HasPrefix(path, key+".") || strings.HasPrefix(path, key+"[")
	}
	for i, assignment := range c.Strategy.Env {
		name, value, _ := strings.Cut(assignment, "=")
		if (sets(envPath+name+envPathEnd) || sets(fmt.Sprint(envPath, i, envPathEnd))) &&
			shownValue(name, value, c.Strategy.Dir) == hidden {
			return true
		}
	}
	return c.Resource.Spec.Strategy.HTTP != nil && sets("strategy.http.url")
}

// settings returns the market, strategy, sizing, costs and limits of c, including defaults. A limit that is off is
// left out. So is the strategy's URL, which may hold a credential.
func settings(c *config.Config) (all []Setting) {
	always := func(path string, value any) { all = append(all, Setting{path, fmt.Sprint(value)}) }
	ifSet := func(path string, value any) {
		if text := fmt.Sprint(value); text != "0" && text != "" && value != any(fixed.Max) {
			always(path, text)
		}
	}
	p := &c.Params
	spec := &c.Resource.Spec
	ifSet("market", spec.Market)
	ifSet("tick.interval", spec.Tick.Interval)
	ifSet(programPath, strings.Join(c.Strategy.Exec, " "))
	for _, assignment := range c.Strategy.Env {
		name, value, _ := strings.Cut(assignment, "=")
		always(envPath+name+envPathEnd, shownValue(name, value, c.Strategy.Dir))
	}
	if signal := spec.Strategy.Signal; signal != nil {
		const at = "strategy.signal."
		ifSet(at+"bandWindow", signal.BandWindow)
		ifSet(at+"bandBps", ptr.Deref(signal.BandBps, 0))
		ifSet(at+"targetBps", ptr.Deref(signal.TargetBps, 0))
		ifSet(at+"trendWindow", ptr.Deref(signal.TrendWindow, 0))
		ifSet(at+"volumeWindow", signal.VolumeWindow)
		ifSet(at+"minVolume", signal.MinVolume)
	} else {
		ifSet("strategy.history", c.Strategy.History)
		ifSet("strategy.every", c.Strategy.Every)
	}
	always("economics.capital", p.Capital)
	ifSet("economics.tradeQuantity", p.TradeQty)
	ifSet("economics.tradeShareBps", p.TradeShareBps)
	always("economics.feeBpsBuy", p.Costs.FeeBpsBuy)
	always("economics.feeBpsSell", p.Costs.FeeBpsSell)
	always("economics.slippageBpsLimit", p.Costs.SlippageBps)
	ifSet("economics.gasUnitCost", p.Costs.Gas)
	ifSet("economics.minProfit", p.MinProfit)
	ifSet("economics.burnShareBps", p.BurnShareBps)
	always("venue.paper.slippageBps", c.Venue.Paper.SlippageBps)
	ifSet("risk.stopLossBps", p.Risk.Stops.LossBps)
	ifSet("risk.trailingStopBps", p.Risk.Stops.TrailingBps)
	ifSet("risk.trailingStartBps", p.Risk.TrailingStartBps)
	ifSet("risk.takeProfitBps", p.Risk.Stops.ProfitBps)
	for i, row := range p.Risk.ProfitByAge {
		always(fmt.Sprintf("risk.takeProfitAfter[%d].ticks", i), row.Ticks)
		always(fmt.Sprintf("risk.takeProfitAfter[%d].bps", i), row.Bps)
	}
	if p.StopStepBps > 0 {
		always("risk.exchangeStop", true)
	}
	always("risk.emergencySlippageBps", p.EmergencySlippageBps)
	ifSet("risk.cooldown", c.Spans.Cooldown)
	if c.Spans.Cooldown == "" {
		always("risk.cooldownTicks", p.CooldownTicks)
	}
	always("risk.maxDrawdownBps", p.Risk.MaxDrawdownBps)
	ifSet("risk.maxLossPerDay", p.Budget.PerDay)
	ifSet("risk.maxTotalLoss", p.Budget.Total)
	ifSet("risk.maxTradesPerDay", p.Risk.MaxTradesPerDay)
	ifSet("risk.maxPositionQuantity", p.Risk.MaxPositionQty)
	ifSet("risk.maxHoldingTime", c.Spans.MaxHoldingTime)
	if c.Spans.MaxHoldingTime == "" && p.Risk.MaxPositionTicks != agentspec.NoHoldingLimit {
		always("risk.maxPositionTicks", p.Risk.MaxPositionTicks)
	}
	for _, r := range spec.Risk.Rules {
		path := "risk.rules[" + r.Name + "]"
		ifSet(path+".when", r.When)
		ifSet(path+".for", r.For)
		ifSet(path+".then", r.Then)
	}
	ifSet("oracle.maxMoveBps", p.MaxMoveBps)
	return all
}
